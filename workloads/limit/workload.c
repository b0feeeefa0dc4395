/* A rate limit: clients take tokens, in turn less than the limit allows and much more, at all nodes or at one. */
#include "harness/run/workload/workload.h"
#include "harness/network/loop.h"
#include "limit.h"

#define KEYS         2  /* without --key-count */
#define CALM_TOKENS  3  /* a take asks for 1 to so many, which is 60 % of the rate ... */
#define STORM_TOKENS 19 /* ... or 300 % */
#define RATE_MIN     10
#define RATE_MAX     500000000
#define AMOUNT_MAX   1000000000 /* of the tokens, the rate and the burst */

static const struct rpc take = {"take", "take_ok", {{0}}};

/* The current phase. */
struct state {
	int64_t until;
	uint64_t number;
	bool calm;
	int node; /* the node that gets all demand; -1: all do */
};

/* Calm lasts 3 to 5 s, and a storm 2 s. They take turns. */
static void
begin_phase(struct state *state, struct random *random, int node_count, int64_t now)
{
	static const enum { ONE, SAME, ALL } places[] = {ONE, ALL, ONE, SAME, ALL, ALL};
	uint64_t phase = state->number++ % (sizeof(places) / sizeof(places[0]));

	state->calm = phase % 2 == 0;
	state->until = now + (state->calm ? 3 * S_NS + (int64_t)random_below(random, 2 * S_NS) : 2 * S_NS);
	if (places[phase] != SAME)
		state->node = places[phase] == ONE ? (int)random_below(random, (uint64_t)node_count) : -1;
}

static bool
generate(
    void *arg, struct random *random, struct arena *arena, const struct test_options *options, struct op_template *next)
{
	struct state *state = arg;
	struct value *value = value_collection(arena, VALUE_VECTOR);
	int64_t keys = options->key_count > 0 ? options->key_count : KEYS;
	double fitting = options->schedule.rate * (1 + CALM_TOKENS) * 50 / (double)keys / 60;
	int64_t rate = fitting < RATE_MIN ? RATE_MIN : fitting > RATE_MAX ? RATE_MAX : (int64_t)fitting;

	if (next->now >= state->until)
		begin_phase(state, random, options->cluster.node_count, next->now);
	for (int i = state->node; i >= 0 && i < next->workers->count; i += options->cluster.node_count) {
		if (next->workers->free[i]) {
			next->first = i;
			next->count = 1;
		}
	}
	value_push(arena, value, value_int(arena, (int64_t)random_below(random, (uint64_t)keys)));
	value_push(arena, value,
	    value_int(arena, 1 + (int64_t)random_below(random, state->calm ? CALM_TOKENS : STORM_TOKENS)));
	value_push(arena, value, value_int(arena, rate));
	value_push(arena, value, value_int(arena, 2 * rate));
	next->f = "take";
	next->value = value;
	return true;
}

static void
granted(struct call *call, const struct value *)
{
	call_ok(call, call_op(call)->value);
}

static void
invoke(struct call *call)
{
	static const char *const names[] = {"key", "tokens", "rate", "burst"};
	const struct value *value = call_op(call)->value;
	struct value *fields = value_collection(call_arena(call), VALUE_MAP);

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		value_put_string(call_arena(call), fields, names[i], value->items[i]);
	call_rpc(call, &take, fields, 0, granted);
}

static const char *const kinds[] = {"take", NULL};
static const char *const collisions[] = {"temporarily-unavailable", NULL}; /* others may have taken the tokens */

/* The checker expects a limit to have recovered after two seconds. */
static const char *
fills_slowly(const struct value *value)
{
	return value->items[3]->integer > 2 * value->items[2]->integer ? "the burst may be at most twice the rate"
								       : NULL;
}

static const struct op_kind ops[] = {
    {"take", "[0 3 50 100]",
	{OP_TUPLE({OP_JSON("a key")}, {OP_INTEGER("the tokens", 1, AMOUNT_MAX)},
	     {OP_INTEGER("the rate", 1, AMOUNT_MAX)}, {OP_INTEGER("the burst", 1, AMOUNT_MAX)}),
	    .broken_rule = fills_slowly}},
    {0},
};

static const struct phrase phrases[] = {
    {"take", "[$key $tokens $rate $burst]", "$tokens of key $key with rate $rate and burst $burst",
	"$tokens of key $key with rate $rate and burst $burst"},
    {0},
};

static const struct allowed_error allowed_errors[] = {
    {.code = ERROR_TEMPORARILY_UNAVAILABLE}, /* there are too few tokens */
    ALLOWED_IN_COLLISIONS,
    {0},
};

const struct workload limit_workload = {
    .name = "limit",
    .summary = "all nodes together grant no more tokens than a rate and a burst allow",
    .maelstrom_lacks = true,

    .generator.state_size = sizeof(struct state),
    .generator.generate = generate,

    .client.ops = ops,
    .client.phrases = phrases,
    .client.invoke = invoke,
    .client.catches_errors = true,

    .checker.check = check_limit,
    .checker.allowed_errors = allowed_errors,
    .checker.explain = {.find = limit_finding, .meanings = limit_meanings, .progress_errors = "needless-refusal"},
    .checker.histories.functions = FUNCTIONS("take"),
    .checker.histories.clues[0] = {.rank = CLUE_OWN_FUNCTION + 60, .functions = FUNCTIONS("take")},

    .rules.answers.otherwise = "the checker judges each grant and each refusal",
    .rules.end.otherwise = "buckets fill up again, so no state lasts",
    .rules.evidence.otherwise = "there is no final state",

    .liveness.kinds = kinds,
    .liveness.effects = &limit_effects,
    .liveness.collisions = collisions,

    /* Several phases, and enough demand for one key that its shares move. */
    .flags.swarm = "--time-limit 14 --rate 30 --key-count 1",
};
