/* Commands, votes and snapshots as JSON, on the wire and on the disk. Decoders check what the rest relies on. */
#include <limits.h>
#include <string.h>

#include "capacity.h"
#include "common/toolkit/array.h"
#include "ordinal.h"
#include "spanner_internal.h"

#define STAGES (STAGE_APPLIED + 1)

static const char *const command_names[COMMAND_KINDS] = {
    [COMMAND_PREPARE] = "prepare",
    [COMMAND_COMMIT] = "commit",
    [COMMAND_APPLY] = "apply",
    [COMMAND_FORGET] = "forget",
    [COMMAND_ABORT] = "abort",
    [COMMAND_ADVANCE] = "advance",
};

static const char *const stage_names[STAGES] = {
    [STAGE_WAITING] = "waiting",
    [STAGE_PREPARED] = "prepared",
    [STAGE_COMMITTED] = "committed",
    [STAGE_APPLIED] = "applied",
};

/* Returns the place of an object's member among the names, or -1. */
static int
decode_name(const json_t *json, const char *member, const char *const *names, int count)
{
	const char *name = json_string_value(json_object_get(json, member));

	while (--count >= 0)
		if (name != NULL && strcmp(name, names[count]) == 0)
			break;
	return count;
}

/* Returns an object's member if it is from 0 to bound - 1, or -1. */
static int
decode_below(const json_t *json, const char *member, int bound)
{
	int64_t number = ordinal(json, member);

	return number < bound ? (int)number : -1;
}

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

/* ---- transactions, commands and votes ------------------------------------- */

json_t *
spanner_encode_transaction(const struct transaction *txn)
{
	return json_pack("{s:I, s:I, s:i, s:i, s:i}", "id", (json_int_t)txn->id, "start", (json_int_t)txn->start,
	    "client", txn->client, "coordinator", txn->coordinator, "groups", (int)txn->groups);
}

bool
spanner_decode_transaction(const json_t *json, struct transaction *txn)
{
	int groups = decode_below(json, "groups", GROUP_BIT(SPANNER_GROUPS));

	*txn = (struct transaction){
	    .id = ordinal(json, "id"),
	    .start = ordinal(json, "start"),
	    .client = decode_below(json, "client", INT_MAX),
	    .coordinator = decode_below(json, "coordinator", SPANNER_GROUPS),
	    .groups = (unsigned)groups,
	};
	return txn->id != -1 && txn->start != -1 && txn->client != -1 && txn->coordinator != -1 && groups != -1;
}

json_t *
spanner_encode_command(const struct command *command)
{
	const char *name = command_names[command->kind];
	json_int_t id = command->txn.id, timestamp = command->timestamp;

	switch (command->kind) {
	case COMMAND_PREPARE:
		return json_pack("{s:s, s:o, s:O, s:O, s:I}", "do", name, "txn",
		    spanner_encode_transaction(&command->txn), "reads", command->reads, "appends", command->appends,
		    "aborts", (json_int_t)command->aborts);
	case COMMAND_COMMIT:
	case COMMAND_APPLY:
		return json_pack("{s:s, s:I, s:I}", "do", name, "id", id, "timestamp", timestamp);
	case COMMAND_ADVANCE:
		return json_pack("{s:s, s:O, s:I}", "do", name, "reads", command->reads, "timestamp", timestamp);
	default:
		return json_pack("{s:s, s:I}", "do", name, "id", id);
	}
}

bool
spanner_decode_command(const json_t *json, struct command *command)
{
	int kind = decode_name(json, "do", command_names, COMMAND_KINDS);

	*command = (struct command){
	    .kind = (enum command_kind)kind,
	    .txn.id = ordinal(json, "id"),
	    .reads = json_object_get(json, "reads"),
	    .appends = json_object_get(json, "appends"),
	    .aborts = ordinal(json, "aborts"),
	    .timestamp = ordinal(json, "timestamp"),
	};
	switch (kind) {
	case COMMAND_PREPARE:
		return spanner_decode_transaction(json_object_get(json, "txn"), &command->txn) &&
		       json_is_object(command->reads) && is_object_of_lists(command->appends) && command->aborts != -1;
	case COMMAND_COMMIT:
	case COMMAND_APPLY:
		return command->txn.id != -1 && command->timestamp != -1;
	case COMMAND_ADVANCE:
		return json_is_object(command->reads) && command->timestamp != -1;
	default:
		return kind != -1 && command->txn.id != -1;
	}
}

