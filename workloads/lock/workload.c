/*
 * A lock with a time to live, and a resource that it guards. A client remembers
 * the token of its last claim, and uses it for releases and writes, also when the
 * claim is over.
 */
#include <string.h>

#include "harness/explain/finding.h"
#include "harness/run/workload/workload.h"
#include "lock.h"

#define TTL_MIN_MS 200
#define TTL_MAX_MS 2000

static const struct rpc acquire = {"acquire", "acquire_ok", {{"token", SCHEMA_INT}}};
static const struct rpc release = {"release", "release_ok", {{0}}};
static const struct rpc write_token = {"write", "write_ok", {{0}}};

/* ---- what clients ask for ------------------------------------------------------- */

/* What a worker's client has had of the lock. */
enum past { NOTHING, CLAIM, RELEASED_CLAIM };

struct state {
	enum past *pasts; /* by worker; NULL: nothing has been asked for yet */
};

/*
 * A client that has the lock may also forget it, and ask again: then the first claim must run out. One that has
 * released it may use the old token all the same.
 */
static const char *const choices[][8] = {
    [NOTHING] = {"acquire", "acquire", "acquire", "acquire", "acquire", "acquire", "acquire", "acquire"},
    [CLAIM] = {"write", "write", "write", "write", "release", "release", "release", "acquire"},
    [RELEASED_CLAIM] = {"acquire", "acquire", "acquire", "acquire", "acquire", "acquire", "write", "release"},
};

static bool
generate(void *arg, struct random *random, struct arena *arena, const struct test_options *, struct op_template *next)
{
	struct state *state = arg;
	int worker = op_template_choose_worker(next, random);

	if (state->pasts == NULL)
		state->pasts = arena_zero(arena, (size_t)next->workers->count * sizeof(*state->pasts));
	next->f = choices[state->pasts[worker]][random_below(random, 8)];
	if (strcmp(next->f, "acquire") == 0)
		next->value = value_int(arena, TTL_MIN_MS + (int64_t)random_below(random, TTL_MAX_MS - TTL_MIN_MS + 1));
	return true;
}

static void
update(void *arg, struct arena *, int worker, const struct op *op)
{
	struct state *state = arg;

	if (state->pasts == NULL)
		return;
	if (op->type == OP_INFO) /* the worker gets a new client */
		state->pasts[worker] = NOTHING;
	else if (strcmp(op->f, "acquire") == 0 && op->type == OP_OK)
		state->pasts[worker] = CLAIM;
	else if (strcmp(op->f, "release") == 0)
		state->pasts[worker] = RELEASED_CLAIM;
}

/* ---- the client ------------------------------------------------------------------- */

/* Returns the token of the client's last claim; 0 if it has had none. */
static int64_t *
token_of(struct call *call)
{
	return call_memory(call, sizeof(int64_t));
}

static void
acquired(struct call *call, const struct value *reply)
{
	const struct value *token = value_get(reply, "token");

	if (token->type != VALUE_INT || token->integer <= 0) {
		call_malformed(call, reply, "a token is an integer from 1 to 2^63 - 1");
		return;
	}
	*token_of(call) = token->integer;
	call_ok(call, token);
}

static void
done(struct call *call, const struct value *)
{
	call_ok(call, value_int(call_arena(call), *token_of(call)));
}

static void
invoke(struct call *call)
{
	struct arena *arena = call_arena(call);
	const struct op *op = call_op(call);
	struct value *fields = value_collection(arena, VALUE_MAP);

	if (strcmp(op->f, "acquire") == 0) {
		value_put_string(arena, fields, "ttl", op->value);
		call_rpc(call, &acquire, fields, 0, acquired);
		return;
	}
	value_put_string(arena, fields, "token", value_int(arena, *token_of(call)));
	call_rpc(call, strcmp(op->f, "release") == 0 ? &release : &write_token, fields, 0, done);
}

/* ---- the workload ------------------------------------------------------------------- */

static const char *const kinds[] = {"acquire", "release", "write", NULL};
/* A token may be old, and the lock may be somebody else's. */
static const char *const answers[] = {"precondition-failed", NULL};
static const char *const collisions[] = {"temporarily-unavailable", NULL};

static const struct op_kind ops[] = {
    {"acquire", "1000", {OP_INTEGER("a time to live", 1, INT32_MAX)}},
    {"release", "nil", {OP_NIL}},
    {"write", "nil", {OP_NIL}},
    {0},
};

static const struct phrase phrases[] = {
    {"acquire", "$ttl", "for $ttl ms", NULL},
    {"acquire", "$token", NULL, "gets token $token"},
    {"release", "$token", NULL, "with token $token"},
    {"write", "$token", NULL, "with token $token"},
    {0},
};

/* Unlike those of the model mutex, acquires have a number: a time to live, or a token. */
static bool
expires(const struct history_shape *shape)
{
	const struct history *history = shape->history;

	for (size_t i = 0; i < history->count; i++) {
		const struct op *op = &history->ops[i];

		if (op_is_client(op) && value_is_integer(op->value) && strcmp(op->f, "acquire") == 0)
			return true;
	}
	return false;
}

static const struct allowed_error allowed_errors[] = {
    {.code = ERROR_TEMPORARILY_UNAVAILABLE, .f = "acquire"}, /* somebody else has the lock */
    {.code = ERROR_PRECONDITION_FAILED},                     /* the token is out of date */
    ALLOWED_IN_COLLISIONS,
    {0},
};

static const struct opening_op opening[] = {
    {.worker = 0, .f = "acquire", .value = "2000"},
    {.worker = 0, .f = "write"},
    {.worker = 0, .f = "release"},
    {.worker = 1, .f = "acquire", .value = "1000"},
    {.f = NULL},
};

const struct workload lock_workload = {
    .name = "lock",
    .summary = "a lock that only one client holds at a time, until it releases it or its time is up",
    .maelstrom_lacks = true,

    .generator.state_size = sizeof(struct state),
    .generator.generate = generate,
    .generator.opening = opening,
    .generator.update = update,

    .client.ops = ops,
    .client.phrases = phrases,
    .client.invoke = invoke,
    .client.catches_errors = true,

    .checker.check = check_lock,
    .checker.allowed_errors = allowed_errors,
    .checker.explain = {.find = finding_of_pair,
	.promises = lock_promises,
	.meanings = lock_meanings,
	.progress_errors = "lock-stuck"},
    .checker.histories.foreign = "mutex",
    .checker.histories.functions = FUNCTIONS("acquire", "release", "write"),
    .checker.histories.clues[0] = {.rank = CLUE_OWN_VALUES + 10, .functions = FUNCTIONS("acquire"), .fits = expires},

    .rules.answers.otherwise = "a token is greater than all earlier ones",
    .rules.end.otherwise = "locks expire, and cannot be read",
    .rules.evidence.otherwise = "there is no final state",

    .liveness.kinds = kinds,
    .liveness.answers = answers,
    .liveness.collisions = collisions,
};
