/*
 * The replicated state: a value and a version for each key. The version counts the changes. All replicas make the
 * changes of one key in the same order, so of two copies the one with the higher version has all that the other has.
 *
 * Commands on different keys are executed in any order, so none may look at the size of the whole state. Its leader
 * does that, and writes the room that is left into the command.
 */
#include <sys/param.h>

#include "capacity.h"
#include "encode.h"
#include "epaxos_internal.h"
#include "ordinal.h"

static int64_t
version_of(const json_t *entry)
{
	return json_integer_value(json_array_get(entry, 0));
}

static json_t *
value_of(const json_t *entry)
{
	return json_array_get(entry, 1);
}

/* Returns by how many bytes the state would grow if a key got a value. */
static int64_t
growth(const struct epaxos *e, const char *key, json_t *value)
{
	json_t *old = value_of(json_object_get(e->registers, key));

	if (old == NULL)
		return (int64_t)encode_member_length(key, value);
	return (int64_t)encode_length(value) - (int64_t)encode_length(old);
}

/* Entries are replaced and never changed, so snapshots can share them. */
static void
set(struct epaxos *e, const char *key, int64_t version, json_t *value)
{
	e->bytes += growth(e, key, value);
	json_object_set_new(e->registers, key, json_pack("[I, O]", (json_int_t)version, value));
}

int64_t
epaxos_version(const struct epaxos *e, const char *key)
{
	return version_of(json_object_get(e->registers, key));
}

json_t *
epaxos_perform(struct epaxos *e, const struct epaxos_command *command)
{
	json_t *entry = json_object_get(e->registers, command->key);
	json_auto_t *change = NULL;
	json_auto_t *reply = e->apply(command->operation, value_of(entry), &change);

	if (change != NULL && growth(e, command->key, change) > MAX(command->room, 0))
		return capacity_refusal(node_state_limit(e->node, EPAXOS_STATE_BYTES));
	if (change != NULL)
		set(e, command->key, MIN(version_of(entry) + 1, ORDINAL_MAX), change);
	return json_incref(reply);
}

bool
epaxos_are_registers(json_t *registers)
{
	const char *key;
	json_t *entry;

	json_object_foreach (registers, key, entry)
		if (value_of(entry) == NULL || version_of(entry) < 1 || version_of(entry) > ORDINAL_MAX)
			return false;
	return json_is_object(registers);
}

void
epaxos_merge_registers(struct epaxos *e, json_t *registers)
{
	const char *key;
	json_t *entry;

	json_object_foreach (registers, key, entry)
		if (version_of(entry) > epaxos_version(e, key))
			set(e, key, version_of(entry), value_of(entry));
}

json_t *
epaxos_describe_registers(const struct epaxos *e)
{
	json_t *values = json_object(), *entry;
	const char *key;

	json_object_foreach (e->registers, key, entry)
		json_object_set(values, key, value_of(entry));
	return values;
}
