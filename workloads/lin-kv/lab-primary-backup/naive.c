/* A naive pair: n1 is the primary, and n2 takes over if n1 is silent. README.md shows how it fails. */
#include <stdio.h>
#include <string.h>

#include "node.h"
#include "task.h"

static json_t *values; /* by key */
static const char *primary = "n1";

static void
start(struct node *n)
{
	values = node_keep(n, json_object());
}

static json_t *
error_body(int code)
{
	return json_pack("{s:s, s:i}", "type", "error", "code", code);
}

/* Returns the body of the reply. */
static json_t *
execute(json_t *request)
{
	const char *type = json_string_value(json_object_get(request, "type"));
	char key[32];

	snprintf(key, sizeof(key), "%lld", (long long)json_integer_value(json_object_get(request, "key")));
	if (strcmp(type, "write") == 0) {
		json_object_set(values, key, json_object_get(request, "value"));
		return json_pack("{s:s}", "type", "write_ok");
	}
	if (json_object_get(values, key) == NULL)
		return error_body(ERROR_KEY_DOES_NOT_EXIST);
	if (strcmp(type, "read") == 0)
		return json_pack("{s:s, s:O}", "type", "read_ok", "value", json_object_get(values, key));
	if (!json_equal(json_object_get(values, key), json_object_get(request, "from")))
		return error_body(ERROR_PRECONDITION_FAILED);
	json_object_set(values, key, json_object_get(request, "to"));
	return json_pack("{s:s}", "type", "cas_ok");
}

static json_t *
serve(struct node *n, json_t *request)
{
	json_auto_t *reply = NULL;

	while (strcmp(node_id(n), primary) != 0) {
		int result = task_call(n, primary, json_copy(request), 500, &reply);

		if (result != ERROR_TIMEOUT)
			return result == TASK_OK ? json_copy(reply) : error_body(result);
		primary = "n2"; /* no answer: the primary must be dead */
	}
	if (strcmp(node_id(n), "n1") == 0) /* if the backup does not answer, it must be dead */
		task_call(n, "n2", json_pack("{s:s, s:O}", "type", "forward", "request", request), 200, &reply);
	return execute(request);
}

static void
handle_operation(struct node *n, const struct message *m)
{
	node_answer_by_task(n, m, serve, json_incref(m->body));
}

static void
handle_forward(struct node *n, const struct message *m)
{
	json_decref(execute(json_object_get(m->body, "request")));
	node_reply_type(n, m, "forward_ok");
}

static const struct route routes[] = {
    {"read", handle_operation},
    {"write", handle_operation},
    {"cas", handle_operation},
    {"forward", handle_forward},
    {},
};

const struct program naive_program = {.name = "naive", .summary = "a naive pair", .start = start, .routes = routes};
