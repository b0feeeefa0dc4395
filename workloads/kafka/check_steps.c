/*
 * Finds clients that skip messages or go back. A client should go through a log one place after the
 * other: within an operation, and from one operation to its next one on the same key, until it is
 * assigned other keys. If it goes further than the next place, that is a skip. If it goes back or
 * stays where it is, the step is nonmonotonic.
 */
#include <stdlib.h>
#include <string.h>

#include "harness/check/clojure_order.h"
#include "kafka_check.h"

#define STEPS_SHOWN  8
#define PROCESS_BITS 29 /* in a rank, room for the number of a process */

static const struct {
	bool skip;     /* false: nonmonotonic */
	bool external; /* between two operations; false: within one */
} kinds[KAFKA_STEPS] = {
    [KAFKA_INT_POLL_SKIP] = {true, false},
    [KAFKA_INT_NONMONOTONIC_POLL] = {false, false},
    [KAFKA_INT_SEND_SKIP] = {true, false},
    [KAFKA_INT_NONMONOTONIC_SEND] = {false, false},
    [KAFKA_POLL_SKIP] = {true, true},
    [KAFKA_NONMONOTONIC_POLL] = {false, true},
    [KAFKA_NONMONOTONIC_SEND] = {false, true},
};

/* ---- one step ------------------------------------------------------------------------- */

static void
add_step(struct kafka_steps *steps, enum kafka_error kind, const struct kafka_step *step)
{
	ARRAY_GROW(steps->of[kind].items, steps->of[kind].count, steps->of[kind].capacity);
	steps->of[kind].items[steps->of[kind].count++] = *step;
}

/*
 * Judges a step from one message to another. If one of them is at no known place, nothing can be
 * said. If `skip` is KAFKA_STEPS, skips are allowed.
 */
static void
judge(struct kafka *kafka, struct kafka_steps *steps, struct kafka_step step, enum kafka_error skip,
    enum kafka_error nonmonotonic)
{
	int64_t from = kafka_message(kafka, step.pairs[0])->index, to = kafka_message(kafka, step.pairs[1])->index;

	if (from < 0 || to < 0)
		return;
	step.from = from;
	step.delta = to - from;
	if (step.delta > 1 && skip != KAFKA_STEPS)
		add_step(steps, skip, &step);
	if (step.delta < 1)
		add_step(steps, nonmonotonic, &step);
}

/* ---- within an operation --------------------------------------------------------------------- */

/* Whether it is a collection of keys. NULL is none. */
static bool
has_keys(const struct value *value)
{
	return value_is_sequence(value) || (value != NULL && value->type == VALUE_SET);
}

static bool
holds(const struct value *collection, const struct value *item)
{
	size_t i;

	if (!has_keys(collection))
		return false;
	for (i = 0; i < collection->count; i++)
		if (value_equal(collection->items[i], item))
			return true;
	return false;
}

/* Whether the key was taken from the client, or given to it, during the operation. Then it may go on anywhere. */
static bool
was_rebalanced(const struct kafka *kafka, size_t op, size_t key)
{
	const struct value *extra = kafka->history->ops[op].extra, *log;
	size_t i;

	log = extra != NULL ? value_get(extra, "rebalance-log") : NULL;
	if (!value_is_sequence(log))
		return false;
	for (i = 0; i < log->count; i++)
		if (log->items[i]->type == VALUE_MAP && holds(value_get(log->items[i], "keys"), kafka->keys[key].name))
			return true;
	return false;
}

static void
walk_span(struct kafka *kafka, struct kafka_steps *steps, size_t op, const struct kafka_span *span,
    enum kafka_error skip, enum kafka_error nonmonotonic)
{
	const struct kafka_pair *pairs = kafka->pairs;

	for (size_t i = span->first + 1; i < span->first + span->count; i++)
		judge(kafka, steps, (struct kafka_step){.pairs = {&pairs[i - 1], &pairs[i]}, .ops = {op, op}}, skip,
		    nonmonotonic);
}

static void
walk_op(struct kafka *kafka, struct kafka_steps *steps, size_t op)
{
	const struct kafka_span *span;
	size_t i;

	for (i = 0; i < kafka->reads[op].count; i++) {
		span = &kafka->spans[kafka->reads[op].first + i];
		if (span->count > 1 && !was_rebalanced(kafka, op, span->key))
			walk_span(kafka, steps, op, span, KAFKA_INT_POLL_SKIP, KAFKA_INT_NONMONOTONIC_POLL);
	}
	if (kafka->history->ops[op].type == OP_INVOKE)
		return;
	for (i = 0; i < kafka->sends[op].count; i++)
		walk_span(kafka, steps, op, &kafka->spans[kafka->sends[op].first + i], KAFKA_INT_SEND_SKIP,
		    KAFKA_INT_NONMONOTONIC_SEND);
}

