/* Begins with the messages of the focus, and adds others while there is room. */
#include "selection.h"

#include <stdlib.h>

struct chooser {
	const struct trace *trace;
	const struct flow *flow;
	size_t first_request; /* the index of the first operation's message */
	struct selection chosen;
};

static bool
has(const struct selection *selection, size_t message)
{
	for (size_t i = 0; i < selection->count; i++)
		if (selection->messages[i] == message)
			return true;
	return false;
}

/* Returns false if the selection has `limit` messages already, and this is none of them. */
static bool
add(struct selection *selection, size_t message, size_t limit)
{
	if (has(selection, message))
		return true;
	if (selection->count >= limit)
		return false;
	selection->messages[selection->count++] = message;
	return true;
}

static size_t
first_request(const struct recording *r)
{
	const struct history *history = r->history;
	size_t op = 0, message = 0;
	char name[16];
	int client;

	while (op < history->count && !op_is_client(&history->ops[op]))
		op++;
	snprintf(name, sizeof(name), "c%d", op < history->count ? history->ops[op].client : -1);
	client = trace_endpoint(r->trace, name);
	while (message < r->trace->message_count && r->trace->messages[message].src != client)
		message++;
	return message;
}

/* The set-up ends at the time 0, at which operations may begin, too. */
static bool
is_set_up(const struct chooser *c, size_t message)
{
	return message < c->first_request && c->trace->messages[message].sent_ns <= 0;
}

static bool
is_plain(const struct chooser *c, size_t message)
{
	return !is_set_up(c, message) && !c->flow->repeats[message];
}

/* Adds all plain messages before `end`, or only those between servers. It adds none if they are too many. */
static bool
add_all(struct chooser *c, size_t end, bool with_clients)
{
	struct selection all = c->chosen;

	for (size_t i = 0; i < end; i++)
		if (is_plain(c, i) && (with_clients || trace_is_inside(c->trace, &c->trace->messages[i])) &&
		    !add(&all, i, with_clients ? SELECTION_WHOLE : SELECTION_USUAL))
			return false;
	c->chosen = all;
	return true;
}

static void
add_prompts(struct chooser *c)
{
	for (size_t i = 0; i < c->chosen.count; i++) {
		size_t prompt = c->flow->prompt[c->chosen.messages[i]];

		if (prompt != FLOW_NONE && is_plain(c, prompt))
			add(&c->chosen, prompt, SELECTION_USUAL);
	}
}

/*
 * What one message prompted is added as a whole or not at all: half of a broadcast would mislead. Replies to other
 * clients are left out.
 */
static void
add_prompted(struct chooser *c, size_t end)
{
	for (size_t i = 0; i < c->chosen.count; i++) {
		struct selection more = c->chosen;
		bool fits = true;

		for (size_t k = c->chosen.messages[i] + 1; k < end && fits; k++)
			if (c->flow->prompt[k] == c->chosen.messages[i] &&
			    c->trace->endpoints[c->trace->messages[k].dest].kind != ENDPOINT_CLIENT)
				fits = add(&more, k, SELECTION_USUAL);
		if (fits)
			c->chosen = more;
	}
}

/* Returns how many messages were sent before that place. */
static size_t
sent_before(const struct trace *trace, size_t place)
{
	for (; place < trace->event_count; place++)
		if (trace->events[place].what == TRACE_SEND)
			return trace->events[place].message;
	return trace->message_count;
}

static int
ascending(const void *a, const void *b)
{
	size_t one = *(const size_t *)a, other = *(const size_t *)b;

	return (one > other) - (one < other);
}

static void
add_most_telling(struct chooser *c, const struct focus *focus, size_t end)
{
	add_prompts(c);
	add_prompted(c, end);
	add_all(c, end, false);
	if (focus->found && focus->from_ns == focus->to_ns) {
		for (size_t i = end; i-- > 0 && focus->message_count == 0;)
			if (is_plain(c, i) && !add(&c->chosen, i, SELECTION_USUAL))
				return;
		return;
	}
	for (size_t i = sent_before(c->trace, focus->place); i < end; i++)
		if (is_plain(c, i) && !add(&c->chosen, i, SELECTION_USUAL))
			return;
}

/* If the screen shows a small run whole, adds the messages of its rows, also those that repeat others. */
static void
add_rows(struct chooser *c, const struct explanation *e, size_t end)
{
	if (e == NULL || e->transcript.trace != c->trace || e->slice.shown_as == NULL || e->slice.left_out > 0 ||
	    e->slice.count > SLICE_WHOLE_ROWS)
		return;
	for (size_t i = 0; i < end; i++) {
		const size_t row = e->transcript.entries[i].row;

		if (row != 0 && e->slice.shown_as[row] == row && !is_set_up(c, i))
			add(&c->chosen, i, SELECTION_MAX);
	}
}

struct selection
selection_make(const struct recording *r, const struct focus *focus, const struct flow *flow)
{
	struct chooser c = {.trace = r->trace, .flow = flow, .first_request = first_request(r)};
	size_t end = r->trace->message_count;

	if (focus->found)
		end = sent_before(r->trace,
		    focus->from_ns < focus->to_ns ? focus_place_at(r->trace, focus->to_ns + 1) : focus->place);
	for (size_t i = 0; i < focus->message_count; i++)
		add(&c.chosen, (size_t)(focus->messages[i] - r->trace->messages), SELECTION_MAX);
	if (!add_all(&c, end, true))
		add_most_telling(&c, focus, end);
	add_rows(&c, r->explanation, end);
	qsort(c.chosen.messages, c.chosen.count, sizeof(*c.chosen.messages), ascending);
	return c.chosen;
}
