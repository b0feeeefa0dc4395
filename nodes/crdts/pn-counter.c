/*
 * A counter as a state-based CRDT. Every node keeps two sums that nobody else
 * changes: the sum of its own increments, and the sum of its own decrements.
 * Nodes tell each other all the sums that they know. The value is all increments
 * minus all decrements.
 *
 * Why it works: a sum has one writer and only grows, so the greater of two
 * versions is the newer one. Merging just means taking the maximum, which is the
 * same however often the versions arrive, and in whatever order. One sum for both
 * directions would not do: a decrement would look like an old version.
 *
 *	add	from a client: raises one of this node's two sums
 *	read	from a client: the value, as far as this node knows
 *	log	between nodes: the sums that have changed, and acknowledgements
 *
 * Read g-counter.c first: it is this program with one sum. The paper's replicas
 * send their whole vectors. Here each element is an entry of a replicated log
 * (replication.h), so only the elements that have changed are sent.
 *
 * Promises: total availability, and strong eventual consistency. It makes no
 * difference if messages are lost, repeated or reordered. Every node reads the
 * exact sum of the acknowledged adds within a few seconds once the network lets
 * them through. An add is refused with error 22 if it would make the value that
 * this node knows overflow 64 bits. If adds at several nodes overflow it
 * together, reads still return the exact sum.
 *
 * Kills: with --data-dir, the promises hold whichever nodes are killed. Without
 * it, a killed node forgets its sums. If it simply counted up from zero again,
 * the old sums that the others remember would hide its new adds. So each
 * incarnation has its own sums, and gets the sums of earlier incarnations back
 * from the other nodes. An add is lost if it had not reached any other node.
 *
 * Assumes: all nodes were given the same list of nodes.
 *
 * Source: Shapiro, Preguica, Baquero and Zawirski, A comprehensive study of
 * Convergent and Commutative Replicated Data Types (INRIA RR-7506, 2011),
 * specification 7.
 */
#include <assert.h>
#include <stdlib.h>

#include "encode.h"
#include "memory.h"
#include "replication.h"

constexpr int ACK_MS = 1000;   /* an acknowledgement waits this long for sums to travel with */
constexpr int PROBE_MS = 2000; /* how often a silent peer is tried */

/* A sum holds 2^31 times the largest add. That leaves room for 2^33 entries in the counter's value. */
constexpr unsigned __int128 SUM_MAX = ((unsigned __int128)1 << 94) - 1;

/* Neither sum ever shrinks. They are wide, because a node may add and take away the largest number again and again. */
struct sums {
	unsigned __int128 increments, decrements;
};

struct pn_counter {
	struct replication replication; /* first; its log has the newest sums of every incarnation */
	int64_t gossip_ms;              /* option */
	struct sums own;                /* this incarnation's sums */
	__int128 value;                 /* all increments less all decrements */
};

/* One element of the paper's vectors P and N: what one incarnation of a node has added and taken away. */
struct entry {
	const char *node;
	json_int_t incarnation;
	struct sums sums;
};

static json_t *entry_pack(const struct entry *);
static bool entry_unpack(struct node *, json_t *, struct entry *);

/* ---- the sums and their merge ------------------------------------------------------ */

static __int128
balance(struct sums sums)
{
	return (__int128)sums.increments - (__int128)sums.decrements;
}

/*
 * The paper's merge takes the maximum of each element. Only one incarnation writes an entry, and its sums only grow.
 * So of two versions the newer one is the maximum of both sums. It comes from a peer, from the disk or from an add.
 */
static enum replication_outcome
merge(struct node *n, const struct replication_entry *received)
{
	struct pn_counter *c = node_state(n);
	struct entry entry, known;

	if (!entry_unpack(n, received->json, &entry))
		return REPLICATION_INVALID;
	if (!entry_unpack(n, replication_newest(n, received->json), &known))
		known.sums = (struct sums){};
	if (entry.sums.increments <= known.sums.increments && entry.sums.decrements <= known.sums.decrements)
		return REPLICATION_KNOWN;
	c->value += balance(entry.sums) - balance(known.sums);
	if (entry.incarnation == replication_incarnation(n) && node_find(n, entry.node) == node_index(n))
		c->own = entry.sums;
	return REPLICATION_NEW; /* it replaces the known one in our log, and the peers get it */
}

/* Returns whether an add leads out of 64 bits, or farther away from them. */
static bool
overflows(__int128 value, int64_t delta)
{
	return (delta > 0 && value + delta > INT64_MAX) || (delta < 0 && value + delta < INT64_MIN);
}

/* The paper's increment and decrement. replication_append() hands the new entry to merge(), like a peer's. */
static void
handle_add(struct node *n, const struct message *m)
{
	const struct pn_counter *c = node_state(n);
	struct entry entry = {.node = node_id(n), .incarnation = replication_incarnation(n), .sums = c->own};
	json_int_t delta;

	if (!node_unpack(n, m, "{s:I}", "delta", &delta))
		return;
	if (delta >= 0)
		entry.sums.increments += delta;
	else
		entry.sums.decrements += -(__int128)delta;
	if (overflows(c->value, delta) || entry.sums.increments > SUM_MAX || entry.sums.decrements > SUM_MAX) {
		node_error(n, m, ERROR_PRECONDITION_FAILED, "the counter would overflow");
		return;
	}
	replication_append(n, json_pack("[o]", entry_pack(&entry)));
	node_reply_type(n, m, "add_ok");
}

