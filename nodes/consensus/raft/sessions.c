/*
 * Client sessions (Raft §8, thesis §6.3): a command is performed once, even if its client sends it again.
 *
 * "if the leader crashes after committing the log entry but before responding to the client, the client will retry the
 * command with a new leader, causing it to be executed a second time" (Raft §8)
 *
 * So if a request has a session, its entry carries a tag, and each copy becomes an entry of its own. The table of
 * client_sessions.h decides which of them the state machine gets. All nodes have the same table after the same entry,
 * so it is a part of every snapshot.
 */
#include "raft_internal.h"

void
raft_propose_once(struct raft *r, const struct message *m, json_t *command)
{
	raft_request_submit(
	    r, false, (struct raft_client){.request = node_defer(r->node, m)}, command, client_sessions_tag(m));
	raft_finish(r);
}

/*
 * "If it receives a command whose serial number has already been executed, it responds immediately without re-executing
 * the request." (Raft §8)
 */
json_t *
raft_sessions_apply(struct raft *r, int64_t index, json_t *command, const json_t *tag)
{
	json_t *result;

	if (administration_is_command(command))
		return administration_apply(r, index, command, tag);
	result = client_sessions_recall(r->sessions, tag);
	if (result != NULL)
		return result;
	result = r->machine->apply(r->state, command);
	client_sessions_record(r->sessions, tag, result);
	return result;
}

json_t *
raft_sessions_snapshot(const struct raft *r)
{
	json_t *sessions = client_sessions_snapshot(r->sessions);
	json_t *administrators = client_sessions_snapshot(r->administrators);

	if (administrators == NULL)
		return sessions;
	if (sessions == NULL)
		sessions = json_object();
	json_object_set_new(sessions, "administrators", administrators);
	return sessions;
}

bool
raft_sessions_restore(struct raft *r, json_t *state, const json_t *sessions)
{
	struct client_sessions *clients = client_sessions_restore(r->node, sessions);
	struct client_sessions *administrators =
	    client_sessions_restore(r->node, json_object_get(sessions, "administrators"));
	const bool is_valid = clients != NULL && administrators != NULL && r->machine->restore(r->state, state);

	client_sessions_free(is_valid ? r->sessions : clients);
	client_sessions_free(is_valid ? r->administrators : administrators);
	if (is_valid) {
		r->sessions = clients;
		r->administrators = administrators;
	}
	return is_valid;
}
