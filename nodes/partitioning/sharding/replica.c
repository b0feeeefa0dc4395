/*
 * A group's state machine: the shards that it serves, each with its values and its clients' sessions.
 *
 * A client's command is that of kv_machine.h with a "shard" and a "tag", and with the canonical text as its "key". A
 * command of a move is {"shard", "move"}, where "move" has the members of the shard that the step changes.
 *
 * Whether a group serves a shard is a part of its own log. So a node that asks the wrong group is refused, however old
 * its idea of the configuration is. The sessions belong to the shard and not to the group: a request that the old owner
 * has performed may be repeated at the new one.
 */
#include <sys/param.h>

#include "kv_register.h"
#include "ordinal.h"
#include "sharding_internal.h"

constexpr size_t ERASE_FACTOR = 4; /* records are rewritten for a shard that is one in so many bytes, ... */
constexpr size_t ERASE_BYTES = (size_t)1 << 20; /* ... and for any shard while they take no more than this */

/* ---- shards and steps as JSON -------------------------------------------- */

int
replica_shard_of(const json_t *command)
{
	const int64_t shard = ordinal(command, "shard");

	return shard < SHARDS ? (int)shard : -1;
}

static int
decode_heir(const json_t *json)
{
	const int64_t heir = ordinal(json, "heir");

	return heir < GROUPS_MAX ? (int)heir : -1;
}

/* A shallow copy of the values is enough, because they are replaced and never changed. */
static json_t *
encode_shard(const struct shard *shard)
{
	json_t *json = json_pack("{s:b, s:o, s:o*}", "serves", shard->serves, "values", json_copy(shard->map.values),
	    "sessions", client_sessions_snapshot(shard->sessions));

	if (shard->step > 0)
		json_object_set_new(json, "step", json_integer(shard->step));
	if (shard->heir != -1)
		json_object_set_new(json, "heir", json_integer(shard->heir));
	if (shard->map.bytes >= 0)
		json_object_set_new(json, "bytes", json_integer(shard->map.bytes));
	return json;
}

/* The shard must be freed, even if the result is false. */
static bool
decode_shard(const struct node *n, const json_t *json, struct shard *shard)
{
	*shard = (struct shard){
	    .step = MAX(ordinal(json, "step"), 0),
	    .serves = json_is_true(json_object_get(json, "serves")),
	    .heir = decode_heir(json),
	    .map = {.values = json_copy(json_object_get(json, "values")), .bytes = ordinal(json, "bytes")},
	    .sessions = client_sessions_restore(n, json_object_get(json, "sessions")),
	};
	return json_is_object(shard->map.values) && shard->sessions != NULL;
}

static void
free_shard(struct shard *shard)
{
	json_decref(shard->map.values);
	client_sessions_free(shard->sessions);
}

static json_t *
encode_step(const struct step *step)
{
	const json_int_t number = step->number;

	if (step->kind == FREEZE)
		return json_pack("{s:b, s:i, s:I}", "serves", false, "heir", step->heir, "step", number);
	if (step->kind == INSTALL)
		return json_pack("{s:b, s:O, s:O*, s:I}", "serves", true, "values", step->values, "sessions",
		    step->sessions, "step", number);
	return json_pack("{s:{}, s:I}", "values", "step", number);
}

static bool
decode_step(const json_t *json, struct step *step)
{
	const json_t *serves = json_object_get(json, "serves");

	*step = (struct step){
	    .number = ordinal(json, "step"),
	    .heir = decode_heir(json),
	    .values = json_object_get(json, "values"),
	    .sessions = json_object_get(json, "sessions"),
	};
	if (json_is_false(serves))
		step->kind = FREEZE;
	else if (json_is_true(serves))
		step->kind = INSTALL;
	else
		step->kind = DROP;
	return step->number > 0 && (step->kind == FREEZE || json_is_object(step->values));
}

json_t *
replica_step(int shard, const struct step *step)
{
	return json_pack("{s:i, s:o}", "shard", shard, "move", encode_step(step));
}

/* The reply to a command that only a faulty peer can have sent. */
static json_t *
malformed(void)
{
	return node_error_body(ERROR_MALFORMED_REQUEST, "that is no command of this group");
}

/* ---- the steps of a move ------------------------------------------------- */

/*
 * A dropped shard is still in the stored log, until a snapshot replaces that. Raft would wait for the log to grow. A
 * snapshot writes all the other shards, so this only hurries where that is cheap, or frees much.
 */
static void
erase(struct node *n, void *arg)
{
	struct replica *replica = arg;

	if (node_stored(n) <= MAX(ERASE_FACTOR * replica->dropped_bytes, ERASE_BYTES))
		raft_store_snapshot(replica->raft);
	replica->erasing = 0;
	replica->dropped_bytes = 0;
}

