/*
 * Transactions over lists as in Datomic: a database is a value that never changes,
 * and one place, the root, says which value is the current one. Both are in
 * Maelstrom's lin-kv service.
 *
 * A node runs all waiting transactions on the latest database that it knows, and then
 * replaces the root by compare-and-set. If another node was faster, it runs them
 * again on the new root. Transactions that only read need no new root, but must read
 * the current one.
 *
 * Why it works: a compare-and-set succeeds only if the database is still the one that
 * the transactions have read. So the roots form one chain, and that is the serial order.
 * An attempt that loses leaves no trace, because no root names what it has written.
 *
 * Writing the whole database each time would cost too much. So the root holds the
 * recent appends, and names a segment with all earlier ones. Once the root has more
 * than --recent appends, a node first writes a new segment. Keys are hashed to
 * buckets, and a segment has only the buckets that have changed; for the others it
 * names an older segment. Segments never change, so a node may keep them in memory
 * for as long as it likes.
 *
 *	txn			from a client
 *	read, write, cas	to the service
 *
 * Promises: strict serializability: transactions take effect one after the other,
 * when the root is replaced or read. Nodes never talk to each other, so partitions
 * between them do not matter. No request is answered while the service is silent.
 * After error 11 the transaction has not happened and never will. After error 0 its
 * outcome is unknown.
 *
 * Assumes: no two running nodes have the same id. A node may be killed and restarted.
 *
 * Sources: Hickey, The Architecture of Datomic (InfoQ 2012); Maelstrom's guide,
 * chapter 5; Kung and Robinson, On Optimistic Methods for Concurrency Control.
 */
#include <sys/param.h>

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "fnv.h"
#include "kv_cell.h"
#include "shapes.h"
#include "task.h"
#include "txn.h"
#include "work_queue.h"

constexpr int BUCKETS = 256;
constexpr int SEGMENTS_MAX = 512; /* if there are more in memory, all are forgotten before the next batch */

/* The current database. In JSON: [segment, recent]. The members are borrowed, and NULL in an empty database. */
struct root {
	json_t *segment; /* the name of the newest one, or null */
	json_t *recent;  /* the appends since that segment, as one transaction */
};

/* In JSON: [directory, buckets]. The members are borrowed, and NULL in an empty segment. */
struct segment {
	json_t *directory; /* of all buckets: {bucket: the name of the segment that has it, ...} */
	json_t *buckets;   /* those that were new with this segment: {bucket: {key: list, ...}, ...} */
};

struct bucket {
	char name[12]; /* a decimal number */
};

struct datomic {
	int64_t recent_max; /* option */
	struct kv_cell root;
	json_t *segments; /* those that we have seen, in JSON, by name */
	struct work_queue queue;
};

static json_t *copy_recent(const struct datomic *);
static bool run_batch(struct node *, struct batch *, json_t *recent);
static json_t *save_database(struct node *, const struct batch *, json_t *recent);

/* ---- the loop: run the transactions, save the database, compare-and-set the root --- */

/*
 * One turn of the loop, for all transactions that wait. They take effect when the root is replaced. If another node was
 * faster, kv_cell_change() reads that node's root. The transactions then stay in the queue, which tries them again.
 */
static int
transact(struct node *n, struct batch *batch)
{
	struct datomic *d = node_state(n);
	json_auto_t *recent = copy_recent(d);
	json_t *root;
	int outcome;

	batch_try(batch);
	if (!run_batch(n, batch, recent))
		return TASK_CANCELLED;
	if ((root = save_database(n, batch, recent)) == NULL)
		return TASK_CANCELLED;
	outcome = kv_cell_change(n, &d->root, root);
	return outcome == TASK_OK ? batch_done(n, batch) : outcome;
}

/* Transactions that only read need no loop. They take effect when the service answers the read of the root. */
static int
query(struct node *n, struct batch *batch)
{
	struct datomic *d = node_state(n);
	json_auto_t *recent = NULL;

	if (kv_cell_read(n, &d->root) == TASK_CANCELLED)
		return TASK_CANCELLED;
	recent = copy_recent(d);
	if (!run_batch(n, batch, recent))
		return TASK_CANCELLED;
	return batch_done(n, batch);
}

/* ---- the root and the buckets ------------------------------------------------------ */

/* Returns the root as this node has last seen it. */
static struct root
known_root(const struct datomic *d)
{
	json_t *json = kv_cell_value(&d->root);

	return (struct root){.segment = json_array_get(json, 0), .recent = json_array_get(json, 1)};
}

static struct bucket
bucket_of(const struct node *n, const char *key)
{
	uint64_t number = fnv_text(FNV_BASIS, key) % node_limit(n, "buckets", BUCKETS, 1);
	struct bucket bucket;

	snprintf(bucket.name, sizeof(bucket.name), "%d", (int)number);
	return bucket;
}

