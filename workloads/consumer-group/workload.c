/*
 * Clients produce records, and fetch results near the ends of the logs. In the final phase one worker at each node
 * fetches every log from its beginning. While a result is missing, it waits until the checker can judge that.
 */
#include <sys/param.h>
#include <sys/tree.h>

#include <inttypes.h>
#include <stdlib.h>

#include "consumer_group.h"
#include "harness/check/fault_free.h"
#include "harness/check/final_reads.h"
#include "harness/network/loop.h"
#include "harness/run/judge/judge.h"
#include "harness/run/workload/workload.h"

#define NEAR         4   /* most fetches begin at most so far before the end of a log */
#define ASTRAY_EVERY 5   /* one fetch in so many begins anywhere, also beyond the end */
#define RESULTS_MAX  100 /* for each record; a final reader gives up on a longer log, which may never end */
#define POLL_NS      (2 * S_NS)

static const struct rpc produce_rpc = {"produce", "produce_ok", {{0}}};
static const struct rpc fetch_rpc = {"fetch", "fetch_ok", {{"results", SCHEMA_ARRAY}}};

/* A result that a fetch has shown, or that an acknowledged record should get. */
struct result {
	RB_ENTRY(result) entry;
	const char *text;
	bool is_shown, is_awaited;
};

/* What clients know of the output log of one partition. */
struct output {
	RB_HEAD(result_tree, result)
	results;
	int64_t length;  /* as far as fetches have shown */
	int64_t changed; /* when that has last grown, or a record was acknowledged */
	int64_t missing; /* the number of results that are awaited */
	bool is_probed;  /* the final phase has produced a record of its own, and awaits only that one */
};

struct reader {
	int partition; /* GROUP_PARTITIONS: it has finished */
	int64_t offset, due;
	int failures; /* in a row */
	bool probes;  /* its next operation is a produce */
};

struct state {
	int64_t last_record, produced;
	struct output partitions[GROUP_PARTITIONS];
	struct reader *readers;
	int reader_count;
	int64_t settle_ns, final_began;
	bool allows_losses;
};

static int
compare_results(const struct result *a, const struct result *b)
{
	return strcmp(a->text, b->text);
}

RB_GENERATE_INTERNAL(result_tree, result, entry, compare_results, static __attribute__((unused)))

/* ---- operations --------------------------------------------------------------------- */

static void
begin(void *arg, struct arena *arena, const struct test_options *options)
{
	struct state *state = arg;
	const struct check_options check = judge_options(options);

	state->reader_count = options->cluster.node_count;
	state->readers = arena_zero(arena, (size_t)state->reader_count * sizeof(*state->readers));
	state->settle_ns = fault_free_begin(&check).settle_ns;
	state->allows_losses = !group_forbids_losses(&check);
}

static void
make_produce(struct state *state, struct arena *arena, int partition, struct op_template *next)
{
	next->f = "produce";
	next->value =
	    value_pair(arena, value_int(arena, partition), value_printf(arena, "r%" PRId64, ++state->last_record));
}

static void
make_fetch(struct arena *arena, int partition, int64_t offset, struct op_template *next)
{
	next->f = "fetch";
	next->value = value_pair(arena, value_int(arena, partition), value_int(arena, offset));
}

static bool
generate(void *arg, struct random *random, struct arena *arena, const struct test_options *, struct op_template *next)
{
	struct state *state = arg;
	const int partition = (int)random_below(random, GROUP_PARTITIONS);
	const int64_t length = state->partitions[partition].length;

	if (random_below(random, 3) > 0)
		make_produce(state, arena, partition, next);
	else if (random_below(random, ASTRAY_EVERY) == 0)
		make_fetch(arena, partition, (int64_t)random_below(random, (uint64_t)length + NEAR), next);
	else
		make_fetch(arena, partition, length - (int64_t)random_below(random, MIN(length, NEAR) + 1), next);
	return true;
}

static void
skip(void *arg, struct arena *, const struct test_options *, const char *f, const struct value *value)
{
	struct state *state = arg;
	struct group_op op;
	int64_t number;

	if (!group_op_decode(&(struct op){.type = OP_INVOKE, .f = f, .value = value}, &op) || !op.is_produce)
		return;
	number = op.record->length > 0 ? strtoll(op.record->text + 1, NULL, 10) : 0;
	if (number > state->last_record && number < INT32_MAX)
		state->last_record = number;
}

/* Another node must show the same. */
static bool
read_back(struct arena *arena, const struct op *op, struct op_template *next)
{
	struct group_op fetch;

	if (!group_op_decode(op, &fetch) || fetch.is_produce)
		return false;
	make_fetch(arena, fetch.partition, fetch.offset, next);
	return true;
}

/* ---- what clients have seen --------------------------------------------------------- */

