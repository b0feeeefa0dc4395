/*
 * Looks for reads of a counter that are too low or too high. Every read counts, not only the last
 * ones as in Maelstrom's workloads.
 *
 * An example that is wrong:
 *
 *	add 1   ok
 *	add 2   begins
 *	read    ok, 4
 *	add 2   ok
 *
 * While the read ran, the counter was 1 or 3.
 *
 * The method is that of jepsen.checker/counter. At any moment the counter is at least the sum of the
 * increments that have succeeded, and at most that of all that have begun and did not fail. Jepsen
 * allows no decrements; here they count the other way round. It cannot see a wrong value between the
 * bounds.
 */
#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "check.h"

/* A read that is open, and between what the counter was since it began. */
struct open_read {
	size_t invoked;
	int64_t low, high;
};

struct bounds {
	struct arena *arena;
	const struct history *history;
	int64_t low, high; /* now */
	struct open_read *open;
	size_t open_count, open_capacity;
	struct value *reads, *errors, *lines;
};

static bool
has_failed(const struct history *history, const struct op *invocation)
{
	return invocation->pair >= 0 && history->ops[invocation->pair].type == OP_FAIL;
}

/*
 * An increment raises the upper bound when it begins, and the lower one when it has succeeded. A decrement does the
 * reverse. Returns false if the value is no integer, the sum too large, or the invocation missing.
 */
static bool
add(struct bounds *b, const struct op *op)
{
	const struct value *value = op->type == OP_INVOKE || op->pair < 0 ? op->value : b->history->ops[op->pair].value;
	bool begins = op->type == OP_INVOKE && !has_failed(b->history, op);
	int64_t *bound;

	if (value->type != VALUE_INT || (op->type == OP_OK && op->pair < 0))
		return false;
	if (!begins && op->type != OP_OK)
		return true;
	bound = begins == (value->integer < 0) ? &b->low : &b->high;
	if (__builtin_add_overflow(*bound, value->integer, bound))
		return false;
	for (size_t i = 0; i < b->open_count; i++) {
		b->open[i].low = b->low < b->open[i].low ? b->low : b->open[i].low;
		b->open[i].high = b->high > b->open[i].high ? b->high : b->open[i].high;
	}
	return true;
}

static void
begin_read(struct bounds *b, size_t at)
{
	ARRAY_GROW(b->open, b->open_count, b->open_capacity);
	b->open[b->open_count++] = (struct open_read){at, b->low, b->high};
}

/* [lower bound, what was read, upper bound] */
static const struct value *
triple(struct arena *arena, const struct open_read *read, const struct value *value)
{
	struct value *vector = value_collection(arena, VALUE_VECTOR);

	value_push(arena, vector, value_int(arena, read->low));
	value_push(arena, vector, value);
	value_push(arena, vector, value_int(arena, read->high));
	return vector;
}

static void
judge_read(struct bounds *b, const struct op *op, const struct open_read *read)
{
	const struct value *shown = triple(b->arena, read, op->value);

	value_push(b->arena, b->reads, shown);
	if (op->value->integer >= read->low && op->value->integer <= read->high)
		return;
	value_push(b->arena, b->errors, shown);
	check_say(b->arena, b->lines, "operation %lld read %lld, but the counter was between %lld and %lld",
	    (long long)op->index, (long long)op->value->integer, (long long)read->low, (long long)read->high);
}

/* Returns false if it succeeded without a number, or without having begun. */
static bool
end_read(struct bounds *b, const struct op *op)
{
	for (size_t i = 0; i < b->open_count; i++) {
		if ((int64_t)b->open[i].invoked != op->pair)
			continue;
		if (op->type == OP_OK && op->value->type == VALUE_INT)
			judge_read(b, op, &b->open[i]);
		b->open[i] = b->open[--b->open_count];
		return op->type != OP_OK || op->value->type == VALUE_INT;
	}
	return op->type != OP_OK;
}

static const struct value *
judge(struct bounds *b)
{
	struct value *result = value_collection(b->arena, VALUE_MAP);

	for (size_t i = 0; i < b->history->count; i++) {
		const struct op *op = &b->history->ops[i];
		bool good = true;

		if (!op_is_client(op))
			continue;
		if (strcmp(op->f, "add") == 0)
			good = add(b, op);
		else if (strcmp(op->f, "read") == 0 && op->type != OP_INVOKE)
			good = end_read(b, op);
		else if (strcmp(op->f, "read") == 0)
			begin_read(b, i);
		if (!good)
			return check_failed(
			    b->arena, "operation %lld is not an operation on an integer counter", (long long)op->index);
	}
	value_put_keyword(b->arena, result, "valid?", value_bool(b->errors->count == 0));
	value_put_keyword(b->arena, result, "reads", b->reads);
	value_put_keyword(b->arena, result, "errors", b->errors);
	if (b->lines->count > 0)
		value_put_keyword(b->arena, result, "eddy/explanation", b->lines);
	return result;
}

const struct value *
check_bounds(struct arena *arena, const struct history *history, const struct check_options *options)
{
	struct bounds bounds = {.arena = arena, .history = history};
	const struct value *result;

	if (options->initial != NULL && options->initial->type != VALUE_INT)
		return check_failed(arena, "--initial must be an integer for a counter");
	if (options->initial != NULL)
		bounds.low = bounds.high = options->initial->integer;
	if (history->clash != NULL)
		return check_failed(arena, "%s", history->clash);
	bounds.reads = value_collection(arena, VALUE_VECTOR);
	bounds.errors = value_collection(arena, VALUE_LIST);
	bounds.lines = value_collection(arena, VALUE_VECTOR);
	result = judge(&bounds);
	free(bounds.open);
	return result;
}
