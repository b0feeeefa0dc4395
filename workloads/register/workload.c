/* Registers under keys, without compare-and-set. No value is written twice. In the end every node reads every key. */
#include <string.h>

#include "harness/check/final_reads.h"
#include "harness/explain/signature.h"
#include "harness/network/loop.h"
#include "harness/run/workload/key_pool.h"
#include "harness/run/workload/workload.h"
#include "registers.h"

#define KEY_MAX     999999  /* of a scenario */
#define FIRST_VALUE 1000001 /* so that people and explanations can tell values from other numbers in messages */

static const struct rpc read_key = {"read", "read_ok", {{"value", SCHEMA_ANY}}};
static const struct rpc write_key = {"write", "write_ok", {{0}}};

struct state {
	struct key_pool pool;
	int64_t next_value;
	struct value *written; /* keys; NULL: there was no operation yet */
	int readers;           /* so many workers read in the end: one for each node */
	struct reader {
		size_t done; /* so many of the keys */
		int64_t due; /* of its next read */
		int failures;
	} * read;
};

static const struct value *
keyed(struct arena *arena, const struct value *key, const struct value *value)
{
	struct value *pair = value_collection(arena, VALUE_VECTOR);

	value_push(arena, pair, key);
	value_push(arena, pair, value);
	return pair;
}

/* ---- operations --------------------------------------------------------------------- */

static const char *
refuse(struct arena *arena, const struct test_options *options)
{
	if (options->key_count <= KEY_POOL_COUNT_MAX)
		return NULL;
	return arena_printf(arena, "register uses at most %d keys at a time: lower --key-count", KEY_POOL_COUNT_MAX);
}

static struct state *
begin(struct state *state, struct arena *arena, const struct test_options *options)
{
	if (state->written != NULL)
		return state;
	key_pool_init(&state->pool, arena, options->key_count, options->max_writes_per_key);
	state->next_value = FIRST_VALUE;
	state->written = value_collection(arena, VALUE_VECTOR);
	state->readers = options->cluster.node_count;
	state->read = arena_zero(arena, (size_t)state->readers * sizeof(*state->read));
	return state;
}

static bool
generate(
    void *arg, struct random *random, struct arena *arena, const struct test_options *options, struct op_template *next)
{
	struct state *state = begin(arg, arena, options);
	const struct key_draw draw = key_pool_draw(&state->pool, random);

	next->f = draw.writes ? "write" : "read";
	next->value =
	    keyed(arena, value_int(arena, draw.key), draw.writes ? value_int(arena, state->next_value++) : &value_nil);
	return true;
}

static void
skip(void *arg, struct arena *arena, const struct test_options *options, const char *, const struct value *pair)
{
	struct state *state = begin(arg, arena, options);
	const struct value *value = pair->items[1];

	if (value->type == VALUE_INT && value->integer >= state->next_value && value->integer < INT64_MAX / 2)
		state->next_value = value->integer + 1;
}

static bool
read_back(struct arena *arena, const struct op *op, struct op_template *next)
{
	next->f = "read";
	next->value = keyed(arena, op->value->items[0], &value_nil);
	return true;
}

static void
update(void *arg, struct arena *arena, int worker, const struct op *op)
{
	struct state *state = arg;

	if (op->final && worker < state->readers) {
		state->read[worker].due = op->time + MS_NS; /* explanations tell requests apart by their times */
		state->read[worker].done += op->type == OP_OK;
		state->read[worker].failures += op->type != OP_OK;
	}
	if (state->written == NULL || strcmp(op->f, "write") != 0)
		return;
	for (size_t i = state->written->count; i-- > 0;)
		if (value_equal(state->written->items[i], op->value->items[0]))
			return;
	value_push(arena, state->written, op->value->items[0]);
}

static int64_t
final_due(const void *arg, int worker)
{
	const struct state *state = arg;

	if (worker >= state->readers || state->read[worker].done >= state->written->count ||
	    state->read[worker].failures >= FINAL_READS_FAILURES)
		return INT64_MAX;
	return state->read[worker].due;
}

static void
final_generate(void *arg, struct random *, struct arena *arena, int worker, struct op_template *next)
{
	struct state *state = arg;

	next->f = "read";
	next->value = keyed(arena, state->written->items[state->read[worker].done], &value_nil);
}