/* ---- from one operation of a process to the next ------------------------------------------------ */

/* What a process read last, or sent last, of each key. */
struct tracker {
	struct {
		size_t op;
		const struct kafka_span *span; /* NULL: nothing */
	} * last;
	size_t *active, active_count; /* the keys that have a span */
};

/* Marks the keys in a collection. */
static void
mark_named(struct kafka *kafka, const struct value *names, size_t mark)
{
	size_t i, key;

	if (names == NULL || !has_keys(names))
		return;
	for (i = 0; i < names->count; i++) {
		key = value_table_find(&kafka->key_names, names->items[i]);
		if (key != VALUE_TABLE_NONE)
			kafka->keys[key].mark = mark;
	}
}

/* Forgets all keys except those in a collection. */
static void
forget(struct tracker *tracker, struct kafka *kafka, const struct value *except)
{
	size_t i, kept = 0;

	mark_named(kafka, except, 0);
	for (i = 0; i < tracker->active_count; i++) {
		if (kafka->keys[tracker->active[i]].mark != KAFKA_NONE)
			tracker->active[kept++] = tracker->active[i];
		else
			tracker->last[tracker->active[i]].span = NULL;
	}
	tracker->active_count = kept;
	mark_named(kafka, except, KAFKA_NONE);
}

/* Judges the step from the last message of a key in the previous operation to the first one in this operation. */
static void
step_across(struct kafka *kafka, struct kafka_steps *steps, const struct tracker *tracker, size_t op,
    const struct kafka_span *span, bool polls)
{
	const struct kafka_span *last = tracker->last[span->key].span;
	struct kafka_step step;

	if (last == NULL || last->count == 0 || span->count == 0)
		return;
	step = (struct kafka_step){
	    .pairs = {&kafka->pairs[last->first + last->count - 1], &kafka->pairs[span->first]},
	    .ops = {tracker->last[span->key].op, op},
	};
	if (polls)
		judge(kafka, steps, step, KAFKA_POLL_SKIP, KAFKA_NONMONOTONIC_POLL);
	else
		judge(kafka, steps, step, KAFKA_STEPS, KAFKA_NONMONOTONIC_SEND);
}

/* Judges the steps into an operation, and remembers what it read, or sent. */
static void
track(struct kafka *kafka, struct kafka_steps *steps, struct tracker *tracker, size_t op, bool polls)
{
	const struct kafka_spans spans = polls ? kafka->reads[op] : kafka->sends[op];
	enum op_type type = kafka->history->ops[op].type;
	const struct kafka_span *span;
	size_t i;

	if (!polls && type != OP_OK && type != OP_INFO)
		return;
	for (i = spans.first; i < spans.first + spans.count; i++)
		step_across(kafka, steps, tracker, op, &kafka->spans[i], polls);
	if (polls && type != OP_OK)
		return;
	for (i = spans.first; i < spans.first + spans.count; i++) {
		span = &kafka->spans[i];
		if (tracker->last[span->key].span == NULL)
			tracker->active[tracker->active_count++] = span->key;
		tracker->last[span->key].op = op;
		tracker->last[span->key].span = span;
	}
}

static void
walk_process(struct kafka *kafka, struct kafka_steps *steps, const struct clojure_ranked *ops, size_t count,
    struct tracker trackers[2])
{
	const struct op *op;
	size_t i;

	for (i = 0; i < count; i++) {
		op = &kafka->history->ops[ops[i].item];
		if (strcmp(op->f, "assign") == 0 || strcmp(op->f, "subscribe") == 0) {
			if (op->type == OP_INVOKE || op->type == OP_FAIL)
				continue;
			forget(&trackers[0], kafka, op->value);
			forget(&trackers[1], kafka, op->value);
		} else if (kafka_is_txn(op)) {
			track(kafka, steps, &trackers[0], ops[i].item, true);
			track(kafka, steps, &trackers[1], ops[i].item, false);
		}
	}
	forget(&trackers[0], kafka, NULL);
	forget(&trackers[1], kafka, NULL);
}

/* Lists the clients' operations, process after process. The processes are in the order of a Clojure map. */
static struct clojure_ranked *
ops_by_process(struct kafka *kafka, size_t *count)
{
	const struct history *history = kafka->history;
	struct clojure_ranked *ops = memory_alloc(history->count * sizeof(*ops));
	struct value_table processes = {0};
	size_t i, n = 0;

	for (i = 0; i < history->count; i++) {
		if (!op_is_client(&history->ops[i]))
			continue;
		ops[n].rank = value_table_add(&processes, value_int(&kafka->scratch, history->ops[i].process));
		ops[n++].item = i;
	}
	/* A rank has 35 bits. Below it, the process' number keeps two processes of the same rank apart. */
	for (i = 0; i < n && processes.count > CLOJURE_SMALL_MAP; i++)
		ops[i].rank |= clojure_rank(processes.values[ops[i].rank]) << PROCESS_BITS;
	clojure_sort(ops, n);
	value_table_free(&processes);
	*count = n;
	return ops;
}

