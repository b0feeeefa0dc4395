/* A node's part in Spanner: its replicas, the way to their logs, and a transaction from request to reply. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "capacity.h"
#include "memory.h"
#include "ordinal.h"
#include "shapes.h"
#include "spanner_internal.h"
#include "txn.h"

constexpr size_t GROUP_BYTES = CAPACITY_MESSAGE_BYTES; /* a vote may carry all lists of a group */
constexpr int RECOVER_MS = 200;                        /* from one look for stale transactions to the next */
constexpr int PROPOSALS_MAX = 4;                       /* of a command that gets error 11 ... */
constexpr int BACKOFF_MS = 20;                         /* ... with pauses that double from this on */
constexpr int LEADER_MS = 1000;                        /* each of them waits so long for the group to have a leader */

/* ---- beginning and end ---------------------------------------------------- */

struct spanner *
spanner_new(struct node *node, const struct spanner_options *options)
{
	const struct raft_options raft_options = {.patience_ms = LEADER_MS};
	struct spanner *sp = memory_zero(sizeof(*sp));

	sp->node = node;
	sp->limits.records = node_limit(node, "spanner records", SPANNER_RECORDS_MAX, 8);
	sp->limits.aborted = node_limit(node, "spanner aborted", SPANNER_ABORTED_MAX, 1);
	sp->limits.versions = node_limit(node, "spanner versions", SPANNER_VERSIONS_MAX, 1);
	truetime_init(&sp->truetime, node, options);
	ring_init(&sp->ring, SPANNER_GROUPS);
	TAILQ_INIT(&sp->attempts);
	sp->raft_groups = raft_groups_new(node);
	for (int g = 0; g < SPANNER_GROUPS; g++) {
		struct group *group = &sp->groups[g];
		char name[16];

		snprintf(name, sizeof(name), "s%d", g);
		spanner_group_init(group, sp, g);
		group->raft = raft_groups_add(sp->raft_groups, name, &spanner_group_machine, group, &raft_options);
	}
	raft_groups_refuse_others(sp->raft_groups);
	sp->timer = node_every(node, RECOVER_MS, spanner_recover, sp, NULL);
	return sp;
}

void
spanner_free(struct spanner *sp)
{
	if (sp == NULL)
		return;
	node_cancel(sp->node, sp->timer);
	raft_groups_free(sp->raft_groups);
	for (int g = 0; g < SPANNER_GROUPS; g++)
		spanner_group_state_free(&sp->groups[g].state);
	ring_free(&sp->ring);
	free(sp);
}

/* The first digits of a timestamp are the same all through a run. */
static json_t *
describe_timestamp(int64_t timestamp)
{
	return timestamp > 0 ? json_sprintf("…%08" PRId64, timestamp % 100000000) : json_null();
}

/* Shows the oldest transactions, for whose locks the others wait. */
static void
describe_group(json_t *row, const struct group_state *state)
{
	static const char *const stages[] = {
	    [STAGE_WAITING] = "waiting",
	    [STAGE_PREPARED] = "prepared",
	    [STAGE_COMMITTED] = "commit wait",
	    [STAGE_APPLIED] = "applied",
	};
	json_t *records = json_array();

	for (size_t i = 0; i < state->locks.count && i < SHAPE_ROWS; i++) {
		const struct record *record = &state->locks.records[i];
		json_auto_t *id = shape_digest((uint64_t)record->txn.id);

		json_array_append_new(records, json_sprintf("%s %s", json_string_value(id), stages[record->stage]));
	}
	json_object_set_new(row, "timestamp", describe_timestamp(state->timestamp));
	shape_add_some(row, "transactions", records, state->locks.count);
}

json_t *
spanner_describe(struct spanner *sp)
{
	json_t *groups = raft_groups_describe_roles(sp->raft_groups);
	json_auto_t *lists = json_object();

	for (int g = 0; g < SPANNER_GROUPS; g++) {
		json_auto_t *name = json_sprintf("s%d", g);

		describe_group(json_object_get(groups, json_string_value(name)), &sp->groups[g].state);
		json_object_update(lists, sp->groups[g].state.tablet.lists);
	}
	return shape_add_values(json_pack("{s:o}", "groups", groups), "state", lists);
}

/* ---- messages ------------------------------------------------------------- */

void
spanner_receive(struct spanner *sp, const struct message *m)
{
	struct vote vote;

	if (strcmp(m->type, spanner_vote_type.name) != 0)
		raft_groups_receive(sp->raft_groups, m);
	else if (node_find(sp->node, m->src) == -1)
		node_error(sp->node, m, ERROR_NOT_SUPPORTED, "%s is for the cluster's nodes", m->type);
	else if (wire_decode(sp->node, spanner_vote_type.members, m->body, &vote))
		spanner_count_vote(sp, &vote);
}

