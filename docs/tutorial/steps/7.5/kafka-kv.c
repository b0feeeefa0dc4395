/* Kafka's logs in lin-kv. A log is one array, which a send replaces by compare-and-set. */
#include "kv.h"
#include "node.h"
#include "task.h"

constexpr int TIMEOUT_MS = 1000;
constexpr int TRIES_MAX = 100;

/* Returns what the service has under ["log", key] or ["committed", key], as a new reference; NULL after an error. */
static json_t *
load(struct node *n, const char *kind, const char *key)
{
	json_auto_t *name = json_pack("[s, s]", kind, key);
	json_t *value;

	return task_kv_read(n, LIN_KV, name, TIMEOUT_MS, &value) == ERROR_KEY_DOES_NOT_EXIST ? json_null() : value;
}

/* Returns a new value that should replace `old`, which is null at first. */
typedef json_t *change_fn(json_t *old, json_t *arg);

/* Changes a value in one step. Returns the value that it has stored (a new reference), or NULL if it is not sure. */
static json_t *
update(struct node *n, const char *kind, const char *key, change_fn *change, json_t *arg)
{
	json_auto_t *name = json_pack("[s, s]", kind, key);
	int result = ERROR_PRECONDITION_FAILED;

	for (int i = 0; i < TRIES_MAX && result == ERROR_PRECONDITION_FAILED; i++) {
		json_auto_t *from = load(n, kind, key), *to = NULL;

		if (from == NULL)
			return NULL;
		to = change(from, arg);
		result = task_kv_cas(n, LIN_KV, name, from, to, true, TIMEOUT_MS);
		if (result == KV_OK)
			return json_incref(to);
	}
	return NULL;
}

static json_t *
appended(json_t *log, json_t *msg)
{
	json_t *longer = json_is_null(log) ? json_array() : json_copy(log);

	json_array_append(longer, msg);
	return longer;
}

static json_t *
greater(json_t *old, json_t *offset)
{
	return json_incref(json_integer_value(old) > json_integer_value(offset) ? old : offset);
}

/* If a task returns NULL, its client gets ERROR_TIMEOUT. */
static json_t *
answer_send(struct node *n, json_t *body)
{
	const char *key = json_string_value(json_object_get(body, "key"));
	json_auto_t *log = update(n, "log", key, appended, json_object_get(body, "msg"));

	if (log == NULL)
		return NULL;
	return json_pack("{s:s, s:I}", "type", "send_ok", "offset", (json_int_t)json_array_size(log) - 1);
}

static json_t *
answer_poll(struct node *n, json_t *offsets)
{
	json_auto_t *msgs = json_object();
	const char *key;
	json_t *first;

	json_object_foreach (offsets, key, first) {
		json_auto_t *log = load(n, "log", key), *pairs = json_array();

		if (log == NULL)
			return NULL;
		for (size_t i = (size_t)json_integer_value(first); i < json_array_size(log); i++)
			json_array_append_new(pairs, json_pack("[I, O]", (json_int_t)i, json_array_get(log, i)));
		if (json_array_size(pairs) > 0)
			json_object_set(msgs, key, pairs);
	}
	return json_pack("{s:s, s:O}", "type", "poll_ok", "msgs", msgs);
}

static json_t *
answer_commit(struct node *n, json_t *offsets)
{
	const char *key;
	json_t *offset;

	json_object_foreach (offsets, key, offset) {
		json_auto_t *committed = update(n, "committed", key, greater, offset);

		if (committed == NULL)
			return NULL;
	}
	return json_pack("{s:s}", "type", "commit_offsets_ok");
}

static json_t *
answer_list(struct node *n, json_t *keys)
{
	json_auto_t *offsets = json_object();
	json_t *key;
	size_t i;

	json_array_foreach (keys, i, key) {
		json_auto_t *offset = NULL;

		if (!json_is_string(key))
			return node_error_body(ERROR_MALFORMED_REQUEST, "a key must be a string");
		offset = load(n, "committed", json_string_value(key));
		if (offset == NULL)
			return NULL;
		if (!json_is_null(offset))
			json_object_set(offsets, json_string_value(key), offset);
	}
	return json_pack("{s:s, s:O}", "type", "list_committed_offsets_ok", "offsets", offsets);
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

static void
handle_send(struct node *n, const struct message *m)
{
	const char *key;
	json_t *msg;

	if (node_unpack(n, m, "{s:s, s:o}", "key", &key, "msg", &msg))
		node_answer_by_task(n, m, answer_send, json_copy(m->body));
}

static void
handle_poll(struct node *n, const struct message *m)
{
	json_t *offsets = unpack_offsets(n, m);

	if (offsets != NULL)
		node_answer_by_task(n, m, answer_poll, json_incref(offsets));
}

static void
handle_commit_offsets(struct node *n, const struct message *m)
{
	json_t *offsets = unpack_offsets(n, m);

	if (offsets != NULL)
		node_answer_by_task(n, m, answer_commit, json_incref(offsets));
}

static void
handle_list_committed_offsets(struct node *n, const struct message *m)
{
	json_t *keys;

	if (node_unpack(n, m, "{s:o}", "keys", &keys))
		node_answer_by_task(n, m, answer_list, json_incref(keys));
}

static const struct route routes[] = {
    {"send", handle_send},
    {"poll", handle_poll},
    {"commit_offsets", handle_commit_offsets},
    {"list_committed_offsets", handle_list_committed_offsets},
    {},
};

const struct program kafka_kv_program = {
    .name = "kafka-kv",
    .routes = routes,
};
