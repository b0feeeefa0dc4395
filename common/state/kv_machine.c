/* A command is that of a register, with its "key". Values are kept under the canonical text of their keys. */
#include "kv_machine.h"

#include <stdlib.h>
#include <string.h>

#include "canonical.h"
#include "kv_register.h"

json_t *
kv_machine_command(struct node *n, const struct message *m)
{
	json_t *key, *command = register_command(n, m, &key);

	if (command == NULL)
		return NULL;
	json_object_set(command, "key", key);
	if (!register_reads(command))
		capacity_bound(n, command, CAPACITY_MESSAGE_BYTES);
	return command;
}

json_t *
kv_machine_apply(void *map, json_t *command)
{
	json_t *key = json_object_get(command, "key"), *reply;
	char *name;

	if (key == NULL)
		return node_error_body(ERROR_MALFORMED_REQUEST, "no key");
	name = canonical_text(key);
	reply = kv_map_apply(map, name, register_apply, command);
	free(name);
	return reply;
}

/* A shallow copy is enough, because values are replaced and never changed. */
static json_t *
snapshot(void *map)
{
	return json_copy(((struct kv_map *)map)->values);
}

static bool
restore(void *map, json_t *copy)
{
	return kv_map_restore(map, copy);
}

struct state_machine
kv_machine_bounded(struct kv_map *map)
{
	return (struct state_machine){map, kv_machine_apply, snapshot, restore};
}

/* ---- in a partitioned store ------------------------------------------------- */

/*
 * An older store may have a key under another text (canonical.h), and so in another partition. It stays there. No key
 * is ever removed or made under that text, so one read tells for good which text counts.
 */
static json_t *
submit_under_either(
    struct node *n, const char *key, const char *older_key, json_t *command, kv_machine_submit_fn *submit)
{
	json_auto_t *read = json_object();
	json_auto_t *found = submit(n, older_key, read);

	if (json_integer_value(json_object_get(found, "code")) == ERROR_KEY_DOES_NOT_EXIST)
		return submit(n, key, command);
	if (json_object_get(found, "value") != NULL)
		return submit(n, older_key, command);
	return json_incref(found);
}

json_t *
kv_machine_route(struct node *n, json_t *command, kv_machine_submit_fn *submit)
{
	char *key = canonical_text(json_object_get(command, "key"));
	char *older_key = canonical_other_text(json_object_get(command, "key"));
	json_t *reply;

	if (strcmp(key, older_key) == 0)
		reply = submit(n, key, command);
	else
		reply = submit_under_either(n, key, older_key, command, submit);
	free(key);
	free(older_key);
	return reply;
}

/* ---- without a limit: the size is forgotten after each command ------------- */

static json_t *
apply_unbounded(void *values, json_t *command)
{
	return kv_machine_apply(&(struct kv_map){.values = values}, command);
}

static json_t *
snapshot_unbounded(void *values)
{
	return json_copy(values);
}

static bool
restore_unbounded(void *values, json_t *copy)
{
	return kv_map_restore(&(struct kv_map){.values = values}, copy);
}

struct state_machine
kv_machine(json_t *values)
{
	return (struct state_machine){values, apply_unbounded, snapshot_unbounded, restore_unbounded};
}
