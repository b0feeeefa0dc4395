/*
 * A counter under one key of seq-kv. It adds by compare-and-set, and writes before it reads. C.md explains tasks.
 *
 * When messages are slow, a request may end with error 13 or without an answer. But no add may be lost, or count twice.
 */
#include "kv.h"
#include "node.h"
#include "task.h"

#define TIMEOUT_MS 1000

static json_t *total_key, *own_key;

static void
start(struct node *n)
{
	total_key = node_keep(n, json_string("total"));
	own_key = node_keep(n, json_string(node_id(n)));
}

/* Returns a result as task_kv_read() does, but a key that does not exist yet counts as 0. */
static int
read_total(struct node *n, json_int_t *total)
{
	json_auto_t *value = NULL;
	int result = task_kv_read(n, SEQ_KV, total_key, TIMEOUT_MS, &value);

	*total = json_integer_value(value);
	return result == ERROR_KEY_DOES_NOT_EXIST ? KV_OK : result;
}

static int
swap_total(struct node *n, json_int_t old, json_int_t new)
{
	json_auto_t *from = json_integer(old), *to = json_integer(new);

	return task_kv_cas(n, SEQ_KV, total_key, from, to, true, TIMEOUT_MS);
}

static json_t *
answer_add(struct node *n, json_t *delta)
{
	json_int_t old;
	int result;

	do {
		if ((result = read_total(n, &old)) != KV_OK)
			continue;
		result = swap_total(n, old, old + json_integer_value(delta));
		if (result == KV_OK)
			return json_pack("{s:s}", "type", "add_ok");
	} while (result != TASK_CANCELLED);
	return NULL;
}

static json_t *
answer_read(struct node *n, json_t *)
{
	json_int_t total;
	int result;

	do {
		json_auto_t *fresh = json_integer((json_int_t)node_random(n, 1ULL << 50));

		if ((result = task_kv_write(n, SEQ_KV, own_key, fresh, TIMEOUT_MS)) != KV_OK)
			continue;
		if ((result = read_total(n, &total)) == KV_OK)
			return json_pack("{s:s, s:I}", "type", "read_ok", "value", total);
	} while (result != TASK_CANCELLED);
	return NULL;
}

static void
handle_add(struct node *n, const struct message *m)
{
	node_answer_by_task(n, m, answer_add, json_incref(json_object_get(m->body, "delta")));
}

static void
handle_read(struct node *n, const struct message *m)
{
	node_answer_by_task(n, m, answer_read, json_null());
}

static const struct route routes[] = {
    {"add", handle_add},
    {"read", handle_read},
    {},
};

const struct program repair_program = {
    .name = "repair", .summary = "a counter in seq-kv", .start = start, .routes = routes};
