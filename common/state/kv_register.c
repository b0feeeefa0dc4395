/* A command is {} for a read, {"value"} for a write, and {"from", "to", "create_if_not_exists"} for a cas. */
#include "kv_register.h"

#include <string.h>

#include "capacity.h"

json_t *
register_command(struct node *n, const struct message *m, json_t **key)
{
	json_t *value, *from, *to;
	int creates = 0;

	if (!capacity_admits(n, m, CAPACITY_REQUEST_BYTES))
		return NULL;
	if (strcmp(m->type, "read") == 0)
		return node_unpack(n, m, "{s:o}", "key", key) ? json_object() : NULL;
	if (strcmp(m->type, "write") == 0)
		return node_unpack(n, m, "{s:o, s:o}", "key", key, "value", &value) ? json_pack("{s:O}", "value", value)
										    : NULL;
	if (!node_unpack(
		n, m, "{s:o, s:o, s:o, s?b}", "key", key, "from", &from, "to", &to, "create_if_not_exists", &creates))
		return NULL;
	return json_pack("{s:O, s:O, s:b}", "from", from, "to", to, "create_if_not_exists", creates);
}

bool
register_reads(const json_t *command)
{
	return json_object_get(command, "value") == NULL && json_object_get(command, "to") == NULL;
}

static json_t *
apply_cas(const json_t *command, json_t *value, json_t **change)
{
	if (value == NULL && !json_is_true(json_object_get(command, "create_if_not_exists")))
		return node_error_body(ERROR_KEY_DOES_NOT_EXIST, "no such key");
	if (value != NULL && !json_equal(value, json_object_get(command, "from")))
		return node_error_body(ERROR_PRECONDITION_FAILED, "the value is another");
	*change = json_incref(json_object_get(command, "to"));
	return json_pack("{s:s}", "type", "cas_ok");
}

json_t *
register_apply(const json_t *command, json_t *value, json_t **change)
{
	*change = NULL;
	if (json_object_get(command, "to") != NULL)
		return apply_cas(command, value, change);
	if (json_object_get(command, "value") != NULL) {
		*change = json_incref(json_object_get(command, "value"));
		return json_pack("{s:s}", "type", "write_ok");
	}
	return value != NULL ? json_pack("{s:s, s:O}", "type", "read_ok", "value", value)
			     : node_error_body(ERROR_KEY_DOES_NOT_EXIST, "no such key");
}
