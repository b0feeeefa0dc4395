/* What the files of the depth-first search share. The helpers are inline, since the inner loops call them. */
#ifndef DEPTH_FIRST_INTERNAL_H
#define DEPTH_FIRST_INTERNAL_H

#include "depth_first.h"

static inline const struct register_op *
op_of(const struct depth_first *s, size_t i)
{
	return &s->line->all.ops[i];
}

static inline bool
is_done(const struct visit *visit, size_t slot)
{
	return visit->done[slot / 32] >> slot % 32 & 1;
}

/* Returns the operation in a slot if it has yet to take effect, or REGISTER_NEVER. The cursor must be at the visit. */
static inline size_t
pending(const struct depth_first *s, const struct visit *visit, size_t slot)
{
	return is_done(visit, slot) ? REGISTER_NEVER : s->line->open[slot];
}

static inline bool
is_register(const struct depth_first *s)
{
	return s->line->all.model == NULL;
}

static inline bool
is_write(const struct depth_first *s, const struct register_op *op)
{
	return is_register(s) && op->from == REGISTER_ANY && op->to != REGISTER_ANY;
}

/* Returns whether a crashed operation of this kind has been invoked, and is not used up on the way to `from`. */
static inline bool
is_at_hand(const struct depth_first *s, size_t kind)
{
	return (uint32_t)s->visits.spendings.used[kind] < s->line->kinds[kind].invoked;
}

/* Returns the event of the visit that has got furthest. */
static inline size_t
furthest_event(const struct depth_first *s)
{
	return visits_get(&s->visits, s->furthest)->event;
}

/* ---- depth_first_move.c ---------------------------------------------------------- */

/* Makes `to` the visit at the beginning of the scope, in this state. */
void depth_first_start(struct depth_first *, uint32_t state);
/* Copies a visit to `from`, and moves the chronology's cursor there. */
void depth_first_stand_at(struct depth_first *, uint32_t visit);
/*
 * Makes `to` the visit that follows `from` when operation `i` takes effect. An `overwritten` operation leaves the state
 * as it is. Returns false if the model does not allow the operation.
 */
bool depth_first_move(struct depth_first *, size_t i, bool overwritten);

/* ---- depth_first_prune.c: all questions are about the visit `from` ---------------- */

/* Returns whether another open operation does the same as this one, and must take effect sooner. */
bool depth_first_has_earlier_twin(struct depth_first *, const struct register_op *);
/* Adds a value to `wanted`, unless it is there already or is REGISTER_ANY. */
void depth_first_want(struct depth_first *, uint32_t value);
/* Adds the values from which crashed compare-and-sets lead to wanted ones. */
void depth_first_want_sources(struct depth_first *);
/*
 * Sets `wanted` to the values that open operations need. Returns whether one of them is a failed compare-and-set, which
 * waits for any value but the present one.
 */
bool depth_first_list_wanted(struct depth_first *);
/* Returns whether such an operation must get its value now: it completes here, or an open write may undo the change. */
bool depth_first_is_last_chance(const struct depth_first *);
/* Returns whether no path can get past the furthest visit, because the value that is needed there is gone. */
bool depth_first_is_doomed(struct depth_first *);

/* ---- depth_first_choose.c -------------------------------------------------------- */

/* Stores `to` and puts it on the agenda. Returns false, and does neither, if an earlier visit is as good. */
bool depth_first_keep(struct depth_first *, uint32_t parent, uint16_t debt);
/* Tries one group of moves from a visit, and keeps the visits that they lead to. */
void depth_first_do_task(struct depth_first *, const struct agenda_task *);

#endif