/* ---- the client ----------------------------------------------------------------------- */

static void
answered(struct call *call, const struct value *reply)
{
	const struct value *asked = call_op(call)->value, *read = value_get(reply, "value");

	call_ok(call, read != NULL ? keyed(call_arena(call), asked->items[0], read) : asked);
}

static void
invoke(struct call *call)
{
	struct value *fields = value_collection(call_arena(call), VALUE_MAP);
	bool writes = strcmp(call_op(call)->f, "write") == 0;

	value_put_string(call_arena(call), fields, "key", call_op(call)->value->items[0]);
	if (writes)
		value_put_string(call_arena(call), fields, "value", call_op(call)->value->items[1]);
	call_rpc(call, writes ? &write_key : &read_key, fields, 0, answered);
}

static const char *const idempotent[] = {"read", NULL};

static const char *const kinds[] = {"read", "write", NULL};

static const struct op_kind ops[] = {
    {"read", "[0 nil]", {OP_TUPLE({OP_INTEGER("a key", 0, KEY_MAX)}, {OP_NIL})}},
    {"write", "[0 7]", {OP_TUPLE({OP_INTEGER("a key", 0, KEY_MAX)}, {OP_INTEGER("a value", 1, INT64_MAX)})}},
    {0},
};

static const struct phrase phrases[] = {
    {"read", "[$key nil]", "key $key", NULL},
    {"read", "[$key $value]", NULL, "key $key = $value"},
    {"write", "[$key $value]", "key $key = $value", "key $key = $value"},
    {0},
};

/* The model register has no keys, and lin-kv has no final reads. */
static bool
has_keys_and_final_reads(const struct history_shape *shape)
{
	bool reads_or_writes = history_shape_has(shape, "read") || history_shape_has(shape, "write");

	if (!reads_or_writes || history_shape_has(shape, "cas") || shape->txn != NULL)
		return false;
	return shape->is_keyed && shape->has_final;
}

static const struct allowed_error allowed_errors[] = {ALLOWED_IN_COLLISIONS, {0}};

static const struct opening_op opening[] = {
    {.worker = 0, .f = "write", .value = "[9 1000001]"},
    {.worker = 1, .f = "read", .value = "[9 nil]"},
    {.f = NULL},
};

static const struct checked_promise checked[] = {
    {.text = "each read returns a value that was written, or nothing", .f = "read"},
    {.text = "the operations on each key are linearizable", .applies = check_judges_all_reads},
    {.text = "the final reads of each key are equal", .applies = check_is_eventual},
    {0},
};

static const struct phrase unique[] = {{"write", "[$key $value]", NULL, NULL}, {0}};

const struct workload register_workload = {
    .name = "register",
    .summary = "registers that are read and written: linearizable, or at least eventually consistent",
    .maelstrom_lacks = true,
    .refuse = refuse,

    .generator.state_size = sizeof(struct state),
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
    .client.asks_any_node = true,
    .client.catches_errors = true,
    .client.idempotent = idempotent,
    .client.reusable = true,

    .checker.check = check_registers,
    .checker.promises = checked,
    .checker.allowed_errors = allowed_errors,
    .checker.models = FUNCTIONS("eventual"),
    .checker.explain = {.find = registers_finding, .meanings = register_meanings, .signature = signature_of_register},
    .checker.histories.flags = FUNCTIONS("consistency-models", "initial", "search-budget"),
    .checker.histories.functions = FUNCTIONS("cas", "read", "write"),
    .checker.histories.clues[0] = {.rank = CLUE_REGISTER + 30,
	.functions = FUNCTIONS("read", "write"),
	.fits = has_keys_and_final_reads},
    .checker.histories.exceeds_model = has_keys_and_final_reads,

    .rules.answers.otherwise = "a value was written, and fits the consistency model",
    .rules.end.otherwise = "each node reads each key in the final phase",
    .rules.evidence.otherwise = "the checker judges the final reads together with all other operations",

    .liveness.kinds = kinds,
    .liveness.effects = &register_effects,

    .flags.swarm = "--max-writes-per-key 16", /* with fewer, most of a run would be final reads */
};
