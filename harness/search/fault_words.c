/* Says whom a fault strikes and when, what had just happened there, and which messages it takes away. */
#include "fault_words.h"

#include <string.h>

#include "harness/explain/story.h"

#define RIGHT_AFTER_NS (10 * MS_NS)
#define LINKS_TOLD     4 /* more are only counted */

struct telling {
	struct arena *arena;
	const struct trace *trace;
	const char *const *nodes;
	const struct fault_event *event;
};

/* What a fault of nodes does. Their names stand between the two texts. */
static const char *const effects[FAULT_KINDS][2] = {
    [FAULT_LOSS] = {"the network begins to lose messages from and to ", ""},
    [FAULT_DUPLICATE] = {"the network begins to deliver messages from and to ", " twice"},
    [FAULT_SLOW] = {"the network begins to delay and reorder messages from and to ", ""},
    [FAULT_CLOCK] = {"the clocks of ", " go wrong"},
    [FAULT_DISK] = {"syncs begin to be slow, or writes to fail, on the disk of ", ""},
    [FAULT_LIE] = {"messages of ", " begin to be lies"},
    [FAULT_LAG] = {"the network is set to hold back one request of ", " to a service"},
};

/* ---- faults of nodes --------------------------------------------------------------------- */

static const char *
targets(const struct telling *t)
{
	const char **names = arena_zero(t->arena, ((size_t)t->event->target_count + 1) * sizeof(*names));

	for (int i = 0; i < t->event->target_count; i++)
		names[i] = t->nodes[t->event->targets[i].node];
	return story_list(t->arena, names, (size_t)t->event->target_count);
}

/* " (30 %, delay-ms 10)" for a single target. A share of the messages is in percent; the rest is as in a scenario. */
static const char *
parameters(const struct telling *t)
{
	const struct fault *fault = &faults[t->event->kind];
	const struct fault_target *target = t->event->targets;
	const char *text = "";

	for (int i = 0; t->event->target_count == 1 && i < fault_value_count(fault, target); i++) {
		const char *parameter =
		    strcmp(fault->values[i], "permille") == 0
			? arena_printf(t->arena, "%g %%", (double)target->values[i] / 10)
			: arena_printf(t->arena, "%s %lld", fault->values[i], (long long)target->values[i]);

		text = arena_printf(t->arena, "%s%s%s", text, i == 0 ? " (" : ", ", parameter);
	}
	return *text != '\0' ? arena_printf(t->arena, "%s)", text) : "";
}

/* Each node has values of its own: whether the services are silent, and else the mean delay of a message. */
static const char *
service_words(const struct telling *t)
{
	const struct fault_target *target = t->event->targets;

	if (t->event->target_count != 1)
		return arena_printf(t->arena, "the services begin to answer %s late or not at all", targets(t));
	if (target->values[0] == 1)
		return arena_printf(t->arena, "the services stop answering %s", targets(t));
	return arena_printf(t->arena,
	    "the network begins to delay messages between %s and the services (delay-ms %lld)", targets(t),
	    (long long)target->values[1]);
}

/* "vote_ok to n0" */
static const char *
sending(const struct telling *t, const struct trace_message *m)
{
	const char *what = m->is_segment ? "a segment" : *m->type != '\0' ? m->type : "a message";

	return arena_printf(t->arena, "%s to %s", what, trace_name(t->trace, m->dest));
}

/* Returns whether this very kill has kept the message from leaving. */
static bool
is_unsent(const struct telling *t, const struct trace_message *m)
{
	return m->dropped != NULL && strcmp(m->dropped, NET_UNSENT) == 0 && t->event->time - m->sent_ns < MS_NS;
}

