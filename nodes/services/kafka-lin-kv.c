/*
 * Kafka's logs on Maelstrom's lin-kv service. Each log has a root there: [start,
 * [messages from offset `start` on]]. A node appends by replacing the root with
 * compare-and-set. When the root holds CHUNK messages, they are first written
 * under a key of their own, and the new root begins after them. A chunk never
 * changes, so any node may write it, even more than once. The committed offsets of
 * all keys are one value, so a commit takes one request, but that request grows
 * with the number of keys.
 *
 * Why it works: the service puts all changes of a root in one order, and a node's
 * compare-and-set succeeds only if it knew the whole log. So no two messages get
 * the same offset. A chunk is written before any root points past it, so whoever
 * has a root finds all earlier messages. Nodes never talk to each other: clients
 * request send, poll, commit_offsets and list_committed_offsets, and the service
 * gets read, write and cas.
 *
 * Every node has a copy of the logs that it is asked about. Requests that it
 * cannot answer from the copy wait in queues, one for each log and one for the
 * committed offsets. All requests that wait together share one call to the
 * service.
 *
 * Promises: linearizability for each key. An acknowledged message keeps its offset
 * for ever. A poll has no gaps, and if it finds nothing at an offset, nothing was
 * acknowledged there before the poll began. Committed offsets never decrease.
 * While the service is silent, nodes answer only polls for messages that they
 * know.
 *
 * Assumes: no two running nodes have the same id. A node may be killed and
 * restarted.
 *
 * Sources: Kreps, Narkhede and Rao, Kafka: a Distributed Messaging System for
 * Log Processing (NetDB 2011); Maelstrom, doc/05-datomic, for the root.
 */
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "kv_cell.h"
#include "memory.h"
#include "partition_log.h"
#include "task.h"
#include "work_queue.h"

constexpr int CHUNK = 32; /* messages; of any size that is accepted, they fit into a line */

/* The end of a log. In JSON: [start, messages]. */
struct root {
	json_int_t start; /* the offset of its first message; all earlier ones are in chunks */
	json_t *messages; /* borrowed; NULL has none */
};

/* A key, as this node knows it. */
struct topic {
	struct topic *next;
	struct partition_log *log; /* our copy */
	struct kv_cell root;
	struct work_queue queue; /* sends and polls */
};

struct kafka {
	struct partition_logs logs;
	struct topic *topics;
	struct kv_cell committed;  /* {key: offset} */
	struct work_queue commits; /* and questions about them */
};

static bool any_has_type(const struct batch *, const char *type);
static json_t *next_root(struct node *, const struct topic *, struct batch *);
static int catch_up(struct node *, struct topic *);
static void finish_requests(struct node *, struct batch *, bool has_swapped);

/* ---- the loop: append to the root, and compare-and-set ----------------------------- */

/*
 * One turn of the loop, for all sends and polls that wait for a log. A send whose compare-and-set has lost stays in the
 * queue, which calls this function again. Polls need only a root from after they were asked, and even a lost
 * compare-and-set brings one.
 */
static int
perform_sends_and_polls(struct node *n, void *arg, struct batch *batch)
{
	struct topic *t = arg;
	json_t *root;
	int outcome;

	if (any_has_type(batch, "send")) {
		batch_try(batch);
		if ((root = next_root(n, t, batch)) == NULL)
			return TASK_CANCELLED;
		outcome = kv_cell_change(n, &t->root, root); /* compare-and-set; if it loses, read the winner's root */
	} else {
		outcome = kv_cell_read(n, &t->root);
	}
	if (outcome == TASK_CANCELLED || catch_up(n, t) == TASK_CANCELLED)
		return TASK_CANCELLED;
	finish_requests(n, batch, outcome == TASK_OK);
	return outcome;
}

/* ---- batches ----------------------------------------------------------------------- */

static bool
has_type(const struct work *work, const char *type)
{
	return strcmp(json_string_value(json_object_get(work->body, "type")), type) == 0;
}

static bool
any_has_type(const struct batch *batch, const char *type)
{
	for (size_t i = 0; i < batch->count; i++)
		if (has_type(batch->works[i], type))
			return true;
	return false;
}

/* ---- roots and chunks --------------------------------------------------------------- */

static json_int_t
chunk_size(const struct node *n)
{
	return (json_int_t)node_limit(n, "chunk", CHUNK, 4);
}

/* Returns the root as this node has last seen it. That of a log which does not exist yet is empty. */
static struct root
known_root(const struct topic *t)
{
	json_t *json = kv_cell_value(&t->root);

	return (struct root){.start = json_integer_value(json_array_get(json, 0)), .messages = json_array_get(json, 1)};
}

static json_t *
chunk_key(const struct topic *t, json_int_t start)
{
	return json_pack("[s, s, I]", "chunk", t->log->key, start);
}

