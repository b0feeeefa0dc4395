/*
 * The JSON that messages and records share:
 *
 *	an id		{"replica", "index"}
 *	a vector	[an index for each replica]
 *	a command	{"key": its canonical text, "operation", "room"}; one that reads has no room
 *	a value		an id with "deps", a vector, and "command", which a no-op lacks
 *	a report	a value with "ballot", "status", "accepted_ballot" and "unchanged"
 *	a snapshot	{"executed": a vector, "beyond": [values], "registers": {key: [version, value]}}
 */
#include <sys/param.h>

#include <string.h>

#include "epaxos_internal.h"
#include "ordinal.h"

static const char *const status_names[] = {
    [EPAXOS_NOT_SEEN] = "not-seen",
    [EPAXOS_PRE_ACCEPTED] = "pre-accepted",
    [EPAXOS_ACCEPTED] = "accepted",
    [EPAXOS_COMMITTED] = "committed",
    [EPAXOS_EXECUTED] = "executed",
};

/* ---- encoding ------------------------------------------------------------ */

const char *
epaxos_status_name(enum epaxos_status status)
{
	return status_names[status];
}

json_t *
epaxos_encode_id(struct epaxos_id id)
{
	return json_pack("{s:i, s:I}", "replica", id.replica, "index", (json_int_t)id.index);
}

json_t *
epaxos_encode_vector(const struct epaxos *e, const struct epaxos_vector *vector)
{
	json_t *json = json_array();

	for (int r = 0; r < e->count; r++)
		json_array_append_new(json, json_integer(vector->at[r]));
	return json;
}

json_t *
epaxos_encode_command(const char *key, json_t *operation, bool reads, int64_t room)
{
	json_t *json = json_pack("{s:s, s:O}", "key", key, "operation", operation);

	if (!reads)
		json_object_set_new(json, "room", json_integer(MIN(room, ORDINAL_MAX)));
	return json;
}

json_t *
epaxos_encode_value(const struct epaxos *e, const struct epaxos_instance *instance)
{
	json_t *json = epaxos_encode_id(instance->id);

	if (!instance->is_noop && instance->command.json != NULL)
		json_object_set(json, "command", instance->command.json);
	json_object_set_new(json, "deps", epaxos_encode_vector(e, &instance->deps));
	return json;
}

json_t *
epaxos_encode_report(const struct epaxos *e, const struct epaxos_instance *instance)
{
	json_t *json = epaxos_encode_value(e, instance);

	json_object_set_new(json, "ballot", json_integer(instance->ballot));
	json_object_set_new(json, "status", json_string(status_names[instance->status]));
	json_object_set_new(json, "accepted_ballot", json_integer(instance->accepted_ballot));
	json_object_set_new(json, "unchanged", json_boolean(instance->unchanged));
	return json;
}

json_t *
epaxos_encode_snapshot(const struct epaxos *e)
{
	json_t *beyond = json_array();
	struct epaxos_id id = {0};
	const struct epaxos_instance *instance;

	while ((instance = epaxos_next_open(e, &id)) != NULL)
		if (instance->status == EPAXOS_EXECUTED)
			json_array_append_new(beyond, epaxos_encode_value(e, instance));
	return json_pack("{s:o, s:o, s:o}", "executed", epaxos_encode_vector(e, &e->executed), "beyond", beyond,
	    "registers", json_copy(e->registers));
}

/* ---- decoding ------------------------------------------------------------ */

bool
epaxos_decode_id(const struct epaxos *e, json_t *json, struct epaxos_id *id)
{
	int64_t replica = ordinal(json, "replica"), index = ordinal(json, "index");

	if (replica < 0 || replica >= e->count || index < 1)
		return false;
	*id = (struct epaxos_id){(int)replica, index};
	return true;
}

bool
epaxos_decode_vector(const struct epaxos *e, json_t *json, struct epaxos_vector *vector)
{
	*vector = (struct epaxos_vector){0};
	if (json_array_size(json) != (size_t)e->count)
		return false;
	for (int r = 0; r < e->count; r++) {
		const json_t *index = json_array_get(json, (size_t)r);

		vector->at[r] = json_integer_value(index);
		if (!json_is_integer(index) || vector->at[r] < 0 || vector->at[r] > ORDINAL_MAX)
			return false;
	}
	return true;
}

bool
epaxos_decode_command(json_t *json, struct epaxos_command *command)
{
	int64_t room = ordinal(json, "room");

	*command = (struct epaxos_command){
	    .json = json,
	    .key = json_string_value(json_object_get(json, "key")),
	    .operation = json_object_get(json, "operation"),
	    .reads = room == -1,
	    .room = MAX(room, 0),
	};
	return command->key != NULL && json_is_object(command->operation);
}

bool
epaxos_decode_value(const struct epaxos *e, json_t *json, struct epaxos_message *m)
{
	json_t *command = json_object_get(json, "command");

	m->value.command = (struct epaxos_command){0};
	if (command != NULL && !epaxos_decode_command(command, &m->value.command))
		return false;
	return epaxos_decode_id(e, json, &m->id) &&
	       epaxos_decode_vector(e, json_object_get(json, "deps"), &m->value.deps);
}

/* Reports are only made of instances that are not executed. */
static bool
decode_status(const char *name, enum epaxos_status *status)
{
	for (*status = EPAXOS_NOT_SEEN; name != NULL && *status < EPAXOS_EXECUTED; (*status)++)
		if (strcmp(name, status_names[*status]) == 0)
			return true;
	return false;
}

bool
epaxos_decode_report(const struct epaxos *e, json_t *json, struct epaxos_message *m)
{
	m->ballot = ordinal(json, "ballot");
	m->accepted_ballot = ordinal(json, "accepted_ballot");
	m->unchanged = json_is_true(json_object_get(json, "unchanged"));
	return m->accepted_ballot != -1 && m->ballot >= m->accepted_ballot && epaxos_decode_value(e, json, m) &&
	       decode_status(json_string_value(json_object_get(json, "status")), &m->status);
}

bool
epaxos_decode_snapshot(const struct epaxos *e, json_t *json, struct epaxos_snapshot *snapshot)
{
	struct epaxos_message commit;

	snapshot->beyond = json_object_get(json, "beyond");
	snapshot->registers = json_object_get(json, "registers");
	for (size_t i = 0; i < json_array_size(snapshot->beyond); i++)
		if (!epaxos_decode_value(e, json_array_get(snapshot->beyond, i), &commit))
			return false;
	return json_is_array(snapshot->beyond) && epaxos_are_registers(snapshot->registers) &&
	       epaxos_decode_vector(e, json_object_get(json, "executed"), &snapshot->executed);
}
