/* Naive transactions: a node works on its own copy, and passes on each write. README.md shows how it fails. */
#include <stdio.h>
#include <string.h>

#include "node.h"

static json_t *values; /* by key */

static void
start(struct node *n)
{
	values = node_keep(n, json_object());
}

/* Returns a key as text, which is valid until the next call. */
static const char *
text_of(json_t *key)
{
	static char text[32];

	snprintf(text, sizeof(text), "%lld", (long long)json_integer_value(key));
	return text;
}

static void
tell_others(struct node *n, json_t *key, json_t *value)
{
	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n))
			node_send(n, node_peer(n, i),
			    json_pack("{s:s, s:O, s:O}", "type", "put", "key", key, "value", value));
}

static void
handle_txn(struct node *n, const struct message *m)
{
	json_t *done = json_array(), *step, *key, *value;
	const char *kind;
	size_t i;

	json_array_foreach (json_object_get(m->body, "txn"), i, step) {
		json_unpack(step, "[s, o, o]", &kind, &key, &value);
		if (strcmp(kind, "w") == 0) {
			json_object_set(values, text_of(key), value);
			tell_others(n, key, value);
		}
		json_array_append_new(done, json_pack("[s, O, O?]", kind, key, json_object_get(values, text_of(key))));
	}
	node_reply(n, m, json_pack("{s:s, s:o}", "type", "txn_ok", "txn", done));
}

static void
handle_put(struct node *, const struct message *m)
{
	json_object_set(values, text_of(json_object_get(m->body, "key")), json_object_get(m->body, "value"));
}

static const struct route routes[] = {
    {"txn", handle_txn},
    {"put", handle_put},
    {},
};

const struct program naive_program = {
    .name = "naive", .summary = "naive transactions", .start = start, .routes = routes};
