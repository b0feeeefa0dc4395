/* Binary consensus: clients propose 0 or 1 for numbered instances, each of which is one decision. */
#include "harness/run/workload/workload.h"

#include <sys/param.h>

#include "consensus.h"
#include "harness/check/fault_free.h"
#include "harness/network/loop.h"
#include "harness/run/judge/judge.h"

#define INSTANCE_MAX  900000 /* of a scenario. Drawn instances go on behind it, and nodes may stop at a million */
#define PROPOSALS_MAX 6      /* in the main phase, an instance gets from 1 to so many proposals */

#define FINAL_NEW 4  /* the final phase begins so many instances at all nodes at once ... */
#define FINAL_OLD 32 /* ... and then returns to at most so many of the earlier ones */

#define RETRY_NS (500 * MS_NS) /* a final proposal that fails is repeated after one to three times this pause */

static const struct rpc propose = {"propose", "propose_ok", {{"value", SCHEMA_INT}}};

/* How far one node is in the final phase. */
struct visit {
	int step;  /* how many instances it has answered */
	int tries; /* proposals for the next one */
	int64_t first_try, last_try, pause_ns, due;
};

struct state {
	int64_t instances; /* how many the main phase has begun */
	int left;          /* the proposals that the last one still gets */
	int64_t value;     /* of its last proposal */

	int node_count;
	struct visit *visits; /* by node, which is also the number of its first worker */
	int64_t give_up_ns;
};

static void
begin(void *arg, struct arena *arena, const struct test_options *options)
{
	struct state *state = arg;
	const struct check_options timing = judge_options(options);

	state->node_count = options->cluster.node_count;
	state->visits = arena_zero(arena, (size_t)state->node_count * sizeof(*state->visits));
	state->give_up_ns = fault_free_begin(&timing).settle_ns + RETRY_NS; /* a little later than the checker */
}

static void
fill(struct op_template *next, struct arena *arena, int64_t instance, int64_t value)
{
	const struct value *number = value_int(arena, instance);

	next->f = "propose";
	next->value = value_pair(arena, number, value_int(arena, value));
}

/* ---- the main phase ------------------------------------------------------------------------ */

/*
 * The first value of an instance is random, and the others alternate. Some instances get only one proposal, so no
 * answer is safe to guess, however long a node waits with it.
 */
static bool
generate(void *arg, struct random *random, struct arena *arena, const struct test_options *, struct op_template *next)
{
	struct state *state = arg;

	if (state->left == 0) {
		state->instances++;
		state->left = 1 + (int)random_below(random, PROPOSALS_MAX);
		state->value = (int64_t)random_below(random, 2);
	}
	state->left--;
	state->value = 1 - state->value;
	fill(next, arena, state->instances - 1, state->value);
	return true;
}

/* New instances come after those of a scenario. */
static void
skip(void *arg, struct arena *, const struct test_options *, const char *, const struct value *value)
{
	struct state *state = arg;
	const struct value *instance = value->items[CONSENSUS_INSTANCE];

	if (instance->type == VALUE_INT && instance->integer < INT32_MAX)
		state->instances = MAX(state->instances, instance->integer + 1);
}

/* ---- the final phase ----------------------------------------------------------------------- */

static int64_t
old_count(const struct state *state)
{
	return MIN(state->instances, FINAL_OLD);
}

/* Returns the instance of a step. The old ones are spread evenly from the first to the last. */
static int64_t
final_instance(const struct state *state, int step)
{
	if (step < FINAL_NEW)
		return state->instances + step;
	return (step - FINAL_NEW) * (state->instances - 1) / MAX(old_count(state) - 1, 1);
}

static int64_t
final_due(const void *arg, int worker)
{
	const struct state *state = arg;

	if (worker >= state->node_count || state->visits[worker].step >= FINAL_NEW + old_count(state))
		return INT64_MAX;
	return state->visits[worker].due;
}

