/* Transactions over lists, with a root in lin-kv, segments in seq-kv, and a cache. A conflict is tried again. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "node.h"

#define ROOT_SERVICE    "lin-kv"
#define SEGMENT_SERVICE "seq-kv"
constexpr int BUCKETS = 16;
constexpr int TIMEOUT_MS = 1000;
constexpr int GIVE_UP_MS = 2500; /* the last request times out before the client's deadline */
constexpr int CACHE_MAX = 256;   /* segments */

struct store {
	uint64_t incarnation; /* random bits */
	json_int_t named;     /* the number of segments that this incarnation has named */
	json_t *cache;        /* segments, by name */
};

struct bucket {
	char name[12]; /* "b0" to "b15" */
};

/* A transaction owns its JSON values. It waits for one reply at a time. */
struct transaction {
	struct request *request;
	int64_t began_ms;
	json_t *txn;      /* the client's operations */
	json_t *results;  /* the same operations, with what they have read */
	json_t *root;     /* as it was read: from each bucket to the name of its segment */
	json_t *new_root; /* the root that should replace it */
	json_t *wanted;   /* the name of the segment that it is reading */
};

static void load_segments(struct node *, struct transaction *);
static void begin_attempt(struct node *, struct transaction *);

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
	free(key);
	return bucket;
}

static void
free_transaction(void *arg)
{
	struct transaction *t = arg;

	json_decref(t->txn);
	json_decref(t->results);
	json_decref(t->root);
	json_decref(t->new_root);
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

/* Returns a name for a segment (a new reference). */
static json_t *
new_name(struct node *n)
{
	struct store *s = node_state(n);

	return json_sprintf("%016" PRIx64 "-%lld", s->incarnation, ++s->named);
}

/* A full cache is emptied. A transaction that still needs one of its segments reads it again. */
static void
remember(struct store *s, json_t *name, json_t *segment)
{
	if (json_object_size(s->cache) >= CACHE_MAX)
		json_object_clear(s->cache);
	json_object_set(s->cache, json_string_value(name), segment);
}

/* Returns the lists of a bucket as of the transaction's root (borrowed), or NULL if it has none. */
static json_t *
stored_lists(const struct store *s, const struct transaction *t, struct bucket bucket)
{
	const char *name = json_string_value(json_object_get(t->root, bucket.name));

	return name != NULL ? json_object_get(json_object_get(s->cache, name), bucket.name) : NULL;
}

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
write_segment(struct node *n, struct transaction *t, json_t *segment)
{
	json_auto_t *name = new_name(n);
	json_t *lists, *body;
	const char *bucket;

	remember(node_state(n), name, segment);
	json_decref(t->new_root);
	t->new_root = json_copy(t->root);
	json_object_foreach (segment, bucket, lists)
		json_object_set(t->new_root, bucket, name);
	body = json_pack("{s:s, s:O, s:O}", "type", "write", "key", name, "value", segment);
	ask(n, t, SEGMENT_SERVICE, body, on_segment_written);
}

/* Performs the operations. An append changes a copy of its bucket, and these copies are the new segment. */
static void
run(struct node *n, struct transaction *t)
{
	json_auto_t *segment = json_object();
	json_t *operation;
	size_t i;

	json_decref(t->results);
	t->results = json_array();
	json_array_foreach (t->txn, i, operation) {
		struct bucket bucket = bucket_of(operation);
		json_t *lists = json_object_get(segment, bucket.name);

		if (lists == NULL)
			lists = stored_lists(node_state(n), t, bucket);
		if (is_append(operation)) {
			lists = lists != NULL ? json_copy(lists) : json_object();
			json_object_set_new(segment, bucket.name, lists);
		}
		json_array_append_new(t->results, perform(lists, operation));
	}
	if (json_object_size(segment) == 0)
		succeed(t);
	else
		write_segment(n, t, segment);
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
		struct bucket bucket = bucket_of(operation);
		json_t *name = json_object_get(t->root, bucket.name);

		if (json_is_string(name) && json_object_get(s->cache, json_string_value(name)) == NULL) {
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
	begin_attempt(n, t);
}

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
    .state_size = sizeof(struct store),
    .start = start,
    .routes = routes,
    .describe = describe,
};
