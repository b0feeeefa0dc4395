/*
 * Looks for ids that were handed out more than once. All acknowledged ids must differ.
 *
 * An example that is wrong:
 *
 *	generate  ok, 7
 *	generate  ok, 7
 *
 * The method is counting each id (jepsen.checker/unique-ids). It cannot see ids whose operation has
 * an unknown outcome. Jepsen also sorts the ids, and gives up if they have no order, like maps. In eddy's way that only
 * matters with `ordered_ids_ms`.
 *
 * Ids need not be in any order, unless `ordered_ids_ms` is set. Then an id that was asked for more than
 * so many milliseconds after another one was answered must be greater. This is wrong for 100 ms:
 *
 *	0	process 0 asks for an id
 *	1	process 0 gets 8
 *	200	process 1 asks for an id
 *	201	process 1 gets 7
 */
#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "harness/check/judging.h"
#include "harness/check/named_errors.h"
#include "harness/network/loop.h"
#include "harness/value/value_table.h"
#include "unique_ids.h"

#define DUPLICATES_SHOWN 48

struct ids {
	struct value_table table;
	int64_t *counts; /* how often each id was acknowledged, by its number in the table */
	size_t capacity;
	int64_t attempted, acknowledged;
	const struct value *lowest, *highest; /* nil does not count */
	bool comparable;
	struct named_error unordered;
};

/* An id that was acknowledged more than once. */
struct duplicate {
	const struct value *id;
	int64_t count;
	size_t place; /* in order of appearance */
};

/* If ids compare as equal, the later one counts, as in the library Tesser that Jepsen uses. */
static void
widen_range(struct ids *ids, const struct value *id)
{
	if (id->type == VALUE_NIL)
		return;
	if (ids->lowest == NULL) {
		ids->lowest = ids->highest = id;
		return;
	}
	if (value_compare(id, ids->lowest, &ids->comparable) <= 0)
		ids->lowest = id;
	if (value_compare(id, ids->highest, &ids->comparable) >= 0)
		ids->highest = id;
}

static void
acknowledge(struct ids *ids, const struct value *id)
{
	size_t known = ids->table.count, number = value_table_add(&ids->table, id);

	ARRAY_GROW(ids->counts, number, ids->capacity);
	if (number == known)
		ids->counts[number] = 0;
	ids->counts[number]++;
	ids->acknowledged++;
	widen_range(ids, id);
}

static void
scan(struct ids *ids, const struct history *history)
{
	const struct op *op;
	size_t i;

	for (i = 0; i < history->count; i++) {
		op = &history->ops[i];
		if (strcmp(op->f, "generate") != 0)
			continue;
		ids->attempted += op->type == OP_INVOKE;
		if (op->type == OP_OK)
			acknowledge(ids, op->value);
	}
}

/* ---- order --------------------------------------------------------------------- */

static bool
is_id(const struct op *op)
{
	return op->type == OP_OK && strcmp(op->f, "generate") == 0 && op->value->type != VALUE_NIL;
}

static void
add_unordered(struct ids *ids, struct arena *arena, const struct op *first, const struct op *second)
{
	struct value *error = value_collection(arena, VALUE_MAP), *ops = value_collection(arena, VALUE_VECTOR);

	value_push(arena, ops, op_value(arena, first));
	value_push(arena, ops, op_value(arena, second));
	value_put_keyword(arena, error, "ops", ops);
	named_error_add(arena, &ids->unordered, error);
}

/*
 * Compares each id with the greatest one that was answered early enough. Returns false if an operation lacks its time.
 * Operations are in the order of their times.
 */
static bool
scan_order(struct ids *ids, struct arena *arena, const struct history *history, int64_t ms)
{
	const struct op *greatest = NULL, *early = history->ops;

	for (size_t i = 0; i < history->count; i++) {
		const struct op *asked = &history->ops[i], *answered;

		if (asked->time < 0)
			return false;
		if (asked->type != OP_INVOKE || asked->pair < 0)
			continue;
		answered = &history->ops[asked->pair];
		if (!is_id(answered))
			continue;
		for (; early->time < asked->time - ms * MS_NS; early++)
			if (is_id(early) &&
			    (greatest == NULL || value_compare(early->value, greatest->value, &ids->comparable) > 0))
				greatest = early;
		if (greatest != NULL && value_compare(answered->value, greatest->value, &ids->comparable) <= 0)
			add_unordered(ids, arena, greatest, answered);
	}
	return true;
}

