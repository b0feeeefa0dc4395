/* A count for each node, which believes the message that came last. A late message makes the counter shrink. */
#include "node.h"

constexpr int GOSSIP_MS = 300;

struct g_counter {
	json_int_t *counts; /* for each node, by its index: what was added there, as far as this node knows */
	int last_peer;      /* the node that got the last gossip */
};

static json_int_t
value(struct node *n)
{
	const struct g_counter *counter = node_state(n);
	json_int_t sum = 0;

	for (int i = 0; i < node_count(n); i++)
		sum += counter->counts[i];
	return sum;
}

/* Returns a new object with each node's id and count. */
static json_t *
encode_counts(struct node *n)
{
	const struct g_counter *counter = node_state(n);
	json_t *counts = json_object();

	for (int i = 0; i < node_count(n); i++)
		json_object_set_new(counts, node_peer(n, i), json_integer(counter->counts[i]));
	return counts;
}

static void
handle_add(struct node *n, const struct message *m)
{
	struct g_counter *counter = node_state(n);
	int me = node_index(n);
	json_int_t delta;

	if (!node_unpack(n, m, "{s:I}", "delta", &delta))
		return; /* the client has been sent an error */
	counter->counts[me] += delta;
	node_reply_type(n, m, "add_ok");
}

static void
handle_read(struct node *n, const struct message *m)
{
	node_reply(n, m, json_pack("{s:s, s:I}", "type", "read_ok", "value", value(n)));
}

/* Sends all counts to one other node. The nodes take turns, so none is left out. */
static void
send_gossip(struct node *n, void *)
{
	struct g_counter *counter = node_state(n);
	int peer = (counter->last_peer + 1) % node_count(n);

	if (peer == node_index(n))
		peer = (peer + 1) % node_count(n);
	node_send(n, node_peer(n, peer), json_pack("{s:s, s:o}", "type", "gossip", "counts", encode_counts(n)));
	counter->last_peer = peer;
}

static void
handle_gossip(struct node *n, const struct message *m)
{
	struct g_counter *counter = node_state(n);
	int sender = node_sender(n, m); /* its index, or -1 if it is no peer */
	json_t *counts;

	if (sender >= 0 && node_unpack(n, m, "{s:o}", "counts", &counts))
		counter->counts[sender] = json_integer_value(json_object_get(counts, m->src));
}

static void
start(struct node *n)
{
	struct g_counter *counter = node_state(n);

	counter->counts = node_array(n, sizeof(*counter->counts));
	counter->last_peer = node_index(n);
	if (node_count(n) > 1)
		node_every(n, GOSSIP_MS, send_gossip, NULL, NULL);
}

/* The state as eddy's pages show it. */
static json_t *
describe(struct node *n)
{
	return json_pack("{s:o}", "counts", encode_counts(n));
}

static const struct route routes[] = {
    {"add", handle_add},
    {"read", handle_read},
    {"gossip", handle_gossip},
    {},
};

const struct program g_counter_plain_program = {
    .name = "g-counter-plain",
    .state_size = sizeof(struct g_counter),
    .start = start,
    .routes = routes,
    .describe = describe,
};
