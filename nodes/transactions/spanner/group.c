/*
 * The state machine of a group: participant, coordinator and replica for reads (Spanner §4.2.1, §4.1.3).
 *
 * It reads no clock. It keeps the monotonicity invariant (Spanner §4.1.2) by counting: each timestamp that it assigns
 * is above all that its log has had, whichever leader wrote them.
 *
 * A reply is an error, or has "votes" and what each command's comment names.
 */
#include <inttypes.h>
#include <sys/param.h>

#include "capacity.h"
#include "encode.h"
#include "spanner_internal.h"

constexpr uint64_t CLAIM_ABORTED = UINT64_MAX;

void
spanner_group_init(struct group *group, struct spanner *sp, int number)
{
	*group = (struct group){.spanner = sp, .number = number};
	group->state.tablet.lists = json_object();
	group->state.aborted = json_array();
	TAILQ_INIT(&group->readers);
}

void
spanner_group_state_free(struct group_state *state)
{
	tablet_free(&state->tablet);
	lock_table_free(&state->locks);
	json_decref(state->aborted);
}

/* Atomicity, checked over all nodes of a simulation: a transaction is aborted everywhere, or applied at one timestamp.
 */
static void
claim_outcome(const struct group *group, int64_t id, uint64_t outcome)
{
	if (node_claim(group->spanner->node, "outcome of transaction", id, 0, outcome) != outcome)
		node_broken(
		    "transaction %" PRId64 " has another outcome in group %d than elsewhere", id, group->number);
}

/* ---- replies and votes ---------------------------------------------------- */

static json_t *
new_reply(void)
{
	return json_pack("{s:[]}", "votes");
}

static json_t *
reply_with_timestamp(int64_t s)
{
	return json_pack("{s:[], s:I}", "votes", "timestamp", (json_int_t)s);
}

/* A prepared transaction gets a yes, with the newest values of what it reads. One that still waits gets a no. */
static void
cast_vote(struct group *group, const struct record *record, json_t *reply)
{
	bool yes = record->stage == STAGE_PREPARED;
	json_auto_t *values = yes ? tablet_read(&group->state.tablet, record->reads, INT64_MAX) : json_object();
	const struct vote vote = {
	    .id = record->txn.id,
	    .client = record->txn.client,
	    .group = group->number,
	    .timestamp = yes ? record->timestamp : -1,
	    .values = values,
	};

	spanner_count_vote(group->spanner, &vote);
	json_array_append_new(
	    json_object_get(reply, "votes"), wire_message(group->spanner->node, &spanner_vote_type, &vote));
}

/* Prepares each waiting transaction that can have its locks now. Returns the reply, with their votes. */
static json_t *
grant_locks(struct group *group, json_t *reply)
{
	struct group_state *state = &group->state;

	for (size_t i = 0; i < state->locks.count; i++) {
		struct record *record = &state->locks.records[i];

		if (record->stage != STAGE_WAITING || !lock_table_admits(&state->locks, record))
			continue;
		record->stage = STAGE_PREPARED;
		record->timestamp = ++state->timestamp;
		cast_vote(group, record, reply);
	}
	return reply;
}

/* ---- aborts that overtake their prepare ----------------------------------- */

/*
 * A coordinator that has answered "aborted" must never commit, even if the prepare has yet to come. So the group
 * remembers the id. It cannot do so for ever, and therefore numbers these aborts. A prepare tells how many there were
 * before its attempt began; if the coordinator has forgotten a later one, it refuses the prepare. At other
 * participants a late prepare only takes locks until recovery finds it.
 */

int64_t
spanner_group_aborts(const struct group *group)
{
	return group->state.forgotten + (int64_t)json_array_size(group->state.aborted);
}

static void
remember_abort(struct group *group, int64_t id)
{
	struct group_state *state = &group->state;

	json_array_append_new(state->aborted, json_integer(id));
	if (json_array_size(state->aborted) > group->spanner->limits.aborted) {
		json_array_remove(state->aborted, 0);
		state->forgotten++;
	}
}

