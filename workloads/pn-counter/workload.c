/* A counter that goes up and down (maelstrom.workload.pn-counter). Errors are not caught: so it is in Maelstrom. */
#include <string.h>

#include "counter.h"
#include "harness/explain/finding.h"
#include "harness/explain/signature.h"

static const struct rpc add = {"add", "add_ok", {{0}}};
static const struct rpc read_counter = {"read", "read_ok", {{"value", SCHEMA_INT}}};

void
counter_draw(struct random *random, struct arena *arena, struct op_template *next)
{
	bool adds = random_below(random, 2) == 0;

	next->f = adds ? "add" : "read";
	next->value = adds ? value_int(arena, (int64_t)random_below(random, 10) - 5) : NULL;
}

static void
added(struct call *call, const struct value *)
{
	call_ok(call, call_op(call)->value);
}

/* Maelstrom's client wants a long. */
static void
has_read(struct call *call, const struct value *reply)
{
	const struct value *value = value_get(reply, "value");

	if (value->type == VALUE_INT)
		call_ok(call, value);
	else
		call_overflows(call, reply, "java.lang.IllegalArgumentException",
		    arena_printf(call_arena(call), "Value out of range for long: %s", value->text));
}

void
counter_invoke(struct call *call)
{
	struct value *fields;

	if (strcmp(call_op(call)->f, "read") == 0) {
		call_rpc(call, &read_counter, NULL, 0, has_read);
		return;
	}
	fields = value_collection(call_arena(call), VALUE_MAP);
	value_put_string(call_arena(call), fields, "delta", call_op(call)->value);
	call_rpc(call, &add, fields, 0, added);
}

static bool
raises(const struct op *op)
{
	return strcmp(op->f, "add") == 0 && op->value->integer > 0;
}

static bool
lowers(const struct op *op)
{
	return strcmp(op->f, "add") == 0 && op->value->integer < 0;
}

const struct subkind counter_subkinds[] = {{"add that raises", raises}, {"add that lowers", lowers}, {0}};

static bool
generate(void *state, struct random *random, struct arena *arena, const struct test_options *options,
    struct op_template *next)
{
	(void)state, (void)options;
	counter_draw(random, arena, next);
	return true;
}

static const char *const kinds[] = {"add", "read", NULL};

static const struct op_kind ops[] = {
    {"add", "-3", {OP_INTEGER("a delta", -COUNTER_DELTA_MAX, COUNTER_DELTA_MAX)}},
    {"read", "nil", {OP_NIL}},
    {0},
};

/* That goes for g-counter's histories, too: they have the same checker. */
static bool
is_sum_with_final_reads(const struct history_shape *shape)
{
	return shape->has_final && history_shape_is_sum(shape);
}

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
    {.text = "all nodes return the same sum in the end", .judge = JUDGE_END},
    {0},
};

const struct workload pn_counter_workload = {
    .name = "pn-counter",
    .summary = "a counter that goes up and down: in the end every node reads the sum of all changes",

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
    .checker.histories.clues[0] = {.rank = CLUE_ADD + 10,
	.functions = FUNCTIONS("add"),
	.fits = is_sum_with_final_reads},
    .checker.histories.has_other_values = history_shape_reads_several,

    .rules.answers.apply = counter_judge_answers,
    .rules.end.apply = counter_judge_end,
    .rules.evidence.otherwise = "adds commute, so the final sum proves no order",

    .liveness.kinds = kinds,
    .liveness.effects = &counter_effects,
    .liveness.subkinds = counter_subkinds,
};
