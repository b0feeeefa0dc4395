/*
 * Kafka's logs: a log for each key, with one owner and a copy at every node.
 *
 * A hash of the key says which node owns its log. Only the owner appends, so
 * other nodes forward a client's send to it. A message's offset is its index in
 * the log. The owner then tells the other nodes, and each node answers polls from
 * its own copy. Committed offsets spread in the same way.
 *
 * Why it works: one node numbers all messages of a key, so no two get the same
 * offset. A node sends one batch at a time to each other node, and repeats it until
 * it is acknowledged. So new messages arrive in order, and the receiver recognises
 * a repeat by its offset. Every copy is therefore a prefix of the owner's log, and
 * a poll may be stale but never skips a message. Committed offsets merge by taking
 * the maximum, which does not depend on order or repetition.
 *
 * Messages:
 *	send {key, msg}                client to node, and node to owner; send_ok {offset}
 *	poll {offsets}                 client to node; poll_ok {msgs}
 *	commit_offsets {offsets}       client to node; commit_offsets_ok
 *	list_committed_offsets {keys}  client to node; list_committed_offsets_ok {offsets}
 *	replicate {appends, offsets}   node to node; replicate_ok
 *
 * Promises: an acknowledged message keeps its offset, and every node shows it once
 * the network works. A send succeeds only if the owner can be reached. All other
 * requests succeed at any time, but may miss recent messages and commits.
 *
 * Assumes:
 * - No node is killed. It would forget its logs, and give out their offsets again.
 * - The network does not duplicate a forwarded send: it would be appended twice.
 * - All nodes have the same list of nodes.
 * - The reply to a poll fits into one message, and so does everything that a node lacks.
 *
 * kafka.c stores its logs on disk, numbers its forwarded sends so that it can repeat them,
 * and can wait for a majority of copies. So it tolerates kills and duplicated messages:
 *
 *	eddy sim -w kafka --node NODE --rate 20 --time-limit 10 --nemesis duplicate \
 *	    --nemesis-interval 2 --seeds 1..20 --failures 20
 *	invalid runs: 19 for kafka-plain, 0 for kafka
 *
 * Source: Kreps, Narkhede and Rao, Kafka: a Distributed Messaging System for Log
 * Processing (NetDB 2011). In the paper, logs have no copies and offsets count bytes.
 */
#include <string.h>

#include "node.h"

constexpr int BATCH_MS = 100;
constexpr int FORWARD_TIMEOUT_MS = 3000; /* clients give up after 5 s */

static const struct retry until_acknowledged = {.initial_ms = 1000, .cap_ms = 1000};

struct peer {
	json_t *appends; /* for its next batch: an array of {key, offset, msg} ... */
	json_t *offsets; /* ... and an object with newly committed offsets */
	bool waiting;    /* it has not acknowledged the last batch yet */
};

struct kafka {
	json_t *logs;       /* maps each key to the array of its messages */
	json_t *committed;  /* maps each key to its committed offset */
	struct peer *peers; /* for each node, by its index */
};

/* ---- logs and offsets --------------------------------------------------------- */

/* Returns the index of the node that owns a key. Every node computes the same one. */
static int
owner_of(const struct node *n, const char *key)
{
	unsigned hash = 0;

	for (const char *c = key; *c != '\0'; c++)
		hash = hash * 31 + (unsigned char)*c;
	return (int)(hash % (unsigned)node_count(n));
}

static json_int_t
next_offset(const struct kafka *k, const char *key)
{
	return (json_int_t)json_array_size(json_object_get(k->logs, key));
}

static void
append(struct kafka *k, const char *key, json_t *msg)
{
	if (json_object_get(k->logs, key) == NULL)
		json_object_set_new(k->logs, key, json_array());
	json_array_append(json_object_get(k->logs, key), msg);
}

/* Both objects map keys to offsets. For each key, `ours` gets the greater offset; a missing one reads as 0. */
static void
merge_offsets(json_t *ours, json_t *theirs)
{
	const char *key;
	json_t *offset;

	json_object_foreach (theirs, key, offset)
		if (json_integer_value(offset) >= json_integer_value(json_object_get(ours, key)))
			json_object_set(ours, key, offset);
}

