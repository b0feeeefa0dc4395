/* Ids that are given out once (maelstrom.workload.unique-ids). */
#include "harness/run/workload/workload.h"
#include "unique_ids.h"

static const struct rpc generate_id = {"generate", "generate_ok", {{"id", SCHEMA_ANY}}};

static bool
generate(void *state, struct random *random, struct arena *arena, const struct test_options *options,
    struct op_template *next)
{
	(void)state, (void)random, (void)arena, (void)options;
	next->f = "generate";
	return true;
}

static void
generated(struct call *call, const struct value *reply)
{
	call_ok(call, value_get(reply, "id"));
}

static void
invoke(struct call *call)
{
	call_rpc(call, &generate_id, NULL, 0, generated);
}

static const char *const kinds[] = {"generate", NULL};

static const struct op_kind ops[] = {
    {"generate", "nil", {OP_NIL}},
    {0},
};

static bool
wants_order(const struct check_options *options)
{
	return options->ordered_ids_ms > 0;
}

static const struct checked_promise checked[] = {
    {.text = "no id is given out twice", .f = "generate", .noun = "id"},
    {.text = "ids requested far enough apart in time are in order", .applies = wants_order},
    {0},
};

const struct workload unique_ids_workload = {
    .name = "unique-ids",
    .summary = "no two requests get the same id, at any node",
    .challenge = 2,

    .generator.generate = generate,

    .client.ops = ops,
    .client.invoke = invoke,
    .client.asks_any_node = true,
    .client.catches_errors = true,
    .client.reusable = true,

    .checker.check = check_unique_ids,
    .checker.promises = checked,
    .checker.explain = {.find = unique_ids_finding,
	.promises = unique_ids_promises,
	.meanings = unique_ids_meanings,
	.signature = signature_of_unique_ids},
    .checker.histories.flags = FUNCTIONS("ordered-ids"),
    .checker.histories.functions = FUNCTIONS("generate"),
    .checker.histories.clues[0] = {.rank = CLUE_OWN_FUNCTION + 15, .functions = FUNCTIONS("generate")},

    .rules.answers.otherwise = "the checker compares each id with all others",
    .rules.end.otherwise = "nodes keep nothing that a client could ask for",
    .rules.evidence.otherwise = "there is no final state",

    .liveness.kinds = kinds,
};
