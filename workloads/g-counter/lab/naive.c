/* A naive counter: it uses a key of seq-kv like a variable. README.md shows two ways in which it fails. */
#include "kv.h"
#include "node.h"
#include "task.h"

static json_t *key;

static void
start(struct node *n)
{
	key = node_keep(n, json_string("total"));
}

static json_t *
add(struct node *n, json_t *delta)
{
	json_auto_t *old = NULL, *total = NULL;

	task_kv_read(n, SEQ_KV, key, 1000, &old); /* before the first write it gives NULL, which counts as 0 */
	total = json_integer(json_integer_value(old) + json_integer_value(delta));
	task_kv_write(n, SEQ_KV, key, total, 1000);
	return json_pack("{s:s}", "type", "add_ok");
}

static void
handle_add(struct node *n, const struct message *m)
{
	node_answer_by_task(n, m, add, json_incref(json_object_get(m->body, "delta")));
}

static json_t *
read_total(struct node *n, json_t *)
{
	json_auto_t *total = NULL;

	task_kv_read(n, SEQ_KV, key, 1000, &total);
	return json_pack("{s:s, s:I}", "type", "read_ok", "value", json_integer_value(total));
}

static void
handle_read(struct node *n, const struct message *m)
{
	node_answer_by_task(n, m, read_total, json_null());
}

static const struct route routes[] = {
    {"add", handle_add},
    {"read", handle_read},
    {},
};

const struct program naive_program = {.name = "naive", .summary = "a naive counter", .start = start, .routes = routes};
