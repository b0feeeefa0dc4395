/* A naive server: it performs every request that arrives. README.md shows how it fails. */
#include <stdio.h>
#include <string.h>

#include "node.h"

static json_t *values; /* by key */

static void
start(struct node *n)
{
	values = node_keep(n, json_object());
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
		return json_pack("{s:s, s:i}", "type", "error", "code", ERROR_KEY_DOES_NOT_EXIST);
	if (strcmp(type, "read") == 0)
		return json_pack("{s:s, s:O}", "type", "read_ok", "value", json_object_get(values, key));
	if (!json_equal(json_object_get(values, key), json_object_get(request, "from")))
		return json_pack("{s:s, s:i}", "type", "error", "code", ERROR_PRECONDITION_FAILED);
	json_object_set(values, key, json_object_get(request, "to"));
	return json_pack("{s:s}", "type", "cas_ok");
}

static void
handle_operation(struct node *n, const struct message *m)
{
	node_reply(n, m, execute(m->body));
}

static const struct route routes[] = {
    {"read", handle_operation},
    {"write", handle_operation},
    {"cas", handle_operation},
    {},
};

const struct program naive_program = {.name = "naive", .summary = "a plain server", .start = start, .routes = routes};
