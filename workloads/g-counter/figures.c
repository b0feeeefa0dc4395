/*
 * The figures of a counter's reads. No delta is negative, so a read that is less than the sum of some adds has missed
 * one of them.
 */
#include <inttypes.h>

#include "g_counter.h"
#include "harness/explain/finding.h"
#include "harness/run/run.h"
#include "harness/value/bisect.h"

/* An acknowledged add, with the sum of all that were acknowledged up to it. */
struct subtotal {
	const struct op *add;
	int64_t sum;
};

static bool
is(const struct op *op, enum op_type type, const char *f)
{
	return op->type == type && strcmp(op->f, f) == 0;
}

/* Returns the index of the first subtotal above a value, or `count`. */
static size_t
first_above(const struct subtotal *subtotals, size_t count, int64_t value)
{
	size_t i;

	BISECT(i, 0, count, subtotals[i].sum > value);
	return i;
}

static int64_t
stale_ms(struct finding *finding, const struct run *run, const struct trace *)
{
	const struct op *ops = run->history.ops, *stalest = NULL;
	struct subtotal *subtotals = arena_alloc(finding->arena, (run->history.count + 1) * sizeof(*subtotals));
	const struct subtotal *missed = NULL;
	int64_t sum = 0, longest = -1;
	size_t count = 0;

	for (const struct op *op = ops; op < ops + run->history.count; op++) {
		size_t i;

		if (is(op, OP_OK, "add"))
			subtotals[count++] = (struct subtotal){op, sum += op->value->integer};
		if (!is(op, OP_OK, "read") || (i = first_above(subtotals, count, op->value->integer)) == count)
			continue;
		if (subtotals[i].add->index < op->pair && ops[op->pair].time - subtotals[i].add->time > longest) {
			longest = ops[op->pair].time - subtotals[i].add->time;
			stalest = op;
			missed = &subtotals[i];
		}
	}
	if (stalest == NULL)
		return 0;
	finding->promised = "A read includes the adds that were acknowledged before it.";
	finding_printf(finding, seen,
	    "By %s the acknowledged adds came to %" PRId64 ". At %s a client asked %s, and it answered %" PRId64 ".",
	    words_time(finding->arena, missed->add->time), missed->sum,
	    words_time(finding->arena, ops[stalest->pair].time), stalest->node, stalest->value->integer);
	finding_op(finding, stalest);
	finding_op(finding, missed->add);
	return longest / MS_NS + 1;
}

static int64_t
excess_reads(struct finding *finding, const struct run *run, const struct trace *)
{
	int64_t asked = 0, count = 0;

	for (const struct op *op = run->history.ops; op < run->history.ops + run->history.count; op++) {
		if (is(op, OP_INVOKE, "add"))
			asked += op->value->integer;
		if (!is(op, OP_OK, "read") || op->value->integer <= asked || count++ > 0)
			continue;
		finding->promised = "A read counts only adds that clients requested, and counts no add twice.";
		finding_printf(finding, seen,
		    "At %s, %s answered %" PRId64 ", but all adds so far come to %" PRId64 ".",
		    words_time(finding->arena, op->time), op->node, op->value->integer, asked);
		finding_op(finding, op);
	}
	return count;
}

const struct workload_figure g_counter_figures[] = {
    {"stale-ms", "milliseconds after an add was acknowledged, a read missed it", stale_ms, false},
    {"excess-reads", "of the reads returned more than the sum of all adds so far", excess_reads, false},
    {0},
};
