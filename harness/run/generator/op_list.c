/* Lists of operations, and the position of each worker in one. */
#include "op_list.h"

#include <assert.h>
#include <stdlib.h>

#include "array.h"

bool
op_list_add(struct op_list *list, const struct listed_op *op)
{
	if (list->count == OP_LIST_MAX)
		return false;
	ARRAY_GROW(list->ops, list->count, list->capacity);
	list->ops[list->count++] = *op;
	return true;
}

void
op_list_free(struct op_list *list)
{
	free(list->ops);
	*list = (struct op_list){0};
}

void
op_cursor_init(struct op_cursor *cursor, const struct op_list *list, int workers)
{
	cursor->list = list;
	cursor->workers = workers;
	cursor->places = memory_zero((size_t)workers * sizeof(*cursor->places));
}

void
op_cursor_free(struct op_cursor *cursor)
{
	free(cursor->places);
	*cursor = (struct op_cursor){0};
}

const struct listed_op *
op_cursor_peek(struct op_cursor *cursor, int worker, bool final_phase)
{
	const struct op_list *list = cursor->list;
	size_t *place = &cursor->places[worker];

	assert(worker >= 0 && worker < cursor->workers);
	while (*place < list->count) {
		const struct listed_op *op = &list->ops[*place];

		if (op->worker == worker && op->final_phase == final_phase)
			return op;
		if (op->worker == worker && op->final_phase)
			return NULL;
		++*place;
	}
	return NULL;
}

void
op_cursor_advance(struct op_cursor *cursor, int worker)
{
	assert(cursor->places[worker] < cursor->list->count);
	cursor->places[worker]++;
	cursor->taken++;
}
