/*
 * Registers under keys, with compare-and-set (maelstrom.workload.lin-kv, and
 * jepsen.tests.linearizable-register with jepsen.independent's concurrent
 * generator): the workers are split into groups of two for each node; a group
 * works on a key of its own, until so many processes have had to do with the
 * key that the group goes on to the next one. With --clients unique all
 * workers share a pool of keys, as in transactions; for chain see cas_chain.h.
 *
 * Maelstrom's groups work for at most ten nodes. In a larger cluster eddy makes groups of LARGE_GROUP workers, each at
 * a node of its own, so that the checker's work on a key does not grow with the cluster.
 */
#include <string.h>
#include <sys/param.h>

#include "cas_chain.h"
#include "harness/explain/finding.h"
#include "harness/explain/signature.h"
#include "harness/run/workload/key_pool.h"
#include "harness/run/workload/workload.h"
#include "lin_kv_effects.h"

#define VALUES        5  /* 0 to 4 */
#define PROCESSES_MAX 20 /* of one key */
#define LARGE_GROUP   10
#define TIMEOUT_MS    1000
#define WRITES_MAX    8 /* to a key, of unique values: each that times out may double the checker's work */

static const struct rpc read_key = {"read", "read_ok", {{"value", SCHEMA_ANY}}};
static const struct rpc write_key = {"write", "write_ok", {{0}}};
static const struct rpc cas_key = {"cas", "cas_ok", {{0}}};

/* ---- groups and their keys ------------------------------------------------------- */

struct group {
	int64_t key;
	int process_count;
	int64_t processes[PROCESSES_MAX]; /* that have had to do with the key */
};

struct state {
	struct group *groups; /* NULL: nothing has been asked for yet */
	int64_t next_key;
	struct key_pool pool; /* in place of groups, for unique values */
	struct cas_chain chain;
};

static bool
is_large(const struct test_options *options)
{
	return 2 * options->cluster.node_count > PROCESSES_MAX && !test_conduct(options)->has_fixed_limits;
}

/* In a large cluster, the last group may be smaller. */
static int
group_size(const struct test_options *options)
{
	return is_large(options) ? LARGE_GROUP : 2 * options->cluster.node_count;
}

static int
group_count(const struct workers *workers, int size)
{
	return (workers->count + size - 1) / size;
}

static int
size_of(const struct workers *workers, int group, int size)
{
	return MIN(size, workers->count - group * size);
}

/* Maelstrom makes sure of the first two; to the third it would look for a key for ever. */
static const char *
refuse(struct arena *arena, const struct test_options *options)
{
	int size = group_size(options), workers = options->concurrency;

	if (has_client_pattern(options, CLIENT_PATTERN_UNIQUE) && options->key_count > KEY_POOL_COUNT_MAX)
		return arena_printf(
		    arena, "lin-kv uses at most %d keys at a time: lower --key-count", KEY_POOL_COUNT_MAX);
	if (is_large(options))
		return NULL;
	if (workers < size)
		return arena_printf(arena,
		    "lin-kv cannot run a key with %d workers, two for each node, when there are only %d: give it "
		    "--concurrency 2n",
		    size, workers);
	if (workers % size != 0)
		return arena_printf(arena,
		    "lin-kv works in groups of %d, two workers for each node, and can only use %d of %d: give it a "
		    "--concurrency that is a multiple of 2n",
		    size, workers / size * size, workers);
	if (size > PROCESSES_MAX)
		return arena_printf(arena,
		    "lin-kv lets at most %d processes work on a key, but a group of two for each node has %d: use at "
		    "most %d nodes, or judge the run in eddy's way",
		    PROCESSES_MAX, size, PROCESSES_MAX / 2);
	return NULL;
}

static void
begin_groups(struct state *state, struct arena *arena, int count)
{
	state->groups = arena_zero(arena, (size_t)count * sizeof(*state->groups));
	for (int i = 0; i < count; i++)
		state->groups[i].key = state->next_key++;
}

/* Counts the processes of a group's workers in. False if they are too many for its key. */
static bool
count_processes(struct group *group, const int64_t *processes, int count)
{
	int old = group->process_count;

	for (int i = 0; i < count; i++) {
		int k = 0;

		while (k < group->process_count && group->processes[k] != processes[i])
			k++;
		if (k == PROCESSES_MAX) {
			group->process_count = old;
			return false;
		}
		if (k == group->process_count)
			group->processes[group->process_count++] = processes[i];
	}
	return true;
}