static bool
may_be_aborted(const struct group *group, const struct command *prepare)
{
	const struct group_state *state = &group->state;

	for (size_t i = 0; i < json_array_size(state->aborted); i++)
		if (json_integer_value(json_array_get(state->aborted, i)) == prepare->txn.id)
			return true;
	return prepare->txn.coordinator == group->number && prepare->aborts < state->forgotten;
}

/* ---- two-phase commit ----------------------------------------------------- */

/* Returns the error that a prepare gets, or NULL. A vote is a promise, so there must be room for the appends now. */
static json_t *
refuse_prepare(const struct group *group, const struct command *command, const json_t *json)
{
	const struct group_state *state = &group->state;
	int64_t used = state->tablet.bytes + lock_table_bytes(&state->locks);
	size_t growth = json_object_size(command->appends) > 0 ? encode_length(command->appends) : 0;

	if (may_be_aborted(group, command))
		return node_error_body(ERROR_TXN_CONFLICT, "it was aborted");
	if (state->locks.count >= group->spanner->limits.records)
		return node_error_body(ERROR_TEMPORARILY_UNAVAILABLE, "too many transactions are unfinished");
	return capacity_take(json, &used, (int64_t)growth);
}

/* The reply has the transactions to "wound". */
static json_t *
handle_prepare(struct group *group, const struct command *command)
{
	struct lock_table *locks = &group->state.locks;
	json_auto_t *reads = json_copy(command->reads), *appends = json_copy(command->appends);
	const struct record *record = lock_table_add(locks, &(struct record){
								.txn = command->txn,
								.reads = reads,
								.appends = appends,
								.stage = STAGE_WAITING,
								.since_ms = node_now_ms(group->spanner->node),
							    });
	json_t *reply = new_reply(), *wound = json_array();

	for (size_t i = 0; i < locks->count; i++)
		if (lock_table_wounds(record, &locks->records[i]))
			json_array_append_new(wound,
			    wire_encode(group->spanner->node, spanner_transaction_members, &locks->records[i].txn));
	json_object_set_new(reply, "wound", wound);
	return grant_locks(group, reply);
}

/* The commit point. The reply has s as its "timestamp". The locks stay, so nobody sees the writes yet. */
static json_t *
handle_commit(struct group *group, struct record *record, int64_t least)
{
	struct group_state *state = &group->state;

	if (record == NULL || record->stage != STAGE_PREPARED)
		return node_error_body(ERROR_TXN_CONFLICT, "it was aborted");
	state->timestamp = MAX(state->timestamp + 1, least);
	record->stage = STAGE_COMMITTED;
	record->timestamp = state->timestamp;
	return reply_with_timestamp(record->timestamp);
}

/* Whoever gets these locks next is prepared above s, even if this transaction has only read here. */
static json_t *
handle_apply(struct group *group, struct record *record, int64_t s)
{
	struct group_state *state = &group->state;
	const char *key;
	json_t *elements;

	if (record == NULL || record->stage == STAGE_APPLIED)
		return new_reply();
	claim_outcome(group, record->txn.id, (uint64_t)s);
	state->timestamp = MAX(state->timestamp, s);
	json_object_foreach (record->appends, key, elements)
		tablet_append(&state->tablet, key, elements, s);
	if (record->txn.coordinator == group->number && record->txn.groups != GROUP_BIT(group->number))
		record->stage = STAGE_APPLIED;
	else
		lock_table_remove(&state->locks, record);
	return grant_locks(group, new_reply());
}

static json_t *
handle_forget(struct group *group, struct record *record)
{
	if (record != NULL && record->stage == STAGE_APPLIED)
		lock_table_remove(&group->state.locks, record);
	return new_reply();
}

/*
 * If it is too late, the reply has s as its "timestamp". The coordinator claims nothing: its abort is the decision
 * itself, and a replica may apply an entry just before it dies with the only other copy
 * (nodes/consensus/raft/safety.c).
 */
