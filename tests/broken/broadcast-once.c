/*
 * Planted: flooding in which a node passes a value on once and never again,
 * whether it arrives or not.
 * To be found by broadcast's checker, under :lost, when a partition swallows
 * what is on its way.
 */
#include <string.h>

#include "json_set.h"
#include "shapes.h"

struct state {
	struct json_set values;
	json_t *topology; /* {"n1": ["n2", ...], ...}: whose neighbour is who */
};

/* Passes a value on to all neighbours but the one that it came from, if it is new. */
static void
learn(struct node *n, json_t *value, const char *from)
{
	struct state *state = node_state(n);
	json_t *neighbour;
	size_t i;

	if (!json_set_add(&state->values, value))
		return;
	json_array_foreach (json_object_get(state->topology, node_id(n)), i, neighbour)
		if (strcmp(json_string_value(neighbour), from) != 0)
			node_send(
			    n, json_string_value(neighbour), json_pack("{s:s, s:O}", "type", "pass", "message", value));
}

static void
handle_pass(struct node *n, const struct message *m)
{
	json_t *value;

	if (node_unpack(n, m, "{s:o}", "message", &value))
		learn(n, value, m->src);
}

static void
handle_broadcast(struct node *n, const struct message *m)
{
	json_t *value;

	if (!node_unpack(n, m, "{s:o}", "message", &value))
		return;
	learn(n, value, m->src);
	node_reply_type(n, m, "broadcast_ok");
}

static void
handle_read(struct node *n, const struct message *m)
{
	struct state *state = node_state(n);

	node_reply(n, m, json_pack("{s:s, s:O}", "type", "read_ok", "messages", state->values.items));
}

static void
handle_topology(struct node *n, const struct message *m)
{
	struct state *state = node_state(n);

	json_decref(state->topology);
	state->topology = json_incref(json_object_get(m->body, "topology"));
	node_reply_type(n, m, "topology_ok");
}

static void
start(struct node *n)
{
	json_set_init(&((struct state *)node_state(n))->values);
}

static void
stop(struct node *n)
{
	struct state *state = node_state(n);

	json_set_free(&state->values);
	json_decref(state->topology);
}

static json_t *
describe(struct node *n)
{
	const struct state *state = node_state(n);
	json_t *description = shape_add_set(json_object(), "values", state->values.items);

	return shape_add_set(description, "neighbours", json_object_get(state->topology, node_id(n)));
}

static const struct route routes[] = {
    {"broadcast", handle_broadcast},
    {"read", handle_read},
    {"topology", handle_topology},
    {"pass", handle_pass},
    {NULL, NULL},
};

const struct program broadcast_once_program = {
    .name = "broadcast-once",
    .summary = "flooding without a second try",
    .state_size = sizeof(struct state),
    .start = start,
    .stop = stop,
    .routes = routes,
    .describe = describe,
};