/* ---- segments ----------------------------------------------------------------------- */

/* The functions of this part wait for the service. They return false if the task is cancelled. */

static bool
write_segment(struct node *n, json_t *name, struct segment segment)
{
	struct datomic *d = node_state(n);
	json_auto_t *json = json_pack("[O, O]", segment.directory, segment.buckets);
	struct kv_question write = {.service = LIN_KV, .key = name, .write = json};
	json_t *nothing;
	int outcome = task_kv_insist(n, &write, KV_CELL_PATIENCE_MS, &nothing);

	if (outcome == KV_OK)
		json_object_set(d->segments, json_string_value(name), json);
	return outcome != TASK_CANCELLED;
}

/* Reads a segment from the service into memory. */
static bool
read_segment(struct node *n, json_t *name)
{
	struct datomic *d = node_state(n);
	struct kv_question read = {.service = LIN_KV, .key = name};
	json_auto_t *json = NULL;
	int outcome = task_kv_insist(n, &read, KV_CELL_PATIENCE_MS, &json);

	if (outcome == KV_OK)
		json_object_set(d->segments, json_string_value(name), json);
	return outcome != TASK_CANCELLED;
}

/* Finds a segment, in memory if it is there. It is valid until the next batch. What has no name is empty. */
static bool
get_segment(struct node *n, json_t *name, struct segment *segment)
{
	const struct datomic *d = node_state(n);
	json_t *json;

	if (json_is_string(name) && json_object_get(d->segments, json_string_value(name)) == NULL) {
		if (!read_segment(n, name))
			return false;
	}
	json = json_object_get(d->segments, json_string_value(name));
	*segment = (struct segment){.directory = json_array_get(json, 0), .buckets = json_array_get(json, 1)};
	return true;
}

/* Adds all lists of a bucket to `lists`, as they were before the recent appends. */
static bool
load_bucket(struct node *n, struct bucket bucket, json_t *lists)
{
	struct root root = known_root(node_state(n));
	struct segment newest, holder;

	if (!get_segment(n, root.segment, &newest))
		return false;
	if (!get_segment(n, json_object_get(newest.directory, bucket.name), &holder))
		return false;
	json_object_update(lists, json_object_get(holder.buckets, bucket.name));
	return true;
}

/* Loads the buckets of all keys that a transaction reads, or appends to: `f` says which. */
static bool
load_buckets(struct node *n, json_t *txn, enum txn_f f, json_t *lists)
{
	for (size_t i = 0; i < json_array_size(txn); i++) {
		struct txn_op op = txn_op(txn, i);
		struct bucket bucket;
		char *key;

		if (op.f != f)
			continue;
		key = txn_key(op.key);
		bucket = bucket_of(n, key);
		free(key);
		if (!load_bucket(n, bucket, lists))
			return false;
	}
	return true;
}

/* Writes the segment that follows the root's: it has the buckets that these appends change. */
static bool
write_next_segment(struct node *n, json_t *name, json_t *appends)
{
	struct root root = known_root(node_state(n));
	json_auto_t *lists = json_object();
	json_auto_t *directory = json_object();
	json_auto_t *buckets = json_object();
	struct segment previous;
	const char *key;
	json_t *list;

	if (!load_buckets(n, appends, TXN_APPEND, lists))
		return false;
	if (!get_segment(n, root.segment, &previous))
		return false;
	json_decref(txn_run(lists, appends));
	json_object_update(directory, previous.directory);
	json_object_foreach (lists, key, list) {
		struct bucket bucket = bucket_of(n, key);

		if (json_object_get(buckets, bucket.name) == NULL)
			json_object_set_new(buckets, bucket.name, json_object());
		json_object_set(json_object_get(buckets, bucket.name), key, list);
		json_object_set(directory, bucket.name, name);
	}
	return write_segment(n, name, (struct segment){.directory = directory, .buckets = buckets});
}

/* ---- batches ------------------------------------------------------------------------ */

static json_t *
txn_of(const struct work *work)
{
	return json_object_get(work->body, "txn");
}

static bool
only_reads(const struct batch *batch)
{
	for (size_t i = 0; i < batch->count; i++)
		if (!txn_reads_only(txn_of(batch->works[i])))
			return false;
	return true;
}

/* Returns a copy of the root's recent appends. It is empty if the service holds something else there. */
static json_t *
copy_recent(const struct datomic *d)
{
	struct root root = known_root(d);

	return txn_is_valid(root.recent, TXN_APPEND) ? json_copy(root.recent) : json_array();
}

/*
 * Performs a batch on the database as we know it, and leaves the outcome of each transaction in its result. Only lists
 * that are read must be loaded: the others are incomplete here, but nobody sees them. Returns false if the task is
 * cancelled.
 */