/* Returns the message's map from keys to offsets. If that is malformed, replies with an error and returns NULL. */
static json_t *
unpack_offsets(struct node *n, const struct message *m)
{
	json_t *offsets = json_object_get(m->body, "offsets"), *offset;
	bool valid = json_is_object(offsets);
	const char *key;

	json_object_foreach (offsets, key, offset)
		valid = valid && json_is_integer(offset) && json_integer_value(offset) >= 0;
	if (!valid)
		node_error(n, m, ERROR_MALFORMED_REQUEST, "offsets must map keys to integers from 0 on");
	return valid ? offsets : NULL;
}

/* ---- clients ------------------------------------------------------------------ */

/* Without a reply this node cannot know whether the owner has appended the message, so the error is indefinite. */
static void
relay_reply(struct node *, const struct message *reply, void *request)
{
	if (reply == NULL)
		request_error(request, ERROR_TIMEOUT, "the key's owner did not answer");
	else
		request_reply(request, json_copy(reply->body));
}

/* node_defer() keeps the client's request open beyond this handler, until relay_reply() answers it. */
static void
forward(struct node *n, const struct message *m, int owner)
{
	struct request *request = node_defer(n, m);

	node_rpc(n, node_peer(n, owner), json_copy(m->body), FORWARD_TIMEOUT_MS, relay_reply, request, NULL);
}

/* Only a key's owner does this. Returns the message's offset. */
static json_int_t
append_and_tell(struct node *n, const char *key, json_t *msg)
{
	struct kafka *k = node_state(n);
	json_int_t offset = next_offset(k, key);
	json_auto_t *entry = json_pack("{s:s, s:I, s:O}", "key", key, "offset", offset, "msg", msg);

	append(k, key, msg);
	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n))
			json_array_append(k->peers[i].appends, entry);
	return offset;
}

static void
handle_send(struct node *n, const struct message *m)
{
	const char *key;
	size_t length;
	json_t *msg;
	int owner;

	if (!node_unpack(n, m, "{s:s%, s:o}", "key", &key, &length, "msg", &msg))
		return; /* the client has been sent an error */
	owner = owner_of(n, key);
	if (length != strlen(key))
		node_error(n, m, ERROR_MALFORMED_REQUEST, "a key must not contain NUL");
	else if (owner != node_index(n))
		forward(n, m, owner);
	else
		node_reply(n, m, json_pack("{s:s, s:I}", "type", "send_ok", "offset", append_and_tell(n, key, msg)));
}

static void
handle_poll(struct node *n, const struct message *m)
{
	const struct kafka *k = node_state(n);
	json_t *offsets = unpack_offsets(n, m), *msgs, *first;
	const char *key;

	if (offsets == NULL)
		return;
	msgs = json_object();
	json_object_foreach (offsets, key, first) {
		json_t *log = json_object_get(k->logs, key), *pairs = json_array();

		for (json_int_t offset = json_integer_value(first); offset < next_offset(k, key); offset++)
			json_array_append_new(pairs, json_pack("[I, O]", offset, json_array_get(log, (size_t)offset)));
		if (json_array_size(pairs) > 0)
			json_object_set(msgs, key, pairs);
		json_decref(pairs);
	}
	node_reply(n, m, json_pack("{s:s, s:o}", "type", "poll_ok", "msgs", msgs));
}

static void
handle_commit_offsets(struct node *n, const struct message *m)
{
	struct kafka *k = node_state(n);
	json_t *offsets = unpack_offsets(n, m);

	if (offsets == NULL)
		return;
	merge_offsets(k->committed, offsets);
	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n))
			merge_offsets(k->peers[i].offsets, offsets);
	node_reply_type(n, m, "commit_offsets_ok");
}

/* Malformed keys get an error, because an answer without offsets would tell a consumer to begin again at 0. */
static void
handle_list_committed_offsets(struct node *n, const struct message *m)
{
	const struct kafka *k = node_state(n);
	json_t *keys = json_object_get(m->body, "keys"), *key, *offsets;
	bool valid = json_is_array(keys);
	size_t i;

	json_array_foreach (keys, i, key)
		valid = valid && json_is_string(key);
	if (!valid) {
		node_error(n, m, ERROR_MALFORMED_REQUEST, "keys must be a list of strings");
		return;
	}
	offsets = json_object();
	json_array_foreach (keys, i, key) {
		json_t *offset = json_object_get(k->committed, json_string_value(key));

		if (offset != NULL)
			json_object_set(offsets, json_string_value(key), offset);
	}
	node_reply(n, m, json_pack("{s:s, s:o}", "type", "list_committed_offsets_ok", "offsets", offsets));
}