/* ---- duplicates --------------------------------------------------------------- */

static int
by_id(const void *a, const void *b)
{
	const struct duplicate *x = a, *y = b;
	bool comparable;
	int order = value_compare(x->id, y->id, &comparable);

	return order != 0 ? order : (x->place > y->place) - (x->place < y->place);
}

/* The most frequent id comes first; of equally frequent ones, the highest. */
static int
by_count(const void *a, const void *b)
{
	const struct duplicate *x = a, *y = b;

	if (x->count != y->count)
		return x->count > y->count ? -1 : 1;
	return by_id(b, a);
}

/*
 * Sorts the duplicates by id. Ids that compare as equal, such as 1 and 1.0, become one entry, as in
 * Clojure's sorted map.
 */
static size_t
find_duplicates(struct ids *ids, struct duplicate *found)
{
	size_t count = 0, kept = 0, i;

	for (i = 0; i < ids->table.count; i++)
		if (ids->counts[i] > 1)
			found[count++] = (struct duplicate){ids->table.values[i], ids->counts[i], i};
	for (i = 1; i < count; i++)
		value_compare(found[0].id, found[i].id, &ids->comparable);
	if (!ids->comparable)
		return count;
	qsort(found, count, sizeof(*found), by_id);
	for (i = 0; i < count; i++) {
		if (kept > 0 && value_compare(found[kept - 1].id, found[i].id, &ids->comparable) == 0)
			found[kept - 1].count = found[i].count;
		else
			found[kept++] = found[i];
	}
	return kept;
}

static const struct value *
duplicates_map(struct arena *arena, struct duplicate *found, size_t count, bool sorts)
{
	struct value *map = value_collection(arena, VALUE_MAP);
	size_t i;

	if (sorts)
		qsort(found, count, sizeof(*found), by_count);
	if (count > DUPLICATES_SHOWN)
		count = DUPLICATES_SHOWN;
	if (sorts)
		qsort(found, count, sizeof(*found), by_id);
	for (i = 0; i < count; i++)
		value_put(arena, map, found[i].id, value_int(arena, found[i].count));
	return map;
}

static const struct value *
range(struct arena *arena, const struct ids *ids)
{
	struct value *pair = value_collection(arena, VALUE_VECTOR);

	value_push(arena, pair, ids->lowest != NULL ? ids->lowest : &value_nil);
	value_push(arena, pair, ids->highest != NULL ? ids->highest : &value_nil);
	return pair;
}

static const struct value *
report(struct arena *arena, struct ids *ids, bool ordered)
{
	struct duplicate *found = memory_alloc(ids->table.count * sizeof(*found));
	struct value *result = value_collection(arena, VALUE_MAP);
	size_t count = find_duplicates(ids, found);

	value_put_keyword(arena, result, "valid?", value_bool(count == 0 && ids->unordered.count == 0));
	value_put_int(arena, result, "attempted-count", ids->attempted);
	value_put_int(arena, result, "acknowledged-count", ids->acknowledged);
	value_put_int(arena, result, "duplicated-count", (int64_t)count);
	value_put_keyword(arena, result, "duplicated", duplicates_map(arena, found, count, ids->comparable));
	if (ids->comparable)
		value_put_keyword(arena, result, "range", range(arena, ids));
	if (ordered && ids->comparable)
		named_errors_list(arena, result, &ids->unordered, 1);
	free(found);
	return result;
}

/* Returns whether the verdict depends on comparing the ids. */
static bool
needs_order(const struct value *result, const struct check_options *options)
{
	return !judging_is_strict(options) ||
	       (options->ordered_ids_ms > 0 && value_get(result, "duplicated-count")->integer == 0);
}

const struct value *
check_unique_ids(struct arena *arena, const struct history *history, const struct check_options *options)
{
	struct ids ids = {.comparable = true, .unordered = {.name = "unordered-ids"}};
	bool ordered = options->ordered_ids_ms > 0, timed;
	const struct value *result;

	scan(&ids, history);
	timed = !ordered || scan_order(&ids, arena, history, options->ordered_ids_ms);
	result = report(arena, &ids, ordered);
	if (!timed)
		result = check_failed(arena, "an operation lacks its time, so the order of ids cannot be judged");
	else if (!ids.comparable && needs_order(result, options))
		result = check_failed(arena, "the ids cannot be compared: they are of different types");
	value_table_free(&ids.table);
	free(ids.counts);
	return result;
}
