/* A set that greets its peer before it knows that the peer exists, and keeps nothing. */
#include "node.h"

static void
greet(struct node *n, void *arg)
{
	(void)arg;
	node_send(n, node_peer(n, 1 - node_index(n)), json_pack("{s:s}", "type", "hello"));
}

static void
start(struct node *n)
{
	node_every(n, 300, greet, NULL, NULL);
}

static void
handle_add(struct node *n, const struct message *m)
{
	node_reply_type(n, m, "add_ok");
}

static void
handle_read(struct node *n, const struct message *m)
{
	node_reply(n, m, json_pack("{s:s, s:[]}", "type", "read_ok", "value"));
}

static const struct route routes[] = {{"add", handle_add}, {"read", handle_read}, {NULL, NULL}};

const struct program early_program = {.name = "early", .routes = routes, .start = start};
