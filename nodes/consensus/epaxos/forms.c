/* The forms that messages and records share: vectors, commands, values, reports and snapshots. */
#include <sys/param.h>

#include "epaxos_internal.h"

/* ---- vectors: an array with an index for each replica --------------------- */

static json_t *
encode_vector(const struct node *n, const void *member)
{
	const struct epaxos_vector *vector = member;
	json_t *json = json_array();

	for (int r = 0; r < MIN(node_count(n), EPAXOS_NODES_MAX); r++)
		json_array_append_new(json, json_integer(vector->at[r]));
	return json;
}

static bool
decode_vector(const struct node *n, json_t *json, void *member)
{
	struct epaxos_vector *vector = member;

	if (json_array_size(json) != (size_t)node_count(n))
		return false;
	for (int r = 0; r < node_count(n); r++) {
		const json_t *index = json_array_get(json, (size_t)r);

		vector->at[r] = json_integer_value(index);
		if (!json_is_integer(index) || vector->at[r] < 0 || vector->at[r] > ORDINAL_MAX)
			return false;
	}
	return true;
}

const struct wire_codec epaxos_vector_codec = {encode_vector, decode_vector};

/* ---- commands, values and reports ---------------------------------------- */

const struct wire_member epaxos_command_members[] = {
    {WIRE_WHOLE(struct epaxos_command, json)},
    {WIRE_TEXT(struct epaxos_command, key)},
    {WIRE_OBJECT(struct epaxos_command, operation)},
    {WIRE_NUMBER(struct epaxos_command, room), .optional = true, .lenient = true},
    {},
};

const char *const epaxos_status_names[] = {
    [EPAXOS_NOT_SEEN] = "not-seen",
    [EPAXOS_PRE_ACCEPTED] = "pre-accepted",
    [EPAXOS_ACCEPTED] = "accepted",
    [EPAXOS_COMMITTED] = "committed",
    [EPAXOS_EXECUTED] = "executed",
    NULL,
};

#define M struct epaxos_message

const struct wire_member epaxos_id_members[] = {
    {WIRE_NUMBER(M, id.replica), .as = "replica"},
    {WIRE_NUMBER(M, id.index), .as = "index", .min = 1},
    {},
};
const struct wire_member epaxos_value_members[] = {
    {WIRE_ALSO(epaxos_id_members)},
    {WIRE_STRUCT(M, value.command, epaxos_command_members), .as = "command", .optional = true},
    {WIRE_CUSTOM(M, value.deps, &epaxos_vector_codec), .as = "deps"},
    {},
};
const struct wire_member epaxos_report_members[] = {
    {WIRE_ALSO(epaxos_value_members)},
    {WIRE_NUMBER(M, ballot)},
    {WIRE_NAME(M, status, epaxos_status_names)},
    {WIRE_NUMBER(M, accepted_ballot)},
    {WIRE_FLAG(M, unchanged), .lenient = true},
    {},
};

struct epaxos_message
epaxos_report(const struct epaxos_instance *instance)
{
	return (struct epaxos_message){
	    .id = instance->id,
	    .ballot = instance->ballot,
	    .value = epaxos_value(instance),
	    .status = instance->status,
	    .accepted_ballot = instance->accepted_ballot,
	    .unchanged = instance->unchanged,
	};
}

json_t *
epaxos_encode(const struct epaxos *e, const struct wire_member *form, const struct epaxos_instance *instance)
{
	const struct epaxos_message report = epaxos_report(instance);

	return wire_encode(e->node, form, &report);
}

bool
epaxos_decode(const struct epaxos *e, const struct wire_member *form, json_t *json, struct epaxos_message *m)
{
	*m = (struct epaxos_message){};
	return wire_decode(e->node, form, json, m) && m->id.replica < e->count;
}

/* ---- snapshots ----------------------------------------------------------- */

static const struct wire_member snapshot_members[] = {
    {WIRE_CUSTOM(struct epaxos_snapshot, executed, &epaxos_vector_codec)},
    {WIRE_ARRAY(struct epaxos_snapshot, beyond)},
    {WIRE_JSON(struct epaxos_snapshot, registers), .check = epaxos_are_registers},
    {},
};

json_t *
epaxos_encode_snapshot(const struct epaxos *e)
{
	json_auto_t *beyond = json_array();
	json_auto_t *registers = json_copy(e->registers);
	const struct epaxos_snapshot snapshot = {.executed = e->executed, .beyond = beyond, .registers = registers};
	struct epaxos_id id = {};
	const struct epaxos_instance *instance;

	while ((instance = epaxos_next_open(e, &id)) != NULL)
		if (instance->status == EPAXOS_EXECUTED)
			json_array_append_new(beyond, epaxos_encode(e, epaxos_value_members, instance));
	return wire_encode(e->node, snapshot_members, &snapshot);
}

bool
epaxos_decode_snapshot(const struct epaxos *e, json_t *json, struct epaxos_snapshot *snapshot)
{
	struct epaxos_message commit;

	*snapshot = (struct epaxos_snapshot){};
	if (!wire_decode(e->node, snapshot_members, json, snapshot))
		return false;
	for (size_t i = 0; i < json_array_size(snapshot->beyond); i++)
		if (!epaxos_decode(e, epaxos_value_members, json_array_get(snapshot->beyond, i), &commit))
			return false;
	return true;
}
