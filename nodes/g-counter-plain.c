/*
 * A grow-only counter, kept by gossip: the G-Counter, a state-based CRDT.
 *
 * One number would not do. If this node has 5 and hears 3, it cannot tell
 * whether its 5 includes those 3 or not. So the state has a count for each node:
 * how much clients have added there. The counter's value is the sum of the
 * counts. Now and then a node sends all counts to another node.
 *
 * Why it works: only node i adds to count i, and it never subtracts. So the
 * greater of two values for count i is the newer one, and includes the other. A
 * node merges two states by taking the maximum of each count. Like the union in
 * g-set-plain.c, a maximum does not depend on order or repetition. So messages
 * may be late, duplicated or lost.
 *
 * Messages:
 *	add {delta}      client to node; the reply is add_ok
 *	read             client to node; the reply is read_ok {value}
 *	gossip {counts}  node to node, such as {"n0": 5, "n1": 3}; no reply
 *
 * Promises: every node answers at any time. A read may lack recent adds. Once
 * the network works, every node has the exact sum after at most GOSSIP_MS times
 * the number of nodes, plus the latency.
 *
 * Assumes: no node is killed. A killed node would start again at 0, and its old
 * count would hide its new adds.
 *
 * g-counter.c stores a count per incarnation on disk, so it tolerates kills. It
 * also sends only changes, or an occasional heartbeat when there are none:
 *
 *	eddy sim -w g-counter --node NODE --node-count 3 --rate 100 --time-limit 20
 *	messages per operation: 0.2 for g-counter-plain, 0.1 for g-counter
 *
 * Source: Shapiro, Preguiça, Baquero and Zawirski, A comprehensive study of
 * Convergent and Commutative Replicated Data Types (INRIA RR-7506, 2011),
 * specification 6.
 */
#include <assert.h>

#include "node.h"

constexpr int GOSSIP_MS = 300;

struct g_counter {
	json_int_t *counts; /* for each node, by its index: what was added there, as far as this node knows */
	int last_peer;      /* the node that got the last gossip */
};

/* ---- the counter ------------------------------------------------------------ */

/* No count grows beyond this, so that their sum fits into 64 bits. */
static json_int_t
count_max(const struct node *n)
{
	return INT64_MAX / node_count(n);
}

static json_int_t
value(struct node *n)
{
	const struct g_counter *counter = node_state(n);
	json_int_t sum = 0;

	for (int i = 0; i < node_count(n); i++) {
		assert(counter->counts[i] >= 0 && counter->counts[i] <= count_max(n));
		sum += counter->counts[i];
	}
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

/* ---- clients ---------------------------------------------------------------- */

static void
handle_add(struct node *n, const struct message *m)
{
	struct g_counter *counter = node_state(n);
	int me = node_index(n);
	json_int_t delta;

	if (!node_unpack(n, m, "{s:I}", "delta", &delta))
		return; /* the client has been sent an error */
	if (delta < 0) {
		node_error(n, m, ERROR_MALFORMED_REQUEST, "this counter only grows");
		return;
	}
	if (delta > count_max(n) - counter->counts[me]) {
		node_error(n, m, ERROR_PRECONDITION_FAILED, "the counter could overflow");
		return;
	}
	counter->counts[me] += delta;
	node_reply_type(n, m, "add_ok");
}

static void
handle_read(struct node *n, const struct message *m)
{
	node_reply(n, m, json_pack("{s:s, s:I}", "type", "read_ok", "value", value(n)));
}

/* ---- gossip ----------------------------------------------------------------- */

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

/* The merge: for each node, keep the greater of the two counts. A missing count reads as 0. */
static void
handle_gossip(struct node *n, const struct message *m)
{
	struct g_counter *counter = node_state(n);
	json_t *counts;

	if (!node_unpack(n, m, "{s:o}", "counts", &counts))
		return;
	for (int i = 0; i < node_count(n); i++) {
		json_int_t theirs = json_integer_value(json_object_get(counts, node_peer(n, i)));

		if (theirs > counter->counts[i] && theirs <= count_max(n))
			counter->counts[i] = theirs;
	}
}

/* ---- the program ------------------------------------------------------------ */

static void
start(struct node *n)
{
	struct g_counter *counter = node_state(n);

	counter->counts = node_array(n, sizeof(*counter->counts));
	counter->last_peer = node_index(n);
	if (node_count(n) > 1)
		node_every(n, GOSSIP_MS, send_gossip, NULL, NULL);
}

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
    .summary = "grow-only counter: nodes gossip a count for each node and take the maximum",
    .state_size = sizeof(struct g_counter),
    .start = start,
    .routes = routes,
    .describe = describe,
    .about = NODE_CATALOGUE("g-counter-plain", .durable_sibling = "g-counter"),
};