static json_t *
handle_abort(struct group *group, struct record *record, int64_t id)
{
	json_t *reply;

	if (record == NULL) {
		remember_abort(group, id);
		return new_reply();
	}
	if (record->stage == STAGE_COMMITTED || record->stage == STAGE_APPLIED)
		return reply_with_timestamp(record->timestamp);
	if (record->txn.coordinator != group->number)
		claim_outcome(group, id, CLAIM_ABORTED);
	reply = new_reply();
	if (record->stage == STAGE_WAITING)
		cast_vote(group, record, reply);
	lock_table_remove(&group->state.locks, record);
	return grant_locks(group, reply);
}

/* ---- reads at a timestamp -------------------------------------------------- */

/* A replica can read at t if t <= t_safe = min(t_safe^Paxos, t_safe^TM) (Spanner §4.1.3). */
enum read_status
spanner_group_read(const struct group *group, json_t *keys, int64_t t, json_t **values)
{
	const struct group_state *state = &group->state;

	if (t < state->tablet.horizon)
		return READ_TOO_OLD;
	if (t > state->timestamp)
		return READ_BEHIND;
	if (t > lock_table_safe_time(&state->locks, keys))
		return READ_PREPARED;
	*values = tablet_read(&state->tablet, keys, t);
	return READ_DONE;
}

/* This does the job of MinNextTS() (Spanner §4.2.4). The reply has the "values" if they can be read at once. */
static json_t *
handle_advance(struct group *group, json_t *keys, int64_t t)
{
	json_t *reply = new_reply(), *values;

	group->state.timestamp = MAX(group->state.timestamp, t);
	if (spanner_group_read(group, keys, t, &values) == READ_DONE)
		json_object_set_new(reply, "values", values);
	return reply;
}

/* ---- for Raft -------------------------------------------------------------- */

/* The reply to a command that only a faulty peer can have sent, and to all queries: reads go by timestamps. */
static json_t *
malformed(void *, json_t *)
{
	return node_error_body(ERROR_MALFORMED_REQUEST, "that is no command of this group");
}

static json_t *
perform(struct group *group, json_t *json)
{
	struct command command;
	struct record *record;
	json_t *refusal;

	if (!spanner_decode_command(group->spanner->node, json, &command))
		return malformed(group, json);
	record = lock_table_find(&group->state.locks, command.txn.id);
	switch (command.kind) {
	case COMMAND_PREPARE:
		refusal = record != NULL ? malformed(group, json) : refuse_prepare(group, &command, json);
		return refusal != NULL ? refusal : handle_prepare(group, &command);
	case COMMAND_COMMIT:
		return handle_commit(group, record, command.timestamp);
	case COMMAND_APPLY:
		return handle_apply(group, record, command.timestamp);
	case COMMAND_FORGET:
		return handle_forget(group, record);
	case COMMAND_ABORT:
		return handle_abort(group, record, command.txn.id);
	default:
		return handle_advance(group, command.reads, command.timestamp);
	}
}

static json_t *
apply(void *arg, json_t *json)
{
	struct group *group = arg;
	struct group_state *state = &group->state;
	json_t *reply = perform(group, json);

	tablet_collect(
	    &state->tablet, state->timestamp - (int64_t)SPANNER_VERSIONS_MS * MS_US, group->spanner->limits.versions);
	spanner_wake_readers(group);
	return reply;
}

static json_t *
snapshot(void *arg)
{
	const struct group *group = arg;

	return spanner_encode_state(group->spanner->node, &group->state);
}

static bool
restore(void *arg, json_t *json)
{
	struct group *group = arg;
	struct group_state state;

	if (!spanner_decode_state(group->spanner->node, json, &state)) {
		spanner_group_state_free(&state);
		return false;
	}
	spanner_group_state_free(&group->state);
	group->state = state;
	spanner_wake_readers(group);
	return true;
}

const struct raft_group_machine spanner_group_machine = {
    .apply = apply,
    .query = malformed,
    .snapshot = snapshot,
    .restore = restore,
};