static void
handle_read(struct node *n, const struct message *m)
{
	const struct pn_counter *c = node_state(n);

	node_reply(n, m, json_pack("{s:s, s:o}", "type", "read_ok", "value", encode_wide_integer(c->value)));
}

/* ---- entries in messages and records ----------------------------------------------- */

/* A sum is too wide for one JSON integer. */
struct halves {
	json_int_t high, low;
};

constexpr int HALF_BITS = 62;
constexpr json_int_t HALF_MAX = ((json_int_t)1 << HALF_BITS) - 1;

static struct halves
sum_split(unsigned __int128 sum)
{
	assert(sum <= SUM_MAX);
	return (struct halves){.high = (json_int_t)(sum >> HALF_BITS), .low = (json_int_t)(sum & HALF_MAX)};
}

/* Returns false if these are not the halves of any sum. */
static bool
sum_join(struct halves halves, unsigned __int128 *sum)
{
	if (halves.high < 0 || halves.low < 0 || halves.low > HALF_MAX)
		return false;
	*sum = (unsigned __int128)halves.high << HALF_BITS | (unsigned __int128)halves.low;
	return *sum <= SUM_MAX;
}

/* An entry is [node, incarnation, the two halves of the increments, the two halves of the decrements]. */
static json_t *
entry_pack(const struct entry *entry)
{
	struct halves up = sum_split(entry->sums.increments);
	struct halves down = sum_split(entry->sums.decrements);

	return json_pack("[s, I, I, I, I, I]", entry->node, entry->incarnation, up.high, up.low, down.high, down.low);
}

/* Returns false if `json` is NULL, or no entry of a node of this cluster. */
static bool
entry_unpack(struct node *n, json_t *json, struct entry *entry)
{
	struct halves up, down;

	if (json_unpack(json, "[s, I, I, I, I, I!]", &entry->node, &entry->incarnation, &up.high, &up.low, &down.high,
		&down.low) == -1)
		return false;
	if (node_find(n, entry->node) == -1 || entry->incarnation <= 0)
		return false;
	return sum_join(up, &entry->sums.increments) && sum_join(down, &entry->sums.decrements);
}

/* In an older store a record is one entry, not an array of them. */
static json_t *
load_old_record(struct node *, json_t *record)
{
	bool is_entry = json_is_string(json_array_get(record, 0));

	return is_entry ? json_pack("[O]", record) : NULL;
}

/* ---- the program ------------------------------------------------------------------- */

/* An entry replaces older ones with the same first two elements, the node and its incarnation. */
static const struct replication_program replicated = {.apply = merge, .load = load_old_record, .key = 2};

/* The nodes form a star, as in broadcast.c: each sends new entries to the hub, which passes them on. */
static void
start(struct node *n)
{
	struct pn_counter *c = node_state(n);

	c->replication.pause_ms = c->gossip_ms;
	c->replication.ack_ms = ACK_MS;
	c->replication.probe_ms = PROBE_MS;
	replication_start(n, &replicated);
	replication_star(n);
}

/* A number beyond 64 bits is rounded. */
static json_t *
describe_number(__int128 number)
{
	return number >= INT64_MIN && number <= INT64_MAX ? json_integer((json_int_t)number)
							  : json_real((double)number);
}

/* Adds the entries of all incarnations to the sums of their nodes. */
static void
sum_by_node(struct node *n, struct sums *sums)
{
	json_auto_t *entries = replication_entries(n);
	struct entry entry;

	for (size_t i = 0; i < json_array_size(entries); i++) {
		if (entry_unpack(n, json_array_get(entries, i), &entry)) {
			struct sums *sum = &sums[node_find(n, entry.node)];

			sum->increments += entry.sums.increments;
			sum->decrements += entry.sums.decrements;
		}
	}
}

/* Shows the value, and the paper's vectors P and N. N is left out while it is all zero. */
static json_t *
describe(struct node *n)
{
	const struct pn_counter *c = node_state(n);
	struct sums *sums = memory_zero((size_t)node_count(n) * sizeof(*sums));
	json_auto_t *up = json_object(), *down = json_object();
	bool has_decrements = false;

	sum_by_node(n, sums);
	for (int i = 0; i < node_count(n); i++) {
		json_object_set_new(up, node_peer(n, i), describe_number((__int128)sums[i].increments));
		json_object_set_new(down, node_peer(n, i), describe_number((__int128)sums[i].decrements));
		has_decrements = has_decrements || sums[i].decrements > 0;
	}
	free(sums);
	return replication_describe(n, json_pack("{s:o, s:O, s:O*}", "value", describe_number(c->value), "increments",
					   up, "decrements", has_decrements ? down : NULL));
}

static const struct route routes[] = {{"add", handle_add}, {"read", handle_read}, REPLICATION_ROUTE, {}};

static const struct option_spec options[] = {
    {.name = "gossip-ms",
	.help = "least time between two messages with news to the same node: the longer, the fewer messages",
	.type = OPTION_INT,
	.offset = offsetof(struct pn_counter, gossip_ms),
	.initial = 350,
	.min = 1,
	.max = 2000},
    {},
};

const struct program pn_counter_program = {
    .name = "pn-counter",
    .summary = "counter, a state-based CRDT",
    .state_size = sizeof(struct pn_counter),
    .start = start,
    .stop = replication_stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("pn-counter"),
    .repairs_short_file = durable_has_peers,
};
