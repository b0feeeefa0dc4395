/* Who is alive: clients ask their nodes, once more in the end. */
#include "harness/run/workload/workload.h"
#include "members.h"

static const struct rpc members = {"members", "members_ok", {{"members", SCHEMA_ARRAY}}};

static bool
generate(void *, struct random *, struct arena *, const struct test_options *, struct op_template *next)
{
	next->f = "members";
	return true;
}

static void
answered(struct call *call, const struct value *reply)
{
	const struct value *nodes = value_get(reply, "members");

	for (size_t i = 0; i < nodes->count; i++) {
		if (nodes->items[i]->type != VALUE_STRING) {
			call_malformed(call, reply, "members are the ids of nodes");
			return;
		}
	}
	call_ok(call, nodes);
}

static void
invoke(struct call *call)
{
	call_rpc(call, &members, NULL, 0, answered);
}

/* The checker knows the nodes that were asked. */
static const char *
refuse(struct arena *arena, const struct test_options *options)
{
	if (options->concurrency >= options->cluster.node_count)
		return NULL;
	return arena_printf(arena,
	    "members asks every node, and %d workers cannot do that with %d nodes: give it "
	    "--concurrency 1n",
	    options->concurrency, options->cluster.node_count);
}

static const char *const idempotent[] = {"members", NULL};

static const char *const kinds[] = {"members", NULL};

static const struct op_kind ops[] = {
    {"members", "nil", {OP_NIL}},
    {0},
};

const struct workload members_workload = {
    .name = "members",
    .summary = "every node knows which nodes are alive",
    .maelstrom_lacks = true,
    .refuse = refuse,

    .generator.generate = generate,
    .generator.final = {.f = "members", .flagged = true},

    .client.ops = ops,
    .client.invoke = invoke,
    .client.catches_errors = true,
    .client.idempotent = idempotent,
    .client.reusable = true,

    .checker.check = check_members,
    .checker.explain = {.find = members_finding,
	.meanings = members_meanings,
	.progress_errors = "dead-member missing-member no-answer"},
    .checker.histories.functions = FUNCTIONS("members"),
    .checker.histories.clues[0] = {.rank = CLUE_OWN_FUNCTION + 25, .functions = FUNCTIONS("members")},

    .rules.answers.otherwise = "each list names the live nodes, once the nodes have had time to notice a change",
    .rules.end.otherwise = "each node lists the members in the final phase",
    .rules.evidence.otherwise = "the checker judges the final reads together with all other operations",

    .liveness.kinds = kinds,
    .liveness.effects = &members_effects,

    .faults.long_kills = true,

    .flags.faults = "--nemesis kill",
    /* Long enough for long kills, and for all messages of that time. More operations would show no more. */
    .flags.swarm = "--time-limit 60 --rate 5 --message-budget 20000",
};
