/* On the channels, a client's value is the message {"value"}. All other messages are the program's. */
#include "tree_broadcast.h"

#include <string.h>

#include "capacity.h"
#include "encode.h"

/* ---- values ------------------------------------------------------------------------ */

/* Passes a new value (borrowed) on over every edge that is in the tree or may yet be, but not back. */
static void
spread(struct node *n, int from, json_t *value)
{
	struct tree_broadcast *t = node_state(n);

	if (!json_set_add(&t->values, value))
		return;
	for (int i = 0; i < node_count(n); i++)
		if (i != from && t->builder->may_be_in_tree(n, i))
			channel_send(n, i, json_pack("{s:O}", "value", value));
}

static void
deliver(struct node *n, int from, json_t *message)
{
	const struct tree_broadcast *t = node_state(n);
	json_t *value = json_object_get(message, "value");

	if (value != NULL)
		spread(n, from, value);
	else
		t->builder->deliver(n, from, message);
}

/* A value enters a channel at most once, so the limit on the values is also that of the channels. */
static void
handle_broadcast(struct node *n, const struct message *m)
{
	struct tree_broadcast *t = node_state(n);
	size_t share = node_state_limit(n, CAPACITY_MESSAGE_BYTES) / (size_t)node_count(n);
	json_t *value;

	if (!node_unpack(n, m, "{s:o}", "message", &value))
		return;
	if (t->topology == NULL) {
		node_error(n, m, ERROR_TEMPORARILY_UNAVAILABLE, "this node has no topology yet");
	} else if (t->own_bytes + encode_length(value) > share) {
		node_reply(n, m, capacity_refusal(share));
	} else {
		t->own_bytes += encode_length(value);
		spread(n, -1, value);
		channel_step(n);
		node_reply_type(n, m, "broadcast_ok");
	}
}

static void
handle_read(struct node *n, const struct message *m)
{
	const struct tree_broadcast *t = node_state(n);

	node_reply(n, m, json_pack("{s:s, s:O}", "type", "read_ok", "messages", t->values.items));
}

/* ---- the graph --------------------------------------------------------------------- */

bool
tree_broadcast_has_edge(struct node *n, int i, int j)
{
	const struct tree_broadcast *t = node_state(n);
	json_t *ids = json_object_get(t->topology, node_peer(n, i)), *id;
	size_t index;

	json_array_foreach (ids, index, id)
		if (json_is_string(id) && strcmp(json_string_value(id), node_peer(n, j)) == 0)
			return i != j;
	return false;
}

/* The first topology starts the algorithm. The graph cannot change afterwards. */
static void
handle_topology(struct node *n, const struct message *m)
{
	struct tree_broadcast *t = node_state(n);
	json_t *topology;

	if (!node_unpack(n, m, "{s:o}", "topology", &topology))
		return;
	if (t->topology == NULL && json_is_object(topology)) {
		t->topology = node_keep(n, json_incref(topology));
		t->builder->wakeup(n);
		channel_step(n);
	}
	if (json_equal(topology, t->topology))
		node_reply_type(n, m, "topology_ok");
	else
		node_error(n, m, ERROR_MALFORMED_REQUEST, "the topology must be a map, and cannot change");
}

/* A node takes no message before it knows its edges. The sender's channel will repeat it. */
static void
handle_channel(struct node *n, const struct message *m)
{
	const struct tree_broadcast *t = node_state(n);

	if (t->topology != NULL)
		channel_handle(n, m);
}

/* ---- the program ------------------------------------------------------------------- */

void
tree_broadcast_start(struct node *n, const struct tree_broadcast_builder *builder)
{
	struct tree_broadcast *t = node_state(n);

	t->builder = builder;
	json_set_init(&t->values);
	channel_start(n, json_object(), deliver);
}

void
tree_broadcast_stop(struct node *n)
{
	struct tree_broadcast *t = node_state(n);

	channel_stop(n);
	json_set_free(&t->values);
}

const struct route tree_broadcast_routes[] = {
    {"broadcast", handle_broadcast},
    {"read", handle_read},
    {"topology", handle_topology},
    {"channel", handle_channel},
    {},
};
