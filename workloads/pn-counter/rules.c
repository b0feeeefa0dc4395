/*
 * The rules of both counters (harness/run/workload/rules.h). Jepsen's checker looks only at the final reads, and at
 * each one by itself. So they may differ, if an add has an unknown outcome.
 */
#include <sys/param.h>

#include <inttypes.h>

#include "counter.h"
#include "harness/explain/words.h"
#include "harness/value/sentence.h"

static const struct error_kind impossible = {
    "impossible-read", "A read counts only adds that clients requested, and counts no add twice."};
static const struct error_kind nonmonotonic = {
    "nonmonotonic-read", "With monotonic reads, a counter that only grows never shrinks at a node."};
static const struct error_kind wrong_sum = {
    "wrong-sum", "After the last add, every node eventually returns the sum of all adds."};
static const struct error_kind diverged = {"diverged-reads", "Once faults have ended, all nodes return the same sum."};

static bool
is_read(const struct op *op)
{
	return op != NULL && review_is_ok(op, "read") && op->value->type == VALUE_INT;
}

static void
witness_read(struct review *r, const struct op *read, const char *rest)
{
	review_witness(
	    r, read, "A read at %s returned %" PRId64 "%s", review_name(r, read), read->value->integer, rest);
}

/* ---- every answer -------------------------------------------------------------------------- */

/* A read may be stale by any amount, so it has any selection of the adds that have begun. */
struct bounds {
	int64_t least, most;
};

static bool
begins_add(const struct history *history, const struct op *op)
{
	const struct op *end = op->pair >= 0 ? op_partner(history, op) : op;

	return (op->type == OP_INVOKE || op->pair < 0) && end->type != OP_FAIL && strcmp(op->f, "add") == 0 &&
	       op->value->type == VALUE_INT;
}

static void
widen(struct bounds *bounds, int64_t delta)
{
	int64_t *bound = delta < 0 ? &bounds->least : &bounds->most;

	if (__builtin_add_overflow(*bound, delta, bound))
		*bound = delta < 0 ? INT64_MIN : INT64_MAX;
}

static void
judge_bounds(struct review *r, const struct op *read, struct bounds bounds)
{
	const bool is_high = read->value->integer > bounds.most;

	if ((!is_high && read->value->integer >= bounds.least) || !review_error(r, &impossible, NULL, read->value))
		return;
	review_title(r, "a read returned %" PRId64 ", which is %s than the adds so far allow", read->value->integer,
	    is_high ? "more" : "less");
	witness_read(r, read,
	    arena_printf(&r->arena, ", but the adds that had begun come to at %s %" PRId64, is_high ? "most" : "least",
		is_high ? bounds.most : bounds.least));
}

static void
judge_order(struct review *r, const struct op *before, const struct op *read)
{
	if (before == NULL || read->value->integer >= before->value->integer ||
	    !review_error(r, &nonmonotonic, NULL, read->value))
		return;
	review_title(r, SENTENCE("counter-went-back", "the counter went back from %" PRId64 " to %" PRId64 " at %s"),
	    before->value->integer, read->value->integer, review_name(r, read));
	witness_read(r, before, "");
	witness_read(r, read, " after that");
}

/* Returns the bounds after the last add. */
static struct bounds
judge_all_bounds(struct review *r)
{
	struct bounds bounds = {0};

	for (size_t i = 0; i < r->history->count; i++) {
		const struct op *op = &r->history->ops[i];

		if (begins_add(r->history, op))
			widen(&bounds, op->value->integer);
		else if (is_read(op))
			judge_bounds(r, op, bounds);
	}
	return bounds;
}

void
counter_judge_answers(struct review *r)
{
	const struct op **highest = review_array(r, r->nodes.count, sizeof(const struct op *));

	if (judge_all_bounds(r).least < 0 || !check_wants_monotonic_reads(r->options))
		return;
	for (size_t i = 0; i < r->history->count; i++) {
		const struct op *op = &r->history->ops[i], *end = op_partner(r->history, op);
		const size_t node = review_node(r, op);

		if (is_read(end))
			judge_order(r, highest[review_node(r, end)], end);
		else if (is_read(op) && (highest[node] == NULL || op->value->integer >= highest[node]->value->integer))
			highest[node] = op;
	}
}

/* ---- the end ------------------------------------------------------------------------------- */

/* Returns how far a sum is from the nearest range, but at most UINT32_MAX. */
static uint64_t
distance_from(const struct value *ranges, int64_t sum)
{
	uint64_t least = UINT32_MAX;

	for (size_t i = 0; i < ranges->count; i++) {
		const int64_t low = ranges->items[i]->items[0]->integer, high = ranges->items[i]->items[1]->integer;

		if (sum >= low && sum <= high)
			return 0;
		least = MIN(least, sum < low ? (uint64_t)low - (uint64_t)sum : (uint64_t)sum - (uint64_t)high);
	}
	return least;
}

static void
witness_last_read(struct review *r, const struct op *read)
{
	witness_read(
	    r, read, read->time >= 0 ? words_join(&r->arena, " at", " ", words_time(&r->arena, read->time)) : "");
}

void
counter_judge_end(struct review *r)
{
	const struct value *sums = value_get(check_counter(&r->arena, r->history, r->options), "acceptable");
	const struct op **last = review_last_answers(r, "read"), *first = NULL;

	if (sums == NULL)
		return;
	for (size_t node = 0; node < r->nodes.count; node++) {
		const struct op *read = last[node];

		if (!is_read(read))
			continue;
		if (distance_from(sums, read->value->integer) > 0) {
			r->lacking += distance_from(sums, read->value->integer);
			if (!review_error(r, &wrong_sum, NULL, read->value))
				continue;
			review_title(r,
			    SENTENCE("counter-not-the-sum node", "the counter at %s is not the sum of the adds"),
			    review_name(r, read));
			witness_last_read(r, read);
		} else if (first == NULL) {
			first = read;
		} else if (!r->only_missing && !value_equal(read->value, first->value) &&
			   review_error(r, &diverged, NULL, NULL)) {
			review_title(
			    r, "the counter differs between %s and %s", review_name(r, first), review_name(r, read));
			witness_last_read(r, first);
			witness_last_read(r, read);
		}
	}
	for (size_t node = 0; node < r->nodes.count; node++)
		if (r->error_count > 0 || (last[node] == NULL && history_has_clients(r->history)))
			review_ask(r, (struct question){.node = node, .f = "read"});
}
