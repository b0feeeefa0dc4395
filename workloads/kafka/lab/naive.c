/* A naive log: each node has a copy, appends to it, and tells the others. README.md shows how it fails. */
#include "node.h"

static json_t *logs; /* an array for each key */

static void
start(struct node *n)
{
	logs = node_keep(n, json_object());
}

/* Returns the offset of the message. */
static int
append(json_t *key, json_t *msg)
{
	json_t *log = json_object_get(logs, json_string_value(key));

	if (log == NULL)
		json_object_set_new(logs, json_string_value(key), log = json_array());
	json_array_append(log, msg);
	return (int)json_array_size(log) - 1;
}

static void
handle_send(struct node *n, const struct message *m)
{
	json_t *key = json_object_get(m->body, "key"), *msg = json_object_get(m->body, "msg");
	int offset = append(key, msg);

	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n))
			node_send(
			    n, node_peer(n, i), json_pack("{s:s, s:O, s:O}", "type", "copy", "key", key, "msg", msg));
	node_reply(n, m, json_pack("{s:s, s:i}", "type", "send_ok", "offset", offset));
}

static void
handle_copy(struct node *, const struct message *m)
{
	append(json_object_get(m->body, "key"), json_object_get(m->body, "msg"));
}

static void
handle_poll(struct node *n, const struct message *m)
{
	json_t *msgs = json_object(), *offset;
	const char *key;

	json_object_foreach (json_object_get(m->body, "offsets"), key, offset) {
		json_t *log = json_object_get(logs, key), *pairs = json_array();

		for (size_t i = (size_t)json_integer_value(offset); i < json_array_size(log); i++)
			json_array_append_new(pairs, json_pack("[I, O]", (json_int_t)i, json_array_get(log, i)));
		json_object_set_new(msgs, key, pairs);
	}
	node_reply(n, m, json_pack("{s:s, s:o}", "type", "poll_ok", "msgs", msgs));
}

static void
handle_commit(struct node *n, const struct message *m)
{
	node_reply_type(n, m, "commit_offsets_ok");
}

static void
handle_list(struct node *n, const struct message *m)
{
	node_reply(n, m, json_pack("{s:s, s:{}}", "type", "list_committed_offsets_ok", "offsets"));
}

static const struct route routes[] = {
    {"send", handle_send},
    {"copy", handle_copy},
    {"poll", handle_poll},
    {"commit_offsets", handle_commit},
    {"list_committed_offsets", handle_list},
    {},
};

const struct program naive_program = {.name = "naive", .summary = "a naive log", .start = start, .routes = routes};
