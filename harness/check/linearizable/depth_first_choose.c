/*
 * Chooses the moves of the depth-first search. The moves from a visit fall into four groups, and the most promising
 * group comes first. A task on the agenda is one group of one visit. Tasks that add debt are put off, so a later
 * group of a visit may run before all that follows from an earlier one has been tried.
 */
#include "depth_first_internal.h"

/* The groups, in the order in which they are tried. */
enum moves {
	MOVES_CAS,     /* an open compare-and-set that fits the register's value */
	MOVES_DUE,     /* the operation that completes here */
	MOVES_OPEN,    /* the other open operations */
	MOVES_CRASHED, /* operations that never complete, and open ones that lead to them */
};

/* ---- the agenda ---------------------------------------------------------------------- */

/*
 * Puts a group of moves from a visit on the agenda. The further the visit has got, the sooner its turn comes. `debt`
 * counts the crashed operations that the path has used up since it last led the search. Each of them sets the visit
 * back by as many events as operations can be open.
 */
static void
plan(struct depth_first *s, uint32_t visit, enum moves moves, uint16_t debt)
{
	size_t progress = visits_get(&s->visits, visit)->event - s->scope.begin, penalty = debt * s->line->slot_count;

	agenda_add(&s->agenda, progress > penalty ? progress - penalty : 0,
	    (struct agenda_task){.visit = visit, .moves = (uint16_t)moves, .debt = debt});
}

bool
depth_first_keep(struct depth_first *s, uint32_t parent, uint16_t debt)
{
	uint32_t visit;

	s->to->parent = parent;
	if ((visit = visits_add(&s->visits, s->to)) == VISIT_NONE)
		return false;
	if (s->furthest == VISIT_NONE || s->to->event > furthest_event(s)) {
		s->furthest = visit;
		debt = 0;
	}
	plan(s, visit, is_register(s) ? MOVES_CAS : MOVES_DUE, debt);
	return true;
}

/* ---- the moves from a visit ---------------------------------------------------------- */

/*
 * Returns false if an operation that needs the value `from` cannot take effect. This is cheaper than trying the move.
 */
static bool
may_fit(const struct depth_first *s, uint32_t from)
{
	return !is_register(s) || from == REGISTER_ANY || from == s->from->state;
}

/* Tries the oldest open compare-and-set that fits. It is the best guess, since its value may not come back. */
static void
try_cas(struct depth_first *s, const struct agenda_task *task)
{
	size_t oldest = REGISTER_NEVER;

	for (size_t slot = 0; slot < s->line->slot_count; slot++) {
		size_t i = pending(s, s->from, slot);

		if (i < oldest && op_of(s, i)->from == s->from->state && !op_of(s, i)->differs)
			oldest = i;
	}
	if (oldest != REGISTER_NEVER && depth_first_move(s, oldest, false))
		depth_first_keep(s, task->visit, task->debt);
}

/*
 * Tries the operation that completes here: it takes effect now, or it has been overwritten. Of two visits that get
 * equally far, the search goes on from the one that was kept last.
 */
static void
try_due(struct depth_first *s, const struct agenda_task *task)
{
	size_t i = s->line->events[s->from->event].op;
	bool may_be_past = i < s->first_mandatory || (is_write(s, op_of(s, i)) && i < s->from->covered);

	if (may_be_past && depth_first_move(s, i, true))
		depth_first_keep(s, task->visit, task->debt);
	if (depth_first_move(s, i, false))
		depth_first_keep(s, task->visit, task->debt);
}

/* Tries the other open operations. Unless `any` is set, it tries a write only if its value is wanted. */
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
		if (may_fit(s, op_of(s, i)->from) && !depth_first_has_earlier_twin(s, op_of(s, i)) &&
		    depth_first_move(s, i, false))
			depth_first_keep(s, visit, debt);
	}
}

/* Tries a crashed operation of one kind. It takes the earliest one that is not used up. */
static void
try_kind(struct depth_first *s, const struct agenda_task *task, size_t kind)
{
	struct spendings *spendings = &s->visits.spendings;
	bool is_free = s->scope.is_relaxed && s->line->kinds[kind].to != s->scope.scarce;
	size_t i;

	if (!may_fit(s, s->line->kinds[kind].from) || !is_at_hand(s, kind))
		return;
	i = s->line->crashed[s->line->kinds[kind].first + (size_t)spendings->used[kind]];
	if (depth_first_has_earlier_twin(s, op_of(s, i)) || !depth_first_move(s, i, false))
		return;
	if (!is_free)
		s->to->spent = spendings_add(spendings, s->from->spent, kind);
	if (!depth_first_keep(s, task->visit, task->debt) && !is_free)
		spendings_retract(spendings);
}

/*
 * Tries every kind of crashed operation. A write that nobody sees can only make a compare-and-set fail, so one such
 * write stands for them all. It is the cheapest to lose, so the search goes on from it first.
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

/*
 * Tries the open and the crashed operations that lead to wanted values. A write can do all that a compare-and-set to
 * its value can, so the search prefers the compare-and-set and saves the write for later.
 */
static void
try_crashed(struct depth_first *s, const struct agenda_task *task)
{
	const struct chronology *line = s->line;

	if (!is_register(s) || (depth_first_list_wanted(s) && depth_first_is_last_chance(s))) {
		try_all_kinds(s, task);
		return;
	}
	depth_first_want_sources(s);
	try_open(s, task->visit, task->debt - 1, false);
	for (size_t i = s->wanted_count; i-- > 0;) {
		size_t first = chronology_first_kind(line, s->wanted[i]);

		for (size_t k = chronology_first_kind(line, s->wanted[i] + 1); k-- > first;)
			try_kind(s, task, k);
	}
}

/* A task first plans the next group of moves from its visit, so that the search comes back if this group fails. */
void
depth_first_do_task(struct depth_first *s, const struct agenda_task *task)
{
	depth_first_stand_at(s, task->visit);
	if (depth_first_is_doomed(s))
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
		try_open(s, task->visit, task->debt, !is_register(s) || depth_first_list_wanted(s));
		break;
	default:
		try_crashed(s, task);
	}
}
