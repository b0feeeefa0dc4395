/* Transactions over lists. Each reads the whole database from lin-kv, and writes it back. */
#include <stdlib.h>
#include <string.h>

#include "node.h"

constexpr int TIMEOUT_MS = 1000;

struct transaction {
	struct request *request;
	json_t *txn;     /* the client's operations */
	json_t *results; /* the same operations, with what they have read */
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
free_transaction(void *arg)
{
	struct transaction *t = arg;

	json_decref(t->txn);
	json_decref(t->results);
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

static void
on_committed(struct node *, const struct message *reply, void *arg)
{
	struct transaction *t = arg;

	if (message_error(reply) == -1)
		succeed(t);
	else
		fail(t, ERROR_TIMEOUT, "the transaction may or may not have happened");
}

static void
on_database_read(struct node *n, const struct message *reply, void *arg)
{
	struct transaction *t = arg;
	json_auto_t *before = found_by(reply), *after = json_copy(before);
	json_t *operation, *body;
	size_t i;

	if (before == NULL) {
		fail(t, ERROR_TEMPORARILY_UNAVAILABLE, "the database could not be read");
		return;
	}
	t->results = json_array();
	json_array_foreach (t->txn, i, operation)
		json_array_append_new(t->results, perform(after, operation));
	if (json_equal(before, after)) {
		succeed(t);
		return;
	}
	body = json_pack("{s:s, s:s, s:O}", "type", "write", "key", "database", "value", after);
	ask(n, t, "lin-kv", body, on_committed);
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
	t->txn = json_incref(txn);
	ask(n, t, "lin-kv", json_pack("{s:s, s:s}", "type", "read", "key", "database"), on_database_read);
}

static const struct route routes[] = {
    {"txn", handle_txn},
    {},
};

const struct program txn_list_append_plain_program = {
    .name = "txn-list-append-plain",
    .routes = routes,
};
