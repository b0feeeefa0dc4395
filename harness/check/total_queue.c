/*
 * Looks for items that went into a queue and never came out, or that came out and never went in. In the end clients
 * drain the queue: one operation dequeues all that is left. The order of items does not matter.
 *
 * An example that is wrong:
 *
 *	enqueue 5  ok
 *	enqueue 6  ok
 *	dequeue    ok, 6
 *	drain      ok, []
 *
 * 5 is lost.
 *
 * The method is that of jepsen.checker/total-queue: it counts for each value how often it was tried, acknowledged and
 * delivered. Jepsen accepts an item that is delivered too often; here that is a warning, and in eddy's way an error.
 */
#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "check.h"
#include "harness/value/sentence.h"
#include "harness/value/value_table.h"

struct item {
	int64_t tried, failed, acknowledged, delivered;
};

struct queue {
	struct arena *arena;
	struct value_table values;
	struct item *items; /* by number in the table */
	size_t capacity;
	int64_t unanswered; /* dequeues with an unknown outcome */
	bool drained;
};

/* ---- counting ------------------------------------------------------------------------------ */

static struct item *
item_of(struct queue *queue, const struct value *value)
{
	size_t known = queue->values.count, number = value_table_add(&queue->values, value);

	ARRAY_GROW(queue->items, number, queue->capacity);
	if (number == known)
		queue->items[number] = (struct item){0};
	return &queue->items[number];
}

/* Counts an operation by its last line. Returns why it cannot be judged, or NULL. */
static const char *
count(struct queue *queue, const struct op *op)
{
	bool is_open = op->type == OP_INVOKE || op->type == OP_INFO;

	if (strcmp(op->f, "enqueue") == 0) {
		struct item *item = item_of(queue, op->value);

		item->tried++;
		item->failed += op->type == OP_FAIL;
		item->acknowledged += op->type == OP_OK;
	} else if (strcmp(op->f, "dequeue") == 0) {
		queue->unanswered += is_open;
		if (op->type == OP_OK && op->value->type != VALUE_NIL)
			item_of(queue, op->value)->delivered++;
	} else if (strcmp(op->f, "drain") == 0 && op->type != OP_FAIL) {
		if (is_open)
			return "is a drain with an unknown outcome: it may have taken any items";
		if (!value_is_sequence(op->value) && op->value->type != VALUE_SET && op->value->type != VALUE_NIL)
			return "is a drain that returned no list";
		for (size_t i = 0; op->value->type != VALUE_NIL && i < op->value->count; i++)
			item_of(queue, op->value->items[i])->delivered++;
		queue->drained = true;
	}
	return NULL;
}

/* ---- the result ------------------------------------------------------------------------------ */

static int64_t
lost(const struct item *item)
{
	return item->acknowledged - item->delivered;
}

static int64_t
unexpected(const struct item *item)
{
	return item->tried == 0 ? item->delivered : 0;
}

static int64_t
duplicated(const struct item *item)
{
	return item->tried > 0 ? item->delivered - item->tried : 0;
}

static int64_t
recovered(const struct item *item)
{
	return (item->delivered < item->tried ? item->delivered : item->tried) - item->acknowledged;
}

/* Adds a list that has each value as often as `times` says, and its length. */
static const struct value *
put_items(const struct queue *queue, struct value *result, const char *name, int64_t (*times)(const struct item *))
{
	struct value *list = value_collection(queue->arena, VALUE_LIST);

	for (size_t i = 0; i < queue->values.count; i++)
		for (int64_t left = times(&queue->items[i]); left > 0; left--)
			value_push(queue->arena, list, queue->values.values[i]);
	value_put_int(queue->arena, result, arena_printf(queue->arena, "%s-count", name), (int64_t)list->count);
	value_put_keyword(queue->arena, result, name, list);
	return list;
}

/* The first value that was delivered more often than it can have been enqueued; NULL: there is none. */
static const struct value *
first_surplus(const struct queue *queue)
{
	for (size_t i = 0; i < queue->values.count; i++)
		if (queue->items[i].tried > 0 &&
		    queue->items[i].delivered > queue->items[i].tried - queue->items[i].failed)
			return queue->values.values[i];
	return NULL;
}

static const struct value *
judge(const struct queue *queue, const struct check_options *options)
{
	struct arena *arena = queue->arena;
	struct value *counts = value_collection(arena, VALUE_MAP), *lines = value_collection(arena, VALUE_VECTOR);
	const struct value *missing, *strange, *surplus = first_surplus(queue), *result = counts;

	value_put_keyword(arena, counts, "valid?", &value_nil);
	missing = put_items(queue, counts, "lost", lost);
	strange = put_items(queue, counts, "unexpected", unexpected);
	put_items(queue, counts, "duplicated", duplicated);
	put_items(queue, counts, "recovered", recovered);
	counts->items[1] = value_bool(missing->count + strange->count == 0);
	if (missing->count > 0)
		check_say(arena, lines, "items were enqueued, and never came out: %s", check_text(arena, missing));
	if (strange->count > 0)
		check_say(arena, lines, "items came out that nobody enqueued: %s", check_text(arena, strange));
	if (lines->count > 0)
		value_put_keyword(arena, counts, "eddy/explanation", lines);
	if (missing->count > 0 && !queue->drained)
		result = check_warn(arena, result, "no drain succeeded, so the lost items may still be in the queue");
	else if (missing->count > 0 && (int64_t)missing->count <= queue->unanswered)
		result = check_warn(arena, result, "dequeues with an unknown outcome may have taken the lost items");
	if (surplus == NULL)
		return result;
	return check_overlooked(arena, result, options, "wrong-answer",
	    arena_printf(arena, SENTENCE("queue-repeated value", "%s came out more often than it went in"),
		check_text(arena, surplus)));
}

const struct value *
check_total_queue(struct arena *arena, const struct history *history, const struct check_options *options)
{
	struct queue queue = {.arena = arena};
	const struct value *result = NULL;

	for (size_t i = 0; i < history->count && result == NULL; i++) {
		const struct op *op = &history->ops[i];
		const char *why =
		    op_is_client(op) && (op->type != OP_INVOKE || op->pair < 0) ? count(&queue, op) : NULL;

		if (why != NULL)
			result = check_failed(arena, "operation %lld %s", (long long)op->index, why);
	}
	if (result == NULL)
		result = judge(&queue, options);
	free(queue.items);
	value_table_free(&queue.values);
	return result;
}
