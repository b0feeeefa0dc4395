/*
 * Strict serializable transactions over lists: immutable values under one small root.
 *
 * The keys are hashed to a few buckets. A full bucket passes new keys on to buckets below
 * it, so the buckets form a tree. A segment has the buckets that one transaction has
 * changed, and those above them. It is stored in the service seq-kv under a new name, and
 * never changes. The root and each full bucket say which segments have the buckets below
 * them. The root is the only value that changes, and it is in lin-kv. A transaction reads
 * the root and the segments that it needs, and runs on them. If it appends, it writes a
 * segment, and then replaces the root by compare-and-set. If another transaction was
 * faster, it begins again.
 *
 * Why it works: a root stands for one state of the whole database, because a name always
 * means the same segment. A compare-and-set succeeds only if the root is still the one
 * that the transaction has read. So the roots form one chain, and that is the serial
 * order. A transaction takes effect when it replaces the root, or when it reads the root
 * if it appends nothing. Both happen between its request and its reply. An attempt that
 * loses leaves no trace, because no root names its segment. Neither seq-kv nor the cache
 * can have an outdated segment. They can only lack one, and then the node asks again.
 *
 * Messages:
 *	txn {txn}    client to node; the reply is txn_ok {txn}
 *	read, cas    node to lin-kv, for the root
 *	read, write  node to seq-kv, for a segment
 *
 * Promises: strict serializability, even if nodes are killed. Nodes never talk to each
 * other, so partitions between them do not matter. After error 11 the transaction has
 * not happened and never will. After error 0 it may have happened, or may still happen.
 *
 * Assumes: the services answer within TIMEOUT_MS, and get no request twice; a segment
 * fits into a message. No segment is ever deleted, so seq-kv grows with each attempt.
 *
 * All transactions that append compete for the root, even at the same node, so at most
 * one of them commits every two round trips. txn-list-append-datomic.c commits all
 * waiting transactions of a node together, and keeps recent appends in the root itself.
 *
 * Sources: Kung and Robinson, On Optimistic Methods for Concurrency Control (TODS 1981);
 * Hickey, The Architecture of Datomic (InfoQ 2012).
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "node.h"

#define ROOT_SERVICE    "lin-kv"
#define SEGMENT_SERVICE "seq-kv"
constexpr int BUCKETS = 16;    /* below the root, and below each full bucket */
constexpr int BUCKET_KEYS = 4; /* a bucket with this many lists is full */
constexpr int TIMEOUT_MS = 1000;
constexpr int GIVE_UP_MS = 2500; /* the last request times out before the client's deadline */
constexpr int CACHE_MAX = 256;   /* segments */

struct store {
	uint64_t incarnation; /* random bits */
	json_int_t named;     /* the number of segments that this incarnation has named */
	json_t *cache;        /* segments, by name */
};

struct bucket {
	char name[32]; /* "b0" to "b15" below the root; "b3.0" to "b3.15" below "b3" */
	unsigned rest; /* what is left of a key's hash, to choose the buckets further down */
};

/* A transaction owns its JSON values. It waits for one reply at a time. */
struct transaction {
	struct request *request;
	int64_t began_ms;
	json_t *txn;      /* the client's operations */
	json_t *results;  /* the same operations, with what they have read */
	json_t *root;     /* as it was read: from each bucket to the name of its segment */
	json_t *new_root; /* the root that should replace it */
	json_t *segments; /* those that it has needed so far, by name */
	json_t *wanted;   /* the name of the segment that it is reading */
};

static void load_segments(struct node *, struct transaction *);
static void begin_attempt(struct node *, struct transaction *);

/* ---- operations --------------------------------------------------------------- */

/* A transaction is an array of operations, and each is ["r", key, null] or ["append", key, element]. */
static bool
is_transaction(json_t *txn)
{
	json_t *operation, *key, *value;
	const char *f;
	size_t i;

	json_array_foreach (txn, i, operation)
		if (json_unpack(operation, "[s, o, o!]", &f, &key, &value) != 0 ||
		    (strcmp(f, "r") != 0 && strcmp(f, "append") != 0))
			return false;
	return json_is_array(txn);
}

