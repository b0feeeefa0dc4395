/*
 * A cache in front of lin-kv, a store that eddy provides.
 *
 * A get may return a value that was current 2 s ago, but no older one. Most gets must not reach the store. C.md
 * explains tasks.
 */
#include "kv.h"
#include "node.h"
#include "task.h"

#define KEEP_MS    1500
#define TIMEOUT_MS 1000
#define SLOTS      64

/* A key has one slot, which it may share with other keys. */
static struct slot {
	json_t *value; /* NULL: the slot is empty */
	json_int_t key;
	int64_t since;
} cache[SLOTS];

static struct slot *
slot_of(json_t *key)
{
	return &cache[(size_t)json_integer_value(key) % SLOTS];
}

static json_t *
read_store(struct node *n, json_t *key)
{
	struct slot *slot = slot_of(key);
	int64_t asked = node_now_ms(n);
	json_t *value;
	int result = task_kv_read(n, LIN_KV, key, TIMEOUT_MS, &value);

	if (result == ERROR_KEY_DOES_NOT_EXIST)
		value = json_null();
	else if (result != KV_OK)
		return NULL;
	json_decref(slot->value);
	*slot = (struct slot){.value = value, .key = json_integer_value(key), .since = asked};
	return json_pack("{s:s, s:O}", "type", "get_ok", "value", value);
}

static void
handle_get(struct node *n, const struct message *m)
{
	json_t *key = json_object_get(m->body, "key");
	struct slot *slot = slot_of(key);

	if (slot->value != NULL && slot->key == json_integer_value(key) && node_now_ms(n) - slot->since < KEEP_MS) {
		slot->since = node_now_ms(n);
		node_reply(n, m, json_pack("{s:s, s:O}", "type", "get_ok", "value", slot->value));
	} else {
		node_answer_by_task(n, m, read_store, json_incref(key));
	}
}

static json_t *
write_store(struct node *n, json_t *request)
{
	json_t *key = json_object_get(request, "key"), *value = json_object_get(request, "value");

	if (task_kv_write(n, LIN_KV, key, value, TIMEOUT_MS) != KV_OK)
		return NULL;
	return json_pack("{s:s}", "type", "put_ok");
}

static void
handle_put(struct node *n, const struct message *m)
{
	node_answer_by_task(n, m, write_store, json_incref(m->body));
}

static const struct route routes[] = {
    {"get", handle_get},
    {"put", handle_put},
    {},
};

const struct program repair_program = {.name = "repair", .summary = "a cache", .routes = routes};
