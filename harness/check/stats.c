/*
 * Looks for kinds of operations that never succeeded. It counts outcomes, in total and for each :f,
 * and every :f must have succeeded at least once.
 *
 * An example that is wrong:
 *
 *	read   ok
 *	write  fail
 *	write  unknown outcome (info)
 *
 * No write ever succeeded, so the test says little about writes.
 *
 * The method is counting (jepsen.checker/stats). It cannot see whether results are right. The
 * operations :crash and :debug-topic-partitions of the kafka workload are exempt, since they fail
 * on purpose (jepsen.tests.kafka/stats-checker, which Maelstrom uses for all workloads).
 */
#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "check.h"

struct tally {
	const struct value *f; /* the operation's name, a keyword */
	int64_t counts[OP_INFO + 1];
};

struct tallies {
	struct tally *items;
	size_t count, capacity;
};

static struct tally *
tally_of(struct arena *arena, struct tallies *tallies, const char *f)
{
	size_t i;

	for (i = 0; i < tallies->count; i++)
		if (value_is_keyword(tallies->items[i].f, f))
			return &tallies->items[i];
	ARRAY_GROW(tallies->items, tallies->count, tallies->capacity);
	tallies->items[tallies->count] = (struct tally){.f = value_keyword(arena, f)};
	return &tallies->items[tallies->count++];
}

static int
by_f(const void *a, const void *b)
{
	const struct tally *x = a, *y = b;
	bool comparable;

	return value_compare(x->f, y->f, &comparable);
}

static struct value *
tally_map(struct arena *arena, const struct tally *tally, bool valid)
{
	struct value *map = value_collection(arena, VALUE_MAP);
	const int64_t *counts = tally->counts;

	value_put_keyword(arena, map, "valid?", value_bool(valid));
	value_put_int(arena, map, "count", counts[OP_OK] + counts[OP_FAIL] + counts[OP_INFO]);
	value_put_int(arena, map, "ok-count", counts[OP_OK]);
	value_put_int(arena, map, "fail-count", counts[OP_FAIL]);
	value_put_int(arena, map, "info-count", counts[OP_INFO]);
	return map;
}

bool
stats_may_fail(const char *f)
{
	return strcmp(f, "crash") == 0 || strcmp(f, "debug-topic-partitions") == 0;
}

const struct value *
check_stats(struct arena *arena, const struct history *history, const struct check_options *)
{
	struct value *by_f_map = value_collection(arena, VALUE_MAP), *result;
	struct tallies tallies = {0};
	struct tally all = {0};
	const struct op *op;
	bool valid = true;
	size_t i;

	for (i = 0; i < history->count; i++) {
		op = &history->ops[i];
		if (op->type == OP_INVOKE || !op_is_client(op))
			continue;
		all.counts[op->type]++;
		tally_of(arena, &tallies, op->f)->counts[op->type]++;
	}
	if (tallies.count > 0)
		qsort(tallies.items, tallies.count, sizeof(*tallies.items), by_f);
	for (i = 0; i < tallies.count; i++) {
		bool ok = tallies.items[i].counts[OP_OK] > 0;

		value_put(arena, by_f_map, tallies.items[i].f, tally_map(arena, &tallies.items[i], ok));
		valid = valid && (ok || stats_may_fail(tallies.items[i].f->text));
	}
	result = tally_map(arena, &all, valid);
	value_put_keyword(arena, result, "by-f", by_f_map);
	free(tallies.items);
	return result;
}