static bool
run_batch(struct node *n, struct batch *batch, json_t *recent)
{
	json_auto_t *lists = json_object();

	for (size_t i = 0; i < batch->count; i++)
		if (!load_buckets(n, txn_of(batch->works[i]), TXN_READ, lists))
			return false;
	json_decref(txn_run(lists, recent));
	for (size_t i = 0; i < batch->count; i++) {
		struct work *work = batch->works[i];

		json_decref(work->result); /* of an earlier attempt */
		work->result = txn_run(lists, txn_of(work));
	}
	return true;
}

static void
add_appends(json_t *recent, json_t *txn)
{
	for (size_t i = 0; i < json_array_size(txn); i++)
		if (txn_op(txn, i).f == TXN_APPEND)
			json_array_append(recent, json_array_get(txn, i));
}

/*
 * Returns the root of the database after a batch, as a new reference, or NULL if the task is cancelled. Adds the
 * batch's appends to `recent`. If these are too many for the root, it first writes them as a new segment.
 */
static json_t *
save_database(struct node *n, const struct batch *batch, json_t *recent)
{
	const struct datomic *d = node_state(n);
	json_auto_t *name = NULL;

	for (size_t i = 0; i < batch->count; i++)
		add_appends(recent, txn_of(batch->works[i]));
	if (json_array_size(recent) <= (size_t)d->recent_max)
		return json_pack("[O?, O]", known_root(d).segment, recent);
	name = json_sprintf("%016" PRIx64, node_random(n, 0));
	return write_next_segment(n, name, recent) ? json_pack("[O, []]", name) : NULL;
}

static int64_t
last_deadline(const struct batch *batch)
{
	int64_t last_ms = 0;

	for (size_t i = 0; i < batch->count; i++)
		last_ms = MAX(last_ms, request_latest_deadline(batch->works[i]->request));
	return last_ms;
}

/* Tries once to perform the transactions that wait, but only until the last of their clients has got an error. */
static int
perform(struct node *n, void *arg, struct batch *batch)
{
	struct datomic *d = arg;
	int outcome;

	if (json_object_size(d->segments) > node_limit(n, "segments", SEGMENTS_MAX, 4))
		json_object_clear(d->segments);
	task_limit(n, last_deadline(batch));
	outcome = only_reads(batch) ? query(n, batch) : transact(n, batch);
	if (outcome == TASK_CANCELLED && request_closed(batch->works[0]->request))
		return ERROR_TIMEOUT; /* the queue goes on with later clients */
	return outcome;
}

static json_t *
answer(struct node *, struct work *work)
{
	return txn_ok(json_incref(work->result));
}

static void
handle_txn(struct node *n, const struct message *m)
{
	struct datomic *d = node_state(n);

	if (txn_unpack(n, m, TXN_APPEND) != NULL)
		work_queue_add(n, &d->queue, work_new(n, m, answer));
}

/* ---- the program -------------------------------------------------------------------------- */

static void
start(struct node *n)
{
	struct datomic *d = node_state(n);

	kv_cell_init(&d->root, LIN_KV, json_string("root"));
	d->segments = json_object();
	work_queue_init(&d->queue, perform, d);
}

static void
stop(struct node *n)
{
	struct datomic *d = node_state(n);

	work_queue_free(&d->queue);
	kv_cell_free(&d->root);
	json_decref(d->segments);
}

static json_t *
describe(struct node *n)
{
	const struct datomic *d = node_state(n);
	struct root root = known_root(d);
	json_t *description = json_object();

	json_object_set_new(description, "role", json_string(d->queue.busy ? "transacting" : "idle"));
	json_object_set_new(description, "waiting", json_integer((json_int_t)d->queue.waiting.count));
	json_object_set_new(description, "races_lost", json_integer(d->root.races));
	json_object_set_new(description, "cached_segments", json_integer((json_int_t)json_object_size(d->segments)));
	json_object_set_new(description, "root_segment", shape_brief(root.segment));
	return shape_add_set(description, "recent", root.recent);
}

static const struct route routes[] = {
    {"txn", handle_txn},
    {},
};

static const struct option_spec options[] = {
    {.name = "recent",
	.help = "appends kept in the root before they go into a map: fewer writes, a larger root",
	.type = OPTION_INT,
	.offset = offsetof(struct datomic, recent_max),
	.initial = 64,
	.min = 0,
	.max = 4096},
    {},
};

const struct program txn_list_append_datomic_program = {
    .name = "txn-list-append-datomic",
    .summary = "strict serializable transactions over lists: immutable values and one root in lin-kv",
    .state_size = sizeof(struct datomic),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("txn-list-append-datomic"),
};
