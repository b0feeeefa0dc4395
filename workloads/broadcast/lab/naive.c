/* A naive broadcast: a node tells each value once to all others. README.md shows how it fails. */
#include "node.h"

static json_t *values; /* an array; no value comes twice, unless the network repeats a message */

static void
start(struct node *n)
{
	values = node_keep(n, json_array());
}

static void
handle_broadcast(struct node *n, const struct message *m)
{
	json_t *value = json_object_get(m->body, "message");

	json_array_append(values, value);
	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n))
			node_send(n, node_peer(n, i), json_pack("{s:s, s:O}", "type", "news", "value", value));
	node_reply_type(n, m, "broadcast_ok");
}

static void
handle_news(struct node *, const struct message *m)
{
	json_array_append(values, json_object_get(m->body, "value"));
}

static void
handle_read(struct node *n, const struct message *m)
{
	node_reply(n, m, json_pack("{s:s, s:O}", "type", "read_ok", "messages", values));
}

static void
handle_topology(struct node *n, const struct message *m)
{
	node_reply_type(n, m, "topology_ok");
}

static const struct route routes[] = {
    {"broadcast", handle_broadcast},
    {"news", handle_news},
    {"read", handle_read},
    {"topology", handle_topology},
    {},
};

const struct program naive_program = {
    .name = "naive", .summary = "a naive broadcast", .start = start, .routes = routes};
