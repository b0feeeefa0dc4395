/*
 * A grow-only counter as a state-based CRDT. Every node keeps a count of its own
 * adds, and the nodes tell each other all the counts that they know. The counter's
 * value is the sum of the counts. Read g-counter-plain.c first: it has this algorithm
 * and nothing else. This node survives kills, and sends only the counts that have
 * changed, or else an occasional heartbeat.
 *
 * Why it works: each count has one writer and only grows, so merging just means
 * taking the maximum. The result is the same however often the counts arrive, and in
 * whatever order.
 *
 *	add	from a client: raises this node's count. A negative delta gets error 12
 *	read	from a client: the sum of the counts that this node knows
 *	log	between nodes: the counts that have changed, and acknowledgements
 *
 * Promises: total availability. Once the network works, every node reads the exact sum
 * of the acknowledged adds within a few seconds. The plain node limits each count, so that
 * the sum fits into 64 bits. Here any node may use the whole 64-bit range, so concurrent
 * adds at different nodes can push the sum beyond it. Reads then return the full sum, with
 * all its digits, and further adds get error 22.
 *
 * Kills: with --data-dir, the promises hold whichever nodes are killed. Without it, a
 * killed node forgets its counts. If it simply counted up from zero again, the old
 * count that the others remember would hide its new adds. So each incarnation has its
 * own count, and gets the counts of earlier incarnations back from the other nodes.
 * An add is lost if it had not reached any other node.
 *
 * Costs: an add takes about twice the plain node's processor time, because it goes
 * through the replicated log. In return, the log provides storage on disk, and
 * messages that carry only the changes.
 *
 * Assumes: all nodes were given the same list of nodes.
 *
 * Source: Shapiro, Preguica, Baquero and Zawirski, A comprehensive study of
 * Convergent and Commutative Replicated Data Types (INRIA RR-7506, 2011),
 * specification 6. pn-counter.c adds a second count for decrements.
 */
#include <stdlib.h>

#include "encode.h"
#include "memory.h"
#include "replication.h"

constexpr int ACK_MS = 1000;   /* how long to delay an acknowledgement, so that it can share a message with counts */
constexpr int PROBE_MS = 2000; /* the time between attempts to reach a silent peer */

struct g_counter {
	struct replication replication; /* must come first; its log has every incarnation's newest count */
	int64_t gossip_ms;              /* option */
	int64_t own;                    /* this incarnation's count */
	__int128 value;                 /* the sum of all counts */
};

/* One element of the paper's vector P: what one incarnation of a node has added. */
struct count {
	const char *node;
	json_int_t incarnation;
	int64_t added;
};

static json_t *count_pack(const struct count *);
static bool count_unpack(struct node *, json_t *, struct count *);

/* ---- the counts and their merge ---------------------------------------------------- */

/* The paper's merge, for one count, which comes from a peer, the disk or an add. The greater of the two counts wins. */
static enum replication_outcome
merge(struct node *n, const struct replication_entry *entry)
{
	struct g_counter *g = node_state(n);
	struct count count, known;

	if (!count_unpack(n, entry->json, &count))
		return REPLICATION_INVALID;
	if (!count_unpack(n, replication_newest(n, entry->json), &known))
		known.added = 0;
	if (count.added <= known.added)
		return REPLICATION_KNOWN;
	g->value += count.added - known.added;
	if (count.incarnation == replication_incarnation(n) && node_find(n, count.node) == node_index(n))
		g->own = count.added;
	return REPLICATION_NEW; /* it replaces the known count in our log, and is sent to the peers */
}

/* The paper's increment. The new count takes the same path as a peer's: replication_append() hands it to merge(). */
static void
handle_add(struct node *n, const struct message *m)
{
	const struct g_counter *g = node_state(n);
	struct count count = {.node = node_id(n), .incarnation = replication_incarnation(n)};
	json_int_t delta;

	if (!node_unpack(n, m, "{s:I}", "delta", &delta))
		return;
	if (delta < 0) {
		node_error(n, m, ERROR_MALFORMED_REQUEST, "this counter only grows: delta is negative");
	} else if (delta > 0 && g->value + delta > INT64_MAX) {
		node_error(n, m, ERROR_PRECONDITION_FAILED, "the counter would overflow");
	} else {
		count.added = g->own + delta;
		replication_append(n, json_pack("[o]", count_pack(&count)));
		node_reply_type(n, m, "add_ok");
	}
}