/* ", right after it sent vote_ok to n0", if the only target has just sent something, and what it could not send. */
static const char *
right_after(const struct telling *t)
{
	int node = t->event->target_count == 1 ? trace_endpoint(t->trace, t->nodes[t->event->targets[0].node]) : -1;
	const struct trace_message *last = NULL, *unsent = NULL;
	const char *text = "";

	for (size_t i = 0; i < t->trace->message_count && t->trace->messages[i].sent_ns <= t->event->time; i++) {
		const struct trace_message *m = &t->trace->messages[i];

		if (m->src == node && unsent == NULL)
			*(is_unsent(t, m) ? &unsent : &last) = m;
	}
	if (last != NULL && t->event->time - last->sent_ns <= RIGHT_AFTER_NS)
		text = arena_printf(t->arena, ", right after it sent %s", sending(t, last));
	if (unsent != NULL)
		text = arena_printf(
		    t->arena, "%s%s before it could send %s", text, *text != '\0' ? " and" : "", sending(t, unsent));
	return text;
}

/* ---- faults of links ---------------------------------------------------------------------- */

/* Returns whether all nodes of one side, and no others, are cut off from all the rest in both directions. */
static bool
is_split(const struct partition *p, const bool *side)
{
	for (int a = 0; a < p->n; a++)
		for (int b = 0; b < p->n; b++)
			if (p->drops[a * p->n + b] != (side[a] != side[b]))
				return false;
	return true;
}

/* The names of the nodes whose flag has this value. Sets `count` to how many there are. */
static const char *
group(const struct telling *t, const bool *flags, bool value, size_t *count)
{
	int n = t->event->partition->n;
	const char **names = arena_zero(t->arena, (size_t)n * sizeof(*names));

	*count = 0;
	for (int i = 0; i < n; i++)
		if (flags[i] == value)
			names[(*count)++] = t->nodes[i];
	return story_list(t->arena, names, *count);
}

/* "from n1 and n2 to n0, and from n0 to n1" */
static const char *
links(const struct telling *t)
{
	const struct partition *p = t->event->partition;
	const char *text = "";
	size_t told = 0, count;

	for (int dest = 0; dest < p->n; dest++) {
		const char *sources = group(t, &p->drops[dest * p->n], true, &count);

		if (count > 0 && told++ < LINKS_TOLD)
			text = arena_printf(
			    t->arena, "%s%sfrom %s to %s", text, told > 1 ? ", and " : "", sources, t->nodes[dest]);
	}
	return told > LINKS_TOLD ? arena_printf(t->arena, "%s, and to %zu more", text, told - LINKS_TOLD) : text;
}

/* "n0-n1 and n0-n2" if all links are cut in both directions; otherwise NULL. */
static const char *
pairs(const struct telling *t, size_t *count)
{
	const struct partition *p = t->event->partition;
	const char **names = arena_zero(t->arena, (size_t)(p->n * p->n) * sizeof(*names));

	*count = 0;
	for (int a = 0; a < p->n; a++) {
		for (int b = a + 1; b < p->n; b++) {
			if (p->drops[a * p->n + b] != p->drops[b * p->n + a])
				return NULL;
			if (p->drops[a * p->n + b])
				names[(*count)++] = arena_printf(t->arena, "%s-%s", t->nodes[a], t->nodes[b]);
		}
	}
	return story_list(t->arena, names, *count);
}

static const char *
partition_words(const struct telling *t)
{
	const struct partition *p = t->event->partition;
	size_t near, far, count;
	const char *cut = pairs(t, &count);
	const char *with_first = group(t, p->drops, false, &near), *others = group(t, p->drops, true, &far);

	if (p->permille == 1000 && far > 0 && is_split(p, p->drops))
		return arena_printf(t->arena, "a partition cuts %s off from %s", near <= far ? with_first : others,
		    near <= far ? others : with_first);
	if (p->permille == 1000 && cut != NULL)
		return arena_printf(t->arena, "a partition cuts the link%s %s", count > 1 ? "s" : "", cut);
	return arena_printf(
	    t->arena, "a partition begins to drop %smessages %s", p->permille < 1000 ? "some " : "", links(t));
}

static bool
is_linked(const struct telling *t, const struct trace_message *m)
{
	const struct partition *p = t->event->partition;

	for (int i = 0; i < p->n * p->n; i++)
		if (p->drops[i] && strcmp(t->nodes[i / p->n], trace_name(t->trace, m->dest)) == 0 &&
		    strcmp(t->nodes[i % p->n], trace_name(t->trace, m->src)) == 0)
			return true;
	return false;
}