static struct result *
result_named(struct arena *arena, struct output *p, const char *text)
{
	struct result wanted = {.text = text}, *result = RB_FIND(result_tree, &p->results, &wanted);

	if (result == NULL) {
		result = arena_alloc(arena, sizeof(*result));
		*result = wanted;
		RB_INSERT(result_tree, &p->results, result);
	}
	return result;
}

static void
note_acknowledged(struct arena *arena, struct output *p, const struct value *record, int64_t time)
{
	struct result *result = result_named(arena, p, group_result_of(arena, record)->text);

	result->is_awaited = !result->is_shown;
	p->missing += result->is_awaited;
	p->changed = time;
}

static void
note_fetched(struct arena *arena, struct output *p, const struct group_op *fetch, int64_t time)
{
	const int64_t end = fetch->offset + (int64_t)fetch->results->count;

	for (size_t i = 0; i < fetch->results->count; i++) {
		const struct value *shown = value_at(fetch->results, i);
		struct result *result = result_named(arena, p, shown->type == VALUE_STRING ? shown->text : "");

		p->missing -= result->is_awaited;
		result->is_awaited = false;
		result->is_shown = true;
	}
	if (fetch->results->count > 0 && end > p->length) {
		p->length = end;
		p->changed = time;
	}
}

/* ---- the final phase ---------------------------------------------------------------- */

static void
go_to_next_partition(struct reader *reader)
{
	reader->partition++;
	reader->offset = 0;
}

/*
 * A reader has found the end of a log, by a fetch that began at `began` or later. If results may be lost, a group that
 * has stopped for good looks the same as one that has lost some. One more record tells them apart.
 */
static void
reach_end(struct state *state, struct reader *reader, int64_t began)
{
	struct output *p = &state->partitions[reader->partition];

	if (p->missing > 0 && began - MAX(p->changed, state->final_began) < state->settle_ns) {
		reader->due += POLL_NS;
	} else if (p->missing > 0 && state->allows_losses && !p->is_probed) {
		p->is_probed = reader->probes = true;
		p->missing = 0;
		RB_INIT(&p->results);
	} else {
		go_to_next_partition(reader);
	}
}

/* `done` is NULL if the operation has not succeeded. */
static void
advance(struct state *state, struct reader *reader, const struct group_op *done, int64_t time)
{
	const int64_t began = reader->due;

	if (state->final_began == 0)
		state->final_began = time;
	reader->due = time + MS_NS; /* explanations tell requests apart by their times */
	reader->failures = done != NULL ? 0 : reader->failures + 1;
	if (reader->failures == FINAL_READS_FAILURES)
		reader->partition = GROUP_PARTITIONS;
	if (done == NULL)
		return;
	if (done->is_produce)
		reader->probes = false;
	else if (done->results->count == 0)
		reach_end(state, reader, began);
	else if ((reader->offset += (int64_t)done->results->count) > RESULTS_MAX * state->produced)
		go_to_next_partition(reader);
}

static void
update(void *arg, struct arena *arena, int worker, const struct op *op)
{
	struct state *state = arg;
	struct group_op done;
	const bool has_succeeded = op->type == OP_OK && group_op_decode(op, &done);

	state->produced += strcmp(op->f, "produce") == 0;
	if (has_succeeded && done.is_produce)
		note_acknowledged(arena, &state->partitions[done.partition], done.record, op->time);
	else if (has_succeeded)
		note_fetched(arena, &state->partitions[done.partition], &done, op->time);
	if (op->final && worker < state->reader_count && state->readers[worker].partition < GROUP_PARTITIONS)
		advance(state, &state->readers[worker], has_succeeded ? &done : NULL, op->time);
}

/* The first worker goes ahead alone, so that only one waits for missing results. */
static int64_t
final_due(const void *arg, int worker)
{
	const struct state *state = arg;
	const struct reader *first = state->readers;

	if (worker >= state->reader_count || state->readers[worker].partition == GROUP_PARTITIONS)
		return INT64_MAX;
	if (worker > 0 && first->partition < GROUP_PARTITIONS)
		return INT64_MAX;
	return MAX(first->due, state->readers[worker].due);
}

static void
final_generate(void *arg, struct random *, struct arena *arena, int worker, struct op_template *next)
{
	struct state *state = arg;
	const struct reader *reader = &state->readers[worker];

	if (reader->probes)
		make_produce(state, arena, reader->partition, next);
	else
		make_fetch(arena, reader->partition, reader->offset, next);
}

/* ---- the client --------------------------------------------------------------------- */

static void
has_produced(struct call *call, const struct value *)
{
	call_ok(call, call_op(call)->value);
}