static bool
any_free(const struct workers *workers, int first, int count)
{
	for (int i = first; i < first + count; i++)
		if (workers->free[i])
			return true;
	return false;
}

/* One of the groups that have a free worker; each is as likely as the others. */
static int
choose_group(struct random *random, const struct workers *workers, int size)
{
	int chosen = 0;
	uint64_t seen = 0;

	for (int i = 0; i < group_count(workers, size); i++)
		if (any_free(workers, i * size, size_of(workers, i, size)) && random_below(random, ++seen) == 0)
			chosen = i;
	return chosen;
}

/* Gives every group that has a free worker, and has used its key up, the next one. */
static void
renew_keys(struct state *state, const struct workers *workers, int size)
{
	for (int i = 0; i < group_count(workers, size); i++) {
		struct group counted = state->groups[i];

		if (!any_free(workers, i * size, size_of(workers, i, size)))
			continue;
		if (!count_processes(&counted, workers->processes + i * size, size_of(workers, i, size)))
			state->groups[i] = (struct group){.key = state->next_key++};
	}
}

/* ---- operations --------------------------------------------------------------------- */

static const struct value *
pair(struct arena *arena, const struct value *a, const struct value *b)
{
	struct value *vector = value_collection(arena, VALUE_VECTOR);

	value_push(arena, vector, a);
	value_push(arena, vector, b);
	return vector;
}

static const struct value *
draw_value(struct random *random, struct arena *arena)
{
	return value_int(arena, (int64_t)random_below(random, VALUES));
}

/* With --live-keys a group's key stands for a block of keys. */
static int64_t
draw_key(struct random *random, const struct group *group, int64_t live_keys)
{
	return live_keys > 1 ? group->key * live_keys + (int64_t)random_below(random, (uint64_t)live_keys) : group->key;
}

/* Twice as many compare-and-sets as writes: most of them fail. */
static void
draw(struct random *random, struct arena *arena, const struct value *key, bool reads, struct op_template *next)
{
	const struct value *value = &value_nil;

	if (reads) {
		next->f = "read";
	} else if (random_below(random, 3) == 0) {
		next->f = "write";
		value = draw_value(random, arena);
	} else {
		next->f = "cas";
		value = draw_value(random, arena);
		value = pair(arena, value, draw_value(random, arena));
	}
	next->value = pair(arena, key, value);
}

static struct key_pool *
pool_of(struct state *state, struct arena *arena, const struct test_options *options)
{
	int64_t writes = options->max_writes_per_key;

	if (state->pool.count == 0)
		key_pool_init(&state->pool, arena, options->key_count, writes < WRITES_MAX ? writes : WRITES_MAX);
	return &state->pool;
}

/*
 * The values of a key are 1, 2, 3, ..., and each comes from a write, or from a compare-and-set of the one before. A few
 * reads are compare-and-sets from 1 to 1, so that keys with one write have some, too.
 */
static void
draw_unique(struct key_pool *pool, struct random *random, struct arena *arena, struct op_template *next)
{
	const struct key_draw drawn = key_pool_draw(pool, random);
	const struct value *value = drawn.writes ? value_int(arena, drawn.value) : &value_nil;

	next->f = drawn.writes ? "write" : "read";
	if (drawn.writes && drawn.value > 1 && random_below(random, 3) == 0) {
		next->f = "cas";
		value = pair(arena, value_int(arena, drawn.value - 1), value);
	} else if (!drawn.writes && random_below(random, 8) == 0) {
		next->f = "cas";
		value = pair(arena, value_int(arena, 1), value_int(arena, 1));
	}
	next->value = pair(arena, value_int(arena, drawn.key), value);
}

static void
draw_chained(struct cas_chain *chain, struct random *random, struct arena *arena, struct op_template *next)
{
	const struct cas_link link = cas_chain_draw(chain, random);
	const struct value *value = link.to > 0 ? value_int(arena, link.to) : &value_nil;

	next->f = link.to == 0 ? "read" : link.from == 0 ? "write" : "cas";
	if (link.from > 0)
		value = pair(arena, value_int(arena, link.from), value);
	next->value = pair(arena, value_int(arena, link.key), value);
}