static bool
is_append(json_t *operation)
{
	return strcmp(json_string_value(json_array_get(operation, 0)), "append") == 0;
}

/* Returns the JSON text of an operation's key, which the caller frees. */
static char *
key_of(json_t *operation)
{
	return json_dumps(json_array_get(operation, 1), JSON_ENCODE_ANY | JSON_SORT_KEYS);
}

/* Performs one operation on `lists`, and returns it (a new reference) with the list that it has read. */
static json_t *
perform(json_t *lists, json_t *operation)
{
	char *key = key_of(operation);
	json_t *list = json_object_get(lists, key), *result = json_copy(operation);

	if (is_append(operation)) {
		list = list != NULL ? json_copy(list) : json_array(); /* an earlier read may share the old list */
		json_array_append(list, json_array_get(operation, 2));
		json_object_set_new(lists, key, list);
	} else {
		json_array_set(result, 2, list != NULL ? list : json_null());
	}
	free(key);
	return result;
}

static struct bucket
bucket_of(json_t *operation)
{
	char *key = key_of(operation);
	struct bucket bucket;
	unsigned hash = 0;

	for (const char *c = key; *c != '\0'; c++)
		hash = 31 * hash + (unsigned char)*c;
	snprintf(bucket.name, sizeof(bucket.name), "b%u", hash % BUCKETS);
	bucket.rest = hash / BUCKETS;
	free(key);
	return bucket;
}

/* Returns the next bucket on a key's way down. */
static struct bucket
bucket_below(struct bucket bucket)
{
	const size_t length = strlen(bucket.name);

	snprintf(bucket.name + length, sizeof(bucket.name) - length, ".%u", bucket.rest % BUCKETS);
	bucket.rest /= BUCKETS;
	return bucket;
}

/* A key belongs to the first bucket on its way that has the key, or has room, or uses up its hash. */
static bool
is_home(json_t *lists, struct bucket bucket, json_t *operation)
{
	char *key = key_of(operation);
	const bool has_key = json_object_get(lists, key) != NULL;

	free(key);
	return has_key || json_object_size(lists) < BUCKET_KEYS || bucket.rest == 0;
}

/* ---- requests to the services ------------------------------------------------- */

static void
free_transaction(void *arg)
{
	struct transaction *t = arg;

	json_decref(t->txn);
	json_decref(t->results);
	json_decref(t->root);
	json_decref(t->new_root);
	json_decref(t->segments);
	json_decref(t->wanted);
	free(t);
}

static void
succeed(struct transaction *t)
{
	request_reply(t->request, json_pack("{s:s, s:O}", "type", "txn_ok", "txn", t->results));
	free_transaction(t);
}

static void
fail(struct transaction *t, enum error code, const char *text)
{
	request_error(t->request, code, "%s", text);
	free_transaction(t);
}

/* Steals `body`. The transaction goes on in `on_reply`, so the caller must not use it any more. */
static void
ask(struct node *n, struct transaction *t, const char *service, json_t *body, reply_fn *on_reply)
{
	/* The error is definite, since a transaction asks for nothing after a commit that may have happened. */
	if (node_now_ms(n) - t->began_ms > GIVE_UP_MS) {
		json_decref(body);
		fail(t, ERROR_TEMPORARILY_UNAVAILABLE, "the transaction took too long");
		return;
	}
	node_rpc(n, service, body, TIMEOUT_MS, on_reply, t, free_transaction);
}

/* Returns the object that a read has found (a new reference), or NULL if it has failed. A missing key is empty. */
static json_t *
found_by(const struct message *reply)
{
	json_t *value = reply != NULL ? json_object_get(reply->body, "value") : NULL;

	if (message_error(reply) == ERROR_KEY_DOES_NOT_EXIST)
		return json_object();
	return json_is_object(value) ? json_incref(value) : NULL;
}

