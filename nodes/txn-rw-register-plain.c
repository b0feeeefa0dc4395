/*
 * Transactions over registers that never wait: read committed, and totally
 * available.
 *
 * Every node has a copy of all registers. It runs a transaction on its own copy,
 * replies at once, and tells the other nodes afterwards. Each transaction gets a
 * timestamp: the time of a Lamport clock, with the node's index to break ties. A
 * version of a register is a value with the timestamp of its writer. At every
 * node, the later of two versions wins.
 *
 * Why it works: a handler runs a whole transaction, and a new version replaces the old
 * one before anybody else can look. So nobody reads an intermediate value, and since
 * nothing aborts, nobody reads an aborted one. The clock is never behind a version that
 * the node has seen, and ticks for each transaction. So a transaction is later than
 * every transaction whose values it reads or overwrites, and these dependencies cannot
 * form a cycle. Together, this gives read committed. The writes of a transaction also
 * travel in one batch, so a reader sees all of them or none: read atomic. The latest
 * version wins in whatever order versions arrive, so the copies converge.
 *
 * Messages:
 *	txn {txn}             client to node; the reply is txn_ok {txn}
 *	replicate {versions}  node to node; the reply is replicate_ok
 *
 * Promises: every node answers at any time, and every write reaches every node once
 * the network works, unless a later one has replaced it. Reads may be stale, and
 * two transactions may replace the same version (a lost update). No totally
 * available store can prevent that.
 *
 * Assumes: no node is killed, because the registers are only in memory; and
 * everything that a node lacks fits into one message.
 *
 * txn-rw-register-hat.c stores its data on disk. It passes on the writes of other
 * nodes, so that no node sees an effect before its cause. It also waits longer
 * between batches, and sends its acknowledgements along with them:
 *
 *	eddy sim -w txn-rw-register --node NODE --rate 100 --time-limit 20 --consistency-models read-committed
 *	messages per operation: 3.6 for txn-rw-register-plain, 0.5 for txn-rw-register-hat
 *
 * Sources: Bailis et al., Highly Available Transactions: Virtues and Limitations
 * (VLDB 2013), section 5.1; Lamport, Time, Clocks, and the Ordering of Events in a
 * Distributed System (CACM 1978).
 */
#include <stdlib.h>
#include <string.h>

#include "node.h"

constexpr int BATCH_MS = 100;
constexpr int64_t TIME_MAX = INT64_MAX / 2; /* no clock reaches this by counting */

static const struct retry until_acknowledged = {.initial_ms = 1000, .cap_ms = 1000};

struct timestamp {
	json_int_t time;
	int node;
};

struct peer {
	json_t *unsent; /* the versions for its next batch, by key as in `versions` below */
	bool waiting;   /* it has not acknowledged the last batch yet */
};

struct store {
	json_t *versions;   /* maps each key's JSON text to its latest version: {value, time, node} */
	json_int_t clock;   /* the latest time that this node has seen */
	struct peer *peers; /* for each node, by its index */
};

/* ---- versions ----------------------------------------------------------------- */

/* A register that was never written has no version (NULL), and gets time 0. */
static struct timestamp
timestamp_of(json_t *version)
{
	struct timestamp t = {};

	json_unpack(version, "{s:I, s:i}", "time", &t.time, "node", &t.node);
	return t;
}

static bool
is_later(struct timestamp a, struct timestamp b)
{
	return a.time != b.time ? a.time > b.time : a.node > b.node;
}

/* Returns the value of a register (borrowed), which is null at first. */
static json_t *
read_register(const struct store *s, const char *key)
{
	json_t *value = json_object_get(json_object_get(s->versions, key), "value");

	return value != NULL ? value : json_null();
}

/* The new version replaces the old one here, and in the next batch for each other node. */
static void
write_register(struct node *n, const char *key, json_t *value)
{
	struct store *s = node_state(n);
	json_t *version = json_pack("{s:O, s:I, s:i}", "value", value, "time", s->clock, "node", node_index(n));

	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n))
			json_object_set(s->peers[i].unsent, key, version);
	json_object_set_new(s->versions, key, version);
}

/* ---- clients ------------------------------------------------------------------ */

/* A transaction is an array of operations, and each is ["r", key, null] or ["w", key, value]. */
static bool
is_transaction(json_t *txn)
{
	json_t *operation, *key, *value;
	const char *f;
	size_t i;

	json_array_foreach (txn, i, operation)
		if (json_unpack(operation, "[s, o, o!]", &f, &key, &value) != 0 ||
		    (strcmp(f, "r") != 0 && strcmp(f, "w") != 0))
			return false;
	return json_is_array(txn);
}