static void
update(void *state, struct arena *, int, const struct op *op)
{
	cas_chain_update(&((struct state *)state)->chain, op);
}

static void
skip(void *state, struct arena *arena, const struct test_options *options, const char *f, const struct value *keyed)
{
	const struct value *key = keyed->items[0];
	const struct value *value = strcmp(f, "cas") == 0 ? keyed->items[1]->items[1] : keyed->items[1];

	if (key->type != VALUE_INT || value->type != VALUE_INT)
		return;
	if (has_client_pattern(options, CLIENT_PATTERN_CHAIN))
		cas_chain_skip(&((struct state *)state)->chain, key->integer, value->integer);
	else if (has_client_pattern(options, CLIENT_PATTERN_UNIQUE))
		key_pool_skip(pool_of(state, arena, options), key->integer, value->integer);
}

static bool
read_back(struct arena *arena, const struct op *op, struct op_template *next)
{
	next->f = "read";
	next->value = pair(arena, op->value->items[0], &value_nil);
	return true;
}

/*
 * In each group Jepsen reserves the first half of the workers for reads. But
 * it counts from the first worker of all, so that only the first group has
 * readers; in the others everybody writes. In a large cluster every worker does both.
 */
static bool
generate(
    void *arg, struct random *random, struct arena *arena, const struct test_options *options, struct op_template *next)
{
	struct state *state = arg;
	const struct workers *workers = next->workers;
	int size = group_size(options), group, first, readers;
	bool reads;

	if (has_client_pattern(options, CLIENT_PATTERN_CHAIN)) {
		draw_chained(&state->chain, random, arena, next);
		return true;
	}
	if (has_client_pattern(options, CLIENT_PATTERN_UNIQUE)) {
		draw_unique(pool_of(state, arena, options), random, arena, next);
		return true;
	}
	if (state->groups == NULL)
		begin_groups(state, arena, group_count(workers, size));
	renew_keys(state, workers, size);
	group = choose_group(random, workers, size);
	first = group * size;
	size = size_of(workers, group, size);
	count_processes(&state->groups[group], workers->processes + first, size);
	if (is_large(options)) {
		reads = random_below(random, 2) == 0;
		readers = reads ? size : 0;
	} else {
		readers = group == 0 ? size / 2 : 0;
		reads = any_free(workers, first, readers) &&
			(!any_free(workers, first + readers, size - readers) || random_below(random, 2) == 0);
	}
	draw(random, arena, value_int(arena, draw_key(random, &state->groups[group], options->live_keys)), reads, next);
	next->first = reads ? first : first + readers;
	next->count = reads ? readers : size - readers;
	return true;
}

/* ---- the client ----------------------------------------------------------------------- */

static const struct value *
key_of(const struct call *call)
{
	return call_op(call)->value->items[0];
}

static const struct value *
value_of(const struct call *call)
{
	return call_op(call)->value->items[1];
}

static void
has_read(struct call *call, const struct value *reply)
{
	call_has_read(call, reply, key_of(call), value_get(reply, "value"));
	call_ok(call, pair(call_arena(call), key_of(call), value_get(reply, "value")));
}

static void
has_changed(struct call *call, const struct value *)
{
	call_ok(call, call_op(call)->value);
}

static void
invoke(struct call *call)
{
	struct arena *arena = call_arena(call);
	const struct op *op = call_op(call);
	struct value *fields = value_collection(arena, VALUE_MAP);
	int64_t timeout = call_latency_ms(call) * 10;

	if (timeout < TIMEOUT_MS)
		timeout = TIMEOUT_MS;
	value_put_string(arena, fields, "key", key_of(call));
	if (strcmp(op->f, "read") == 0) {
		call_rpc(call, &read_key, fields, timeout, has_read);
	} else if (strcmp(op->f, "write") == 0) {
		call_writes(call, key_of(call), value_of(call));
		value_put_string(arena, fields, "value", value_of(call));
		call_rpc(call, &write_key, fields, timeout, has_changed);
	} else {
		call_writes(call, key_of(call), value_of(call)->items[1]);
		value_put_string(arena, fields, "from", value_of(call)->items[0]);
		value_put_string(arena, fields, "to", value_of(call)->items[1]);
		call_rpc(call, &cas_key, fields, timeout, has_changed);
	}
}