/* ---- segments ----------------------------------------------------------------- */

/* Returns a name for a segment (a new reference). */
static json_t *
new_name(struct node *n)
{
	struct store *s = node_state(n);

	return json_sprintf("%016" PRIx64 "-%lld", s->incarnation, ++s->named);
}

/* A full cache is emptied. */
static void
remember(struct store *s, json_t *name, json_t *segment)
{
	if (json_object_size(s->cache) >= CACHE_MAX)
		json_object_clear(s->cache);
	json_object_set(s->cache, json_string_value(name), segment);
}

/* Returns a bucket (borrowed) that the root or a full bucket names, or NULL if it is empty or not loaded. */
static json_t *
stored_lists(const struct transaction *t, json_t *above, struct bucket bucket)
{
	const char *name = json_string_value(json_object_get(above, bucket.name));

	return name != NULL ? json_object_get(json_object_get(t->segments, name), bucket.name) : NULL;
}

/* Takes the segments on an operation's way from the cache. Returns the name of one that is not there, or NULL. */
static json_t *
missing_segment(const struct store *s, struct transaction *t, json_t *operation)
{
	json_t *above = t->root;

	for (struct bucket bucket = bucket_of(operation);; bucket = bucket_below(bucket)) {
		const char *name = json_string_value(json_object_get(above, bucket.name));

		if (name != NULL && json_object_get(t->segments, name) == NULL) {
			if (json_object_get(s->cache, name) == NULL)
				return json_object_get(above, bucket.name);
			json_object_set(t->segments, name, json_object_get(s->cache, name));
		}
		above = stored_lists(t, above, bucket);
		if (is_home(above, bucket, operation))
			return NULL;
	}
}

/* ---- an attempt, from its last step to its first ------------------------------ */

static void
on_committed(struct node *n, const struct message *reply, void *arg)
{
	struct transaction *t = arg;

	if (message_error(reply) == -1)
		succeed(t);
	else if (message_error(reply) == ERROR_PRECONDITION_FAILED)
		begin_attempt(n, t);
	else
		fail(t, ERROR_TIMEOUT, "the transaction may or may not have happened");
}

static void
commit(struct node *n, struct transaction *t)
{
	json_t *body = json_pack("{s:s, s:s, s:O, s:O, s:b}", "type", "cas", "key", "root", "from", t->root, "to",
	    t->new_root, "create_if_not_exists", true);

	ask(n, t, ROOT_SERVICE, body, on_committed);
}

/* The root may only name a segment that is stored. */
static void
on_segment_written(struct node *n, const struct message *reply, void *arg)
{
	struct transaction *t = arg;

	if (message_error(reply) == -1)
		commit(n, t);
	else
		fail(t, ERROR_TEMPORARILY_UNAVAILABLE, "the segment could not be written");
}

static void
write_segment(struct node *n, struct transaction *t, json_t *name, json_t *segment)
{
	json_t *body = json_pack("{s:s, s:O, s:O}", "type", "write", "key", name, "value", segment);

	remember(node_state(n), name, segment);
	ask(n, t, SEGMENT_SERVICE, body, on_segment_written);
}

/* Returns the bucket that has an operation's list. An append first copies each bucket on the way into the new segment.
 */
static json_t *
find_lists(struct transaction *t, json_t *operation, json_t *name, json_t *segment)
{
	json_t *above = t->new_root;

	for (struct bucket bucket = bucket_of(operation);; bucket = bucket_below(bucket)) {
		json_t *lists = json_object_get(segment, bucket.name);

		if (lists == NULL)
			lists = stored_lists(t, above, bucket);
		if (is_append(operation)) {
			lists = lists != NULL ? json_copy(lists) : json_object();
			json_object_set_new(segment, bucket.name, lists);
			json_object_set(above, bucket.name, name);
		}
		if (is_home(lists, bucket, operation))
			return lists;
		above = lists;
	}
}

