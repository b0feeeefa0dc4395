/*
 * Checks the times that nodes tell. An answer [earliest latest] says that the time was in this interval, in
 * milliseconds, at some moment between the request and the answer.
 *
 * The history has true durations, but no date. So each answer is taken as a bound on the date at which the history
 * began, its origin. Some origin must fit all answers. An example that is wrong:
 *
 *	at 0 s	now	[5000 5100]	the origin is at least 5000
 *	at 1 s	now	[5900 5950]	the origin is at most 4950
 *
 * A simulation also knows the true origin, which must fit, too.
 *
 * No algorithm can outvote half of the clocks. So answers are judged only if fewer than half have been wrong since the
 * last fault-free period.
 */
#include <stdlib.h>

#include "harness/check/fault_free.h"
#include "harness/check/named_errors.h"
#include "harness/network/loop.h"
#include "harness/value/sentence.h"
#include "harness/value/value_table.h"
#include "memory.h"
#include "true_time.h"

#define TIME_MS_MAX (INT64_C(1) << 53)
#define SETTLE_NS   (10 * S_NS)

/* A precise answer leaves at most so much uncertainty, plus so many latencies. */
#define WIDTH_MS        500
#define WIDTH_LATENCIES 10
/* A node must not go without one for so many requests in a row, if they span this time plus that width. */
#define STREAK_REQUESTS 5
#define STREAK_MS       5000

enum { WRONG_TIME, IMPRECISE, WRONG_DATE, ERRORS };

/* A bound on the origin, and the answer that it follows from. */
struct bound {
	const struct op *op; /* NULL: there is none yet */
	__int128 ns;
};

/* The last requests of a node that were due a precise answer, and got none. */
struct streak {
	const struct op *first;
	int64_t count;
	bool is_reported;
};

struct clocks {
	struct arena *arena;
	const struct history *history;
	int64_t node_count, width_ms;
	int64_t date_ns;          /* the true origin; 0: it is not known */
	struct value_table asked; /* the names of the nodes that clients asked */
	struct streak *streaks;   /* by the numbers of these names */

	struct fault_free fault_free;            /* of all faults */
	struct fault_free fault_free_but_clocks; /* of all but wrong clocks */
	struct value_table wrong; /* the nodes whose clocks have been wrong since the last fault-free period */
	int64_t judged_from;      /* earlier requests are excused */

	struct bound lower, upper;
	int64_t judged, excused;
	struct named_error errors[ERRORS];
};

bool
clock_is_interval(const struct value *value)
{
	const struct value *earliest, *latest;

	if (!value_is_sequence(value) || value->count != 2)
		return false;
	earliest = value_at(value, CLOCK_EARLIEST);
	latest = value_at(value, CLOCK_LATEST);
	return earliest->type == VALUE_INT && latest->type == VALUE_INT && 0 <= earliest->integer &&
	       earliest->integer <= latest->integer && latest->integer <= TIME_MS_MAX;
}

static int64_t
end_ms(const struct op *answer, int which)
{
	return value_at(answer->value, (size_t)which)->integer;
}

/* Returns the number of the node that an operation asked. Operations that name none share a number. */
static size_t
number_of_node(struct clocks *c, const struct op *op)
{
	return value_table_add(&c->asked, op->node != NULL ? value_string(c->arena, op->node) : &value_nil);
}

/* Reports an error with two witnesses, and returns its example. */
static struct value *
report(struct clocks *c, int error, const struct op *first, const struct op *second)
{
	struct value *example = value_collection(c->arena, VALUE_MAP), *ops = value_collection(c->arena, VALUE_VECTOR);

	value_push(c->arena, ops, op_value(c->arena, first));
	value_push(c->arena, ops, op_value(c->arena, second));
	value_put_keyword(c->arena, example, "ops", ops);
	named_error_add(c->arena, &c->errors[error], example);
	return example;
}

/* ---- which answers count ------------------------------------------------------------------- */

