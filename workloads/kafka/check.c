/*
 * Checks append-only logs, as Kafka has them. Every acknowledged message must stay in its log at one
 * offset, and clients must read a log in order and without gaps.
 *
 * An example that is wrong:
 *
 *	send 1  ok, at offset 0
 *	send 2  ok, at offset 1
 *	send 3  ok, at offset 2
 *	poll    ok, message 1 at offset 0, message 3 at offset 2
 *
 * The poll skipped message 2. If no other poll returns it either, it is lost.
 *
 * The method is that of jepsen.tests.kafka/checker, as Maelstrom's kafka workload uses it. Sends and
 * polls together show which message is at which offset (check_log.c). With this log, the checker
 * looks for messages that nobody read (check_messages.c), for clients that skipped something or went
 * back (check_steps.c), and for messages that were read before they were sent (check_cycles.c).
 *
 * What it cannot see: a message that was sent with an unknown outcome, and that nobody read, may be
 * lost or not. And a client may read old data without an error: only :worst-realtime-lag shows it.
 *
 * The result is that of Jepsen, without its plots. If errors are equally bad, the order of Clojure's
 * maps decides which of them are shown; that order is kept as far as clojure_order.h knows it.
 */
#include "harness/check/judging.h"
#include "kafka_check.h"

#include <stdlib.h>
#include <string.h>

#include "kafka.h"
#include "memory.h"

struct report {
	struct kafka *kafka;
	struct value *errors; /* a map from each error's name to what the result shows of it */
};

/* ---- errors ------------------------------------------------------------------------------ */

static const char *const names_of_errors[KAFKA_ERRORS] = {
    [KAFKA_INT_POLL_SKIP] = "int-poll-skip",
    [KAFKA_INT_NONMONOTONIC_POLL] = "int-nonmonotonic-poll",
    [KAFKA_INT_SEND_SKIP] = "int-send-skip",
    [KAFKA_INT_NONMONOTONIC_SEND] = "int-nonmonotonic-send",
    [KAFKA_POLL_SKIP] = "poll-skip",
    [KAFKA_NONMONOTONIC_POLL] = "nonmonotonic-poll",
    [KAFKA_NONMONOTONIC_SEND] = "nonmonotonic-send",
    [KAFKA_DUPLICATE] = "duplicate",
    [KAFKA_INCONSISTENT_OFFSETS] = "inconsistent-offsets",
    [KAFKA_PRECOMMITTED_READ] = "precommitted-read",
    [KAFKA_G1A] = "G1a",
    [KAFKA_LOST_WRITE] = "lost-write",
    [KAFKA_UNSEEN] = "unseen",
    [KAFKA_G1C] = "G1c",
    [KAFKA_G1C_REALTIME] = "G1c-realtime",
    [KAFKA_PL_2_CYCLE_EXISTS] = "PL-2-cycle-exists",
    [KAFKA_STRONG_PL_2_CYCLE_EXISTS] = "strong-PL-2-cycle-exists",
    [KAFKA_EMPTY_TRANSACTION_GRAPH] = "empty-transaction-graph",
};

const char *
kafka_error_name(enum kafka_error error)
{
	return names_of_errors[error];
}

static void
add_error(struct report *report, enum kafka_error error, const struct value *errors, size_t count)
{
	struct arena *arena = report->kafka->arena;
	struct value *map;

	if (errors == NULL)
		return;
	map = value_collection(arena, VALUE_MAP);
	value_put_int(arena, map, "count", (int64_t)count);
	value_put_keyword(arena, map, "errs", errors);
	value_put_keyword(arena, report->errors, kafka_error_name(error), map);
}

static void
add_steps(struct report *report)
{
	struct kafka_steps steps = {0};
	enum kafka_error kind;

	kafka_find_steps(report->kafka, &steps);
	for (kind = 0; kind < KAFKA_STEPS; kind++)
		add_error(report, kind, kafka_show_steps(report->kafka, &steps, kind), steps.of[kind].count);
	kafka_steps_free(&steps);
}

static void
add_cycles(struct report *report)
{
	struct kafka_cycle_errors errors;

	kafka_find_cycles(report->kafka, &errors);
	add_error(report, KAFKA_G1C, errors.cycles[0], errors.counts[0]);
	add_error(report, KAFKA_G1C_REALTIME, errors.cycles[1], errors.counts[1]);
	add_error(report, KAFKA_PL_2_CYCLE_EXISTS, errors.exists[0], errors.counts[0]);
	add_error(report, KAFKA_STRONG_PL_2_CYCLE_EXISTS, errors.exists[1], errors.counts[1]);
	if (errors.empty)
		add_error(report, KAFKA_EMPTY_TRANSACTION_GRAPH, &value_true, 1);
}