/* Performs the operations. If there is an append among them, the result is a new segment and a new root. */
static void
run(struct node *n, struct transaction *t)
{
	json_auto_t *segment = json_object(), *name = new_name(n);
	json_t *operation;
	size_t i;

	json_decref(t->results);
	t->results = json_array();
	json_decref(t->new_root);
	t->new_root = json_copy(t->root);
	json_array_foreach (t->txn, i, operation)
		json_array_append_new(t->results, perform(find_lists(t, operation, name, segment), operation));
	if (json_object_size(segment) == 0)
		succeed(t);
	else
		write_segment(n, t, name, segment);
}

static void
on_segment_read(struct node *n, const struct message *reply, void *arg)
{
	struct transaction *t = arg;
	json_auto_t *segment = found_by(reply);

	if (segment == NULL) {
		fail(t, ERROR_TEMPORARILY_UNAVAILABLE, "a segment could not be read");
		return;
	}
	/* A segment that the root names does exist. If it has not arrived yet, it is read again. */
	if (message_error(reply) != ERROR_KEY_DOES_NOT_EXIST)
		remember(node_state(n), t->wanted, segment);
	load_segments(n, t);
}

/* Reads the first segment that the transaction lacks, or runs the transaction if it lacks none. */
static void
load_segments(struct node *n, struct transaction *t)
{
	const struct store *s = node_state(n);
	json_t *operation;
	size_t i;

	json_array_foreach (t->txn, i, operation) {
		json_t *name = missing_segment(s, t, operation);

		if (name != NULL) {
			json_decref(t->wanted);
			t->wanted = json_incref(name);
			ask(n, t, SEGMENT_SERVICE, json_pack("{s:s, s:O}", "type", "read", "key", name),
			    on_segment_read);
			return;
		}
	}
	run(n, t);
}

static void
on_root_read(struct node *n, const struct message *reply, void *arg)
{
	struct transaction *t = arg;

	json_decref(t->root);
	t->root = found_by(reply);
	if (t->root == NULL)
		fail(t, ERROR_TEMPORARILY_UNAVAILABLE, "the root could not be read");
	else
		load_segments(n, t);
}

static void
begin_attempt(struct node *n, struct transaction *t)
{
	ask(n, t, ROOT_SERVICE, json_pack("{s:s, s:s}", "type", "read", "key", "root"), on_root_read);
}

static void
handle_txn(struct node *n, const struct message *m)
{
	json_t *txn = json_object_get(m->body, "txn");
	struct transaction *t;

	if (!is_transaction(txn)) {
		node_error(n, m, ERROR_MALFORMED_REQUEST, "txn must be an array of [\"r\" or \"append\", key, value]");
		return;
	}
	t = calloc(1, sizeof(*t));
	if (t == NULL) {
		node_error(n, m, ERROR_TEMPORARILY_UNAVAILABLE, "out of memory");
		return;
	}
	t->request = node_defer(n, m);
	t->began_ms = node_now_ms(n);
	t->txn = json_incref(txn);
	t->segments = json_object();
	begin_attempt(n, t);
}

/* ---- the program -------------------------------------------------------------- */

static void
start(struct node *n)
{
	struct store *s = node_state(n);

	s->incarnation = node_random(n, 0);
	s->cache = node_keep(n, json_object());
}

/* Describes the state for the report of a simulated run. */
static json_t *
describe(struct node *n)
{
	const struct store *s = node_state(n);

	return json_pack("{s:I, s:I}", "named", s->named, "cached", (json_int_t)json_object_size(s->cache));
}

static const struct route routes[] = {
    {"txn", handle_txn},
    {},
};

const struct program txn_list_append_plain_program = {
    .name = "txn-list-append-plain",
    .summary = "strict serializable transactions over lists: immutable segments under one root",
    .state_size = sizeof(struct store),
    .start = start,
    .routes = routes,
    .describe = describe,
    .about = NODE_CATALOGUE("txn-list-append-plain"),
};