/* This and the next function return what task_kv_insist() does. */
static int
write_chunk(struct node *n, const struct topic *t, json_int_t start, json_t *messages)
{
	json_auto_t *key = chunk_key(t, start);
	struct kv_question write = {.service = LIN_KV, .key = key, .write = messages};
	json_t *nothing;

	return task_kv_insist(n, &write, KV_CELL_PATIENCE_MS, &nothing);
}

/* *messages becomes a new reference, or NULL. */
static int
read_chunk(struct node *n, const struct topic *t, json_int_t start, json_t **messages)
{
	json_auto_t *key = chunk_key(t, start);
	struct kv_question read = {.service = LIN_KV, .key = key};

	return task_kv_insist(n, &read, KV_CELL_PATIENCE_MS, messages);
}

/* Copies those messages that our copy lacks. The first one of the array has the offset `start`. */
static void
copy_messages(struct topic *t, json_int_t start, json_t *messages)
{
	assert(start <= t->log->count); /* no gap */
	for (size_t i = (size_t)t->log->count - (size_t)start; i < json_array_size(messages); i++)
		partition_logs_append(t->log, json_array_get(messages, i));
}

/* Brings our copy up to the root that we know. Returns TASK_OK or TASK_CANCELLED. */
static int
catch_up(struct node *n, struct topic *t)
{
	struct root root = known_root(t);

	while (t->log->count < root.start) {
		json_int_t start = t->log->count - t->log->count % chunk_size(n);
		json_auto_t *messages = NULL;

		if (read_chunk(n, t, start, &messages) == TASK_CANCELLED)
			return TASK_CANCELLED;
		copy_messages(t, start, messages);
	}
	copy_messages(t, root.start, root.messages);
	return TASK_OK;
}

/* ---- sends and polls ---------------------------------------------------------------- */

static bool
is_full(const struct node *n, json_t *messages)
{
	return json_array_size(messages) >= (size_t)chunk_size(n);
}

/*
 * Returns a new root with the messages of as many sends as it has room for, or NULL if the task is cancelled. A full
 * root is first written as a chunk. Each of these sends gets its offset as its result.
 */
static json_t *
next_root(struct node *n, const struct topic *t, struct batch *batch)
{
	struct root root = known_root(t);
	json_auto_t *messages = json_array();
	json_int_t start = root.start;

	if (is_full(n, root.messages)) {
		if (write_chunk(n, t, root.start, root.messages) == TASK_CANCELLED)
			return NULL;
		start += chunk_size(n);
	} else {
		json_array_extend(messages, root.messages);
	}
	for (size_t i = 0; i < batch->count; i++) {
		struct work *work = batch->works[i];

		json_decref(work->result); /* of an earlier attempt */
		work->result = NULL;
		if (has_type(work, "send") && !is_full(n, messages)) {
			work->result = json_integer(start + (json_int_t)json_array_size(messages));
			json_array_append(messages, json_object_get(work->body, "msg"));
		}
	}
	return json_pack("[I, O]", start, messages);
}

/* Answers the polls, and the sends that have an offset if their root is now the service's. */
static void
finish_requests(struct node *n, struct batch *batch, bool has_swapped)
{
	for (size_t i = 0; i < batch->count; i++) {
		const struct work *work = batch->works[i];
		bool appended = has_swapped && work->result != NULL;

		if (appended || has_type(work, "poll"))
			batch_done_one(n, batch, i);
	}
}

/* Returns the topic of a key, and makes it if it is the first request for that key. */
static struct topic *
topic_of(struct node *n, const char *key)
{
	struct kafka *k = node_state(n);
	struct partition_log *log = partition_logs_get(&k->logs, key);
	struct topic *t;

	if (log->data != NULL)
		return log->data;
	t = memory_zero(sizeof(*t));
	t->log = log;
	kv_cell_init(&t->root, LIN_KV, json_pack("[s, s]", "root", key));
	work_queue_init(&t->queue, perform_sends_and_polls, t);
	t->next = k->topics;
	k->topics = t;
	log->data = t;
	return t;
}

static json_t *
answer_send(struct node *, struct work *send)
{
	return json_pack("{s:s, s:O}", "type", "send_ok", "offset", send->result);
}

static void
handle_send(struct node *n, const struct message *m)
{
	const char *key;
	json_t *message;

	if (partition_logs_unpack_send(n, m, &key, &message))
		work_queue_add(n, &topic_of(n, key)->queue, work_new(n, m, answer_send));
}

static json_t *
answer_poll(struct node *n, struct work *poll)
{
	struct kafka *k = node_state(n);
	json_t *messages = partition_logs_poll(&k->logs, json_object_get(poll->body, "offsets"));

	return json_pack("{s:s, s:o}", "type", "poll_ok", "msgs", messages);
}

/* A poll waits in the queue of each key for which our copy has no message at the offset. */
static void
handle_poll(struct node *n, const struct message *m)
{
	json_t *offsets = partition_logs_unpack_offsets(n, m);
	struct work *poll;
	const char *key;
	json_t *offset;

	if (offsets == NULL)
		return;
	poll = work_new(n, m, answer_poll);
	json_object_foreach (offsets, key, offset) {
		struct topic *t = topic_of(n, key);

		if (json_integer_value(offset) >= t->log->count)
			work_join(n, &t->queue, poll);
	}
	work_ready(n, poll);
}