/* Performs one operation, and returns it (a new reference) with the value that it has read or written. */
static json_t *
perform(struct node *n, json_t *operation)
{
	json_t *key, *value;
	const char *f;
	char *text;

	json_unpack(operation, "[s, o, o]", &f, &key, &value);
	text = json_dumps(key, JSON_ENCODE_ANY | JSON_SORT_KEYS); /* a key is any JSON value */
	if (strcmp(f, "w") == 0)
		write_register(n, text, value);
	else
		value = read_register(node_state(n), text);
	free(text);
	return json_pack("[s, O, O]", f, key, value);
}

static void
handle_txn(struct node *n, const struct message *m)
{
	struct store *s = node_state(n);
	json_t *txn = json_object_get(m->body, "txn"), *operation, *results;
	size_t i;

	/* This error promises that nothing has happened, so the check comes before the first write. */
	if (!is_transaction(txn)) {
		node_error(n, m, ERROR_MALFORMED_REQUEST, "txn must be an array of [\"r\" or \"w\", key, value]");
		return;
	}
	s->clock++;
	results = json_array();
	json_array_foreach (txn, i, operation)
		json_array_append_new(results, perform(n, operation));
	node_reply(n, m, json_pack("{s:s, s:o}", "type", "txn_ok", "txn", results));
}

/* ---- replication -------------------------------------------------------------- */

static void
on_acknowledged(struct node *, const struct message *, void *arg)
{
	struct peer *peer = arg;

	peer->waiting = false;
}

/* A batch is repeated until it is acknowledged. Meanwhile the next one grows, by at most one version per key. */
static void
send_batches(struct node *n, void *)
{
	struct store *s = node_state(n);

	for (int i = 0; i < node_count(n); i++) {
		struct peer *peer = &s->peers[i];
		json_t *batch;

		if (peer->waiting || json_object_size(peer->unsent) == 0)
			continue;
		batch = json_pack("{s:s, s:o}", "type", "replicate", "versions", json_copy(peer->unsent));
		node_rpc_retry(n, node_peer(n, i), batch, &until_acknowledged, on_acknowledged, peer, NULL);
		json_object_clear(peer->unsent);
		peer->waiting = true;
	}
}

/* The later version of each key wins, and the clock catches up with it. */
static void
handle_replicate(struct node *n, const struct message *m)
{
	struct store *s = node_state(n);
	json_t *versions, *version;
	const char *key;

	if (!node_unpack(n, m, "{s:o}", "versions", &versions))
		return; /* the sender has been sent an error */
	json_object_foreach (versions, key, version) {
		struct timestamp theirs = timestamp_of(version);

		if (is_later(theirs, timestamp_of(json_object_get(s->versions, key))))
			json_object_set(s->versions, key, version);
		if (theirs.time > s->clock && theirs.time < TIME_MAX)
			s->clock = theirs.time;
	}
	node_reply_type(n, m, "replicate_ok");
}

/* ---- the program -------------------------------------------------------------- */

static void
start(struct node *n)
{
	struct store *s = node_state(n);

	s->versions = node_keep(n, json_object());
	s->peers = node_array(n, sizeof(*s->peers));
	for (int i = 0; i < node_count(n); i++)
		s->peers[i].unsent = node_keep(n, json_object());
	node_every(n, BATCH_MS, send_batches, NULL, NULL);
}

static json_t *
describe_version(const struct node *n, json_t *version)
{
	json_int_t writer = json_integer_value(json_object_get(version, "node"));
	json_t *row = json_copy(version);

	if (writer >= 0 && writer < node_count(n))
		json_object_set_new(row, "node", json_string(node_peer(n, (int)writer)));
	return row;
}

/* Describes the state for the report of a simulated run. */
static json_t *
describe(struct node *n)
{
	const struct store *s = node_state(n);
	const size_t shown = 6, count = json_object_size(s->versions);
	json_t *newest = json_object(), *version;
	const char *key;
	size_t left = count;

	json_object_foreach (s->versions, key, version)
		if (left-- <= shown)
			json_object_set_new(newest, key, describe_version(n, version));
	return json_pack("{s:I, s:o, s:I}", "clock", s->clock, "versions", newest, "versions_omitted",
	    (json_int_t)(count - json_object_size(newest)));
}

static const struct route routes[] = {
    {"txn", handle_txn},
    {"replicate", handle_replicate},
    {},
};

const struct program txn_rw_register_plain_program = {
    .name = "txn-rw-register-plain",
    .summary = "read committed without waiting: Lamport clocks, and the last writer wins",
    .state_size = sizeof(struct store),
    .start = start,
    .routes = routes,
    .describe = describe,
    .about = NODE_CATALOGUE("txn-rw-register-plain", .durable_sibling = "txn-rw-register-hat"),
};