static void
handle_read(struct node *n, const struct message *m)
{
	const struct g_counter *g = node_state(n);

	node_reply(n, m, json_pack("{s:s, s:o}", "type", "read_ok", "value", encode_wide_integer(g->value)));
}

/* ---- counts in messages and records ------------------------------------------------ */

/* A count has the same format as an entry of pn-counter: [node, incarnation, top bit, low bits, 0, 0]. */
constexpr int LOW_BITS = 62;
constexpr json_int_t LOW_MAX = ((json_int_t)1 << LOW_BITS) - 1;

static json_t *
count_pack(const struct count *count)
{
	json_int_t top = count->added >> LOW_BITS, low = count->added & LOW_MAX;

	return json_pack("[s, I, I, I, i, i]", count->node, count->incarnation, top, low, 0, 0);
}

/* Returns false if `json` is NULL, or is not the count of a node in this cluster. */
static bool
count_unpack(struct node *n, json_t *json, struct count *count)
{
	json_int_t top, low, zeros[2];

	if (json_unpack(
		json, "[s, I, I, I, I, I!]", &count->node, &count->incarnation, &top, &low, &zeros[0], &zeros[1]) == -1)
		return false;
	if (top < 0 || top > 1 || low < 0 || low > LOW_MAX || zeros[0] != 0 || zeros[1] != 0)
		return false;
	count->added = top << LOW_BITS | low;
	return node_find(n, count->node) != -1 && count->incarnation > 0;
}

/* Earlier releases stored one count per record, instead of an array of counts. */
static json_t *
load_old_record(struct node *, json_t *record)
{
	return json_is_string(json_array_get(record, 0)) ? json_pack("[O]", record) : NULL;
}

/* ---- the program ------------------------------------------------------------------- */

/* .key = 2: in the log, a count replaces older ones with the same first two elements (node and incarnation). */
static const struct replication_program replicated = {.apply = merge, .load = load_old_record, .key = 2};

/* The nodes form a star, as in broadcast.c: each sends new counts to the hub, which passes them on. */
static void
start(struct node *n)
{
	struct g_counter *g = node_state(n);

	g->replication.pause_ms = g->gossip_ms;
	g->replication.ack_ms = ACK_MS;
	g->replication.probe_ms = PROBE_MS;
	replication_start(n, &replicated);
	replication_star(n);
}

/* A number beyond 64 bits is rounded. */
static json_t *
describe_sum(__int128 sum)
{
	return sum <= INT64_MAX ? json_integer((json_int_t)sum) : json_real((double)sum);
}

/* Shows the value, and for each node the sum of its incarnations' counts. */
static json_t *
describe(struct node *n)
{
	const struct g_counter *g = node_state(n);
	json_auto_t *entries = replication_entries(n);
	__int128 *sums = memory_zero((size_t)node_count(n) * sizeof(*sums));
	json_t *by_node = json_object();
	struct count count;

	for (size_t i = 0; i < json_array_size(entries); i++)
		if (count_unpack(n, json_array_get(entries, i), &count))
			sums[node_find(n, count.node)] += count.added;
	for (int i = 0; i < node_count(n); i++)
		json_object_set_new(by_node, node_peer(n, i), describe_sum(sums[i]));
	free(sums);
	return replication_describe(n, json_pack("{s:o, s:o}", "value", describe_sum(g->value), "increments", by_node));
}

static const struct route routes[] = {{"add", handle_add}, {"read", handle_read}, REPLICATION_ROUTE, {}};

static const struct option_spec options[] = {
    {.name = "gossip-ms",
	.help = "the minimum time between two updates to the same node; longer means fewer messages",
	.type = OPTION_INT,
	.offset = offsetof(struct g_counter, gossip_ms),
	.initial = 350,
	.min = 1,
	.max = 2000},
    {},
};

const struct program g_counter_program = {
    .name = "g-counter",
    .summary = "grow-only counter, a state-based CRDT",
    .state_size = sizeof(struct g_counter),
    .start = start,
    .stop = replication_stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("g-counter"),
    .repairs_short_file = durable_has_peers,
};
