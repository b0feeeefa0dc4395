/*
 * Highly available transactions over registers: a node runs each transaction at
 * once on its own copy, and tells the other nodes afterwards. A transaction gets
 * its time from a hybrid clock (clocks.h). This time is later than every time that
 * the node has seen, and not earlier than the wall clock. The transaction's writes
 * carry that time, and on every node the later of two versions of a key wins. Read
 * txn-rw-register-plain.c first: it has this algorithm and nothing else.
 *
 * Why it works: all nodes order versions in the same way, so they converge. All
 * writes of a transaction have the same time, so they win or lose against another
 * transaction together. They also travel in one message, after everything that
 * their node had seen before, so no node shows an effect without its causes.
 *
 *	txn	from a client
 *	log	between nodes: new versions, and acknowledgements (replication.h)
 *
 * Promises: total availability; nothing is aborted, and the nodes converge. A
 * reader that sees one write of a transaction sees all of its writes, or later
 * ones (read atomic). It also sees everything that this transaction had seen
 * (causal). In terms of --consistency-models, causal-cerone and
 * strong-session-read-committed hold. cursor-stability, update-atomic and
 * repeatable-read do not, because two transactions may replace the same version
 * (lost update), or each read a key that the other writes (write skew).
 *
 * Kills: with --data-dir, all of this holds whichever nodes are killed. Without
 * it, a killed node forgets its versions. If a node starts empty, or has had to
 * truncate its file, it delays its first transactions for up to two seconds while
 * it fetches the other nodes' versions. If it cannot reach them, its clients may
 * read older values, but its transactions are still read committed and read atomic. Its new
 * writes then win against older ones only if its wall clock is later than their times. That
 * may not hold if some clock is wrong or once ran ahead: after a clock has jumped forward,
 * the other nodes' hybrid clocks stay ahead until real time catches up.
 *
 * Costs: a transaction takes about 50 % more processor time than in the plain
 * node. That pays for the log of versions, whose order makes causes arrive before
 * their effects.
 *
 * Assumes: everything that a peer lacks fits into one message of NODE_LINE_MAX
 * bytes. If two nodes write without having seen each other's write, only their
 * wall clocks decide the order.
 *
 * Sources: Bailis et al., Highly Available Transactions: Virtues and
 * Limitations (VLDB 2013); Kulkarni et al., Logical Physical Clocks (OPODIS 2014).
 */
#include "clocks.h"
#include "replication.h"
#include "shapes.h"
#include "txn.h"

constexpr int ACK_MS = 300;
constexpr int PROBE_MS = 2000;
constexpr int INCARNATIONS = 1000000; /* how many incarnations of a node get different origins */

struct hat {
	struct replication replication; /* must come first */
	int64_t gossip_ms;              /* option */
	json_t *values;                 /* by txn_key() */
	struct hybrid clock;
};

/* ---- versions ----------------------------------------------------------------------- */

/* In JSON, as an entry of the replicated log: [key, value, time, origin]. Key and value are borrowed. */
struct version {
	const char *key;
	json_t *value;
	json_int_t time;
	json_int_t origin; /* identifies the node that wrote it, and that node's incarnation */
};

/* Returns false if `json` is not a valid version. */
static bool
version_unpack(json_t *json, struct version *v)
{
	if (json_unpack(json, "[s, o, I, I!]", &v->key, &v->value, &v->time, &v->origin) == -1)
		return false;
	return v->time > 0 && v->time < HYBRID_MAX && v->origin > 0;
}

static json_t *
version_pack(const struct version *v)
{
	return json_pack("[s, O, I, I]", v->key, v->value, v->time, v->origin);
}

/* No two transactions have both the same time and the same origin. */
static bool
is_later(const struct version *a, const struct version *b)
{
	if (a->time != b->time)
		return a->time > b->time;
	return a->origin > b->origin;
}

