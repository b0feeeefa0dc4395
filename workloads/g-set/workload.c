/* A set that only grows (maelstrom.workload.g-set). */
#include <string.h>

#include "harness/explain/finding.h"
#include "harness/explain/signature.h"
#include "harness/run/workload/workload.h"
#include "set_rules.h"

static const struct rpc add = {"add", "add_ok", {{0}}};
static const struct rpc read_set = {"read", "read_ok", {{"value", SCHEMA_ARRAY}}};

struct state {
	int64_t next; /* element */
};

static bool
generate(void *arg, struct random *random, struct arena *arena, const struct test_options *, struct op_template *next)
{
	struct state *state = arg;
	bool adds = random_below(random, 2) == 0;

	next->f = adds ? "add" : "read";
	next->value = adds ? value_int(arena, state->next++) : NULL;
	return true;
}

static void
skip(void *arg, struct arena *, const struct test_options *, const char *f, const struct value *value)
{
	struct state *state = arg;

	if (strcmp(f, "add") == 0 && value->type == VALUE_INT && value->integer >= state->next &&
	    value->integer < INT64_MAX)
		state->next = value->integer + 1;
}

static void
added(struct call *call, const struct value *)
{
	call_ok(call, call_op(call)->value);
}

static void
has_read(struct call *call, const struct value *reply)
{
	call_have_read(call, reply, NULL, value_get(reply, "value"));
	call_ok(call, value_get(reply, "value"));
}

static void
invoke(struct call *call)
{
	struct value *fields;

	if (strcmp(call_op(call)->f, "read") == 0) {
		call_rpc(call, &read_set, NULL, 0, has_read);
		return;
	}
	call_writes(call, NULL, call_op(call)->value);
	fields = value_collection(call_arena(call), VALUE_MAP);
	value_put_string(call_arena(call), fields, "element", call_op(call)->value);
	call_rpc(call, &add, fields, 0, added);
}

static const char *const kinds[] = {"add", "read", NULL};

/* Errors are not caught: so it is in Maelstrom. */
static const struct op_kind ops[] = {
    {"add", "7", {OP_ORDERED("an element")}},
    {"read", "nil", {OP_NIL}},
    {0},
};

/* Counters have been ruled out. Without final reads it is the model set-full. */
static bool
has_final_reads(const struct history_shape *shape)
{
	return shape->has_final;
}

static const struct opening_op opening[] = {
    {.worker = 1, .f = "add", .value = "1", .spread_ms = 1000},
    {.worker = 2, .f = "read"},
    {.f = NULL},
};

static const struct checked_promise checked[] = {
    {.text = "no acknowledged element is lost", .f = "add"},
    {.text = "a node never drops what it has shown",
	.judge = JUDGE_ANSWERS,
	.f = "read",
	.applies = check_wants_monotonic_reads},
    {.text = "every node has every element in the end", .judge = JUDGE_END},
    {0},
};

static const struct phrase unique[] = {{"add", "$element", NULL, NULL}, {0}};

const struct workload g_set_workload = {
    .name = "g-set",
    .summary = "a set that only grows: every added element is in every node's set in the end",

    .generator.state_size = sizeof(struct state),
    .generator.generate = generate,
    .generator.opening = opening,
    .generator.skip = skip,
    /* Maelstrom does not flag these reads, but the checker must know them to compare them. */
    .generator.final = {.f = "read", .flagged = true},

    .client.ops = ops,
    .client.unique = unique,
    .client.invoke = invoke,
    .client.replies_grow = true,

    .checker.check = check_set_full,
    .checker.promises = checked,
    .checker.explain = {.find = finding_of_set, .spreads = spreads_of_set, .signature = signature_of_set},
    .checker.explain.measures = measures_of_set,
    .checker.histories.is_one_object = true,
    .checker.histories.flags = FUNCTIONS("consistency-models"),
    .checker.histories.functions = FUNCTIONS("add", "read"),
    .checker.histories.clues[0] = {.rank = CLUE_ADD + 30, .functions = FUNCTIONS("add"), .fits = has_final_reads},

    .rules.answers.apply = set_judge_answers,
    .rules.end.apply = set_judge_end,
    .rules.evidence.otherwise = "adds commute, so the final set proves no order",

    .liveness.kinds = kinds,
    .liveness.effects = &g_set_effects,
};