static void
add_messages(struct report *report)
{
	static const struct {
		enum kafka_error error;
		const struct value *(*find)(struct kafka *, size_t *count);
	} kinds[] = {
	    {KAFKA_DUPLICATE, kafka_duplicates},
	    {KAFKA_INCONSISTENT_OFFSETS, kafka_inconsistent_offsets},
	    {KAFKA_PRECOMMITTED_READ, kafka_precommitted_reads},
	    {KAFKA_G1A, kafka_aborted_reads},
	    {KAFKA_LOST_WRITE, kafka_lost_writes},
	};
	const bool lacks_end = report->kafka->history->lacks_end; /* the final polls might have found any message */
	const struct value *errors;
	size_t i, count;

	for (i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
		errors = kinds[i].find(report->kafka, &count);
		if (!lacks_end || kinds[i].error != KAFKA_LOST_WRITE)
			add_error(report, kinds[i].error, errors, count);
	}
	errors = kafka_unseen(report->kafka);
	if (errors != NULL && !lacks_end)
		value_put_keyword(report->kafka->arena, report->errors, kafka_error_name(KAFKA_UNSEEN), errors);
}

/* ---- the result ---------------------------------------------------------------------------- */

/* Transactions of Kafka itself skip offsets when they send, so that is not an error. */
static bool
is_allowed(const char *name)
{
	return strcmp(name, kafka_error_name(KAFKA_INT_SEND_SKIP)) == 0;
}

static int
by_name(const void *a, const void *b)
{
	const struct value *const *x = a, *const *y = b;

	return strcmp((*x)->text, (*y)->text);
}

/* A list of the errors' names. With `bad`, those that are allowed are left out. */
static const struct value *
error_types(const struct report *report, const struct value **names, bool bad)
{
	struct arena *arena = report->kafka->arena;
	struct value *list = value_collection(arena, VALUE_LIST);
	size_t i;

	for (i = 0; i < report->errors->count / 2; i++)
		if (!bad || !is_allowed(names[i]->text))
			value_push(arena, list, names[i]);
	return list;
}

/* The errors that made the outcome of operations unknown; nil for operations without one. */
static const struct value *
info_causes(struct kafka *kafka)
{
	struct value *list = value_collection(kafka->arena, VALUE_LIST);
	struct value_table causes = {0};
	const struct op *op;
	size_t i;

	for (i = 0; i < kafka->history->count; i++) {
		op = &kafka->history->ops[i];
		if (op->type == OP_INFO && kafka_is_txn(op))
			value_table_add(&causes, op->error != NULL ? op->error : &value_nil);
	}
	for (i = 0; i < causes.count; i++)
		value_push(kafka->arena, list, causes.values[i]);
	value_table_free(&causes);
	return list;
}

static const struct value *
put_together(struct report *report)
{
	struct arena *arena = report->kafka->arena;
	struct value *result = value_collection(arena, VALUE_MAP);
	size_t count = report->errors->count / 2, i;
	const struct value **names = memory_alloc(count * sizeof(*names)), *bad;

	for (i = 0; i < count; i++)
		names[i] = report->errors->items[2 * i];
	qsort(names, count, sizeof(*names), by_name);
	bad = error_types(report, names, true);
	value_put_keyword(arena, result, "valid?", value_bool(bad->count == 0));
	value_put_keyword(arena, result, "worst-realtime-lag", kafka_worst_lag(report->kafka));
	value_put_keyword(arena, result, "bad-error-types", bad);
	value_put_keyword(arena, result, "error-types", error_types(report, names, false));
	value_put_keyword(arena, result, "info-txn-causes", info_causes(report->kafka));
	for (i = 0; i < count; i++)
		value_put(arena, result, names[i], value_find(report->errors, names[i]));
	free(names);
	return result;
}

/* ---- the checker --------------------------------------------------------------------------------- */

static bool
has_client_ops(const struct history *history)
{
	size_t i;

	for (i = 0; i < history->count; i++)
		if (op_is_client(&history->ops[i]))
			return true;
	return false;
}

/*
 * Some versions of Maelstrom left out what the last polls returned. Then nobody knows which messages were read, and the
 * rest of the history proves nothing about them.
 */
static size_t
missing_answers(const struct history *history)
{
	size_t count = 0;

	for (size_t i = 0; i < history->count; i++)
		count += op_lacks_answer(&history->ops[i]);
	return count;
}

static const struct value *
analyse(struct kafka *kafka)
{
	struct report report = {kafka, value_collection(kafka->arena, VALUE_MAP)};

	if (kafka->history->fault != NULL) {
		kafka_fail(kafka, kafka->history->fault);
		return NULL;
	}
	if (!has_client_ops(kafka->history)) {
		kafka_fail(kafka, "no client did anything");
		return NULL;
	}
	if (missing_answers(kafka->history) > 0) {
		kafka_fail(kafka, arena_printf(kafka->arena,
				      "the history lacks the answers of %zu polls: put the run's history.txt beside it",
				      missing_answers(kafka->history)));
		return NULL;
	}
	if (!kafka_read_ops(kafka))
		return NULL;
	kafka_build_logs(kafka);
	add_messages(&report);
	add_steps(&report);
	add_cycles(&report);
	return kafka->error == NULL ? put_together(&report) : NULL;
}

const struct value *
check_kafka(struct arena *arena, const struct history *history, const struct check_options *options)
{
	struct kafka kafka = {.arena = arena, .history = history, .is_strict = judging_is_strict(options)};
	const struct value *result = analyse(&kafka);

	if (kafka.error != NULL)
		result = check_failed(arena, "%s", kafka.error);
	kafka_free(&kafka);
	return result;
}
