/* A correct counter on task.h and lin-kv. tests/scripts/more/languages/libraries.sh plants mistakes in a copy. */
#include "kv.h"
#include "task.h"

constexpr int PATIENCE_MS = 1000;

static json_int_t
read_total(struct node *n, json_t *key)
{
	json_auto_t *value = NULL;

	task_kv_read(n, LIN_KV, key, PATIENCE_MS, &value);
	return json_integer_value(value);
}

static json_t *
add(struct node *n, json_t *delta)
{
	json_auto_t *key = json_string("total");
	int result;

	do {
		const json_int_t total = read_total(n, key);
		json_auto_t *from = json_integer(total);
		json_auto_t *to = json_integer(total + json_integer_value(delta));

		result = task_kv_cas(n, LIN_KV, key, from, to, true, PATIENCE_MS);
	} while (result == ERROR_PRECONDITION_FAILED);
	return json_pack("{s:s}", "type", "add_ok");
}

static json_t *
tell(struct node *n, json_t *key)
{
	return json_pack("{s:s, s:I}", "type", "read_ok", "value", read_total(n, key));
}

static void
handle_add(struct node *n, const struct message *m)
{
	node_answer_by_task(n, m, add, json_incref(json_object_get(m->body, "delta")));
}

static void
handle_read(struct node *n, const struct message *m)
{
	node_answer_by_task(n, m, tell, json_string("total"));
}

static const struct route routes[] = {{"add", handle_add}, {"read", handle_read}, {}};

const struct program on_tasks_program = {.name = "on-tasks", .summary = "a counter", .routes = routes};
