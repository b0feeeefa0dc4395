/* Reads the faults of a single node, link or message. */
#include <string.h>

#include "harness/shell/shell_words.h"
#include "harness/value/decimal.h"
#include "scenario_internal.h"

static const char *const expected[] = {
    [SINGLE_NODE] = "a node",
    [SINGLE_LINK] = "two nodes",
    [SINGLE_MESSAGE] = "a sender, a receiver and the number of a message (0: the first)",
};

/* Returns the index of a node, or -1 after line_bad(). */
static int
read_node(struct scenario_reader *r, const char *name)
{
	const struct cluster_options *cluster = &r->scenario->options.test.cluster;

	for (int i = 0; i < cluster->node_count; i++)
		if (strcmp(name, cluster->nodes[i]) == 0)
			return i;
	line_bad(r, "'%s' is not a node of this run: name one such as %s", name, cluster->nodes[0]);
	return -1;
}

static bool
read_target(struct scenario_reader *r, struct fault_event *event)
{
	struct fault_target *target = arena_zero(&r->scenario->arena, sizeof(*target));

	target->node = read_node(r, event->single->src);
	event->targets = target;
	event->target_count = 1;
	return target->node >= 0;
}

static bool
read_link(struct scenario_reader *r, struct fault_event *event)
{
	const int n = r->scenario->options.test.cluster.node_count;
	struct partition *link;
	int a, b;

	if ((a = read_node(r, event->single->src)) < 0 || (b = read_node(r, event->single->dest)) < 0)
		return false;
	if (a == b)
		return line_bad(r, "'%s' takes two different nodes", event->single->verb->name);
	link = partition_new(&r->scenario->arena, n);
	link->drops[a * n + b] = link->drops[b * n + a] = true;
	event->partition = link;
	return true;
}

static bool
read_message(struct scenario_reader *r, struct single_fault *single, const char *word)
{
	const bool from_service = net_service(single->src) != NULL, to_service = net_service(single->dest) != NULL;
	const bool to_itself = strcmp(single->src, single->dest) == 0;
	int64_t number;

	if (from_service && to_service)
		return line_bad(r, "services send nothing to each other: name a node as sender or receiver");
	if ((!from_service && read_node(r, single->src) < 0) || (!to_service && read_node(r, single->dest) < 0))
		return false;
	if (single->verb->kind == FAULT_COPY && (from_service || to_service || to_itself))
		return line_bad(r, "'copy' takes two different nodes");
	if (single->verb->kind == FAULT_DROP && to_itself)
		return line_bad(r, "a node's message to itself is never lost: use 'hold' to delay it");
	if (!decimal_integer(word, 0, FAULT_MESSAGES_MAX, &number))
		return line_bad(r, "expected the number of a message from 0 to %d, not '%s'", FAULT_MESSAGES_MAX, word);
	single->number = (size_t)number;
	return true;
}

bool
scenario_read_single(struct scenario_reader *r, const struct single_verb *verb, struct fault_event *event)
{
	struct arena *arena = &r->scenario->arena;
	struct single_fault *single = arena_zero(arena, sizeof(*single));
	char *words[SINGLE_MESSAGE];
	const int count = shell_words_split(arena, r->cursor, (size_t)(r->end - r->cursor), words, SINGLE_MESSAGE);

	if (count != (int)verb->object)
		return line_bad(r, "'%s' takes %s", verb->name, expected[verb->object]);
	r->cursor = r->end;
	*single = (struct single_fault){.verb = verb, .src = words[0], .dest = words[count > 1 ? 1 : 0]};
	event->kind = verb->kind;
	event->start = !verb->stops;
	event->single = single;
	if (verb->object == SINGLE_MESSAGE)
		return read_message(r, single, words[2]);
	return verb->object == SINGLE_LINK ? read_link(r, event) : read_target(r, event);
}
