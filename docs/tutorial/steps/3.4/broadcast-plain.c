/* Broadcast with batches between all pairs of nodes. In a large cluster most batches have only one value. */
#include <stdlib.h>

#include "node.h"

constexpr int BATCH_MS = 100;
constexpr int WINDOW = 4; /* the most unacknowledged batches per neighbour */

static const struct retry until_acknowledged = {.initial_ms = 1000, .cap_ms = 1000};

struct peer {
	json_t *unsent; /* an array of the values for its next batch */
	int waiting;    /* batches that it has not acknowledged yet */
};

struct broadcast {
	json_t *values;     /* an array of all values that this node has learned */
	json_t *known;      /* a hash table whose keys are the JSON texts of these values */
	struct peer *peers; /* for each node, by its index */
};

/* Stores a new value. If it came from a client, it goes into the next batch of each other node. */
static void
learn(struct node *n, json_t *value, const char *from)
{
	struct broadcast *b = node_state(n);
	char *text = json_dumps(value, JSON_ENCODE_ANY | JSON_SORT_KEYS); /* equal values have the same text */

	if (json_object_get(b->known, text) == NULL) {
		json_object_set_new(b->known, text, json_true());
		json_array_append(b->values, value);
		for (int i = 0; i < node_count(n); i++)
			if (is_client(from) && i != node_index(n))
				json_array_append(b->peers[i].unsent, value);
	}
	free(text);
}

static void
handle_broadcast(struct node *n, const struct message *m)
{
	json_t *value;

	if (!node_unpack(n, m, "{s:o}", "message", &value))
		return; /* the client has been sent an error */
	learn(n, value, m->src);
	node_reply_type(n, m, "broadcast_ok");
}

static void
handle_read(struct node *n, const struct message *m)
{
	const struct broadcast *b = node_state(n);

	node_reply(n, m, json_pack("{s:s, s:O}", "type", "read_ok", "messages", b->values));
}

static void
handle_topology(struct node *n, const struct message *m)
{
	node_reply_type(n, m, "topology_ok");
}

static void
on_acknowledged(struct node *, const struct message *, void *arg)
{
	struct peer *peer = arg;

	peer->waiting--;
}

/* Once a neighbour's window is full, its next batch just grows. So a long partition causes no flood of retries. */
static void
send_batches(struct node *n, void *)
{
	struct broadcast *b = node_state(n);

	for (int i = 0; i < node_count(n); i++) {
		struct peer *peer = &b->peers[i];
		json_t *gossip;

		if (json_array_size(peer->unsent) == 0 || peer->waiting == WINDOW)
			continue;
		gossip = json_pack("{s:s, s:o}", "type", "gossip", "values", json_copy(peer->unsent));
		node_rpc_retry(n, node_peer(n, i), gossip, &until_acknowledged, on_acknowledged, peer, NULL);
		json_array_clear(peer->unsent);
		peer->waiting++;
	}
}

static void
handle_gossip(struct node *n, const struct message *m)
{
	json_t *values, *value;
	size_t i;

	if (!node_unpack(n, m, "{s:o}", "values", &values))
		return;
	json_array_foreach (values, i, value)
		learn(n, value, m->src);
	node_reply_type(n, m, "gossip_ok");
}

static void
start(struct node *n)
{
	struct broadcast *b = node_state(n);

	b->values = node_keep(n, json_array());
	b->known = node_keep(n, json_object());
	b->peers = node_array(n, sizeof(*b->peers));
	for (int i = 0; i < node_count(n); i++)
		b->peers[i].unsent = node_keep(n, json_array());
	node_every(n, BATCH_MS, send_batches, NULL, NULL);
}

static const struct route routes[] = {
    {"broadcast", handle_broadcast},
    {"read", handle_read},
    {"topology", handle_topology},
    {"gossip", handle_gossip},
    {},
};

const struct program broadcast_plain_program = {
    .name = "broadcast-plain",
    .state_size = sizeof(struct broadcast),
    .start = start,
    .routes = routes,
};
