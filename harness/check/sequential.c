/*
 * Looks for reads that contradict the order in which one client wrote. It writes the keys k_0, k_1,
 * k_2, ... one after the other, and others read them in the reverse order, each in a transaction of
 * its own.
 *
 * An example that is wrong, for a read of k_2, k_1 and k_0:
 *
 *	read  ok, ["k_2" nil "k_0"]
 *
 * k_2 was there, so k_1 must have been there as well when it was read after that.
 *
 * The method is that of jepsen.cockroach.sequential: the value of a read is [k values], and no nil may
 * follow a value. It cannot see anything else.
 */
#include <string.h>

#include "check.h"

struct tally {
	int64_t all, some, none;
	struct value *bad, *lines;
};

static void
judge_read(struct arena *arena, const struct op *op, struct tally *tally)
{
	const struct value *read = op->value->items[1];
	size_t found = 0;
	bool bad = false;

	for (size_t i = 0; i < read->count; i++) {
		bad |= found > 0 && read->items[i]->type == VALUE_NIL;
		found += read->items[i]->type != VALUE_NIL;
	}
	tally->all += found == read->count;
	tally->none += found == 0;
	tally->some += found < read->count;
	if (!bad)
		return;
	value_push(arena, tally->bad, op->value);
	check_say(arena, tally->lines,
	    "operation %lld read %s: it has one key, but lacks a key that was written earlier", (long long)op->index,
	    check_text(arena, op->value));
}

const struct value *
check_sequential(struct arena *arena, const struct history *history, const struct check_options *)
{
	struct value *result = value_collection(arena, VALUE_MAP);
	struct tally tally = {
	    .bad = value_collection(arena, VALUE_LIST), .lines = value_collection(arena, VALUE_VECTOR)};

	for (size_t i = 0; i < history->count; i++) {
		const struct op *op = &history->ops[i];

		if (!op_is_client(op) || op->type != OP_OK || strcmp(op->f, "read") != 0)
			continue;
		if (!value_is_sequence(op->value) || op->value->count != 2 || !value_is_sequence(op->value->items[1]))
			return check_failed(
			    arena, "operation %lld is not a read of several keys", (long long)op->index);
		judge_read(arena, op, &tally);
	}
	value_put_keyword(arena, result, "valid?", value_bool(tally.bad->count == 0));
	value_put_int(arena, result, "all-count", tally.all);
	value_put_int(arena, result, "some-count", tally.some);
	value_put_int(arena, result, "none-count", tally.none);
	value_put_int(arena, result, "bad-count", (int64_t)tally.bad->count);
	value_put_keyword(arena, result, "bad", tally.bad);
	if (tally.lines->count > 0)
		value_put_keyword(arena, result, "eddy/explanation", tally.lines);
	return result;
}
