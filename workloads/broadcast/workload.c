/* Values told to one node reach all (maelstrom.workload.broadcast). */
#include <string.h>

#include "../g-set/set_rules.h"
#include "broadcast.h"
#include "harness/explain/finding.h"
#include "harness/explain/signature.h"
#include "harness/run/workload/workload.h"

static const struct rpc set_topology = {"topology", "topology_ok", {{0}}};
static const struct rpc broadcast = {"broadcast", "broadcast_ok", {{0}}};
static const struct rpc read_messages = {"read", "read_ok", {{"messages", SCHEMA_ARRAY}}};

struct state {
	int64_t next; /* message */
};

static bool
generate(void *arg, struct random *random, struct arena *arena, const struct test_options *, struct op_template *next)
{
	struct state *state = arg;
	bool tells = random_below(random, 2) == 0;

	next->f = tells ? "broadcast" : "read";
	next->value = tells ? value_int(arena, state->next++) : NULL;
	return true;
}

static void
skip(void *arg, struct arena *, const struct test_options *, const char *f, const struct value *value)
{
	struct state *state = arg;

	if (strcmp(f, "broadcast") == 0 && value->type == VALUE_INT && value->integer >= state->next &&
	    value->integer < INT64_MAX)
		state->next = value->integer + 1;
}

/* ---- topologies, in Maelstrom's order of neighbours -------------------------- */

struct builder {
	struct arena *arena;
	const char *const *nodes;
	int count;
	struct value *list; /* of the node at hand */
};

/* Out of bounds: no neighbour. */
static void
neighbour(struct builder *b, int i)
{
	if (i >= 0 && i < b->count)
		value_push(b->arena, b->list, value_string(b->arena, b->nodes[i]));
}

static void
line_neighbours(struct builder *b, int i)
{
	neighbour(b, i - 1);
	neighbour(b, i + 1);
}

/* Rows of `side`, the last one may be short. */
static void
grid_neighbours(struct builder *b, int i)
{
	int side = 0;

	while (side * side < b->count)
		side++;
	neighbour(b, i + side);
	neighbour(b, i - side);
	neighbour(b, i % side < side - 1 ? i + 1 : -1);
	neighbour(b, i % side > 0 ? i - 1 : -1);
}

/* A heap: the parent first, then the children. */
static void
tree_neighbours(struct builder *b, int i, int branches)
{
	neighbour(b, i > 0 ? (i - 1) / branches : -1);
	for (int child = 1; child <= branches; child++)
		neighbour(b, i * branches + child);
}

static void
total_neighbours(struct builder *b, int i)
{
	for (int other = 0; other < b->count; other++)
		neighbour(b, other != i ? other : -1);
}

static void
neighbours(struct builder *b, enum topology topology, int i)
{
	switch (topology) {
	case TOPOLOGY_LINE:
		line_neighbours(b, i);
		break;
	case TOPOLOGY_GRID:
		grid_neighbours(b, i);
		break;
	case TOPOLOGY_TREE2:
	case TOPOLOGY_TREE3:
	case TOPOLOGY_TREE4:
		tree_neighbours(b, i, 2 + (int)(topology - TOPOLOGY_TREE2));
		break;
	case TOPOLOGY_TOTAL:
		total_neighbours(b, i);
		break;
	}
}

static const struct value *
topology_value(struct arena *arena, enum topology topology, const char *const *nodes, int count)
{
	struct value *map = value_collection(arena, VALUE_MAP);
	struct builder b = {.arena = arena, .nodes = nodes, .count = count};

	if (topology == TOPOLOGY_LINE && count < 2)
		return map;
	for (int i = 0; i < count; i++) {
		b.list = value_collection(arena, VALUE_VECTOR);
		neighbours(&b, topology, i);
		value_put_string(arena, map, nodes[i], b.list);
	}
	return map;
}

static const struct value *
setup(struct arena *arena, const struct test_options *options, const struct rpc **rpc)
{
	struct value *body = value_collection(arena, VALUE_MAP);

	*rpc = &set_topology;
	value_put_string(arena, body, "type", value_string(arena, set_topology.request));
	value_put_string(arena, body, "topology",
	    topology_value(arena, options->topology, options->cluster.nodes, options->cluster.node_count));
	return body;
}

/* ---- the client --------------------------------------------------------------- */

static void
told(struct call *call, const struct value *)
{
	call_ok(call, call_op(call)->value);
}

static void
has_read(struct call *call, const struct value *reply)
{
	call_have_read(call, reply, NULL, value_get(reply, "messages"));
	call_ok(call, value_get(reply, "messages"));
}

static void
invoke(struct call *call)
{
	struct value *fields;

	if (strcmp(call_op(call)->f, "read") == 0) {
		call_rpc(call, &read_messages, NULL, 0, has_read);
		return;
	}
	call_writes(call, NULL, call_op(call)->value);
	fields = value_collection(call_arena(call), VALUE_MAP);
	value_put_string(call_arena(call), fields, "message", call_op(call)->value);
	call_rpc(call, &broadcast, fields, 0, told);
}

static const char *const idempotent[] = {"read", NULL};

static const char *const kinds[] = {"broadcast", "read", NULL};

static const struct op_kind ops[] = {
    {"broadcast", "7", {OP_ORDERED("a message")}},
    {"read", "nil", {OP_NIL}},
    {0},
};

static const struct opening_op opening[] = {
    {.worker = 1, .f = "broadcast", .value = "1", .spread_ms = 1000},
    {.worker = 2, .f = "read"},
    {.f = NULL},
};

static const struct checked_promise checked[] = {
    {.text = "no acknowledged value is lost", .f = "broadcast"},
    {.text = "a node never drops what it has shown",
	.judge = JUDGE_ANSWERS,
	.f = "read",
	.applies = check_wants_monotonic_reads},
    {.text = "every node has every value in the end", .judge = JUDGE_END},
    {0},
};

static const struct phrase unique[] = {{"broadcast", "$message", NULL, NULL}, {0}};

const struct workload broadcast_workload = {
    .name = "broadcast",
    .summary = "a value sent to one node reaches all nodes, despite partitions",
    .challenge = 3,

    .generator.state_size = sizeof(struct state),
    .generator.generate = generate,
    .generator.opening = opening,
    .generator.skip = skip,
    .generator.final = {.f = "read", .flagged = true},

    .client.setup = setup,
    .client.ops = ops,
    .client.unique = unique,
    .client.invoke = invoke,
    .client.replies_grow = true,
    .client.catches_errors = true,
    .client.idempotent = idempotent,

    .checker.check = check_broadcast,
    .checker.promises = checked,
    .checker.explain = {.find = finding_of_set, .spreads = spreads_of_set, .signature = signature_of_set},
    .checker.explain.measures = measures_of_set,
    .checker.histories.is_one_object = true,
    .checker.histories.flags = FUNCTIONS("consistency-models"),
    .checker.histories.functions = FUNCTIONS("broadcast", "read"),
    .checker.histories.clues[0] = {.rank = CLUE_OWN_FUNCTION + 5, .functions = FUNCTIONS("broadcast")},

    .rules.answers.apply = set_judge_answers,
    .rules.end.apply = set_judge_end,
    .rules.evidence.otherwise = "adds commute, so the final set proves no order",

    .liveness.kinds = kinds,
    .liveness.effects = &broadcast_effects,
};