/* As in Maelstrom's schemas, null stands for an empty array. */
static void
has_fetched(struct call *call, const struct value *reply)
{
	struct arena *arena = call_arena(call);
	const struct value *asked = call_op(call)->value, *results = value_get(reply, "results");
	struct value *value = value_collection(arena, VALUE_VECTOR);

	value_push(arena, value, asked->items[0]);
	value_push(arena, value, asked->items[1]);
	value_push(arena, value, results->type == VALUE_NIL ? value_collection(arena, VALUE_VECTOR) : results);
	call_ok(call, value);
}

static void
invoke(struct call *call)
{
	const struct op *op = call_op(call);
	const bool is_produce = strcmp(op->f, "produce") == 0;
	struct value *fields = value_collection(call_arena(call), VALUE_MAP);

	value_put_string(call_arena(call), fields, "partition", op->value->items[0]);
	value_put_string(call_arena(call), fields, is_produce ? "record" : "offset", op->value->items[1]);
	if (is_produce)
		call_rpc(call, &produce_rpc, fields, 0, has_produced);
	else
		call_rpc(call, &fetch_rpc, fields, 0, has_fetched);
}

/* ---- the workload ------------------------------------------------------------------- */

static const char *const kinds[] = {"produce", "fetch", NULL};
static const char *const idempotent[] = {"fetch", NULL};
static const char *const models[] = {"at-most-once", "at-least-once", "exactly-once", NULL};

/* Two records that differ only in their case would have the same result. */
static const char *
has_capitals(const struct value *record)
{
	return strpbrk(record->text, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") != NULL ? "a record must have no capitals" : NULL;
}

static const struct op_kind ops[] = {
    {"produce", "[1 \"r7\"]",
	{OP_TUPLE({OP_INTEGER("a partition", 0, GROUP_PARTITIONS - 1)},
	    {OP_STRING("a record"), .broken_rule = has_capitals})}},
    {"fetch", "[1 0]",
	{OP_TUPLE({OP_INTEGER("a partition", 0, GROUP_PARTITIONS - 1)}, {OP_INTEGER("an offset", 0, INT32_MAX)})}},
    {0},
};

static const struct phrase phrases[] = {
    {"produce", "[$partition $record]", "$record to partition $partition", "$record to partition $partition"},
    {"fetch", "[$partition $offset]", "partition $partition from offset $offset", NULL},
    {"fetch", "[$partition $offset $results]", NULL, "partition $partition from offset $offset: $results"},
    {0},
};

static const struct allowed_error allowed_errors[] = {ALLOWED_IN_COLLISIONS, {0}};

static const struct opening_op opening[] = {
    {.worker = 0, .f = "produce", .value = "[1 \"r1\"]"},
    {.worker = 1, .f = "produce", .value = "[2 \"r2\"]", .spread_ms = 1500},
    {.worker = 2, .f = "fetch", .value = "[1 0]"},
    {.f = NULL},
};

static const struct checked_promise checked[] = {
    {.text = "all nodes show the same logs, which only grow", .f = "fetch", .noun = "read"},
    {.text = "each result belongs to a record", .f = "fetch", .noun = "read"},
    {.text = "no record has two results", .f = "produce", .noun = "record", .applies = group_forbids_repeats},
    {.text = "each record has a result, in order", .f = "produce", .noun = "record", .applies = group_forbids_losses},
    {0},
};

static const struct phrase unique[] = {{"produce", "[$partition $record]", NULL, NULL}, {0}};

const struct workload consumer_group_workload = {
    .name = "consumer-group",
    .summary = "each record in a log is processed at most once, at least once or exactly once",
    .maelstrom_lacks = true,

    .generator.state_size = sizeof(struct state),
    .generator.begin = begin,
    .generator.generate = generate,
    .generator.opening = opening,
    .generator.each_thread = true,
    .generator.skip = skip,
    .generator.read_back = read_back,
    .generator.update = update,
    .generator.final = {.flagged = true, .due = final_due, .generate = final_generate},

    .client.ops = ops,
    .client.unique = unique,
    .client.phrases = phrases,
    .client.invoke = invoke,
    .client.catches_errors = true,
    .client.idempotent = idempotent,
    .client.reusable = true,

    .checker.check = check_consumer_group,
    .checker.promises = checked,
    .checker.allowed_errors = allowed_errors,
    .checker.models = models,
    .checker.explain = {.find = group_finding,
	.promises = group_promises,
	.meanings = group_meanings,
	.progress_errors = "late-result",
	.measures = group_measures},
    .checker.histories.flags = FUNCTIONS("consistency-models"),
    .checker.histories.functions = kinds,
    .checker.histories.clues[0] = {.rank = CLUE_OWN_FUNCTION + 77, .functions = FUNCTIONS("produce", "fetch")},

    .rules.answers.otherwise = "all fetches fit one log, whose results belong to records",
    .rules.end.otherwise = "each node is asked for each whole log in the final phase",
    .rules.evidence.otherwise = "the checker judges the final fetches together with all other operations",

    .liveness.kinds = kinds,
    .liveness.effects = &group_effects,
};