/* ---- committed offsets -------------------------------------------------------------- */

/* Raises `committed` to the offsets of a commit. Returns whether that has changed it. */
static bool
raise_offsets(json_t *committed, json_t *offsets)
{
	bool changed = false;
	const char *key;
	json_t *offset;

	json_object_foreach (offsets, key, offset) {
		const json_t *before = json_object_get(committed, key);

		if (before == NULL || json_integer_value(before) < json_integer_value(offset)) {
			json_object_set(committed, key, offset);
			changed = true;
		}
	}
	return changed;
}

/* The same for all commits of a batch. */
static bool
raise_batch(json_t *committed, const struct batch *batch)
{
	bool changed = false;

	for (size_t i = 0; i < batch->count; i++) {
		const struct work *work = batch->works[i];

		if (!has_type(work, "commit_offsets"))
			continue;
		if (raise_offsets(committed, json_object_get(work->body, "offsets")))
			changed = true;
	}
	return changed;
}

/*
 * Offsets only grow, so a commit that raises none of those that we know is done without a question. A list needs the
 * current ones: a compare-and-set that succeeds shows them as well as a read.
 */
static int
perform_commits_and_lists(struct node *n, void *arg, struct batch *batch)
{
	struct kafka *k = arg;
	json_auto_t *committed = json_object();
	int outcome = TASK_OK;

	json_object_update(committed, kv_cell_value(&k->committed));
	if (raise_batch(committed, batch)) {
		batch_try(batch);
		outcome = kv_cell_change(n, &k->committed, json_incref(committed));
	} else if (any_has_type(batch, "list_committed_offsets")) {
		outcome = kv_cell_read(n, &k->committed);
	}
	if (outcome != TASK_OK)
		return outcome;
	partition_logs_commit(&k->logs, kv_cell_value(&k->committed));
	return batch_done(n, batch);
}

static json_t *
answer_commit_offsets(struct node *, struct work *)
{
	return json_pack("{s:s}", "type", "commit_offsets_ok");
}

/*
 * A commit never gets a definite error. Maelstrom's client would count the poll before it as failed, and yet go on
 * behind its messages, which the checker takes for a skip.
 */
static void
handle_commit_offsets(struct node *n, const struct message *m)
{
	struct kafka *k = node_state(n);
	struct work *commit;

	if (partition_logs_unpack_offsets(n, m) == NULL)
		return;
	commit = work_new(n, m, answer_commit_offsets);
	request_deadline(commit->request, NODE_DEADLINE_MS, ERROR_TIMEOUT);
	work_queue_add(n, &k->commits, commit);
}

static json_t *
answer_list_committed_offsets(struct node *n, struct work *list)
{
	struct kafka *k = node_state(n);
	json_t *offsets = partition_logs_committed(&k->logs, json_object_get(list->body, "keys"));

	return json_pack("{s:s, s:o}", "type", "list_committed_offsets_ok", "offsets", offsets);
}

static void
handle_list_committed_offsets(struct node *n, const struct message *m)
{
	struct kafka *k = node_state(n);

	if (partition_logs_unpack_keys(n, m) != NULL)
		work_queue_add(n, &k->commits, work_new(n, m, answer_list_committed_offsets));
}

/* ---- the program ---------------------------------------------------------------------------- */

static void
start(struct node *n)
{
	struct kafka *k = node_state(n);

	partition_logs_init(&k->logs);
	kv_cell_init(&k->committed, LIN_KV, json_string("committed"));
	work_queue_init(&k->commits, perform_commits_and_lists, k);
}

static void
stop(struct node *n)
{
	struct kafka *k = node_state(n);

	while (k->topics != NULL) {
		struct topic *t = k->topics;

		k->topics = t->next;
		work_queue_free(&t->queue);
		kv_cell_free(&t->root);
		free(t);
	}
	work_queue_free(&k->commits);
	kv_cell_free(&k->committed);
	partition_logs_free(&k->logs);
}

static json_t *
describe(struct node *n)
{
	struct kafka *k = node_state(n);

	return partition_logs_describe(&k->logs, kv_cell_value(&k->committed));
}

static const struct route routes[] = {
    {"send", handle_send},
    {"poll", handle_poll},
    {"commit_offsets", handle_commit_offsets},
    {"list_committed_offsets", handle_list_committed_offsets},
    {},
};

const struct program kafka_lin_kv_program = {
    .name = "kafka-lin-kv",
    .summary = "logs by key on the lin-kv service",
    .state_size = sizeof(struct kafka),
    .start = start,
    .stop = stop,
    .routes = routes,
    .describe = describe,
    .about = NODE_CATALOGUE("kafka-lin-kv"),
};
