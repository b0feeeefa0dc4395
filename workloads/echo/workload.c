/* A message comes back as it was sent (maelstrom.workload.echo). */
#include "harness/run/workload/workload.h"
#include "echo.h"

static const struct rpc echo = {"echo", "echo_ok", {{"echo", SCHEMA_ANY}}};

static bool
generate(void *state, struct random *random, struct arena *arena, const struct test_options *options,
    struct op_template *next)
{
	(void)state, (void)options;
	next->f = "echo";
	next->value = value_printf(arena, "Please echo %d", (int)random_below(random, 128));
	return true;
}

/* The checker looks into the whole reply. */
static void
echoed(struct call *call, const struct value *reply)
{
	call_ok(call, reply);
}

static void
invoke(struct call *call)
{
	struct value *fields = value_collection(call_arena(call), VALUE_MAP);

	value_put_string(call_arena(call), fields, "echo", call_op(call)->value);
	call_rpc(call, &echo, fields, 0, echoed);
}

static const char *const kinds[] = {"echo", NULL};

static const struct op_kind ops[] = {
    {"echo", "\"hello\"", {OP_JSON("an echo")}},
    {0},
};

static const struct checked_promise checked[] = {
    {.text = "each reply has the value of its request", .f = "echo", .noun = "request"},
    {0},
};

const struct workload echo_workload = {
    .name = "echo",
    .summary = "a message comes back as it was sent",
    .challenge = 1,

    .generator.generate = generate,
    .generator.each_thread = true,

    .client.ops = ops,
    .client.invoke = invoke,
    .client.asks_any_node = true,
    .client.catches_errors = true,

    .checker.check = check_echo,
    .checker.promises = checked,
    .checker.explain = {.find = echo_finding, .signature = signature_of_echo, .says_nothing = echo_says_nothing},
    .checker.histories.functions = FUNCTIONS("echo"),
    .checker.histories.clues[0] = {.rank = CLUE_OWN_FUNCTION + 10, .functions = FUNCTIONS("echo")},

    .rules.answers.otherwise = "the checker compares each echo with its request",
    .rules.end.otherwise = "nodes keep nothing that a client could ask for",
    .rules.evidence.otherwise = "there is no final state",

    .liveness.kinds = kinds,
};
