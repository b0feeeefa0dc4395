/* Every visit stands before a completion whose operation has not taken effect. A move lets one operation do so. */
#include "depth_first.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "common/toolkit/array.h"

#define VISITS_MAX ((size_t)1 << 31)
#define MOVE_WORK  8 /* steps that a move counts as */
#define MODEL_WORK 4 /* and a question to a model */

/* The moves from a visit, in the order in which they are tried. */
enum moves { MOVES_CAS, MOVES_DUE, MOVES_OPEN, MOVES_CRASHED };

/* ---- operations ------------------------------------------------------------------ */

static const struct register_op *
op_of(const struct depth_first *s, size_t i)
{
	return &s->line->all.ops[i];
}

static bool
is_done(const struct visit *visit, size_t slot)
{
	return visit->done[slot / 32] >> slot % 32 & 1;
}

static void
flip_done(struct visit *visit, size_t slot)
{
	visit->done[slot / 32] ^= (uint32_t)1 << slot % 32;
}

/* The operation in a slot if it has yet to take effect, or REGISTER_NEVER. The cursor must be at the visit. */
static size_t
pending(const struct depth_first *s, const struct visit *visit, size_t slot)
{
	return is_done(visit, slot) ? REGISTER_NEVER : s->line->open[slot];
}

static bool
is_register(const struct depth_first *s)
{
	return s->line->all.model == NULL;
}

static bool
is_write(const struct depth_first *s, const struct register_op *op)
{
	return is_register(s) && op->from == REGISTER_ANY && op->to != REGISTER_ANY;
}

/* ---- one move ---------------------------------------------------------------------- */

static void
note(const struct depth_first *s, size_t i)
{
	if (s->trace != NULL)
		linearization_insert(s->trace, s->trace->count, i);
}

/* Lets an open operation take effect if it can, and only reads. */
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

/* Goes on to the next completion that needs a choice. */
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

/* Makes `to` the visit after an operation in `from`. Returns false if the model does not allow the operation. */
static bool
move(struct depth_first *s, size_t i, bool overwritten)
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

/* ---- the agenda ---------------------------------------------------------------------- */

/*
 * The further, the sooner. A debt is a crashed operation that was used up since the path last led the search. Each one
 * sets it back by as many events as operations can be open.
 */
static void
plan(struct depth_first *s, uint32_t visit, enum moves moves, uint16_t debt)
{
	size_t progress = visits_get(&s->visits, visit)->event - s->scope.begin, penalty = debt * s->line->slot_count;

	agenda_add(&s->agenda, progress > penalty ? progress - penalty : 0,
	    (struct agenda_task){.visit = visit, .moves = (uint16_t)moves, .debt = debt});
}

/* Keeps `to`, unless an earlier visit is as good. */
static bool
keep(struct depth_first *s, uint32_t parent, uint16_t debt)
{
	uint32_t visit;

	s->to->parent = parent;
	if ((visit = visits_add(&s->visits, s->to)) == VISIT_NONE)
		return false;
	if (s->furthest == VISIT_NONE || s->to->event > depth_first_reach(s)) {
		s->furthest = visit;
		debt = 0;
	}
	plan(s, visit, is_register(s) ? MOVES_CAS : MOVES_DUE, debt);
	return true;
}

/* ---- which moves are worth it ----------------------------------------------------------- */

/* A quick test before the move of an operation that changes the state. */
static bool
may_fit(const struct depth_first *s, uint32_t from)
{
	return !is_register(s) || from == REGISTER_ANY || from == s->from->state;
}

/* Whether an open operation that does the same must take effect sooner. */
static bool
has_earlier_twin(struct depth_first *s, const struct register_op *op)
{
	s->work += s->line->slot_count / 4;
	for (size_t slot = 0; slot < s->line->slot_count; slot++) {
		size_t i = pending(s, s->from, slot);

		if (i != REGISTER_NEVER && i >= s->first_mandatory && op_of(s, i)->completed < op->completed &&
		    op_of(s, i)->from == op->from && op_of(s, i)->to == op->to)
			return true;
	}
	return false;
}

static void
want(struct depth_first *s, uint32_t value)
{
	if (value == REGISTER_ANY || s->is_wanted[value])
		return;
	ARRAY_GROW(s->wanted, s->wanted_count, s->wanted_capacity);
	s->wanted[s->wanted_count++] = value;
	s->is_wanted[value] = true;
}

static bool
is_at_hand(const struct depth_first *s, size_t kind)
{
	return (uint32_t)s->visits.spendings.used[kind] < s->line->kinds[kind].invoked;
}

/* Adds the values from which crashed compare-and-sets lead to wanted ones. */
static void
want_sources(struct depth_first *s)
{
	const struct chronology *line = s->line;

	for (size_t i = 0; i < s->wanted_count; i++) {
		uint32_t value = s->wanted[i];

		for (size_t k = chronology_first_kind(line, value); k < line->kind_count && line->kinds[k].to == value;
		     k++) {
			s->work++;
			if (is_at_hand(s, k))
				want(s, line->kinds[k].from);
		}
	}
}

