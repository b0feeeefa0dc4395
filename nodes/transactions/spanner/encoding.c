/* Commands, votes and snapshots as JSON, on the wire and on the disk. Decoders check what the rest relies on. */
#include <limits.h>
#include <string.h>

#include "array.h"
#include "capacity.h"
#include "ordinal.h"
#include "spanner_internal.h"

static bool
is_object_of_lists(json_t *json)
{
	const char *key;
	json_t *list;

	json_object_foreach (json, key, list)
		if (!json_is_array(list))
			return false;
	return json_is_object(json);
}

/* ---- transactions, votes and commands ------------------------------------- */

const struct wire_member spanner_transaction_members[] = {
    {WIRE_NUMBER(struct transaction, id)},
    {WIRE_NUMBER(struct transaction, start)},
    {WIRE_NUMBER(struct transaction, client), .max = INT_MAX - 1},
    {WIRE_NUMBER(struct transaction, coordinator), .max = SPANNER_GROUPS - 1},
    {WIRE_NUMBER(struct transaction, groups), .max = GROUP_BIT(SPANNER_GROUPS) - 1},
    {},
};

static const struct wire_member vote_members[] = {
    {WIRE_NUMBER(struct vote, id)},
    {WIRE_NUMBER(struct vote, client), .max = INT_MAX - 1},
    {WIRE_NUMBER(struct vote, group), .max = SPANNER_GROUPS - 1},
    {WIRE_NUMBER(struct vote, timestamp), .lenient = true},
    {WIRE_JSON(struct vote, values), .check = is_object_of_lists},
    {},
};

const struct wire_type spanner_vote_type = {"spanner_vote", vote_members};

static const struct wire_member prepare[] = {
    {WIRE_STRUCT(struct command, txn, spanner_transaction_members)},
    {WIRE_OBJECT(struct command, reads)},
    {WIRE_JSON(struct command, appends), .check = is_object_of_lists},
    {WIRE_NUMBER(struct command, aborts)},
    {},
};
static const struct wire_member id_only[] = {{WIRE_NUMBER(struct command, txn.id), .as = "id"}, {}};
static const struct wire_member id_and_timestamp[] = {
    {WIRE_ALSO(id_only)},
    {WIRE_NUMBER(struct command, timestamp)},
    {},
};
static const struct wire_member advance[] = {
    {WIRE_OBJECT(struct command, reads)},
    {WIRE_NUMBER(struct command, timestamp)},
    {},
};

/* A command has its name as "do". */
static const struct wire_type commands[] = {
    [COMMAND_PREPARE] = {"prepare", prepare},
    [COMMAND_COMMIT] = {"commit", id_and_timestamp},
    [COMMAND_APPLY] = {"apply", id_and_timestamp},
    [COMMAND_FORGET] = {"forget", id_only},
    [COMMAND_ABORT] = {"abort", id_only},
    [COMMAND_ADVANCE] = {"advance", advance},
};

json_t *
spanner_encode_command(const struct node *n, const struct command *command)
{
	const struct wire_type *type = &commands[command->kind];

	return wire_add(n, json_pack("{s:s}", "do", type->name), type->members, command);
}

bool
spanner_decode_command(const struct node *n, json_t *json, struct command *command)
{
	const char *name = json_string_value(json_object_get(json, "do"));

	for (size_t kind = 0; name != NULL && kind < sizeof(commands) / sizeof(commands[0]); kind++)
		if (strcmp(name, commands[kind].name) == 0) {
			*command = (struct command){.kind = (enum command_kind)kind};
			return wire_decode(n, commands[kind].members, json, command);
		}
	return false;
}

/* ---- snapshots ------------------------------------------------------------ */

static const char *const stage_names[] = {
    [STAGE_WAITING] = "waiting",
    [STAGE_PREPARED] = "prepared",
    [STAGE_COMMITTED] = "committed",
    [STAGE_APPLIED] = "applied",
    NULL,
};

static const struct wire_member record_members[] = {
    {WIRE_STRUCT(struct record, txn, spanner_transaction_members)},
    {WIRE_OBJECT(struct record, reads)},
    {WIRE_JSON(struct record, appends), .check = is_object_of_lists},
    {WIRE_NAME(struct record, stage, stage_names)},
    {WIRE_NUMBER(struct record, timestamp)},
    {},
};

struct snapshot {
	int64_t timestamp, horizon, forgotten;
	json_t *lists, *versions, *records, *aborted;
};

static const struct wire_member snapshot_members[] = {
    {WIRE_NUMBER(struct snapshot, timestamp)},
    {WIRE_JSON(struct snapshot, lists), .check = is_object_of_lists},
    {WIRE_ARRAY(struct snapshot, versions)},
    {WIRE_NUMBER(struct snapshot, horizon)},
    {WIRE_ARRAY(struct snapshot, records)},
    {WIRE_ARRAY(struct snapshot, aborted)},
    {WIRE_NUMBER(struct snapshot, forgotten)},
    {},
};

static json_t *
encode_version(const struct version *version)
{
	return json_pack("{s:I, s:s, s:I}", "timestamp", (json_int_t)version->timestamp, "key", version->key, "length",
	    (json_int_t)version->length);
}

static bool
decode_version(const json_t *json, struct tablet *tablet)
{
	const char *key = json_string_value(json_object_get(json, "key"));
	int64_t timestamp = ordinal(json, "timestamp"), length = ordinal(json, "length");

	if (key == NULL || timestamp == -1 || length == -1)
		return false;
	ARRAY_GROW(tablet->versions, tablet->count, tablet->capacity);
	tablet->versions[tablet->count++] =
	    (struct version){.timestamp = timestamp, .key = memory_copy(key, strlen(key)), .length = (size_t)length};
	return true;
}

json_t *
spanner_encode_state(const struct node *n, const struct group_state *state)
{
	json_auto_t *lists = json_copy(state->tablet.lists), *aborted = json_copy(state->aborted);
	json_auto_t *versions = json_array(), *records = json_array();
	const struct snapshot snapshot = {
	    .timestamp = state->timestamp,
	    .lists = lists,
	    .versions = versions,
	    .horizon = state->tablet.horizon,
	    .records = records,
	    .aborted = aborted,
	    .forgotten = state->forgotten,
	};

	for (size_t i = 0; i < state->tablet.count; i++)
		json_array_append_new(versions, encode_version(&state->tablet.versions[i]));
	for (size_t i = 0; i < state->locks.count; i++)
		json_array_append_new(records, wire_encode(n, record_members, &state->locks.records[i]));
	return wire_encode(n, snapshot_members, &snapshot);
}

bool
spanner_decode_state(struct node *n, json_t *json, struct group_state *state)
{
	struct record record = {.since_ms = node_now_ms(n)};
	struct snapshot snapshot = {};
	bool valid = wire_decode(n, snapshot_members, json, &snapshot);

	*state = (struct group_state){
	    .timestamp = snapshot.timestamp,
	    .tablet = {.lists = json_copy(snapshot.lists), .horizon = snapshot.horizon},
	    .aborted = json_copy(snapshot.aborted),
	    .forgotten = snapshot.forgotten,
	};
	state->tablet.bytes = capacity_used(state->tablet.lists);
	for (size_t i = 0; valid && i < json_array_size(snapshot.versions); i++)
		valid = decode_version(json_array_get(snapshot.versions, i), &state->tablet);
	for (size_t i = 0; valid && i < json_array_size(snapshot.records); i++) {
		valid = wire_decode(n, record_members, json_array_get(snapshot.records, i), &record);
		if (valid)
			lock_table_add(&state->locks, &record);
	}
	return valid;
}