json_t *
spanner_encode_vote(const struct vote *vote)
{
	return json_pack("{s:s, s:I, s:i, s:i, s:I, s:O}", "type", "spanner_vote", "id", (json_int_t)vote->id, "client",
	    vote->client, "group", vote->group, "timestamp", (json_int_t)vote->timestamp, "values", vote->values);
}

bool
spanner_decode_vote(const json_t *json, struct vote *vote)
{
	*vote = (struct vote){
	    .id = ordinal(json, "id"),
	    .client = decode_below(json, "client", INT_MAX),
	    .group = decode_below(json, "group", SPANNER_GROUPS),
	    .timestamp = ordinal(json, "timestamp"),
	    .values = json_object_get(json, "values"),
	};
	return vote->id != -1 && vote->client != -1 && vote->group != -1 && is_object_of_lists(vote->values);
}

/* ---- snapshots ------------------------------------------------------------ */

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

static json_t *
encode_record(const struct record *record)
{
	return json_pack("{s:o, s:O, s:O, s:s, s:I}", "txn", spanner_encode_transaction(&record->txn), "reads",
	    record->reads, "appends", record->appends, "stage", stage_names[record->stage], "timestamp",
	    (json_int_t)record->timestamp);
}

static bool
decode_record(const json_t *json, int64_t now_ms, struct lock_table *locks)
{
	int stage = decode_name(json, "stage", stage_names, STAGES);
	struct record record = {
	    .reads = json_object_get(json, "reads"),
	    .appends = json_object_get(json, "appends"),
	    .stage = (enum stage)stage,
	    .timestamp = ordinal(json, "timestamp"),
	    .since_ms = now_ms,
	};

	if (!spanner_decode_transaction(json_object_get(json, "txn"), &record.txn) || !json_is_object(record.reads) ||
	    !is_object_of_lists(record.appends) || stage == -1 || record.timestamp == -1)
		return false;
	lock_table_add(locks, &record);
	return true;
}

json_t *
spanner_encode_state(const struct group_state *state)
{
	json_t *versions = json_array(), *records = json_array();

	for (size_t i = 0; i < state->tablet.count; i++)
		json_array_append_new(versions, encode_version(&state->tablet.versions[i]));
	for (size_t i = 0; i < state->locks.count; i++)
		json_array_append_new(records, encode_record(&state->locks.records[i]));
	return json_pack("{s:I, s:o, s:o, s:I, s:o, s:o, s:I}", "timestamp", (json_int_t)state->timestamp, "lists",
	    json_copy(state->tablet.lists), "versions", versions, "horizon", (json_int_t)state->tablet.horizon,
	    "records", records, "aborted", json_copy(state->aborted), "forgotten", (json_int_t)state->forgotten);
}

bool
spanner_decode_state(const json_t *json, int64_t now_ms, struct group_state *state)
{
	const json_t *versions = json_object_get(json, "versions"), *records = json_object_get(json, "records");
	bool valid;

	*state = (struct group_state){
	    .timestamp = ordinal(json, "timestamp"),
	    .tablet = {.lists = json_copy(json_object_get(json, "lists")), .horizon = ordinal(json, "horizon")},
	    .aborted = json_copy(json_object_get(json, "aborted")),
	    .forgotten = ordinal(json, "forgotten"),
	};
	state->tablet.bytes = capacity_used(state->tablet.lists);
	valid = state->timestamp != -1 && is_object_of_lists(state->tablet.lists) && state->tablet.horizon != -1 &&
		json_is_array(state->aborted) && state->forgotten != -1 && json_is_array(versions) &&
		json_is_array(records);
	for (size_t i = 0; valid && i < json_array_size(versions); i++)
		valid = decode_version(json_array_get(versions, i), &state->tablet);
	for (size_t i = 0; valid && i < json_array_size(records); i++)
		valid = decode_record(json_array_get(records, i), now_ms, &state->locks);
	return valid;
}
