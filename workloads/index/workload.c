/* Records with an attribute, which clients get by their key and find by that attribute. */
#include <sys/param.h>

#include <inttypes.h>

#include "harness/check/final_reads.h"
#include "harness/network/loop.h"
#include "harness/run/workload/workload.h"
#include "secondary_index.h"

/* Clients use a few keys and attributes at a time, and slowly move on. So no later put hides a wrong entry for good. */
#define KEYS               4
#define ATTRIBUTES         3
#define OPS_PER_KEY        10 /* on average */
#define KEYS_PER_ATTRIBUTE 4
#define LOOK_BACK_EVERY    4 /* one in so many gets and finds asks about any earlier part of the run */

static const struct rpc put = {"put", "put_ok", {{0}}};
static const struct rpc get = {"get", "get_ok", {{"attribute", SCHEMA_ANY}}};
static const struct rpc find = {"find", "find_ok", {{"keys", SCHEMA_ARRAY}}};

/* In the end, one worker at each node finds all attributes, and then gets all keys. */
struct reader {
	size_t done;
	int failures; /* in a row */
	int64_t due;
};

struct state {
	uint64_t oldest;                 /* the number of the first key in use */
	struct value *keys, *attributes; /* of all puts */
	struct reader *readers;
	int reader_count;
};

/* ---- operations --------------------------------------------------------------------- */

static void
begin(void *arg, struct arena *arena, const struct test_options *options)
{
	struct state *state = arg;

	state->keys = value_collection(arena, VALUE_VECTOR);
	state->attributes = value_collection(arena, VALUE_VECTOR);
	state->reader_count = options->cluster.node_count;
	state->readers = arena_zero(arena, (size_t)state->reader_count * sizeof(*state->readers));
}

static const struct value *
draw_key(struct random *random, struct arena *arena, uint64_t oldest)
{
	return value_printf(arena, "k%" PRIu64, oldest + random_below(random, KEYS));
}

/* The attributes are "red", "blue" and so on, and then "red2", "blue2" and so on. */
static const struct value *
draw_attribute(struct random *random, struct arena *arena, uint64_t oldest)
{
	static const char *const colours[] = {"red", "blue", "green", "black", "white", "silver", "gold", "pink"};
	const uint64_t count = sizeof(colours) / sizeof(colours[0]);
	const uint64_t number = oldest / KEYS_PER_ATTRIBUTE + random_below(random, ATTRIBUTES);

	if (number < count)
		return value_string(arena, colours[number]);
	return value_printf(arena, "%s%" PRIu64, colours[number % count], 1 + number / count);
}

static bool
generate(void *arg, struct random *random, struct arena *arena, const struct test_options *, struct op_template *next)
{
	static const char *const mix[] = {"put", "put", "find", "find", "get"};
	struct state *state = arg;
	uint64_t oldest = state->oldest;
	const struct value *key, *attribute;
	bool is_put;

	next->f = mix[random_below(random, sizeof(mix) / sizeof(mix[0]))];
	is_put = strcmp(next->f, "put") == 0;
	if (!is_put && random_below(random, LOOK_BACK_EVERY) == 0)
		oldest = random_below(random, oldest + 1);
	key = draw_key(random, arena, oldest);
	attribute = draw_attribute(random, arena, oldest);
	next->value =
	    value_pair(arena, strcmp(next->f, "find") == 0 ? attribute : key, is_put ? attribute : &value_nil);
	state->oldest += random_below(random, OPS_PER_KEY) == 0;
	return true;
}

/* What clients check soon after a put is the index. */
static bool
read_back(struct arena *arena, const struct op *op, struct op_template *next)
{
	if (strcmp(op->f, "put") != 0)
		return false;
	next->f = "find";
	next->value = value_pair(arena, op->value->items[1], &value_nil);
	return true;
}

/* ---- the final phase ---------------------------------------------------------------- */

static void
remember(struct arena *arena, struct value *list, const struct value *item)
{
	for (size_t i = list->count; i-- > 0;)
		if (value_equal(list->items[i], item))
			return;
	value_push(arena, list, item);
}

static void
update(void *arg, struct arena *arena, int worker, const struct op *op)
{
	struct state *state = arg;

	if (strcmp(op->f, "put") == 0) {
		remember(arena, state->keys, op->value->items[0]);
		remember(arena, state->attributes, op->value->items[1]);
	} else if (op->final && worker < state->reader_count) {
		struct reader *reader = &state->readers[worker];

		reader->done += op->type == OP_OK;
		reader->failures = op->type == OP_OK ? 0 : reader->failures + 1;
		reader->due = op->time + MS_NS; /* explanations tell requests apart by their times */
	}
}

static bool
has_finished(const struct state *state, const struct reader *reader)
{
	return reader->done >= state->attributes->count + state->keys->count ||
	       reader->failures >= FINAL_READS_FAILURES;
}

/* The first worker goes ahead alone, so that the messages for a wrong answer are not mixed with those of all nodes. */
static int64_t
final_due(const void *arg, int worker)
{
	const struct state *state = arg;
	const struct reader *first = state->readers;

	if (worker >= state->reader_count || has_finished(state, &state->readers[worker]))
		return INT64_MAX;
	return worker == 0 || has_finished(state, first) ? MAX(first->due, state->readers[worker].due) : INT64_MAX;
}

