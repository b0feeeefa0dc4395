/*
 * Logs in lin-kv, with a cache. A send tries its cas without reading first, and a poll answers at once.
 *
 * It is for a network without faults, and it keeps no committed offsets. C.md explains tasks.
 */
#include "kv.h"
#include "node.h"
#include "task.h"

#define TIMEOUT_MS 1000

static json_t *cache; /* a log for each key. Logs are replaced, and never changed */

static void
start(struct node *n)
{
	cache = node_keep(n, json_object());
}

/* Returns the cached log, which is borrowed. */
static json_t *
cached(const char *key)
{
	if (json_object_get(cache, key) == NULL)
		json_object_set_new(cache, key, json_array());
	return json_object_get(cache, key);
}

/* Reads a log into the cache, and waits for that. Steals the key. */
static void
refresh(struct node *n, void *arg)
{
	json_auto_t *key = arg;
	json_t *log;

	if (task_kv_read(n, LIN_KV, key, TIMEOUT_MS, &log) == KV_OK)
		json_object_set_new(cache, json_string_value(key), log);
}

static json_t *
append(struct node *n, json_t *request)
{
	json_t *key = json_object_get(request, "key");
	const char *name = json_string_value(key);

	for (;;) {
		json_auto_t *old = json_incref(cached(name)), *new = json_copy(old);
		int result;

		json_array_append(new, json_object_get(request, "msg"));
		json_object_set(cache, name, new);
		result = task_kv_cas(n, LIN_KV, key, old, new, true, TIMEOUT_MS);
		if (result == KV_OK) {
			json_int_t offset = (json_int_t)json_array_size(old);

			return json_pack("{s:s, s:I}", "type", "send_ok", "offset", offset);
		}
		if (result == TASK_CANCELLED)
			return NULL;
		refresh(n, json_incref(key));
	}
}

static void
handle_send(struct node *n, const struct message *m)
{
	node_answer_by_task(n, m, append, json_incref(m->body));
}

static void
handle_poll(struct node *n, const struct message *m)
{
	json_t *msgs = json_object(), *offset;
	const char *key;

	json_object_foreach (json_object_get(m->body, "offsets"), key, offset) {
		json_t *log = cached(key), *pairs = json_array();

		for (size_t i = (size_t)json_integer_value(offset); i < json_array_size(log); i++)
			json_array_append_new(pairs, json_pack("[I, O]", (json_int_t)i, json_array_get(log, i)));
		json_object_set_new(msgs, key, pairs);
		node_task(n, refresh, json_string(key)); /* for the next poll */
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
    {"poll", handle_poll},
    {"commit_offsets", handle_commit},
    {"list_committed_offsets", handle_list},
    {},
};

const struct program repair_program = {
    .name = "repair", .summary = "logs with a cache", .start = start, .routes = routes};
