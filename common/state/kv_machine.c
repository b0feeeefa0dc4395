/* A command is that of a register, with its "key". Values are kept under the canonical text of their keys. */
#include "kv_machine.h"

#include <stdlib.h>

#include "common/json/canonical.h"
#include "kv_register.h"

json_t *
kv_machine_command(struct node *n, const struct message *m)
{
	json_t *key, *command = register_command(n, m, &key);

	if (command != NULL)
		json_object_set(command, "key", key);
	return command;
}

static json_t *
apply(void *values, json_t *command)
{
	json_t *key = json_object_get(command, "key"), *change, *reply;
	char *name;

	if (key == NULL)
		return node_error_body(ERROR_MALFORMED_REQUEST, "no key");
	name = canonical_text(key);
	reply = register_apply(command, json_object_get(values, name), &change);
	if (change != NULL)
		json_object_set_new(values, name, change);
	free(name);
	return reply;
}

/* A shallow copy is enough, because values are replaced and never changed. */
static json_t *
snapshot(void *values)
{
	return json_copy(values);
}

static bool
restore(void *values, json_t *copy)
{
	return json_is_object(copy) && json_object_clear(values) == 0 && json_object_update(values, copy) == 0;
}

struct state_machine
kv_machine(json_t *values)
{
	return (struct state_machine){values, apply, snapshot, restore};
}