/* Lists the values that open operations need. Returns whether one of them waits for any other value than this one. */
static bool
list_wanted(struct depth_first *s)
{
	bool wants_other = false;

	while (s->wanted_count > 0)
		s->is_wanted[s->wanted[--s->wanted_count]] = false;
	for (size_t slot = 0; slot < s->line->slot_count; slot++) {
		size_t i = pending(s, s->from, slot);

		if (i != REGISTER_NEVER && op_of(s, i)->differs)
			wants_other = true;
		else if (i != REGISTER_NEVER)
			want(s, op_of(s, i)->from);
	}
	return wants_other;
}

/* Whether an operation that waits for another value can get it no later: it is due, or a write may undo the change. */
static bool
is_last_chance(const struct depth_first *s)
{
	for (size_t slot = 0; slot < s->line->slot_count; slot++) {
		size_t i = pending(s, s->from, slot);

		if (i != REGISTER_NEVER && is_write(s, op_of(s, i)) && op_of(s, i)->to == s->from->state)
			return true;
	}
	return op_of(s, s->line->events[s->from->event].op)->differs;
}

/* Whether an operation may yet put a value into the register, from the visit on and before an event. */
static bool
may_be_written(struct depth_first *s, uint32_t value, size_t end)
{
	const struct chronology *line = s->line;

	for (size_t i = s->from->event; i < end; i++, s->work++) {
		const struct register_op *op = op_of(s, line->events[i].op);

		if (!line->events[i].completes && op->to == value && op->from != value)
			return true;
	}
	for (size_t slot = 0; slot < line->slot_count; slot++) {
		size_t i = pending(s, s->from, slot);

		if (i != REGISTER_NEVER && op_of(s, i)->to == value && op_of(s, i)->from != value)
			return true;
	}
	for (size_t k = chronology_first_kind(line, value); k < line->kind_count && line->kinds[k].to == value; k++)
		if (is_at_hand(s, k))
			return true;
	return false;
}

/* Whether no path from the visit can get past the furthest one, since the value that is needed there is gone. */
static bool
is_doomed(struct depth_first *s)
{
	size_t reach = depth_first_reach(s), i = s->line->events[reach].op;
	const struct register_op *op = op_of(s, i);

	if (!is_register(s) || op->from == REGISTER_ANY || op->from == s->from->state || op->differs ||
	    i < s->first_mandatory)
		return false;
	if (s->line->open[op->slot] == i && is_done(s->from, op->slot))
		return false;
	return !may_be_written(s, op->from, reach);
}

/* ---- the moves from a visit ---------------------------------------------------------------- */

/* The best guess is the oldest open compare-and-set that fits, since the value that it needs may not come back. */
static void
try_cas(struct depth_first *s, const struct agenda_task *task)
{
	size_t oldest = REGISTER_NEVER;

	for (size_t slot = 0; slot < s->line->slot_count; slot++) {
		size_t i = pending(s, s->from, slot);

		if (i < oldest && op_of(s, i)->from == s->from->state && !op_of(s, i)->differs)
			oldest = i;
	}
	if (oldest != REGISTER_NEVER && move(s, oldest, false))
		keep(s, task->visit, task->debt);
}

/* The operation that completes takes effect now, or it has been overwritten. Of two moves, the later is tried first. */
static void
try_due(struct depth_first *s, const struct agenda_task *task)
{
	size_t i = s->line->events[s->from->event].op;
	bool may_be_past = i < s->first_mandatory || (is_write(s, op_of(s, i)) && i < s->from->covered);

	if (may_be_past && move(s, i, true))
		keep(s, task->visit, task->debt);
	if (move(s, i, false))
		keep(s, task->visit, task->debt);
}

/* Tries the open operations but the one that completes; of the writes only those of wanted values, unless `any`. */
static void
try_open(struct depth_first *s, uint32_t visit, uint16_t debt, bool any)
{
	s->work += s->line->slot_count / 2;
	for (size_t slot = 0; slot < s->line->slot_count; slot++) {
		size_t i = pending(s, s->from, slot);

		if (i == REGISTER_NEVER || i == s->line->events[s->from->event].op)
			continue;
		if (is_write(s, op_of(s, i)) && !any && !s->is_wanted[op_of(s, i)->to])
			continue;
		if (may_fit(s, op_of(s, i)->from) && !has_earlier_twin(s, op_of(s, i)) && move(s, i, false))
			keep(s, visit, debt);
	}
}