/* The messages that are under way on the links at this moment. */
struct caught {
	size_t count;
	const char *types; /* " (append and vote)"; empty if there are none */
};

static struct caught
under_way(const struct telling *t)
{
	const char *types[LINKS_TOLD];
	size_t messages = 0, count = 0;

	for (size_t i = 0; i < t->trace->message_count && t->trace->messages[i].sent_ns <= t->event->time; i++) {
		const struct trace_message *m = &t->trace->messages[i];
		size_t k = 0;

		if ((m->ended != TRACE_NEVER && m->ended_ns < t->event->time) || !is_linked(t, m))
			continue;
		messages++;
		while (k < count && strcmp(types[k], m->type) != 0)
			k++;
		if (k == count && count < LINKS_TOLD)
			types[count++] = m->type;
	}
	return (struct caught){
	    messages, count > 0 ? arena_printf(t->arena, " (%s)", story_list(t->arena, types, count)) : ""};
}

static const char *
interception_words(const struct telling *t)
{
	static const char *const verbs[] = {
	    [INTERCEPT_HOLD] = "holds back", [INTERCEPT_COPY] = "keeps a copy of", [INTERCEPT_DROP] = "drops"};
	const struct caught caught = under_way(t);

	return arena_printf(t->arena, "the network %s %s %s%s", verbs[faults[t->event->kind].interception],
	    caught.count == 1 ? "one message" : "what is under way", links(t), caught.types);
}

/* ---- the sentence ---------------------------------------------------------------------------- */

static const char *
beginning(const struct telling *t)
{
	enum fault_kind kind = t->event->kind;

	switch (kind) {
	case FAULT_PARTITION:
		return partition_words(t);
	case FAULT_KILL:
	case FAULT_PAUSE:
		return arena_printf(t->arena, "%s %s %s%s", targets(t), t->event->target_count > 1 ? "are" : "is",
		    faults[kind].did, right_after(t));
	case FAULT_RELEASE:
		return arena_printf(t->arena, "the network delivers what it has kept %s", links(t));
	case FAULT_HOLD:
	case FAULT_COPY:
	case FAULT_DROP:
		return interception_words(t);
	case FAULT_SERVICE:
		return service_words(t);
	default:
		return arena_printf(
		    t->arena, "%s%s%s%s", effects[kind][0], targets(t), effects[kind][1], parameters(t));
	}
}

static const char *
stop_words(const struct telling *t, int64_t time)
{
	if (t->event->kind != FAULT_KILL)
		return arena_printf(t->arena, ", until %s", story_time(t->arena, time));
	if (time - t->event->time < MS_NS)
		return "; the restart follows at once";
	return arena_printf(t->arena, "; the restart is at %s", story_time(t->arena, time));
}

/* ", until 3.100 s". A fault without a stop in the scenario ends with the main phase, if another phase follows. */
static const char *
ending(const struct telling *t, const struct scenario *scenario, const int64_t *stopped_ns)
{
	const struct fault_list *list = &scenario->faults;
	const struct fault_event *start = t->event;

	if (start->kind >= FAULT_KINDS)
		return "";
	for (const struct fault_event *stop = start; stop < list->events + list->count; stop++)
		if (stop->kind == start->kind && !stop->start)
			return stop_words(t, stop->time);
	if (test_has_core(&scenario->options.test) && (CORE_FAULTS & FAULT_BIT(start->kind)) != 0)
		return "; this lasts";
	if (stopped_ns != NULL && stopped_ns[start->kind] > 0 && stopped_ns[start->kind] >= start->time)
		return stop_words(t, stopped_ns[start->kind]);
	return "";
}

const char *
fault_words(struct arena *arena, const struct scenario *scenario, size_t event, const struct trace *trace,
    const int64_t *stopped_ns)
{
	const struct telling t = {arena, trace, scenario->options.test.cluster.nodes, &scenario->faults.events[event]};

	return arena_printf(arena, "%s%s", beginning(&t), ending(&t, scenario, stopped_ns));
}
