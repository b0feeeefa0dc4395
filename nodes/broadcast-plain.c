/*
 * Broadcast through a hub: every value that a client gives to one node reaches
 * all nodes.
 *
 * The nodes form a star. The first node is the hub, and it is the only neighbour
 * of each other node. A node that learns a new value passes it on to its
 * neighbours. It collects values for BATCH_MS and sends them in one message, and
 * it repeats that message until the neighbour has acknowledged it.
 *
 * Why it works: a message is repeated until it arrives, so a value eventually
 * crosses every link, whatever is lost. The star connects all nodes. A node
 * ignores a value that it already has, so messages may be late, duplicated or
 * out of order, and no value travels for ever.
 *
 * Why it is cheap: a star connects the nodes with the fewest links, and a value
 * needs at most two hops. A batch costs two messages, however many values it has.
 *
 * Messages:
 *	broadcast {message}  client to node; the reply is broadcast_ok
 *	read                 client to node; the reply is read_ok {messages}
 *	topology             client to node; acknowledged and ignored
 *	gossip {values}      node to neighbour; the reply is gossip_ok
 *
 * Promises: every node answers at any time. A read may lack recent values. A
 * node that is cut off from the hub catches up once the partition heals. Without
 * faults, a value is everywhere after two latencies and twice BATCH_MS, provided
 * that a round trip takes less than WINDOW times BATCH_MS.
 *
 * Assumes: no node is killed, because the values are only in memory; and all
 * values fit into one message.
 *
 * broadcast.c stores its values on disk, and bypasses a silent hub. It also waits
 * longer at the hub, and sends its acknowledgements along with other messages:
 *
 *	eddy sim -w broadcast --node NODE --node-count 25 --rate 100 --latency 100 --time-limit 20
 *	messages per operation: 5.6 for broadcast-plain, 1.1 for broadcast
 *
 * Source: Lynch, Distributed Algorithms (1996), section 15.3, for broadcast on a
 * spanning tree.
 */
#include <stdlib.h>

#include "node.h"

constexpr int HUB = 0; /* the hub's index */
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

/* ---- learning a value --------------------------------------------------------- */

static bool
is_neighbour(const struct node *n, int peer)
{
	int me = node_index(n);

	return peer != me && (me == HUB || peer == HUB);
}

/* Stores a new value, and adds it to the next batch of every neighbour except the one that sent it. */
static void
learn(struct node *n, json_t *value, const char *from)
{
	struct broadcast *b = node_state(n);
	char *text = json_dumps(value, JSON_ENCODE_ANY | JSON_SORT_KEYS); /* equal values have the same text */
	int sender = node_find(n, from);

	if (json_object_get(b->known, text) == NULL) {
		json_object_set_new(b->known, text, json_true());
		json_array_append(b->values, value);
		for (int i = 0; i < node_count(n); i++)
			if (is_neighbour(n, i) && i != sender)
				json_array_append(b->peers[i].unsent, value);
	}
	free(text);
}

/* ---- clients ------------------------------------------------------------------ */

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

/* ---- gossip ------------------------------------------------------------------- */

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

/* ---- the program -------------------------------------------------------------- */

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

/* Describes the state for the report of a simulated run. */
static json_t *
describe(struct node *n)
{
	const struct broadcast *b = node_state(n);
	const size_t shown = 20, count = json_array_size(b->values), omitted = count > shown ? count - shown : 0;
	json_t *newest = json_array(), *waiting = json_object(), *neighbours = json_array();

	for (size_t i = omitted; i < count; i++)
		json_array_append(newest, json_array_get(b->values, i));
	for (int i = 0; i < node_count(n); i++) {
		if (is_neighbour(n, i))
			json_array_append_new(neighbours, json_string(node_peer(n, i)));
		if (b->peers[i].waiting > 0)
			json_object_set_new(waiting, node_peer(n, i), json_integer(b->peers[i].waiting));
	}
	return json_pack("{s:s, s:o, s:I, s:o, s:o}", "role", node_index(n) == HUB ? "hub" : "spoke", "values", newest,
	    "values_omitted", (json_int_t)omitted, "unacknowledged", waiting, "neighbours", neighbours);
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
    .summary = "broadcast through a hub: batches are repeated until they are acknowledged",
    .state_size = sizeof(struct broadcast),
    .start = start,
    .routes = routes,
    .describe = describe,
    .about = NODE_CATALOGUE("broadcast-plain", .durable_sibling = "broadcast"),
};
