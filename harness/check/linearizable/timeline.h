/*
 * The invocations and completions of some operations in the order of the history, and a cursor on them that knows
 * which operations can take effect there.
 *
 * An operation that completes has a slot while it is open. Crashed operations stay open for ever, so they are told
 * apart only by what they do: by their kind. Crashed operations that change nothing are left out.
 */
#ifndef TIMELINE_H
#define TIMELINE_H

#include "operations.h"

struct timeline_event {
	uint32_t op;
	bool completes;
};

/* Crashed operations that do the same thing. */
struct timeline_kind {
	uint32_t from, to;
	bool is_unseen;   /* it writes a value to a register that no operation asks for */
	uint32_t invoked; /* how many were invoked before the cursor */
	size_t first;     /* where they begin in `crashed` */
};

struct timeline {
	struct operations all;
	struct timeline_event *events;
	size_t event_count;
	uint32_t value_count; /* of a register: see operations_value_count() */
	size_t cursor;        /* so many events have happened */
	size_t *open;         /* open operations by slot; REGISTER_NEVER: the slot is free */
	size_t slot_count;
	struct timeline_kind *kinds; /* sorted by `to`; for each value, compare-and-sets come before the write */
	size_t kind_count;
	size_t *crashed; /* crashed operations, by kind and rank */
};

/* Puts the cursor before the first event. The operations are borrowed; their slots, kinds and ranks are filled in. */
void timeline_init(struct timeline *, const struct operations *);
void timeline_free(struct timeline *);
/* Moves the cursor, forwards or backwards, to just before an event, or to the end. */
void timeline_seek(struct timeline *, size_t event);
/* The first kind whose `to` is at least this one, or the number of kinds. */
size_t timeline_first_kind(const struct timeline *, uint32_t to);

#endif
