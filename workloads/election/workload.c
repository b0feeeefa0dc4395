/* Who leads: clients ask their nodes, once a second also in the end. */
#include "harness/run/workload/workload.h"
#include "election.h"
#include "harness/network/loop.h"
#include "harness/value/sentence.h"

#define WATCH_NS  (5 * S_NS) /* how long the final phase is */
#define REPEAT_NS S_NS

static const struct rpc leader = {"leader", "leader_ok", {{"node", SCHEMA_ANY}, {"term", SCHEMA_INT}}};

struct state {
	int64_t *due; /* by worker: when it asks next in the final phase; NULL: nobody has asked yet */
	int64_t end;  /* of the final phase; 0: it has not begun */
};

static bool
generate(void *arg, struct random *, struct arena *arena, const struct test_options *options, struct op_template *next)
{
	struct state *state = arg;

	if (state->due == NULL)
		state->due = arena_zero(arena, (size_t)options->concurrency * sizeof(*state->due));
	next->f = "leader";
	return true;
}

static int64_t
final_due(const void *arg, int worker)
{
	const struct state *state = arg;

	return state->due == NULL || (state->end > 0 && state->due[worker] > state->end) ? INT64_MAX
											 : state->due[worker];
}

static void
final_generate(void *arg, struct random *, struct arena *, int worker, struct op_template *next)
{
	struct state *state = arg;

	if (state->end == 0)
		state->end = next->now + WATCH_NS;
	state->due[worker] = next->now + REPEAT_NS;
	next->f = "leader";
}

static void
answered(struct call *call, const struct value *reply)
{
	const struct value *node = value_get(reply, "node"), *term = value_get(reply, "term");

	if (node->type != VALUE_STRING || term->type != VALUE_INT) {
		call_malformed(call, reply, "a leader is the id of a node, and a term is a 64-bit integer");
		return;
	}
	if (!call_is_node(call, node))
		call_breach(call, reply, "named-which-is-not-in-node_ids",
		    SENTENCE("election-unknown-node", "named %s, which is not in node_ids"), call_text(call, node));
	call_ok(call, election_value(call_arena(call), node, term));
}

static void
invoke(struct call *call)
{
	call_rpc(call, &leader, NULL, 0, answered);
}

/* In the end every node must be asked. */
static const char *
refuse(struct arena *arena, const struct test_options *options)
{
	if (options->concurrency >= options->cluster.node_count)
		return NULL;
	return arena_printf(arena,
	    "election asks every node, and %d workers cannot do that with %d nodes: give it "
	    "--concurrency 1n",
	    options->concurrency, options->cluster.node_count);
}

static const char *const idempotent[] = {"leader", NULL};

/* Their compare-and-set can elect a leader. */
static const char *const stores[] = {"lin-kv", "seq-kv", NULL};

static const char *const kinds[] = {"leader", NULL};

static const struct op_kind ops[] = {
    {"leader", "nil", {OP_NIL}},
    {0},
};

static const struct phrase phrases[] = {
    {"leader", "[$node $term]", NULL, "is $node in term $term"},
    {0},
};

static const struct allowed_error allowed_errors[] = {
    {.code = ERROR_TEMPORARILY_UNAVAILABLE}, /* the node knows of no leader */
    {0},
};

const struct workload election_workload = {
    .name = "election",
    .summary = "all nodes agree on a leader, and no term has two leaders",
    .maelstrom_lacks = true,
    .refuse = refuse,

    .generator.state_size = sizeof(struct state),
    .generator.generate = generate,
    .generator.final = {.flagged = true, .due = final_due, .generate = final_generate},

    .client.ops = ops,
    .client.phrases = phrases,
    .client.invoke = invoke,
    .client.catches_errors = true,
    .client.idempotent = idempotent,
    .client.reusable = true,

    .checker.stores = stores,
    .checker.check = check_election,
    .checker.allowed_errors = allowed_errors,
    .checker.explain = {.find = election_finding,
	.meanings = election_meanings,
	.progress_errors = "absent-leader changing-leader dead-leader leaderless no-leader other-leader"},
    .checker.histories.flags = FUNCTIONS("consistency-models"),
    .checker.histories.functions = FUNCTIONS("leader"),
    .checker.histories.clues[0] = {.rank = CLUE_OWN_FUNCTION + 20, .functions = FUNCTIONS("leader")},

    .rules.answers.otherwise = "a term has one leader, and terms never decrease within a stable majority",
    .rules.end.otherwise = "each node names its leader in the final phase",
    .rules.evidence.otherwise = "the checker judges the final reads together with all other operations",

    .liveness.kinds = kinds,
    .liveness.effects = &election_effects,

    .faults.has_leaders = true,
    .faults.long_kills = true,

    /* Long enough for a majority to last. */
    .flags.swarm = "--time-limit 30 --rate 5 --message-budget 10000",
};
