/*
 * A FIFO queue. Its state is a list that begins with the oldest item. A dequeue that returns nil has found the queue
 * empty, or has taken a nil that was enqueued. One that crashed may have taken any item.
 */
#include <string.h>

#include "lists.h"
#include "object.h"
#include "queue_order.h"

struct queue {
	struct lists lists; /* the first member, so that a model is its queue */
	bool holds_nil;     /* some operation enqueues nil */
	struct object object;
};

static bool
translate(struct object *object, const struct op *source, const struct value *value, struct register_op *op)
{
	struct queue *queue = (struct queue *)object->model;
	uint32_t item = (uint32_t)value_table_add(&object->values, value);
	enum queue_action action;

	if (strcmp(source->f, "enqueue") == 0)
		action = QUEUE_ENQUEUE;
	else if (strcmp(source->f, "dequeue") != 0)
		return false;
	else if (item != OBJECT_NIL)
		action = QUEUE_DEQUEUE;
	else
		action = source->type == OP_OK ? QUEUE_FIND_EMPTY : QUEUE_DEQUEUE_ANY;
	if (action == QUEUE_ENQUEUE && item == OBJECT_NIL)
		queue->holds_nil = true;
	op->to = QUEUE_ACTIONS * item + action;
	return true;
}

static uint32_t
step(struct register_model *model, uint32_t what, uint32_t state)
{
	struct lists *lists = (struct lists *)model;
	uint32_t item = what / QUEUE_ACTIONS, action = what % QUEUE_ACTIONS, length = lists_length(lists, state);

	if (action == QUEUE_ENQUEUE)
		return lists_set(lists, state, length, item);
	if (length == 0)
		return action == QUEUE_FIND_EMPTY ? state : REGISTER_ANY;
	if (action != QUEUE_DEQUEUE_ANY && lists_get(lists, state, 0) != item)
		return REGISTER_ANY;
	return lists_rest(lists, state);
}

static bool
is_pure(struct register_model *model, uint32_t what)
{
	return what % QUEUE_ACTIONS == QUEUE_FIND_EMPTY && !((struct queue *)model)->holds_nil;
}

static enum verdict
find_order(const struct register_ops *all, struct linearization *order)
{
	return ((struct queue *)all->model)->holds_nil ? VERDICT_UNKNOWN : queue_order(all, order);
}

struct object *
object_queue(struct arena *arena, const struct check_options *)
{
	struct queue *queue = arena_zero(arena, sizeof(*queue));

	queue->lists.model =
	    (struct register_model){.step = step, .is_pure = is_pure, .forget = lists_forget, .order = find_order};
	queue->object = (struct object){.tag = "knossos.model.FIFOQueue",
	    .held = "queue held",
	    .translate = translate,
	    .show = object_show_list,
	    .model = &queue->lists.model};
	value_table_add(&queue->object.values, &value_nil); /* OBJECT_NIL */
	return &queue->object;
}

const struct value *
check_fifo_queue(struct arena *arena, const struct history *history, const struct check_options *options)
{
	return object_check(arena, history, options, object_queue);
}
