/* What time it is: clients ask their nodes for an interval, once more in the end. */
#include "harness/run/workload/workload.h"
#include "true_time.h"

static const struct rpc now = {"now", "now_ok", {{"earliest", SCHEMA_INT}, {"latest", SCHEMA_INT}}};

static bool
generate(void *, struct random *, struct arena *, const struct test_options *, struct op_template *next)
{
	next->f = "now";
	return true;
}

static void
answered(struct call *call, const struct value *reply)
{
	struct value *interval = value_collection(call_arena(call), VALUE_VECTOR);

	value_push(call_arena(call), interval, value_get(reply, "earliest"));
	value_push(call_arena(call), interval, value_get(reply, "latest"));
	if (clock_is_interval(interval))
		call_ok(call, interval);
	else
		call_malformed(call, reply, "times are milliseconds, with 0 <= earliest <= latest <= 2^53");
}

static void
invoke(struct call *call)
{
	call_rpc(call, &now, NULL, 0, answered);
}

static const char *const kinds[] = {"now", NULL};

static const struct op_kind ops[] = {
    {"now", "nil", {OP_NIL}},
    {0},
};

static const struct phrase phrases[] = {
    {"now", "[$earliest $latest]", NULL, "is from $earliest to $latest"},
    {0},
};

static const struct allowed_error allowed_errors[] = {
    {.code = ERROR_TEMPORARILY_UNAVAILABLE}, /* the node has read too few clocks; the checker says for how long */
    {0},
};

const struct workload clock_workload = {
    .name = "clock",
    .summary = "every node tells the time within a narrow bound, even if some clocks are wrong",
    .maelstrom_lacks = true,

    .generator.generate = generate,
    .generator.final = {.f = "now", .flagged = true},

    .client.ops = ops,
    .client.phrases = phrases,
    .client.invoke = invoke,
    .client.catches_errors = true,
    .client.idempotent = kinds,

    .checker.check = check_clock,
    .checker.allowed_errors = allowed_errors,
    .checker.explain = {.find = clock_finding, .meanings = clock_meanings, .progress_errors = "imprecise"},
    .checker.histories.functions = kinds,
    .checker.histories.clues[0] = {.rank = CLUE_OWN_FUNCTION + 85, .functions = kinds},

    .rules.answers.otherwise = "one true time fits all intervals, and none is too wide",
    .rules.end.otherwise = "nodes keep nothing that a client could ask for",
    .rules.evidence.otherwise = "there is no final state",

    .liveness.kinds = kinds,

    .flags.faults = "--nemesis clock",
    /* Clocks take seconds to drift apart, and few answers are judged if faults follow each other closely. */
    .flags.swarm = "--time-limit 30 --rate 10 --nemesis-interval 10 --message-budget 20000",
};