static bool
are_too_many_wrong(const struct clocks *c)
{
	return c->wrong.count > 0 && 2 * (int64_t)c->wrong.count >= c->node_count;
}

/* In a fault-free period, nodes must have got over all clocks that were wrong before. */
static void
note_time(struct clocks *c, int64_t time)
{
	if (c->wrong.count == 0 || !fault_free_has_recovered(&c->fault_free, time))
		return;
	if (are_too_many_wrong(c))
		c->judged_from = time;
	value_table_free(&c->wrong);
	c->wrong = (struct value_table){0};
}

static void
note_fault(struct clocks *c, const struct op *op)
{
	fault_free_note(&c->fault_free, op);
	if (strcmp(op->f, "bump-clock") == 0) {
		for (size_t i = 0; op->value->type == VALUE_MAP && i < op->value->count; i += 2)
			value_table_add(&c->wrong, op->value->items[i]);
	} else if (strcmp(op->f, "reset-clock") != 0) {
		fault_free_note(&c->fault_free_but_clocks, op);
	}
}

/* ---- the rules ----------------------------------------------------------------------------- */

/* The first bound comes from the answer that is ahead. */
static void
report_gap(struct clocks *c, const struct bound *lower, const struct bound *upper)
{
	struct value *example = report(c, WRONG_TIME, lower->op, upper->op);

	value_put_int(c->arena, example, "gap-ms", (int64_t)((lower->ns - upper->ns) / MS_NS));
}

/* Clocks round down to milliseconds, so `latest` includes all of its millisecond. */
static void
judge_time(struct clocks *c, const struct op *request, const struct op *answer)
{
	struct bound lower = {answer, (__int128)end_ms(answer, CLOCK_EARLIEST) * MS_NS - answer->time};
	struct bound upper = {answer, (__int128)(end_ms(answer, CLOCK_LATEST) + 1) * MS_NS - request->time};

	c->judged++;
	if (c->upper.op != NULL && lower.ns > c->upper.ns) {
		report_gap(c, &lower, &c->upper);
	} else if (c->lower.op != NULL && c->lower.ns > upper.ns) {
		report_gap(c, &c->lower, &upper);
	} else {
		if (c->lower.op == NULL || lower.ns > c->lower.ns)
			c->lower = lower;
		if (c->upper.op == NULL || upper.ns < c->upper.ns)
			c->upper = upper;
	}
}

/* Answers that agree with each other may all be off by the same amount. */
static void
judge_date(struct clocks *c)
{
	const struct op *op = c->lower.ns > c->date_ns ? c->lower.op : c->upper.ns < c->date_ns ? c->upper.op : NULL;

	if (c->date_ns == 0 || op == NULL || c->errors[WRONG_TIME].count > 0)
		return;
	named_error_tell(c->arena, &c->errors[WRONG_DATE], NULL, op,
	    SENTENCE("clock-wrong-date",
		"A node answered %s. The true time was %lld at the request, and %lld at the answer."),
	    check_text(c->arena, op->value), (long long)((c->date_ns + op_partner(c->history, op)->time) / MS_NS),
	    (long long)((c->date_ns + op->time) / MS_NS));
}

/* Returns whether a precise answer has been due at all times since a request. */
static bool
is_due_since(const struct clocks *c, const struct op *request)
{
	return request->time >= c->judged_from && fault_free_has_recovered(&c->fault_free_but_clocks, request->time);
}

/* A client cannot tell at which moment of its wait the interval was right, so a slow answer is as bad as a wide one. */
static int64_t
uncertainty_ms(const struct op *request, const struct op *answer)
{
	return end_ms(answer, CLOCK_LATEST) - end_ms(answer, CLOCK_EARLIEST) + (answer->time - request->time) / MS_NS;
}

