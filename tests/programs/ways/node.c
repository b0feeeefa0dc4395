/* As node.py. */
#include <string.h>

#include "node.h"

#define MISTAKE "none"

struct state {
	json_t *values;
	int asked;
};

static bool
makes(const char *mistake)
{
	return strcmp(mistake, MISTAKE) == 0;
}

static void
handle_topology(struct node *n, const struct message *m)
{
	node_reply_type(n, m, "topology_ok");
}

static void
handle_read(struct node *n, const struct message *m)
{
	const struct state *s = node_state(n);

	node_reply(n, m, json_pack("{s:s, s:O}", "type", "read_ok", "messages", s->values));
}

static void
learn(struct node *n, const struct message *m)
{
	struct state *s = node_state(n);

	json_array_append(s->values, json_object_get(m->body, "message"));
}

static void
handle_broadcast(struct node *n, const struct message *m)
{
	struct state *s = node_state(n);
	json_t *value = json_object_get(m->body, "message");

	if (++s->asked % 2 == 0 && makes("refuses")) {
		node_error(n, m, ERROR_NOT_SUPPORTED, "not today");
		return;
	}
	learn(n, m);
	if (makes("repeats"))
		learn(n, m);
	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n) && !makes("hides"))
			node_send(n, node_peer(n, i), json_pack("{s:s, s:O}", "type", "gossip", "message", value));
	if ((!makes("drops") || s->asked != 3) && (!makes("hangs") || s->asked < 3))
		node_reply_type(n, m, "broadcast_ok");
}

static void
start(struct node *n)
{
	struct state *s = node_state(n);

	s->values = node_keep(n, json_array());
}

static const struct route routes[] = {
    {"topology", handle_topology},
    {"read", handle_read},
    {"gossip", learn},
    {"broadcast", handle_broadcast},
    {NULL, NULL},
};

const struct program node_program = {
    .name = "node", .state_size = sizeof(struct state), .start = start, .routes = routes};
