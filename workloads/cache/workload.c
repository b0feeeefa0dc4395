/* A cache: clients mostly get. They prefer the newest keys, and also ask for old ones and for those still to come. */
#include <string.h>

#include "cache.h"
#include "harness/run/workload/workload.h"

#define HOT_KEYS   4    /* without --key-count */
#define VALUE_STEP 1009 /* so that no key or counter in the store is taken for a value */

static const struct rpc get = {"get", "get_ok", {{"value", SCHEMA_ANY}}};
static const struct rpc put = {"put", "put_ok", {{0}}};

struct state {
	int64_t first; /* the first of the hot keys */
	int64_t value; /* the last one that was put; none is put twice */
};

static const struct value *
pair(struct arena *arena, const struct value *key, const struct value *value)
{
	struct value *both = value_collection(arena, VALUE_VECTOR);

	value_push(arena, both, key);
	value_push(arena, both, value);
	return both;
}

static bool
generate(
    void *arg, struct random *random, struct arena *arena, const struct test_options *options, struct op_template *next)
{
	struct state *state = arg;
	uint64_t hot = options->key_count > 0 ? (uint64_t)options->key_count : HOT_KEYS, kind = random_below(random, 6);
	int64_t key = state->first + (int64_t)random_below(random, hot);

	if (kind == 0 && random_below(random, 8) == 0)
		state->first++;
	else if (kind >= 4)
		key = (int64_t)random_below(random, 2 * ((uint64_t)state->first + hot));
	if (kind == 0)
		state->value += VALUE_STEP;
	next->f = kind == 0 ? "put" : "get";
	next->value = pair(arena, value_int(arena, key), kind == 0 ? value_int(arena, state->value) : &value_nil);
	return true;
}

static void
skip(void *arg, struct arena *, const struct test_options *, const char *, const struct value *value)
{
	struct state *state = arg;
	const struct value *written = value->items[1];

	if (written->type == VALUE_INT && written->integer > state->value && written->integer < INT64_MAX / 2)
		state->value = written->integer;
}

static bool
read_back(struct arena *arena, const struct op *op, struct op_template *next)
{
	if (strcmp(op->f, "put") != 0)
		return false;
	next->f = "get";
	next->value = pair(arena, op->value->items[0], &value_nil);
	return true;
}

static void
answered(struct call *call, const struct value *reply)
{
	const struct value *asked = call_op(call)->value, *value = value_get(reply, "value");

	call_ok(call, value != NULL ? pair(call_arena(call), asked->items[0], value) : asked);
}

static void
invoke(struct call *call)
{
	const struct op *op = call_op(call);
	const struct rpc *rpc = strcmp(op->f, "put") == 0 ? &put : &get;
	struct value *fields = value_collection(call_arena(call), VALUE_MAP);

	value_put_string(call_arena(call), fields, "key", op->value->items[0]);
	if (rpc == &put)
		value_put_string(call_arena(call), fields, "value", op->value->items[1]);
	call_rpc(call, rpc, fields, 0, answered);
}

static const char *const idempotent[] = {"get", NULL};
static const char *const stores[] = {"lin-kv", NULL};

static const char *const kinds[] = {"get", "put", NULL};

static const struct op_kind ops[] = {
    {"get", "[0 nil]", {OP_TUPLE({OP_ORDERED("a key")}, {OP_NIL})}},
    {"put", "[0 7]", {OP_TUPLE({OP_ORDERED("a key")}, {OP_ORDERED("a value")})}},
    {0},
};

static const struct phrase phrases[] = {
    {"get", "[$key nil]", "key $key", NULL},
    {"get", "[$key $value]", NULL, "key $key = $value"},
    {"put", "[$key $value]", "key $key = $value", "key $key = $value"},
    {0},
};

static bool
is_keyed(const struct history_shape *shape)
{
	return shape->is_keyed;
}

static const struct allowed_error allowed_errors[] = {
    {.code = ERROR_TEMPORARILY_UNAVAILABLE, .if_busy = true}, /* there is too much work */
    {0},
};

static const struct opening_op opening[] = {
    {.worker = 0, .f = "put", .value = "[0 1009]"},
    {.worker = 1, .f = "get", .value = "[0 nil]"},
    {.worker = 1, .f = "get", .value = "[0 nil]"},
    {.f = NULL},
};

static const struct phrase unique[] = {{"put", "[$key $value]", NULL, NULL}, {0}};

const struct workload cache_workload = {
    .name = "cache",
    .summary =
	"a cache for the service lin-kv: values are at most 2 s old, and nodes do not flood the service when it fails",
    .maelstrom_lacks = true,

    .generator.state_size = sizeof(struct state),
    .generator.generate = generate,
    .generator.opening = opening,
    .generator.skip = skip,
    .generator.read_back = read_back,

    .client.ops = ops,
    .client.unique = unique,
    .client.phrases = phrases,
    .client.invoke = invoke,
    .client.catches_errors = true,
    .client.idempotent = idempotent,

    .checker.stores = stores,
    .checker.check = check_cache,
    .checker.allowed_errors = allowed_errors,
    .checker.explain = {.find = cache_finding, .meanings = cache_meanings},
    .checker.histories.foreign = "kv",
    .checker.histories.functions = FUNCTIONS("get", "put"),
    .checker.histories.clues[0] = {.rank = CLUE_OWN_FUNCTION + 65,
	.functions = FUNCTIONS("get", "put"),
	.fits = is_keyed},

    .rules.answers.otherwise = "each value was put by a client, and was current shortly before the get",
    .rules.end.otherwise = "with --clients audit, each node gets each key",
    .rules.evidence.otherwise = "the checker compares the puts with what the service has stored",

    .liveness.kinds = kinds,
    .liveness.effects = &cache_effects,

    .flags.faults = "--nemesis service --concurrency 4n", /* a node's only client never asks twice in a second */
    /* Long enough for values to grow old, and for breakers to open. */
    .flags.swarm = "--time-limit 15 --rate 25",
};