/* Of each kind, the operation invoked first is used first. */
static void
try_kind(struct depth_first *s, const struct agenda_task *task, size_t kind)
{
	struct spendings *spendings = &s->visits.spendings;
	bool is_free = s->scope.is_relaxed && s->line->kinds[kind].to != s->scope.scarce;
	size_t i;

	if (!may_fit(s, s->line->kinds[kind].from) || !is_at_hand(s, kind))
		return;
	i = s->line->crashed[s->line->kinds[kind].first + (size_t)spendings->used[kind]];
	if (has_earlier_twin(s, op_of(s, i)) || !move(s, i, false))
		return;
	if (!is_free)
		s->to->spent = spendings_add(spendings, s->from->spent, kind);
	if (!keep(s, task->visit, task->debt) && !is_free)
		spendings_retract(spendings);
}

/*
 * Writes that nobody sees can only make a compare-and-set fail. One stands for them all. It is the cheapest to lose,
 * and is tried first.
 */
static void
try_all_kinds(struct depth_first *s, const struct agenda_task *task)
{
	size_t unseen = SIZE_MAX;

	s->work += s->line->kind_count / 4;
	for (size_t k = s->line->kind_count; k-- > 0;) {
		if (!s->line->kinds[k].is_unseen)
			try_kind(s, task, k);
		else if (is_register(s) && is_at_hand(s, k))
			unseen = k;
	}
	if (unseen != SIZE_MAX)
		try_kind(s, task, unseen);
}

/* A write can do all that a compare-and-set to its value can. So it is tried last, and kept for later. */
static void
try_crashed(struct depth_first *s, const struct agenda_task *task)
{
	const struct chronology *line = s->line;

	if (!is_register(s) || (list_wanted(s) && is_last_chance(s))) {
		try_all_kinds(s, task);
		return;
	}
	want_sources(s);
	try_open(s, task->visit, task->debt - 1, false);
	for (size_t i = s->wanted_count; i-- > 0;) {
		size_t first = chronology_first_kind(line, s->wanted[i]);

		for (size_t k = chronology_first_kind(line, s->wanted[i] + 1); k-- > first;)
			try_kind(s, task, k);
	}
}

/* Makes a visit the one that moves begin at. */
static void
stand_at(struct depth_first *s, uint32_t visit)
{
	size_t cursor = s->line->cursor;

	memcpy(s->from, visits_get(&s->visits, visit), s->visits.size);
	s->work += 1 + (cursor > s->from->event ? cursor - s->from->event : s->from->event - cursor) / 4;
	chronology_seek(s->line, s->from->event);
	spendings_select(&s->visits.spendings, s->from->spent);
}

static void
do_task(struct depth_first *s, const struct agenda_task *task)
{
	stand_at(s, task->visit);
	if (is_doomed(s))
		return;
	switch (task->moves) {
	case MOVES_CAS:
		plan(s, task->visit, MOVES_DUE, task->debt);
		try_cas(s, task);
		break;
	case MOVES_DUE:
		plan(s, task->visit, MOVES_OPEN, task->debt);
		try_due(s, task);
		break;
	case MOVES_OPEN:
		if (s->line->kind_count > 0)
			plan(s, task->visit, MOVES_CRASHED, task->debt + (task->debt < UINT16_MAX));
		try_open(s, task->visit, task->debt, !is_register(s) || list_wanted(s));
		break;
	default:
		try_crashed(s, task);
	}
}

/* ---- the whole search ------------------------------------------------------------------------ */

/* Makes `to` the visit at the beginning of the scope, in this state. */
static void
start(struct depth_first *s, uint32_t state)
{
	memset(s->to, 0, s->visits.size);
	s->to->event = (uint32_t)s->scope.begin;
	s->to->state = state;
	chronology_seek(s->line, s->scope.begin);
	absorb_open(s, false);
	advance(s);
}

/* Starts with each value that an operation in the scope may need, and with one that none mentions. */
static void
start_anywhere(struct depth_first *s)
{
	const struct chronology *line = s->line;

	start(s, line->value_count);
	keep(s, VISIT_NONE, 0);
	for (size_t slot = 0; slot < line->slot_count; slot++)
		if (line->open[slot] != REGISTER_NEVER)
			want(s, op_of(s, line->open[slot])->from);
	for (size_t i = s->scope.begin; i < s->scope.end; i++)
		want(s, op_of(s, line->events[i].op)->from);
	want_sources(s);
	for (size_t i = 0; i < s->wanted_count; i++) {
		start(s, s->wanted[i]);
		keep(s, VISIT_NONE, 0);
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
		start(s, REGISTER_INITIAL);
		keep(s, VISIT_NONE, 0);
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
	return visits_get(&s->visits, s->furthest)->event;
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
		do_task(s, &task);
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
	start(s, REGISTER_INITIAL);
	while (length-- > 0) {
		const struct visit *visit = visits_get(&s->visits, path[length]);

		stand_at(s, visit->parent);
		if (visit->overwritten)
			linearization_insert(order, last_write++, visit->op);
		else if (is_write(s, op_of(s, visit->op)))
			last_write = order->count;
		move(s, visit->op, visit->overwritten);
	}
	s->trace = NULL;
	free(path);
}
