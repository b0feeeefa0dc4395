/* Transactions on one node. No other node hears of a write. */
#include <stdlib.h>
#include <string.h>

#include "node.h"

struct store {
	json_t *versions; /* from the JSON text of each key to its latest version: {value} */
};

/* Returns the value of a register (borrowed), which is null at first. */
static json_t *
read_register(const struct store *s, const char *key)
{
	json_t *value = json_object_get(json_object_get(s->versions, key), "value");

	return value != NULL ? value : json_null();
}

static void
write_register(struct node *n, const char *key, json_t *value)
{
	struct store *s = node_state(n);
	json_t *version = json_pack("{s:O}", "value", value);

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
	json_t *txn = json_object_get(m->body, "txn"), *operation, *results;
	size_t i;

	/* This error promises that nothing has happened, so the check comes before the first write. */
	if (!is_transaction(txn)) {
		node_error(n, m, ERROR_MALFORMED_REQUEST, "txn must be an array of [\"r\" or \"w\", key, value]");
		return;
	}
	results = json_array();
	json_array_foreach (txn, i, operation)
		json_array_append_new(results, perform(n, operation));
	node_reply(n, m, json_pack("{s:s, s:o}", "type", "txn_ok", "txn", results));
}

static void
start(struct node *n)
{
	struct store *s = node_state(n);

	s->versions = node_keep(n, json_object());
}

/* The state as eddy's pages show it. */
static json_t *
describe(struct node *n)
{
	const struct store *s = node_state(n);

	return json_pack("{s:O}", "versions", s->versions);
}

static const struct route routes[] = {
    {"txn", handle_txn},
    {},
};

const struct program txn_rw_register_plain_program = {
    .name = "txn-rw-register-plain",
    .state_size = sizeof(struct store),
    .start = start,
    .routes = routes,
    .describe = describe,
};