static void
walk_processes(struct kafka *kafka, struct kafka_steps *steps)
{
	size_t count, first, end, i, keys = kafka->key_names.count;
	struct clojure_ranked *ops = ops_by_process(kafka, &count);
	struct tracker trackers[2];

	for (i = 0; i < 2; i++)
		trackers[i] = (struct tracker){
		    .last = memory_zero(keys * sizeof(*trackers[i].last)),
		    .active = memory_alloc(keys * sizeof(*trackers[i].active)),
		};
	for (first = 0; first < count; first = end) {
		for (end = first; end < count && ops[end].rank == ops[first].rank; end++)
			continue;
		walk_process(kafka, steps, ops + first, end - first, trackers);
	}
	for (i = 0; i < 2; i++) {
		free(trackers[i].last);
		free(trackers[i].active);
	}
	free(ops);
}

void
kafka_find_steps(struct kafka *kafka, struct kafka_steps *steps)
{
	size_t i;

	for (i = 0; i < kafka->history->count; i++)
		walk_op(kafka, steps, i);
	walk_processes(kafka, steps);
}

void
kafka_steps_free(struct kafka_steps *steps)
{
	size_t i;

	for (i = 0; i < KAFKA_STEPS; i++)
		free(steps->of[i].items);
}

/* ---- the report ------------------------------------------------------------------------------------- */

static const struct value *
pair_of(struct kafka *kafka, const struct value *a, const struct value *b)
{
	struct value *pair = value_collection(kafka->arena, VALUE_VECTOR);

	value_push(kafka->arena, pair, a);
	value_push(kafka->arena, pair, b);
	return pair;
}

/* The messages that a step left out. */
static const struct value *
skipped(struct kafka *kafka, const struct kafka_step *step)
{
	struct value *list = value_collection(kafka->arena, VALUE_LIST);
	int64_t i;

	for (i = step->from + 1; i < step->from + step->delta; i++)
		value_push(kafka->arena, list, kafka_at(&kafka->keys[step->pairs[0]->key], i)->value);
	return list;
}

static const struct value *
show_step(struct kafka *kafka, const struct kafka_step *step, enum kafka_error kind)
{
	const struct value *first = kafka_message(kafka, step->pairs[0])->value;
	const struct value *second = kafka_message(kafka, step->pairs[1])->value;
	struct value *map = value_collection(kafka->arena, VALUE_MAP);

	value_put_keyword(kafka->arena, map, "key", kafka->keys[step->pairs[0]->key].name);
	if (kind != KAFKA_POLL_SKIP)
		value_put_keyword(kafka->arena, map, "values", pair_of(kafka, first, second));
	value_put_int(kafka->arena, map, "delta", step->delta);
	if (kinds[kind].skip)
		value_put_keyword(kafka->arena, map, "skipped", skipped(kafka, step));
	if (!kinds[kind].external)
		value_put_keyword(kafka->arena, map, "op", kafka_show_op(kafka, step->ops[0]));
	else
		value_put_keyword(kafka->arena, map, "ops",
		    pair_of(kafka, kafka_show_op(kafka, step->ops[0]), kafka_show_op(kafka, step->ops[1])));
	return map;
}

/* Sorts steps by how far they go. Of equal ones, the one that was found first comes first. */
static void
rank_steps(const struct kafka_step *steps, size_t count, struct clojure_ranked *ranked)
{
	size_t i;

	for (i = 0; i < count; i++)
		ranked[i] = (struct clojure_ranked){(uint64_t)steps[i].delta + ((uint64_t)1 << 63), i};
	clojure_sort(ranked, count);
}

/* The worst steps are those that go furthest, ahead or back. */
const struct value *
kafka_show_steps(struct kafka *kafka, const struct kafka_steps *steps, enum kafka_error kind)
{
	struct value *errors = value_collection(kafka->arena, VALUE_LIST);
	size_t count = steps->of[kind].count, shown = count < STEPS_SHOWN ? count : STEPS_SHOWN;
	size_t first = kinds[kind].skip ? count - shown : 0, i;
	struct clojure_ranked *ranked;

	if (count == 0)
		return NULL;
	ranked = memory_alloc(count * sizeof(*ranked));
	rank_steps(steps->of[kind].items, count, ranked);
	for (i = first; i < first + shown; i++)
		value_push(kafka->arena, errors, show_step(kafka, &steps->of[kind].items[ranked[i].item], kind));
	free(ranked);
	return errors;
}
