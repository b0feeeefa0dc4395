/* Lists events, deals slots, and sorts crashed operations into kinds. */
#include "chronology.h"

#include <assert.h>
#include <stdlib.h>

#include "array.h"
#include "harness/value/bisect.h"
#include "memory.h"

/* ---- kinds ----------------------------------------------------------------------- */

static bool
has_kind(const struct register_op *op)
{
	return operation_is_crashed(op) && !op->idle;
}

/* Sorts by the value that is set. REGISTER_ANY is the highest `from`, so a write comes after the compare-and-sets. */
static int
by_value(const void *a, const void *b)
{
	const struct chronology_kind *x = a, *y = b;

	if (x->to != y->to)
		return x->to < y->to ? -1 : 1;
	return (x->from > y->from) - (x->from < y->from);
}

/* Lists every kind that occurs, once each and sorted. */
static void
list_kinds(struct chronology *line)
{
	size_t count = 0;

	line->kinds = memory_alloc(line->all.count * sizeof(*line->kinds));
	for (size_t i = 0; i < line->all.count; i++) {
		struct register_op *op = &line->all.ops[i];

		op->idle = operation_is_crashed(op) && operation_is_pure(line->all.model, op);
		if (has_kind(op))
			line->kinds[count++] = (struct chronology_kind){.from = op->from, .to = op->to};
	}
	qsort(line->kinds, count, sizeof(*line->kinds), by_value);
	for (size_t i = 0; i < count; i++)
		if (i == 0 || by_value(&line->kinds[line->kind_count - 1], &line->kinds[i]) != 0)
			line->kinds[line->kind_count++] = line->kinds[i];
}

static size_t
find_kind(const struct chronology *line, const struct register_op *op)
{
	const struct chronology_kind wanted = {.from = op->from, .to = op->to};
	const struct chronology_kind *found =
	    bsearch(&wanted, line->kinds, line->kind_count, sizeof(*line->kinds), by_value);

	assert(found != NULL);
	return (size_t)(found - line->kinds);
}

size_t
chronology_first_kind(const struct chronology *line, uint32_t to)
{
	size_t i;

	BISECT(i, 0, line->kind_count, line->kinds[i].to >= to);
	return i;
}

/* Lists crashed operations by kind. From here on `invoked` counts from 0 again. */
static void
list_crashed(struct chronology *line)
{
	const struct register_op *ops = line->all.ops;
	size_t total = 0;

	for (size_t i = 0; i < line->kind_count; i++) {
		line->kinds[i].first = total;
		total += line->kinds[i].invoked;
		line->kinds[i].invoked = 0;
	}
	line->crashed = memory_alloc(total * sizeof(*line->crashed));
	for (size_t i = 0; i < line->all.count; i++)
		if (has_kind(&ops[i]))
			line->crashed[line->kinds[ops[i].kind].first + ops[i].rank] = i;
}

static void
mark_unseen_writes(struct chronology *line)
{
	bool *is_asked_for = memory_zero(line->value_count * sizeof(*is_asked_for));

	for (size_t i = 0; i < line->all.count; i++)
		if (line->all.ops[i].from != REGISTER_ANY)
			is_asked_for[line->all.ops[i].from] = true;
	for (size_t i = 0; i < line->kind_count; i++)
		line->kinds[i].is_unseen = line->kinds[i].from == REGISTER_ANY && !is_asked_for[line->kinds[i].to];
	free(is_asked_for);
}

static void
sort_into_kinds(struct chronology *line)
{
	struct register_model *model = line->all.model;

	list_kinds(line);
	for (size_t i = 0; i < line->all.count; i++) {
		struct register_op *op = &line->all.ops[i];

		if (!has_kind(op))
			continue;
		op->kind = (uint32_t)find_kind(line, op);
		op->rank = line->kinds[op->kind].invoked++;
	}
	list_crashed(line);
	if (model == NULL && line->kind_count > 0)
		mark_unseen_writes(line);
	for (size_t i = 0; model != NULL && model->is_unseen != NULL && i < line->kind_count; i++)
		line->kinds[i].is_unseen = model->is_unseen(model, line->kinds[i].to);
}

/* ---- events ------------------------------------------------------------------------ */

/* The open operation that completes first, or REGISTER_NEVER. */
static size_t
next_to_complete(const struct chronology *line)
{
	size_t next = REGISTER_NEVER, position = REGISTER_NEVER;

	for (size_t slot = 0; slot < line->slot_count; slot++) {
		size_t i = line->open[slot];

		if (i != REGISTER_NEVER && line->all.ops[i].completed < position) {
			next = i;
			position = line->all.ops[i].completed;
		}
	}
	return next;
}

/* Lists the completions before a position, beginning with that of `next`. Returns the operation whose comes then. */
static size_t
list_completions(struct chronology *line, size_t next, size_t before)
{
	for (; next != REGISTER_NEVER && line->all.ops[next].completed < before; next = next_to_complete(line)) {
		line->events[line->event_count++] = (struct chronology_event){.op = (uint32_t)next, .completes = true};
		line->open[line->all.ops[next].slot] = REGISTER_NEVER;
	}
	return next;
}

/* Gives an operation the lowest slot that is free. */
static void
deal_slot(struct chronology *line, size_t i)
{
	size_t slot = 0;

	while (slot < line->slot_count && line->open[slot] != REGISTER_NEVER)
		slot++;
	ARRAY_GROW(line->open, slot, line->slot_capacity);
	if (slot == line->slot_count)
		line->slot_count++;
	line->open[slot] = i;
	line->all.ops[i].slot = (uint32_t)slot;
}

static void
list_events(struct chronology *line)
{
	size_t next = REGISTER_NEVER; /* to complete */

	line->events = memory_alloc(2 * line->all.count * sizeof(*line->events));
	for (size_t i = 0; i < line->all.count; i++) {
		const struct register_op *op = &line->all.ops[i];

		assert(i == 0 || op[-1].invoked < op->invoked);
		if (op->idle)
			continue;
		next = list_completions(line, next, op->invoked);
		line->events[line->event_count++] = (struct chronology_event){.op = (uint32_t)i};
		if (operation_is_crashed(op))
			continue;
		deal_slot(line, i);
		if (next == REGISTER_NEVER || op->completed < line->all.ops[next].completed)
			next = i;
	}
	list_completions(line, next, REGISTER_NEVER);
}

void
chronology_init(struct chronology *line, const struct register_ops *all)
{
	*line = (struct chronology){.all = *all, .value_count = all->model == NULL ? operations_value_count(all) : 0};
	sort_into_kinds(line);
	list_events(line);
}

void
chronology_free(struct chronology *line)
{
	free(line->events);
	free(line->open);
	free(line->kinds);
	free(line->crashed);
	*line = (struct chronology){0};
}

/* ---- the cursor ---------------------------------------------------------------------- */

static void
pass(struct chronology *line, struct chronology_event event, bool forwards)
{
	const struct register_op *op = &line->all.ops[event.op];

	if (!operation_is_crashed(op))
		line->open[op->slot] = event.completes == forwards ? REGISTER_NEVER : event.op;
	else if (forwards)
		line->kinds[op->kind].invoked++;
	else
		line->kinds[op->kind].invoked--;
}

void
chronology_seek(struct chronology *line, size_t event)
{
	assert(event <= line->event_count);
	while (line->cursor < event)
		pass(line, line->events[line->cursor++], true);
	while (line->cursor > event)
		pass(line, line->events[--line->cursor], false);
}
