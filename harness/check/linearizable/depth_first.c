/*
 * The search walks through the invocations and completions of a history in their order, and keeps the state of the
 * object. An operation must take effect before it completes. So when the search meets the completion of an operation
 * that has not taken effect, it has to choose: that operation takes effect now, or another open or crashed one goes
 * first. Such a point is a visit, and each choice is a move that leads to another visit. The search stores every visit,
 * so that it explores none twice. It goes on from the visit that has got furthest, and returns to an earlier one when
 * it is stuck. The history is linearizable if a visit reaches its end. It is not if no move is left to try.
 *
 * This file starts the search, runs it within its limits, and retraces the path that it has found. The rest is in:
 *
 *	depth_first_choose.c	which moves to try, and in which order
 *	depth_first_prune.c	which moves to skip
 *	depth_first_move.c	what one move does
 */
#include "depth_first.h"

#include <assert.h>
#include <stdlib.h>

#include "array.h"
#include "depth_first_internal.h"

#define VISITS_MAX ((size_t)1 << 31)

/* Starts with each value that an operation in the scope may need, and with one that none mentions. */
static void
start_anywhere(struct depth_first *s)
{
	const struct chronology *line = s->line;

	depth_first_start(s, line->value_count);
	depth_first_keep(s, VISIT_NONE, 0);
	for (size_t slot = 0; slot < line->slot_count; slot++)
		if (line->open[slot] != REGISTER_NEVER)
			depth_first_want(s, op_of(s, line->open[slot])->from);
	for (size_t i = s->scope.begin; i < s->scope.end; i++)
		depth_first_want(s, op_of(s, line->events[i].op)->from);
	depth_first_want_sources(s);
	for (size_t i = 0; i < s->wanted_count; i++) {
		depth_first_start(s, s->wanted[i]);
		depth_first_keep(s, VISIT_NONE, 0);
	}
}

void
depth_first_init(struct depth_first *s, struct chronology *line, const struct depth_first_scope *scope)
{
	assert(scope->begin == 0 || line->all.model == NULL || line->all.model->begins_unknown);
	*s = (struct depth_first){.line = line, .scope = *scope, .furthest = VISIT_NONE};
	visits_init(&s->visits, scope->begin, scope->end, line->slot_count, line->kind_count);
	agenda_init(&s->agenda, scope->end - scope->begin);
	s->from = memory_alloc(s->visits.size);
	s->to = memory_alloc(s->visits.size);
	s->is_wanted = memory_zero(line->value_count * sizeof(*s->is_wanted));
	s->work = (line->value_count + line->kind_count) / 64;
	for (size_t i = scope->begin; i-- > 0 && s->first_mandatory == 0;)
		if (!line->events[i].completes)
			s->first_mandatory = (size_t)line->events[i].op + 1;
	if (scope->begin > 0 && is_register(s)) {
		start_anywhere(s);
	} else {
		depth_first_start(s, REGISTER_INITIAL);
		depth_first_keep(s, VISIT_NONE, 0);
	}
}

void
depth_first_free(struct depth_first *s)
{
	visits_free(&s->visits);
	agenda_free(&s->agenda);
	free(s->from);
	free(s->to);
	free(s->wanted);
	free(s->is_wanted);
}

uint64_t
depth_first_work(const struct depth_first *s)
{
	return s->work + s->visits.work + s->visits.spendings.work + s->agenda.work / 8;
}

size_t
depth_first_reach(const struct depth_first *s)
{
	return furthest_event(s);
}

static bool
is_full(const struct depth_first *s, size_t bytes_max)
{
	return visits_bytes(&s->visits) + s->agenda.count * sizeof(*s->agenda.entries) > bytes_max ||
	       s->visits.count > VISITS_MAX || (!is_register(s) && s->line->all.model->full);
}

enum verdict
depth_first_run(struct depth_first *s, uint64_t steps, size_t bytes_max)
{
	uint64_t work_max = depth_first_work(s) + steps;

	while (depth_first_reach(s) < s->scope.end) {
		struct agenda_task task;

		if (depth_first_work(s) >= work_max || is_full(s, bytes_max))
			return VERDICT_UNKNOWN;
		if (!agenda_take(&s->agenda, &task))
			return VERDICT_INVALID;
		depth_first_do_task(s, &task);
	}
	return VERDICT_VALID;
}

/* Makes the moves to the furthest visit once more. An overwritten write goes just before the last write so far. */
void
depth_first_order(struct depth_first *s, struct linearization *order)
{
	uint32_t *path = NULL;
	size_t length = 0, capacity = 0, last_write = 0;

	assert(s->scope.begin == 0 && !s->scope.is_relaxed);
	for (uint32_t i = s->furthest; visits_get(&s->visits, i)->parent != VISIT_NONE;
	     i = visits_get(&s->visits, i)->parent) {
		ARRAY_GROW(path, length, capacity);
		path[length++] = i;
	}
	s->trace = order;
	depth_first_start(s, REGISTER_INITIAL);
	while (length-- > 0) {
		const struct visit *visit = visits_get(&s->visits, path[length]);

		depth_first_stand_at(s, visit->parent);
		if (visit->overwritten)
			linearization_insert(order, last_write++, visit->op);
		else if (is_write(s, op_of(s, visit->op)))
			last_write = order->count;
		depth_first_move(s, visit->op, visit->overwritten);
	}
	s->trace = NULL;
	free(path);
}