static const char *const idempotent[] = {"read", NULL};

static const char *const kinds[] = {"read", "write", "cas", NULL};
static const char *const answers[] = {"key-does-not-exist", "precondition-failed", NULL};

static const struct op_kind ops[] = {
    {"read", "[0 nil]", {OP_TUPLE({OP_ORDERED("a key")}, {OP_NIL})}},
    {"write", "[0 3]", {OP_TUPLE({OP_ORDERED("a key")}, {OP_JSON("a value")})}},
    {"cas", "[0 [3 4]]", {OP_TUPLE({OP_ORDERED("a key")}, {OP_TUPLE({OP_JSON("a value")}, {OP_JSON("a value")})})}},
    {0},
};

static const struct phrase phrases[] = {
    {"read", "[$key nil]", "key $key", NULL},
    {"read", "[$key $value]", NULL, "key $key = $value"},
    {"write", "[$key $value]", "key $key = $value", "key $key = $value"},
    {"cas", "[$key [$old $new]]", "key $key from $old to $new", "key $key from $old to $new"},
    {0},
};

static bool
is_keyed(const struct history_shape *shape)
{
	return shape->is_keyed;
}

static const struct allowed_error allowed_errors[] = {
    {.code = ERROR_KEY_DOES_NOT_EXIST, .f = "read"}, /* the key has no value */
    {.code = ERROR_KEY_DOES_NOT_EXIST, .f = "cas"},  /* the same */
    {.code = ERROR_PRECONDITION_FAILED, .f = "cas"}, /* the key has another value */
    {.code = ERROR_TEMPORARILY_UNAVAILABLE},         /* the node does not lead */
    {.code = ERROR_TXN_CONFLICT},                    /* another operation was in the way */
    {.code = ERROR_ABORT},                           /* the same */
    ALLOWED_IN_COLLISIONS,
    {0},
};

static const struct opening_op opening[] = {
    {.worker = 0, .f = "write", .value = "[0 3]"},
    {.worker = 1, .f = "read", .value = "[0 nil]"},
    {.worker = 2, .f = "cas", .value = "[0 [3 4]]"},
    {.f = NULL},
};

static const struct checked_promise checked[] = {
    {.text = "the operations on each key are linearizable"},
    {0},
};

const struct workload lin_kv_workload = {
    .name = "lin-kv",
    .summary = "a key-value store that behaves as if there were one copy: linearizable reads, writes, compare-and-sets",
    .is_default = true,
    .refuse = refuse,
    .nodes_max = PROCESSES_MAX / 2,

    .generator.state_size = sizeof(struct state),
    .generator.generate = generate,
    .generator.opening = opening,
    .generator.skip = skip,
    .generator.update = update,
    .generator.read_back = read_back,

    .client.ops = ops,
    .client.phrases = phrases,
    .client.invoke = invoke,
    .client.asks_any_node = true,
    .client.catches_errors = true,
    .client.idempotent = idempotent,
    .client.reusable = true,

    .checker.check = check_linearizable,
    .checker.promises = checked,
    .checker.allowed_errors = allowed_errors,
    .checker.explain = {.find = finding_of_register, .signature = signature_of_register},
    .checker.histories.flags = FUNCTIONS("initial", "search-budget"),
    .checker.histories.functions = FUNCTIONS("cas", "read", "write"),
    .checker.histories.clues[0] = {.rank = CLUE_REGISTER + 40,
	.functions = FUNCTIONS("cas", "read", "write"),
	.fits = is_keyed},
    /* Maelstrom also writes a history for each key, which is that of a single register. */
    .checker.histories.stand_in = "cas-register",

    .rules.answers.otherwise = "each value and each error fits one linearization",
    .rules.end.otherwise = "with --clients audit, each node reads each key",
    .rules.evidence.otherwise = "the checker judges the final reads together with all other operations",

    .liveness.kinds = kinds,
    .liveness.effects = &lin_kv_effects,
    .liveness.answers = answers,

    .faults.has_leaders = true,
};