/* Takes a version from a peer, from the disk or from commit(). The last writer wins. */
static enum replication_outcome
apply(struct node *n, const struct replication_entry *entry)
{
	struct hat *hat = node_state(n);
	struct version version, current;
	json_t *newest;

	if (!version_unpack(entry->json, &version))
		return REPLICATION_INVALID;
	hybrid_hear(&hat->clock, version.time);
	newest = replication_newest(n, entry->json);
	if (newest != NULL && version_unpack(newest, &current) && !is_later(&version, &current))
		return REPLICATION_KNOWN;
	json_object_set(hat->values, version.key, version.value);
	return REPLICATION_NEW;
}

/* ---- clients ------------------------------------------------------------------------ */

/* Returns a number that no other node uses. It is kept short, because every version carries it. */
static json_int_t
own_origin(struct node *n)
{
	return replication_incarnation(n) % INCARNATIONS * node_count(n) + node_index(n) + 1;
}

/* Appends all writes of a transaction together. Returns NULL, or the body of an error reply if the store is full. */
static json_t *
commit(struct node *n, json_t *changes)
{
	struct hat *hat = node_state(n);
	struct version version = {.time = hybrid_tick(&hat->clock, node_wall_ms(n)), .origin = own_origin(n)};
	json_t *versions = json_array();

	json_object_foreach (changes, version.key, version.value)
		json_array_append_new(versions, version_pack(&version));
	return replication_try(n, versions);
}

static json_t *
perform(struct node *n, json_t *txn)
{
	struct hat *hat = node_state(n);
	json_auto_t *changes = json_object();
	json_auto_t *results = txn_try(hat->values, txn, changes);
	json_t *refusal = txn_reads_only(txn) ? NULL : commit(n, changes);

	return refusal != NULL ? refusal : txn_ok(json_incref(results));
}

/* A node that started empty first fetches its peers' versions, so that its clients can read them. */
static void
handle_txn(struct node *n, const struct message *m)
{
	json_t *txn = txn_unpack(n, m, TXN_WRITE);

	if (txn != NULL)
		replication_answer(n, m, perform, txn);
}

/* ---- the program -------------------------------------------------------------------- */

/* In the log, an entry replaces older ones with the same first element, which is the register's key. */
static const struct replication_program replicated = {.apply = apply, .key = 1};

static void
start(struct node *n)
{
	struct hat *hat = node_state(n);

	hat->values = json_object();
	hat->replication.pause_ms = hat->gossip_ms;
	hat->replication.ack_ms = ACK_MS;
	hat->replication.doubt_ms = ACK_MS;
	hat->replication.probe_ms = PROBE_MS;
	replication_start(n, &replicated);
	replication_star(n);
}

static void
stop(struct node *n)
{
	struct hat *hat = node_state(n);

	replication_stop(n);
	json_decref(hat->values);
}

static json_t *
describe_version(void *n, const char *key, json_t *value)
{
	struct version version = {.key = key, .value = value};
	json_auto_t *any_version = version_pack(&version);

	version_unpack(replication_newest(n, any_version), &version);
	return json_pack("{s:o, s:o, s:o}", "value", shape_brief(value), "time", shape_hybrid(version.time), "origin",
	    shape_digest((uint64_t)version.origin));
}

static json_t *
describe(struct node *n)
{
	const struct hat *hat = node_state(n);
	json_t *description = json_pack("{s:o}", "clock", shape_hybrid(hat->clock.time));

	shape_add_keys(description, "versions", hat->values, SHAPE_ROWS, describe_version, n);
	return replication_describe(n, description);
}

static const struct route routes[] = {{"txn", handle_txn}, REPLICATION_ROUTE, {}};

static const struct option_spec options[] = {
    {.name = "gossip-ms",
	.help = "the minimum time between two updates to the same node; longer means staler reads, fewer messages",
	.type = OPTION_INT,
	.offset = offsetof(struct hat, gossip_ms),
	.initial = 150,
	.min = 1,
	.max = 2000},
    {},
};

const struct program txn_rw_register_hat_program = {
    .name = "txn-rw-register-hat",
    .summary = "totally available transactions: read atomic, causal",
    .state_size = sizeof(struct hat),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("txn-rw-register-hat"),
    .repairs_short_file = durable_has_peers,
};
