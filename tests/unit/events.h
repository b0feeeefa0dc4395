/* Histories that are written by hand, as lists of operations with their nodes and times. */
#ifndef EVENTS_H
#define EVENTS_H

#include "workloads/kafka/kafka.h"

#define EVENTS_MAX 16
#define FINAL_MS   1000 /* when the final phase begins */

/* An operation. Each has a client of its own. */
struct event {
	const char *node;
	int from_ms, to_ms;
	const char *f, *value;
	enum op_type outcome;
	const char *committed, *listed; /* the offset of key "7" in its notes; "": none */
};

static inline struct event
event(const char *node, int from_ms, int to_ms, const char *f, const char *value)
{
	return (struct event){
	    .node = node, .from_ms = from_ms, .to_ms = to_ms, .f = f, .value = value, .outcome = OP_OK};
}

static inline struct event
ending(enum op_type outcome, struct event e)
{
	e.outcome = outcome;
	return e;
}

static inline struct event
add(int from_ms, int to_ms, const char *delta)
{
	return event("n0", from_ms, to_ms, "add", delta);
}

static inline struct event
txn(const char *node, int from_ms, const char *items)
{
	return event(node, from_ms, from_ms + 5, "txn", items);
}

static inline struct event
commit(const char *node, int from_ms, int to_ms, const char *offset)
{
	struct event e = event(node, from_ms, to_ms, "poll", "[[:poll {}]]");

	e.committed = offset;
	return e;
}

static inline struct event
list(const char *node, int from_ms, const char *offset)
{
	struct event e = event(node, from_ms, from_ms + 1, "assign", "[\"7\"]");

	e.listed = offset;
	return e;
}

static inline const struct value *
event_value(struct arena *arena, const char *text)
{
	const char *error;

	return edn_read(arena, &text, text + strlen(text), &error);
}

static inline const struct value *
event_offsets(struct arena *arena, const char *offset)
{
	if (offset == NULL)
		return NULL;
	return event_value(arena, *offset != '\0' ? arena_printf(arena, "{\"7\" %s}", offset) : "{}");
}

static inline void
event_append(struct history *history, const struct event *e, int64_t process, int ms)
{
	struct kafka_notes *notes = arena_zero(&history->arena, sizeof(*notes));
	const struct op op = {.time = ms * MS_NS,
	    .process = process,
	    .type = ms == e->to_ms ? e->outcome : OP_INVOKE,
	    .f = e->f,
	    .node = e->node,
	    .notes = ms == e->to_ms ? notes : NULL,
	    .value = event_value(&history->arena, e->value)};

	notes->committed = event_offsets(&history->arena, e->committed);
	notes->listed = event_offsets(&history->arena, e->listed);
	history_append(history, &op);
}

/* The events end with a NULL node. Returns the place where the final phase begins. */
static inline size_t
events_append(struct history *history, const struct event *events)
{
	size_t final_from = 0;

	for (int ms = 0; ms < 2 * FINAL_MS; ms++) {
		if (ms == FINAL_MS)
			final_from = history->count;
		for (int i = 0; events[i].node != NULL; i++)
			if (ms == events[i].from_ms || ms == events[i].to_ms)
				event_append(history, &events[i], i, ms);
	}
	return final_from;
}

#endif
