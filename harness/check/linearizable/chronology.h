/*
 * The invocations and completions of some operations in the order of the history, and a cursor on them that knows
 * which operations can take effect there.
 *
 * An operation that completes has a slot while it is open. Crashed operations stay open for ever, so they are told
 * apart only by what they do: by their kind. Crashed operations that change nothing are left out.
 */
#ifndef CHRONOLOGY_H
#define CHRONOLOGY_H

#include "operations.h"

struct chronology_event {
	uint32_t op;
	bool completes;
};

/* Crashed operations that do the same thing. */
struct chronology_kind {
	uint32_t from, to;
	bool is_unseen;   /* it writes only what no operation asks for */
	uint32_t invoked; /* how many were invoked before the cursor */
	size_t first;     /* where they begin in `crashed` */
};

struct chronology {
	struct register_ops all;
	struct chronology_event *events;
	size_t event_count;
	uint32_t value_count; /* of a register: see operations_value_count() */
	size_t cursor;        /* so many events have happened */
	size_t *open;         /* open operations by slot; REGISTER_NEVER: the slot is free */
	size_t slot_count, slot_capacity;
	struct chronology_kind *kinds; /* sorted by `to`; for each value, compare-and-sets come before the write */
	size_t kind_count;
	size_t *crashed; /* crashed operations, by kind and rank */
};

/* Puts the cursor before the first event. The operations are borrowed; their slots, kinds and ranks are filled in. */
void chronology_init(struct chronology *, const struct register_ops *);
void chronology_free(struct chronology *);
/* Moves the cursor, forwards or backwards, to just before an event, or to the end. */
void chronology_seek(struct chronology *, size_t event);
/* The first kind whose `to` is at least this one, or the number of kinds. */
size_t chronology_first_kind(const struct chronology *, uint32_t to);

#endif
