/*
 * Makes one move of the depth-first search. A move lets one operation take effect. Then it does all that needs no
 * choice: open reads that fit the new state take effect, and events pass until an operation completes that has not
 * taken effect yet.
 */
#include <string.h>

#include "depth_first_internal.h"

#define MOVE_WORK  8 /* the steps that a move counts as */
#define MODEL_WORK 4 /* the steps that a question to a model counts as */

static void
flip_done(struct visit *visit, size_t slot)
{
	visit->done[slot / 32] ^= (uint32_t)1 << slot % 32;
}

/* Records that an operation takes effect, if a path is being retraced. */
static void
note(const struct depth_first *s, size_t i)
{
	if (s->trace != NULL)
		linearization_insert(s->trace, s->trace->count, i);
}

/* Lets an open operation take effect in `to`, if it only reads and the state allows it. */
static void
absorb(struct depth_first *s, size_t i)
{
	struct register_model *model = s->line->all.model;
	const struct register_op *op = op_of(s, i);
	bool reads =
	    model != NULL && model->is_read != NULL ? model->is_read(model, op->to) : operation_is_pure(model, op);

	s->work += model != NULL ? MODEL_WORK : 0;
	if (reads && operation_step(model, op, s->to->state) == s->to->state) {
		flip_done(s->to, op->slot);
		note(s, i);
	}
}

/* Absorbs what the state allows. If `covers`, a write has just taken effect, and so all open writes are covered. */
static void
absorb_open(struct depth_first *s, bool covers)
{
	uint32_t covered = 0;

	for (size_t slot = 0; slot < s->line->slot_count; slot++) {
		size_t i = pending(s, s->to, slot);

		if (i == REGISTER_NEVER)
			continue;
		if (!is_write(s, op_of(s, i)))
			absorb(s, i);
		else if ((covers || i < s->to->covered) && i >= covered)
			covered = (uint32_t)i + 1;
	}
	s->to->covered = covered;
}

/* Moves `to` on to the next completion whose operation has not taken effect, since that needs a choice. */
static void
advance(struct depth_first *s)
{
	for (; s->to->event < s->scope.end; s->to->event++, s->work++) {
		const struct chronology_event *event = &s->line->events[s->to->event];
		const struct register_op *op = op_of(s, event->op);

		if (event->completes && !is_done(s->to, op->slot))
			return;
		if (event->completes)
			flip_done(s->to, op->slot);
		else if (!operation_is_crashed(op))
			absorb(s, event->op);
	}
}

void
depth_first_start(struct depth_first *s, uint32_t state)
{
	memset(s->to, 0, s->visits.size);
	s->to->event = (uint32_t)s->scope.begin;
	s->to->state = state;
	chronology_seek(s->line, s->scope.begin);
	absorb_open(s, false);
	advance(s);
}

void
depth_first_stand_at(struct depth_first *s, uint32_t visit)
{
	size_t cursor = s->line->cursor;

	memcpy(s->from, visits_get(&s->visits, visit), s->visits.size);
	s->work += 1 + (cursor > s->from->event ? cursor - s->from->event : s->from->event - cursor) / 4;
	chronology_seek(s->line, s->from->event);
	spendings_select(&s->visits.spendings, s->from->spent);
}

bool
depth_first_move(struct depth_first *s, size_t i, bool overwritten)
{
	struct register_model *model = s->line->all.model;
	const struct register_op *op = op_of(s, i);
	uint32_t state = overwritten ? s->from->state : operation_step(model, op, s->from->state);

	s->work += model != NULL ? MODEL_WORK : 1;
	if (state == REGISTER_ANY)
		return false;
	s->work += MOVE_WORK + s->line->slot_count / 2;
	memcpy(s->to, s->from, s->visits.size);
	s->to->op = (uint32_t)i;
	s->to->overwritten = overwritten;
	s->to->state = model != NULL && model->blur != NULL ? model->blur(model, state) : state;
	if (!operation_is_crashed(op))
		flip_done(s->to, op->slot);
	if (!overwritten)
		note(s, i);
	absorb_open(s, !overwritten && is_write(s, op));
	advance(s);
	return true;
}
