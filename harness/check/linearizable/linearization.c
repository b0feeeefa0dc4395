/* A list of operations, and the definition of linearizability. */
#include "linearization.h"

#include <stdlib.h>
#include <string.h>

#include "array.h"

void
linearization_add(struct linearization *order, size_t op, size_t moment)
{
	ARRAY_GROW(order->points, order->count, order->capacity);
	order->points[order->count] =
	    (struct linearization_point){.op = (uint32_t)op, .number = (uint32_t)order->count, .moment = moment};
	order->count++;
}

void
linearization_insert(struct linearization *order, size_t index, size_t op)
{
	ARRAY_GROW(order->points, order->count, order->capacity);
	memmove(&order->points[index + 1], &order->points[index], (order->count - index) * sizeof(*order->points));
	order->points[index] = (struct linearization_point){.op = (uint32_t)op};
	order->count++;
}

static int
by_moment(const void *a, const void *b)
{
	const struct linearization_point *x = a, *y = b;

	if (x->moment != y->moment)
		return x->moment < y->moment ? -1 : 1;
	return (x->number > y->number) - (x->number < y->number);
}

void
linearization_sort(struct linearization *order)
{
	if (order->count > 1)
		qsort(order->points, order->count, sizeof(*order->points), by_moment);
}

void
linearization_free(struct linearization *order)
{
	free(order->points);
	*order = (struct linearization){0};
}

bool
linearization_verify(struct linearization *order, const struct register_ops *all, size_t end)
{
	bool *taken = memory_zero(all->count * sizeof(*taken)), holds = true;
	size_t now = 0; /* the latest invocation so far */

	order->state = REGISTER_INITIAL;
	for (size_t i = 0; i < order->count && holds; i++) {
		size_t number = order->points[i].op;
		const struct register_op *op = &all->ops[number];

		now = op->invoked > now ? op->invoked : now;
		order->state = operation_step(all->model, op, order->state);
		holds = !taken[number] && now < op->completed && now < end && order->state != REGISTER_ANY;
		taken[number] = true;
	}
	for (size_t i = 0; i < all->count && holds; i++)
		holds = taken[i] || all->ops[i].completed >= end;
	free(taken);
	return holds && (all->model == NULL || !all->model->full);
}
