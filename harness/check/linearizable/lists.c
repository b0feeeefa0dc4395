/* Cells are kept once each, in a hash table. */
#include "lists.h"

#include <assert.h>
#include <stdlib.h>

#include "array.h"

#define EMPTY       REGISTER_INITIAL
#define SLOTS_FIRST 1024
#define CELLS_LOAD  2 /* slots for each cell, at least */
#define CELLS_MAX   ((size_t)1 << 31)

struct list_cell {
	uint32_t item, odd, even;
	uint32_t length;
};

static uint32_t *
find_slot(const struct lists *lists, const struct list_cell *cell)
{
	uint64_t hash = ((uint64_t)cell->odd << 32 | cell->even) * UINT64_C(0x9e3779b97f4a7c15);
	size_t mask = lists->slot_count - 1;
	size_t at = (size_t)(((hash ^ hash >> 32) + cell->item) * UINT64_C(0xff51afd7ed558ccd) >> 32) & mask;

	for (; lists->slots[at] != EMPTY; at = (at + 1) & mask) {
		const struct list_cell *other = &lists->cells[lists->slots[at]];

		if (other->item == cell->item && other->odd == cell->odd && other->even == cell->even)
			break;
	}
	return &lists->slots[at];
}

static void
grow_slots(struct lists *lists)
{
	lists->slot_count = lists->slot_count > 0 ? 2 * lists->slot_count : SLOTS_FIRST;
	free(lists->slots);
	lists->slots = memory_zero(lists->slot_count * sizeof(*lists->slots));
	for (size_t i = 1; i < lists->count; i++)
		*find_slot(lists, &lists->cells[i]) = (uint32_t)i;
}

static uint32_t
join(struct lists *lists, uint32_t item, uint32_t odd, uint32_t even)
{
	const struct list_cell cell = {
	    .item = item, .odd = odd, .even = even, .length = 1 + lists_length(lists, odd) + lists_length(lists, even)};
	uint32_t *slot;

	if (lists->count == 0)
		lists->count = 1; /* the empty list */
	if (CELLS_LOAD * lists->count >= lists->slot_count)
		grow_slots(lists);
	slot = find_slot(lists, &cell);
	if (*slot == EMPTY) {
		ARRAY_GROW(lists->cells, lists->count, lists->capacity);
		lists->cells[lists->count] = cell;
		*slot = (uint32_t)lists->count++;
	}
	if (lists->count > CELLS_MAX ||
	    lists->count * sizeof(cell) + lists->slot_count * sizeof(*slot) > lists->model.bytes_max)
		lists->model.full = true;
	return *slot;
}

void
lists_forget(struct register_model *model)
{
	struct lists *lists = (struct lists *)model;

	free(lists->cells);
	free(lists->slots);
	*lists = (struct lists){.model = *model};
	model->full = false;
}

uint32_t
lists_length(const struct lists *lists, uint32_t list)
{
	return list != EMPTY ? lists->cells[list].length : 0;
}

uint32_t
lists_get(const struct lists *lists, uint32_t list, uint32_t index)
{
	assert(index < lists_length(lists, list));
	for (; index > 0; index = (index - 1) / 2)
		list = index % 2 == 1 ? lists->cells[list].odd : lists->cells[list].even;
	return lists->cells[list].item;
}

uint32_t
lists_set(struct lists *lists, uint32_t list, uint32_t index, uint32_t item)
{
	struct list_cell cell = {.odd = EMPTY, .even = EMPTY};

	assert(index <= lists_length(lists, list));
	if (list != EMPTY)
		cell = lists->cells[list];
	if (index == 0)
		cell.item = item;
	else if (index % 2 == 1)
		cell.odd = lists_set(lists, cell.odd, (index - 1) / 2, item);
	else
		cell.even = lists_set(lists, cell.even, (index - 1) / 2, item);
	return join(lists, cell.item, cell.odd, cell.even);
}

uint32_t
lists_rest(struct lists *lists, uint32_t list)
{
	struct list_cell cell;
	uint32_t second;

	assert(list != EMPTY);
	cell = lists->cells[list];
	if (cell.odd == EMPTY)
		return EMPTY;
	second = lists->cells[cell.odd].item;
	return join(lists, second, cell.even, lists_rest(lists, cell.odd));
}
