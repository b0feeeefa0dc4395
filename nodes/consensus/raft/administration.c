/*
 * An administrator's add_member and remove_member (Raft thesis §4.1 has them as AddServer and RemoveServer).
 *
 * The administrator repeats its request at other nodes, and a late copy must not undo a later change. So the request is
 * a command of the log, with the tag of its session like any other (sessions.c). Without a session its tag is [].
 *
 *	{"raft_member": ID, "votes": true or false}
 *
 * Its result follows from the configuration before its entry, so it is the same on all nodes. If that configuration is
 * as the command wants it, the change is complete. Otherwise the result is error 11, which a session does not keep, and
 * the leader begins the change (membership.c). The node that has the administrator proposes the command until it gets
 * another result. That also begins the change again if it was given up, or lost with its leader.
 */
#include <sys/param.h>

#include <stdlib.h>
#include <string.h>

#include "ordinal.h"
#include "raft_internal.h"
#include "task.h"

constexpr int AGAIN_MIN_MS = 10; /* before the command is proposed again; each pause is twice as long */
constexpr int AGAIN_MAX_MS = 320;

/* ---- when the command is applied ----------------------------------------- */

bool
administration_is_command(const json_t *command)
{
	return json_object_get(command, "raft_member") != NULL;
}

/* An old entry that is applied late, as after a restart, begins nothing: later entries may have overruled it. */
static bool
is_news(const struct raft *r, int64_t index)
{
	return log_term(&r->log, index) == r->term && r->log.configuration_index < index;
}

/* Returns the command's result, or NULL if it calls for a change. `voters` are those before its entry. */
static json_t *
result_of(const struct raft *r, const struct raft_voters *voters, int node, bool votes)
{
	if (voters->has[node] == votes)
		return json_pack("{s:s}", "type", votes ? "add_member_ok" : "remove_member_ok");
	if (!votes && voters->count == 1)
		return node_error_body(ERROR_PRECONDITION_FAILED, "%s is the last member", node_peer(r->node, node));
	return NULL;
}

/* Turns a voter into a learner, or a learner into a voter. */
static void
begin_change(struct raft *r, struct raft_voters *voters, int node)
{
	voters->count += voters->has[node] ? -1 : 1;
	voters->has[node] = !voters->has[node];
	(void)membership_begin(r, voters);
}

/*
 * The administrator repeats its request until it has a result. If the session has forgotten that result, the
 * configuration tells it again. Only a new request may begin a change.
 */
json_t *
administration_apply(struct raft *r, int64_t index, const json_t *command, const json_t *tag)
{
	const char *id = json_string_value(json_object_get(command, "raft_member"));
	const int node = id != NULL ? node_find(r->node, id) : -1;
	struct client_sessions *sessions = client_sessions_is_named(tag) ? r->sessions : r->administrators;
	struct raft_voters voters = {};
	json_auto_t *recalled = NULL;
	json_t *result = NULL;

	if (node == -1 || !r->members.has[node])
		return node_error_body(ERROR_NODE_NOT_FOUND, "this cluster has no such node");
	recalled = client_sessions_recall(sessions, tag);
	if (recalled != NULL && ordinal(recalled, "code") != ERROR_TIMEOUT)
		return json_incref(recalled);
	if (configuration_voters_at(r, index, &voters)) {
		result = result_of(r, &voters, node, json_is_true(json_object_get(command, "votes")));
		if (result == NULL && recalled == NULL && is_news(r, index))
			begin_change(r, &voters, node);
	}
	free(voters.has);
	if (recalled != NULL)
		return result != NULL ? result : json_incref(recalled);
	if (result == NULL)
		return node_error_body(ERROR_TEMPORARILY_UNAVAILABLE, "the voters are changing");
	client_sessions_record(sessions, tag, result);
	return result;
}

/* ---- at the node that has the administrator ------------------------------ */

json_t *
raft_member_change(struct node *n, const struct message *m)
{
	const char *id;

	if (!node_unpack(n, m, "{s:s}", "node_id", &id))
		return NULL;
	if (node_find(n, id) == -1) {
		node_error(n, m, ERROR_NODE_NOT_FOUND, "this cluster has no such node");
		return NULL;
	}
	return json_pack("{s:s, s:b, s:o*}", "node_id", id, "is_member", strcmp(m->type, "add_member") == 0, "tag",
	    client_sessions_tag(m));
}

/* The change may yet happen after an error 11, so the administrator never gets that one. */
json_t *
task_raft_change_member(struct raft *r, const json_t *change)
{
	struct node *const n = r->node;
	const int64_t end_ms = node_now_ms(n) + NODE_DEADLINE_MS;
	json_auto_t *command = json_pack("{s:O, s:O}", "raft_member", json_object_get(change, "node_id"), "votes",
	    json_object_get(change, "is_member"));
	json_auto_t *tag = json_incref(json_object_get(change, "tag"));

	if (tag == NULL)
		tag = json_array();
	for (int64_t pause_ms = AGAIN_MIN_MS; node_now_ms(n) < end_ms; pause_ms = MIN(2 * pause_ms, AGAIN_MAX_MS)) {
		json_t *reply = raft_call(r, false, json_incref(command), json_incref(tag));

		if (json_integer_value(json_object_get(reply, "code")) != ERROR_TEMPORARILY_UNAVAILABLE)
			return reply;
		json_decref(reply);
		if (task_sleep(n, pause_ms) != TASK_OK)
			return NULL;
	}
	return node_error_body(ERROR_TIMEOUT, "the change is not complete yet");
}

/* What a task needs from the handler that starts it. */
struct errand {
	struct raft *raft;
	struct request *request;
	json_t *change;
};

static void
run_errand(struct node *, void *arg)
{
	const struct errand errand = *(struct errand *)arg; /* the original ends at the first wait */
	json_t *reply = task_raft_change_member(errand.raft, errand.change);

	request_reply(errand.request, reply != NULL ? reply : node_error_body(ERROR_TIMEOUT, "the node is ending"));
	json_decref(errand.change);
}

void
raft_administer(struct raft *r, const struct message *m)
{
	struct errand errand = {.raft = r, .change = raft_member_change(r->node, m)};

	if (errand.change == NULL)
		return;
	errand.request = node_defer(r->node, m);
	if (node_task(r->node, run_errand, &errand))
		return;
	request_error(errand.request, ERROR_TEMPORARILY_UNAVAILABLE, "too many requests are waiting");
	json_decref(errand.change);
}