/* The new instances split the nodes in half. The old ones get random values, which shows a forgotten decision. */
static void
final_generate(void *arg, struct random *random, struct arena *arena, int worker, struct op_template *next)
{
	struct state *state = arg;
	struct visit *visit = &state->visits[worker];
	int64_t value = visit->step < FINAL_NEW ? (worker + visit->step) % 2 : (int64_t)random_below(random, 2);

	if (visit->tries++ == 0)
		visit->first_try = next->now;
	visit->last_try = next->now;
	visit->pause_ns = RETRY_NS + (int64_t)random_below(random, 2 * RETRY_NS);
	fill(next, arena, final_instance(state, visit->step), value);
}

/* A final proposal is repeated until it succeeds, or until the checker has seen enough of this node. */
static void
update(void *arg, struct arena *, int worker, const struct op *op)
{
	struct state *state = arg;
	struct visit *visit;

	if (worker >= state->node_count || state->visits[worker].tries == 0)
		return;
	visit = &state->visits[worker];
	if (op->type == OP_OK)
		*visit = (struct visit){.step = visit->step + 1};
	else if (visit->tries >= CONSENSUS_TRIES && visit->last_try - visit->first_try >= state->give_up_ns)
		visit->due = INT64_MAX;
	else
		visit->due = op->time + visit->pause_ns;
}

/* ---- the client ---------------------------------------------------------------------------- */

static void
decided(struct call *call, const struct value *reply)
{
	const struct value *instance = call_op(call)->value->items[CONSENSUS_INSTANCE];

	call_ok(call, value_pair(call_arena(call), instance, value_get(reply, "value")));
}

static void
invoke(struct call *call)
{
	const struct value *proposal = call_op(call)->value;
	struct value *fields = value_collection(call_arena(call), VALUE_MAP);

	value_put_string(call_arena(call), fields, "instance", proposal->items[CONSENSUS_INSTANCE]);
	value_put_string(call_arena(call), fields, "value", proposal->items[CONSENSUS_VALUE]);
	call_rpc(call, &propose, fields, 0, decided);
}

/* ---- the workload -------------------------------------------------------------------------- */

static const char *const kinds[] = {"propose", NULL};
static const char *const collisions[] = {"abort", "txn-conflict", NULL};

static const struct op_kind ops[] = {
    {"propose", "[0 1]", {OP_TUPLE({OP_INTEGER("an instance", 0, INSTANCE_MAX)}, {OP_INTEGER("a value", 0, 1)})}},
    {0},
};

static const struct phrase phrases[] = {
    {"propose", "[$instance $value]", "$value in instance $instance", "in instance $instance: $value is decided"},
    {0},
};

static const struct allowed_error allowed_errors[] = {
    {.code = ERROR_TEMPORARILY_UNAVAILABLE}, /* there is no leader, for instance. Termination limits how long */
    ALLOWED_IN_COLLISIONS,
    {0},
};

const struct workload consensus_workload = {
    .name = "consensus",
    .summary = "all nodes decide on the same value, which must have been proposed",
    .maelstrom_lacks = true,

    .generator.state_size = sizeof(struct state),
    .generator.begin = begin,
    .generator.generate = generate,
    .generator.skip = skip,
    .generator.update = update,
    .generator.final = {.flagged = true, .due = final_due, .generate = final_generate},

    .client.ops = ops,
    .client.phrases = phrases,
    .client.invoke = invoke,
    .client.catches_errors = true,

    .checker.check = check_consensus,
    .checker.allowed_errors = allowed_errors,
    .checker.explain = {.find = consensus_finding, .meanings = consensus_meanings, .progress_errors = "undecided"},
    .checker.histories.functions = FUNCTIONS("propose"),
    .checker.histories.clues[0] = {.rank = CLUE_OWN_FUNCTION + 83, .functions = FUNCTIONS("propose")},

    .rules.answers.otherwise = "a value was proposed, and is the same in all answers",
    .rules.end.otherwise = "each node is asked for a sample of the instances in the final phase",
    .rules.evidence.otherwise = "the checker judges the final reads together with all other operations",

    .liveness.kinds = kinds,
    .liveness.effects = &consensus_effects,
    .liveness.collisions = collisions,
};