static void
pass_on_votes(struct spanner *sp, const json_t *votes)
{
	struct vote vote;

	for (size_t i = 0; i < json_array_size(votes); i++) {
		if (!wire_decode(sp->node, spanner_vote_type.members, json_array_get(votes, i), &vote) ||
		    vote.client >= node_count(sp->node))
			continue;
		if (vote.client == node_index(sp->node))
			spanner_count_vote(sp, &vote);
		else
			node_send(sp->node, node_peer(sp->node, vote.client),
			    wire_message(sp->node, &spanner_vote_type, &vote));
	}
}

/* Returns the code of Raft's reply, or -1 if it is no error. NULL means that the node is ending. */
static int
error_of(const json_t *reply)
{
	int64_t code = ordinal(reply, "code");

	return reply == NULL || code > ERROR_TXN_CONFLICT ? ERROR_TIMEOUT : (int)code;
}

/* Only a command that has certainly not happened is proposed again. */
int
spanner_propose(struct group *group, const struct command *command, json_t **reply)
{
	struct spanner *sp = group->spanner;
	json_auto_t *json = spanner_encode_command(sp->node, command);

	if (command->kind == COMMAND_PREPARE)
		capacity_bound(sp->node, json, GROUP_BYTES);
	for (int tries = 1;; tries++) {
		json_t *body = task_raft_propose(group->raft, json_incref(json));
		int error = error_of(body);

		if (error == -1) {
			pass_on_votes(sp, json_object_get(body, "votes"));
			*reply = body;
			return -1;
		}
		json_decref(body);
		if (error != ERROR_TEMPORARILY_UNAVAILABLE || tries == PROPOSALS_MAX ||
		    task_sleep(sp->node, BACKOFF_MS << (tries - 1)) != TASK_OK)
			return error;
	}
}

/* ---- clients -------------------------------------------------------------- */

static void
wake(struct node *, void *arg)
{
	task_wake(*(struct task **)arg);
}

bool
spanner_wait(struct spanner *sp, struct task **waiter, int64_t deadline_ms)
{
	uint64_t timer;
	int outcome;

	if (node_now_ms(sp->node) >= deadline_ms)
		return false;
	timer = node_after(sp->node, deadline_ms - node_now_ms(sp->node), wake, waiter, NULL);
	outcome = task_wait(sp->node, waiter);
	node_cancel(sp->node, timer);
	return outcome == TASK_OK;
}

static void
add_operation(const struct spanner *sp, struct parts *parts, struct txn_op op)
{
	char *key = txn_key(op.key);
	int g = ring_owner(&sp->ring, key);

	parts->groups |= GROUP_BIT(g);
	if (op.f == TXN_READ) {
		json_object_set_new(parts->reads[g], key, json_null());
	} else {
		if (json_object_get(parts->appends[g], key) == NULL)
			json_object_set_new(parts->appends[g], key, json_array());
		json_array_append(json_object_get(parts->appends[g], key), op.value);
		if (parts->first_writer == -1)
			parts->first_writer = g;
	}
	free(key);
}

static json_t *
refusal(const struct spanner *sp, int error)
{
	switch (error) {
	case ERROR_ABORT:
		return capacity_refusal(node_state_limit(sp->node, GROUP_BYTES));
	case ERROR_TXN_CONFLICT:
		return node_error_body(ERROR_TXN_CONFLICT, "other transactions were in the way");
	case ERROR_TIMEOUT:
		return node_error_body(ERROR_TIMEOUT, "the coordinator has not answered: it may have committed");
	default:
		return node_error_body(ERROR_TEMPORARILY_UNAVAILABLE, "a group has not answered in time");
	}
}

/* The groups only tell what the keys had before. The client adds the transaction's own appends to what it reads. */
json_t *
task_spanner_run(struct spanner *sp, json_t *txn)
{
	struct parts parts = {.first_writer = -1, .deadline_ms = node_now_ms(sp->node) + SPANNER_PATIENCE_MS};
	json_auto_t *values = json_object();
	int error;

	for (int g = 0; g < SPANNER_GROUPS; g++) {
		parts.reads[g] = json_object();
		parts.appends[g] = json_object();
	}
	for (size_t i = 0; i < json_array_size(txn); i++)
		add_operation(sp, &parts, txn_op(txn, i));
	if (parts.first_writer == -1)
		error = spanner_read_only(sp, &parts, values);
	else
		error = spanner_read_write(sp, &parts, values);
	for (int g = 0; g < SPANNER_GROUPS; g++) {
		json_decref(parts.reads[g]);
		json_decref(parts.appends[g]);
	}
	return error == -1 ? txn_ok(txn_run(values, txn)) : refusal(sp, error);
}
