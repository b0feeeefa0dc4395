/* Registers whose timestamps only count local transactions. A write may be older than the version that it replaces. */
#include <stdlib.h>
#include <string.h>

#include "node.h"

constexpr int BATCH_MS = 100;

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
	json_int_t clock;   /* the number of transactions at this node */
	struct peer *peers; /* for each node, by its index */
};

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

/* The later version of each key wins. */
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
	}
	node_reply_type(n, m, "replicate_ok");
}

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

/* The state as eddy's pages show it. */
static json_t *
describe(struct node *n)
{
	const struct store *s = node_state(n);

	return json_pack("{s:I, s:O}", "clock", s->clock, "versions", s->versions);
}

static const struct route routes[] = {
    {"txn", handle_txn},
    {"replicate", handle_replicate},
    {},
};

const struct program txn_rw_register_plain_program = {
    .name = "txn-rw-register-plain",
    .state_size = sizeof(struct store),
    .start = start,
    .routes = routes,
    .describe = describe,
};
