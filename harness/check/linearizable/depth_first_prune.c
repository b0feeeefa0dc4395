/*
 * Tells the depth-first search which moves it can skip without losing a linearization. depth_first.h lists the rules.
 * This file also works out which values of a register are wanted, which means that an open operation needs them.
 */
#include "array.h"
#include "depth_first_internal.h"

bool
depth_first_has_earlier_twin(struct depth_first *s, const struct register_op *op)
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

void
depth_first_want(struct depth_first *s, uint32_t value)
{
	if (value == REGISTER_ANY || s->is_wanted[value])
		return;
	ARRAY_GROW(s->wanted, s->wanted_count, s->wanted_capacity);
	s->wanted[s->wanted_count++] = value;
	s->is_wanted[value] = true;
}

void
depth_first_want_sources(struct depth_first *s)
{
	const struct chronology *line = s->line;

	for (size_t i = 0; i < s->wanted_count; i++) {
		uint32_t value = s->wanted[i];

		for (size_t k = chronology_first_kind(line, value); k < line->kind_count && line->kinds[k].to == value;
		     k++) {
			s->work++;
			if (is_at_hand(s, k))
				depth_first_want(s, line->kinds[k].from);
		}
	}
}

bool
depth_first_list_wanted(struct depth_first *s)
{
	bool wants_other = false;

	while (s->wanted_count > 0)
		s->is_wanted[s->wanted[--s->wanted_count]] = false;
	for (size_t slot = 0; slot < s->line->slot_count; slot++) {
		size_t i = pending(s, s->from, slot);

		if (i != REGISTER_NEVER && op_of(s, i)->differs)
			wants_other = true;
		else if (i != REGISTER_NEVER)
			depth_first_want(s, op_of(s, i)->from);
	}
	return wants_other;
}

bool
depth_first_is_last_chance(const struct depth_first *s)
{
	for (size_t slot = 0; slot < s->line->slot_count; slot++) {
		size_t i = pending(s, s->from, slot);

		if (i != REGISTER_NEVER && is_write(s, op_of(s, i)) && op_of(s, i)->to == s->from->state)
			return true;
	}
	return op_of(s, s->line->events[s->from->event].op)->differs;
}

/* Returns whether an operation may still write a value, between the visit `from` and the event `end`. */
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

bool
depth_first_is_doomed(struct depth_first *s)
{
	size_t reach = furthest_event(s), i = s->line->events[reach].op;
	const struct register_op *op = op_of(s, i);

	if (!is_register(s) || op->from == REGISTER_ANY || op->from == s->from->state || op->differs ||
	    i < s->first_mandatory)
		return false;
	if (s->line->open[op->slot] == i && is_done(s->from, op->slot))
		return false;
	return !may_be_written(s, op->from, reach);
}
