/* Transactions over lists, in the memory of each node. */
#include <stdlib.h>
#include <string.h>

#include "node.h"

struct store {
	json_t *lists; /* from the JSON text of each key to its list */
};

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

static void
handle_txn(struct node *n, const struct message *m)
{
	struct store *s = node_state(n);
	json_t *txn = json_object_get(m->body, "txn"), *operation, *results;
	size_t i;

	if (!is_transaction(txn)) {
		node_error(n, m, ERROR_MALFORMED_REQUEST, "txn must be an array of [\"r\" or \"append\", key, value]");
		return;
	}
	results = json_array();
	json_array_foreach (txn, i, operation)
		json_array_append_new(results, perform(s->lists, operation));
	node_reply(n, m, json_pack("{s:s, s:o}", "type", "txn_ok", "txn", results));
}

static void
start(struct node *n)
{
	struct store *s = node_state(n);

	s->lists = node_keep(n, json_object());
}

static json_t *
describe(struct node *n)
{
	const struct store *s = node_state(n);

	return json_pack("{s:o}", "lists", json_deep_copy(s->lists));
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