static void
erase_soon(struct replica *replica, const struct shard *shard)
{
	if (!node_is_durable(replica->node) || json_object_size(shard->map.values) == 0)
		return;
	replica->dropped_bytes += (size_t)capacity_used(shard->map.values);
	if (replica->erasing == 0)
		replica->erasing = node_after(replica->node, 0, erase, replica, NULL);
}

/* INSTALL and DROP replace all of a shard's data. Returns false if the step's sessions are malformed. */
static bool
replace_data(const struct replica *replica, struct shard *shard, const struct step *step)
{
	struct client_sessions *sessions = client_sessions_restore(replica->node, step->sessions);

	if (sessions == NULL)
		return false;
	free_shard(shard);
	shard->map.values = json_copy(step->values);
	shard->sessions = sessions;
	return true;
}

static bool
take_step(struct replica *replica, struct shard *shard, const struct step *step)
{
	shard->map.bytes = -1;
	if (step->number <= shard->step)
		return true; /* it is late, or repeated */
	if (step->kind == DROP)
		erase_soon(replica, shard);
	if (step->kind == FREEZE)
		shard->heir = step->heir;
	else if (!replace_data(replica, shard, step))
		return false;
	shard->step = step->number;
	shard->serves = step->kind == INSTALL;
	return true;
}

/* ---- clients ------------------------------------------------------------- */

/* Performs a client's read, write or cas. */
static json_t *
perform(struct shard *shard, const json_t *command, const json_t *tag)
{
	const char *key = json_string_value(json_object_get(command, "key"));
	json_t *result;

	if (!shard->serves)
		return node_error_body(ERROR_TEMPORARILY_UNAVAILABLE, "the key's shard is moving");
	if (key == NULL)
		return malformed();
	result = client_sessions_recall(shard->sessions, tag);
	if (result != NULL)
		return result;
	if (shard->map.bytes < 0)
		shard->map.bytes = capacity_used(shard->map.values);
	result = kv_map_apply(&shard->map, key, register_apply, command);
	client_sessions_record(shard->sessions, tag, result);
	return result;
}

/* ---- the machine --------------------------------------------------------- */

static json_t *
apply(void *state, json_t *command)
{
	struct replica *replica = state;
	const json_t *move = json_object_get(command, "move");
	const int shard = replica_shard_of(command);
	struct step step;

	if (shard == -1)
		return malformed();
	if (move == NULL)
		return perform(&replica->shards[shard], command, json_object_get(command, "tag"));
	if (!decode_step(move, &step) || !take_step(replica, &replica->shards[shard], &step))
		return malformed();
	return json_pack("{s:o}", "shard", step.kind == FREEZE ? encode_shard(&replica->shards[shard]) : json_object());
}

static json_t *
query(void *state, json_t *command)
{
	struct replica *replica = state;
	const int shard = replica_shard_of(command);

	if (shard == -1 || !register_reads(command))
		return malformed();
	return perform(&replica->shards[shard], command, NULL);
}

static json_t *
snapshot(void *state)
{
	const struct replica *replica = state;
	json_t *json = json_array();

	for (int i = 0; i < SHARDS; i++)
		json_array_append_new(json, encode_shard(&replica->shards[i]));
	return json;
}

static bool
restore(void *state, json_t *json)
{
	struct replica *replica = state;
	struct shard shards[SHARDS];
	bool valid = json_array_size(json) == SHARDS;

	for (size_t i = 0; i < SHARDS; i++)
		valid &= decode_shard(replica->node, json_array_get(json, i), &shards[i]);
	for (int i = 0; i < SHARDS; i++) {
		free_shard(valid ? &replica->shards[i] : &shards[i]);
		if (valid)
			replica->shards[i] = shards[i];
	}
	return valid;
}

const struct raft_group_machine replica_machine = {
    .apply = apply,
    .query = query,
    .snapshot = snapshot,
    .restore = restore,
};

void
replica_init(struct replica *replica, struct node *n, int64_t era)
{
	*replica = (struct replica){.era = era, .node = n};
	for (int i = 0; i < SHARDS; i++)
		replica->shards[i] = (struct shard){
		    .heir = -1,
		    .map = {.values = json_object(), .bytes = -1},
		    .sessions = client_sessions_new(n),
		};
}

void
replica_free(struct replica *replica)
{
	node_cancel(replica->node, replica->erasing);
	for (int i = 0; i < SHARDS; i++)
		free_shard(&replica->shards[i]);
	*replica = (struct replica){};
}
