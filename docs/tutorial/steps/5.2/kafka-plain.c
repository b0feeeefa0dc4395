/* Logs with one owner each. A poll at any other node finds nothing. */
#include "node.h"

constexpr int FORWARD_TIMEOUT_MS = 3000; /* clients give up after 5 s */

struct kafka {
	json_t *logs;      /* maps each key to the array of its messages */
	json_t *committed; /* maps each key to its committed offset */
};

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

static void
handle_send(struct node *n, const struct message *m)
{
	struct kafka *k = node_state(n);
	const char *key;
	json_t *msg;

	if (!node_unpack(n, m, "{s:s, s:o}", "key", &key, "msg", &msg))
		return; /* the client has been sent an error */
	if (owner_of(n, key) != node_index(n)) {
		forward(n, m, owner_of(n, key));
		return;
	}
	append(k, key, msg);
	node_reply(n, m, json_pack("{s:s, s:I}", "type", "send_ok", "offset", next_offset(k, key) - 1));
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
	node_reply_type(n, m, "commit_offsets_ok");
}

static void
handle_list_committed_offsets(struct node *n, const struct message *m)
{
	const struct kafka *k = node_state(n);
	json_t *keys, *key, *offsets;
	size_t i;

	if (!node_unpack(n, m, "{s:o}", "keys", &keys))
		return;
	offsets = json_object();
	json_array_foreach (keys, i, key) {
		json_t *offset = json_object_get(k->committed, json_string_value(key));

		if (offset != NULL)
			json_object_set(offsets, json_string_value(key), offset);
	}
	node_reply(n, m, json_pack("{s:s, s:o}", "type", "list_committed_offsets_ok", "offsets", offsets));
}

static void
start(struct node *n)
{
	struct kafka *k = node_state(n);

	k->logs = node_keep(n, json_object());
	k->committed = node_keep(n, json_object());
}

/* The state as eddy's pages show it. */
static json_t *
describe(struct node *n)
{
	const struct kafka *k = node_state(n);

	return json_pack("{s:O, s:O}", "logs", k->logs, "committed", k->committed);
}

static const struct route routes[] = {
    {"send", handle_send},
    {"poll", handle_poll},
    {"commit_offsets", handle_commit_offsets},
    {"list_committed_offsets", handle_list_committed_offsets},
    {},
};

const struct program kafka_plain_program = {
    .name = "kafka-plain",
    .state_size = sizeof(struct kafka),
    .start = start,
    .routes = routes,
    .describe = describe,
};