static void
final_generate(void *arg, struct random *, struct arena *arena, int worker, struct op_template *next)
{
	const struct state *state = arg;
	const size_t done = state->readers[worker].done, finds = state->attributes->count;

	next->f = done < finds ? "find" : "get";
	next->value = value_pair(
	    arena, done < finds ? state->attributes->items[done] : state->keys->items[done - finds], &value_nil);
}

/* ---- the client --------------------------------------------------------------------- */

static void
has_put(struct call *call, const struct value *)
{
	call_ok(call, call_op(call)->value);
}

static void
has_got(struct call *call, const struct value *reply)
{
	call_ok(call, value_pair(call_arena(call), call_op(call)->value->items[0], value_get(reply, "attribute")));
}

/* As in Maelstrom's schemas, null stands for an empty array. */
static void
has_found(struct call *call, const struct value *reply)
{
	const struct value *keys = value_get(reply, "keys");

	if (keys->type == VALUE_NIL)
		keys = value_collection(call_arena(call), VALUE_VECTOR);
	call_ok(call, value_pair(call_arena(call), call_op(call)->value->items[0], keys));
}

static void
invoke(struct call *call)
{
	const struct op *op = call_op(call);
	const bool is_find = strcmp(op->f, "find") == 0;
	struct value *fields = value_collection(call_arena(call), VALUE_MAP);

	value_put_string(call_arena(call), fields, is_find ? "attribute" : "key", op->value->items[0]);
	if (strcmp(op->f, "put") == 0) {
		value_put_string(call_arena(call), fields, "attribute", op->value->items[1]);
		call_rpc(call, &put, fields, 0, has_put);
	} else if (is_find) {
		call_rpc(call, &find, fields, 0, has_found);
	} else {
		call_rpc(call, &get, fields, 0, has_got);
	}
}

static const char *const idempotent[] = {"get", "find", NULL};

static const char *const kinds[] = {"put", "get", "find", NULL};

static const struct op_kind ops[] = {
    {"put", "[\"k1\" \"red\"]", {OP_TUPLE({OP_STRING("a key")}, {OP_STRING("an attribute")})}},
    {"get", "[\"k1\" nil]", {OP_TUPLE({OP_STRING("a key")}, {OP_NIL})}},
    {"find", "[\"red\" nil]", {OP_TUPLE({OP_STRING("an attribute")}, {OP_NIL})}},
    {0},
};

static const struct phrase phrases[] = {
    {"get", "[$key nil]", "key $key", NULL},
    {"get", "[$key $value]", NULL, "key $key = $value"},
    {"put", "[$key $value]", "key $key = $value", "key $key = $value"},
    {"find", "[$attribute nil]", "$attribute", NULL},
    {"find", "[$attribute $keys]", NULL, "$attribute: keys $keys"},
    {0},
};

static const struct allowed_error allowed_errors[] = {ALLOWED_IN_COLLISIONS, {0}};

/* The second find follows a put at once, so an index that is updated later may still have the old entry. */
static const struct opening_op opening[] = {
    {.worker = 0, .f = "put", .value = "[\"k3\" \"red\"]"},
    {.worker = 2, .f = "put", .value = "[\"k1\" \"red\"]", .spread_ms = 400},
    {.worker = 0, .f = "find", .value = "[\"red\" nil]"},
    {.worker = 2, .f = "put", .value = "[\"k1\" \"blue\"]"},
    {.worker = 1, .f = "find", .value = "[\"red\" nil]", .spread_ms = 400},
    {.worker = 1, .f = "find", .value = "[\"red\" nil]"},
    {.f = NULL},
};

static const struct checked_promise checked[] = {
    {.text = "the puts and gets of each key are linearizable", .f = "get"},
    {.text = "a find lists only keys that were put with its attribute", .f = "find"},
    {.text = "no find is stale or partial", .f = "find", .applies = check_judges_all_reads},
    {.text = "the index is exact in the end", .applies = check_is_eventual},
    {0},
};

const struct workload index_workload = {
    .name = "index",
    .summary = "records can be found by an attribute, either immediately or eventually",
    .maelstrom_lacks = true,

    .generator.state_size = sizeof(struct state),
    .generator.begin = begin,
    .generator.generate = generate,
    .generator.opening = opening,
    .generator.each_thread = true,
    .generator.read_back = read_back,
    .generator.update = update,
    .generator.final = {.flagged = true, .due = final_due, .generate = final_generate},

    .client.ops = ops,
    .client.phrases = phrases,
    .client.invoke = invoke,
    .client.catches_errors = true,
    .client.idempotent = idempotent,
    .client.reusable = true,

    .checker.check = check_index,
    .checker.promises = checked,
    .checker.allowed_errors = allowed_errors,
    .checker.models = FUNCTIONS("eventual"),
    .checker.explain = {.find = index_finding, .promises = index_promises, .meanings = index_meanings},
    .checker.histories.flags = FUNCTIONS("consistency-models", "search-budget"),
    .checker.histories.functions = kinds,
    .checker.histories.clues[0] = {.rank = CLUE_OWN_FUNCTION + 61, .functions = FUNCTIONS("find")},

    .rules.answers.otherwise = "gets and finds fit one order of each key's puts",
    .rules.end.otherwise = "each node finds each attribute and gets each key in the final phase",
    .rules.evidence.otherwise = "the checker judges the final answers together with all other operations",

    .liveness.kinds = kinds,
    .liveness.effects = &index_effects,
};
