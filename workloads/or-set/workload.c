/* A set from which elements can be removed, and added again. */
#include <string.h>

#include "harness/run/workload/workload.h"
#include "or_set.h"

/* Clients use a few elements at a time. About so many operations later another one takes the place of the oldest. */
#define ELEMENTS 5

static const struct rpc add = {"add", "add_ok", {{0}}};
static const struct rpc remove_element = {"remove", "remove_ok", {{0}}};
static const struct rpc read_set = {"read", "read_ok", {{"value", SCHEMA_ARRAY}}};

struct state {
	int64_t oldest; /* element in use */
};

/* A quarter of the operations are reads; of the others, half are adds. */
static bool
generate(void *arg, struct random *random, struct arena *arena, const struct test_options *, struct op_template *next)
{
	static const char *const kinds[] = {"read", "read", "add", "add", "add", "remove", "remove", "remove"};
	struct state *state = arg;

	next->f = kinds[random_below(random, sizeof(kinds) / sizeof(kinds[0]))];
	if (strcmp(next->f, "read") != 0)
		next->value = value_int(arena, state->oldest + (int64_t)random_below(random, ELEMENTS));
	state->oldest += random_below(random, ELEMENTS) == 0;
	return true;
}

static void
skip(void *arg, struct arena *, const struct test_options *, const char *, const struct value *value)
{
	struct state *state = arg;

	if (value->type == VALUE_INT && value->integer >= state->oldest && value->integer < INT64_MAX - ELEMENTS)
		state->oldest = value->integer + 1;
}

static void
changed(struct call *call, const struct value *)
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
	bool adds = strcmp(call_op(call)->f, "add") == 0;
	struct value *fields;

	if (strcmp(call_op(call)->f, "read") == 0) {
		call_rpc(call, &read_set, NULL, 0, has_read);
		return;
	}
	if (adds)
		call_writes(call, NULL, call_op(call)->value);
	fields = value_collection(call_arena(call), VALUE_MAP);
	value_put_string(call_arena(call), fields, "element", call_op(call)->value);
	call_rpc(call, adds ? &add : &remove_element, fields, 0, changed);
}

static const char *const idempotent[] = {"read", NULL};

static const char *const kinds[] = {"add", "remove", "read", NULL};

static const struct op_kind ops[] = {
    {"add", "7", {OP_JSON("an element")}},
    {"remove", "7", {OP_JSON("an element")}},
    {"read", "nil", {OP_NIL}},
    {0},
};

static const struct opening_op opening[] = {
    {.worker = 1, .f = "add", .value = "1", .spread_ms = 1000},
    {.worker = 2, .f = "read"},
    {.worker = 2, .f = "remove", .value = "1", .spread_ms = 1000},
    {.worker = 1, .f = "read"},
    {.f = NULL},
};

const struct workload or_set_workload = {
    .name = "or-set",
    .summary = "a set from which elements can be removed: an add wins over a remove that has not seen it",
    .maelstrom_lacks = true,

    .generator.state_size = sizeof(struct state),
    .generator.generate = generate,
    .generator.opening = opening,
    .generator.skip = skip,
    .generator.final = {.f = "read", .flagged = true},

    .client.ops = ops,
    .client.invoke = invoke,
    .client.replies_grow = true,
    .client.catches_errors = true,
    .client.idempotent = idempotent,
    .client.reusable = true,

    .checker.check = check_or_set,
    .checker.explain = {.find = or_set_finding, .promises = or_set_promises, .meanings = or_set_meanings},
    .checker.histories.functions = FUNCTIONS("add", "read", "remove"),
    .checker.histories.clues[0] = {.rank = CLUE_OWN_FUNCTION + 55, .functions = FUNCTIONS("remove")},

    .rules.answers.otherwise = "each read agrees with the adds and removes that it must have seen",
    .rules.end.otherwise = "each worker reads the set in the final phase",
    .rules.evidence.otherwise = "the checker judges the final reads together with all other operations",

    .liveness.kinds = kinds,
    .liveness.effects = &or_set_effects,
};