static void
judge_precision(struct clocks *c, const struct op *request, const struct op *op)
{
	struct streak *streak = &c->streaks[number_of_node(c, op)];
	struct value *example;

	if (!is_due_since(c, request) || (op->type == OP_OK && uncertainty_ms(request, op) <= c->width_ms)) {
		*streak = (struct streak){0};
		return;
	}
	if (streak->first == NULL || !is_due_since(c, op_partner(c->history, streak->first)))
		*streak = (struct streak){.first = op};
	if (++streak->count < STREAK_REQUESTS || streak->is_reported ||
	    (request->time - streak->first->time) / MS_NS < STREAK_MS + c->width_ms)
		return;
	streak->is_reported = true;
	example = report(c, IMPRECISE, streak->first, op);
	value_put_int(c->arena, example, "requests", streak->count);
	value_put_int(c->arena, example, "allowed-ms", c->width_ms);
}

/* ---- the history --------------------------------------------------------------------------- */

static void
judge_completion(struct clocks *c, const struct op *op)
{
	const struct op *request = op_partner(c->history, op);

	if (are_too_many_wrong(c) || request->time < c->judged_from) {
		c->excused += op->type == OP_OK;
		return;
	}
	if (op->type == OP_OK)
		judge_time(c, request, op);
	judge_precision(c, request, op);
}

/* Finds the nodes. Returns why the history cannot be judged, or NULL. */
static const char *
survey(struct clocks *c, const struct check_options *options)
{
	int64_t time = 0;

	for (size_t i = 0; i < c->history->count; i++) {
		const struct op *op = &c->history->ops[i];

		if (!op_is_client(op))
			continue;
		if (op->time < time)
			return "an operation has no time, or an earlier one than the operation before it";
		if (op->type == OP_OK && !clock_is_interval(op->value))
			return "an answer is not [earliest latest], with integers 0 <= earliest <= latest <= 2^53";
		time = op->time;
		number_of_node(c, op);
	}
	/* Without a run, the number of nodes may be a mere default. Counting too few only excuses more answers. */
	if (options->nodes == NULL && value_table_find(&c->asked, &value_nil) == VALUE_TABLE_NONE)
		c->node_count = (int64_t)c->asked.count;
	return c->history->fault;
}

static const struct value *
judge(struct clocks *c)
{
	struct value *result = value_collection(c->arena, VALUE_MAP);
	const char *unproven = NULL;

	c->streaks = memory_zero(c->asked.count * sizeof(*c->streaks));
	for (size_t i = 0; i < c->history->count; i++) {
		const struct op *op = &c->history->ops[i];

		note_time(c, op->time);
		if (!op_is_client(op))
			note_fault(c, op);
		else if (op->type != OP_INVOKE && op->pair >= 0)
			judge_completion(c, op);
	}
	free(c->streaks);
	judge_date(c);
	if (c->judged == 0)
		unproven = c->excused == 0 ? "no node has told the time"
					   : "half of the clocks or more had been wrong before every answer";
	named_errors_put(c->arena, result, c->errors, ERRORS, unproven);
	value_put_int(c->arena, result, "judged-count", c->judged);
	value_put_int(c->arena, result, "excused-count", c->excused);
	return result;
}

const struct value *
check_clock(struct arena *arena, const struct history *history, const struct check_options *options)
{
	struct clocks c = {
	    .arena = arena,
	    .history = history,
	    .node_count = options->node_count,
	    .date_ns = options->date_ns,
	    .width_ms = WIDTH_MS + WIDTH_LATENCIES * options->latency_ms,
	    .fault_free = fault_free_begin(options),
	    .errors = {[WRONG_TIME] = {.name = "wrong-time"},
		[IMPRECISE] = {.name = "imprecise"},
		[WRONG_DATE] = {.name = "wrong-date"}},
	};
	const char *fault = survey(&c, options);
	const struct value *result;

	c.fault_free.settle_ns = SETTLE_NS; /* so that the final answers are judged */
	c.fault_free_but_clocks = c.fault_free;
	result = fault != NULL ? check_failed(arena, "%s", fault) : judge(&c);
	value_table_free(&c.asked);
	value_table_free(&c.wrong);
	return result;
}
