/* A counter that only goes up (maelstrom.workload.g-counter): the PN-counter's operations without negative deltas. */
#include "../pn-counter/counter.h"
#include "g_counter.h"
#include "harness/explain/finding.h"
#include "harness/explain/signature.h"

static bool
generate(void *state, struct random *random, struct arena *arena, const struct test_options *options,
    struct op_template *next)
{
	(void)state, (void)options;
	do
		counter_draw(random, arena, next);
	while (next->value != NULL && next->value->integer < 0);
	return true;
}

static const char *const kinds[] = {"add", "read", NULL};

static const struct op_kind ops[] = {
    {"add", "3", {OP_INTEGER("a delta", 0, COUNTER_DELTA_MAX)}},
    {"read", "nil", {OP_NIL}},
    {0},
};

static const struct allowed_error allowed_errors[] = {
    {.code = ERROR_PRECONDITION_FAILED, .f = "add"}, /* a cas on a service has lost a race */
    {.code = ERROR_TXN_CONFLICT, .f = "add"},        /* the same */
    ALLOWED_IN_COLLISIONS,
    {0},
};

static const struct opening_op opening[] = {
    {.worker = 1, .f = "add", .value = "3", .spread_ms = 1000},
    {.worker = 2, .f = "read"},
    {.f = NULL},
};

static const struct checked_promise checked[] = {
    {.text = "each final read is a possible sum of the adds", .f = "add"},
    {.text = "each read fits the adds so far", .judge = JUDGE_ANSWERS, .f = "read"},
    {.text = "the counter never shrinks at a node",
	.judge = JUDGE_ANSWERS,
	.f = "read",
	.applies = check_wants_monotonic_reads},
    {.text = "all nodes return the same sum in the end", .judge = JUDGE_END},
    {0},
};

const struct workload g_counter_workload = {
    .name = "g-counter",
    .summary = "a counter that only goes up: in the end every node reads the sum of all additions",
    .challenge = 4,

    .generator.generate = generate,
    .generator.opening = opening,
    .generator.final = {.f = "read", .flagged = true},

    .client.ops = ops,
    .client.invoke = counter_invoke,

    .checker.check = check_counter,
    .checker.promises = checked,
    .checker.allowed_errors = allowed_errors,
    .checker.explain = {.find = finding_of_counter, .signature = signature_of_counter},
    .checker.histories.is_one_object = true,
    .checker.histories.needs_finals = true,
    .checker.histories.flags = FUNCTIONS("consistency-models"),
    .checker.histories.functions = FUNCTIONS("add", "read"),
    .checker.histories.has_other_values = history_shape_reads_several,
    .checker.figures = g_counter_figures,

    .rules.answers.apply = counter_judge_answers,
    .rules.end.apply = counter_judge_end,
    .rules.evidence.otherwise = "adds commute, so the final sum proves no order",

    .liveness.kinds = kinds,
    .liveness.effects = &counter_effects,
    .liveness.subkinds = counter_subkinds,
};