/* ---- replication -------------------------------------------------------------- */

static void
on_acknowledged(struct node *, const struct message *, void *arg)
{
	struct peer *peer = arg;

	peer->waiting = false;
}

static void
send_batches(struct node *n, void *)
{
	struct kafka *k = node_state(n);

	for (int i = 0; i < node_count(n); i++) {
		struct peer *peer = &k->peers[i];
		json_t *batch;

		if (peer->waiting || json_array_size(peer->appends) + json_object_size(peer->offsets) == 0)
			continue;
		batch = json_pack("{s:s, s:o, s:o}", "type", "replicate", "appends", json_copy(peer->appends),
		    "offsets", json_copy(peer->offsets));
		node_rpc_retry(n, node_peer(n, i), batch, &until_acknowledged, on_acknowledged, peer, NULL);
		json_array_clear(peer->appends);
		json_object_clear(peer->offsets);
		peer->waiting = true;
	}
}

/* If a batch arrives again, its messages are already in the logs. None has the next offset, so all are skipped. */
static void
handle_replicate(struct node *n, const struct message *m)
{
	struct kafka *k = node_state(n);
	json_t *offsets = unpack_offsets(n, m), *entry, *msg;
	const char *key;
	json_int_t offset;
	size_t i;

	if (offsets == NULL)
		return;
	json_array_foreach (json_object_get(m->body, "appends"), i, entry)
		if (json_unpack(entry, "{s:s, s:I, s:o}", "key", &key, "offset", &offset, "msg", &msg) == 0 &&
		    offset == next_offset(k, key))
			append(k, key, msg);
	merge_offsets(k->committed, offsets);
	node_reply_type(n, m, "replicate_ok");
}

/* ---- the program -------------------------------------------------------------- */

static void
start(struct node *n)
{
	struct kafka *k = node_state(n);

	k->logs = node_keep(n, json_object());
	k->committed = node_keep(n, json_object());
	k->peers = node_array(n, sizeof(*k->peers));
	for (int i = 0; i < node_count(n); i++) {
		k->peers[i].appends = node_keep(n, json_array());
		k->peers[i].offsets = node_keep(n, json_object());
	}
	node_every(n, BATCH_MS, send_batches, NULL, NULL);
}

/* Returns the end of a log, and its committed offset. */
static json_t *
describe_log(json_t *log, json_t *committed)
{
	const size_t shown = 10, count = json_array_size(log), first = count > shown ? count - shown : 0;
	json_t *entries = json_array();

	for (size_t i = first; i < count; i++)
		json_array_append(entries, json_array_get(log, i));
	return json_pack("{s:o, s:I, s:I}", "entries", entries, "first", (json_int_t)first, "committed",
	    committed != NULL ? json_integer_value(committed) : -1);
}

/* Describes the state for the report of a simulated run. */
static json_t *
describe(struct node *n)
{
	const struct kafka *k = node_state(n);
	const size_t shown = 4, count = json_object_size(k->logs);
	json_t *newest = json_object(), *owners = json_object(), *log;
	const char *key;
	size_t left = count;

	json_object_foreach (k->logs, key, log) {
		if (left-- > shown)
			continue;
		json_object_set_new(newest, key, describe_log(log, json_object_get(k->committed, key)));
		json_object_set_new(owners, key, json_string(node_peer(n, owner_of(n, key))));
	}
	return json_pack("{s:o, s:I, s:o}", "logs", newest, "logs_omitted",
	    (json_int_t)(count - json_object_size(newest)), "owners", owners);
}

static const struct route routes[] = {
    {"send", handle_send},
    {"poll", handle_poll},
    {"commit_offsets", handle_commit_offsets},
    {"list_committed_offsets", handle_list_committed_offsets},
    {"replicate", handle_replicate},
    {},
};

const struct program kafka_plain_program = {
    .name = "kafka-plain",
    .summary = "logs with one owner each, which copies them to all nodes",
    .state_size = sizeof(struct kafka),
    .start = start,
    .routes = routes,
    .describe = describe,
    .about = NODE_CATALOGUE("kafka-plain", .durable_sibling = "kafka"),
};
