/*
 * Log replication, the follower's side (Raft §5.3): accepting a leader, and taking its entries where they fit.
 *
 * What the leader may rely on: when this node answers with a match index, its log is the leader's up to there, and
 * durable. That is the Log Matching property: "If two logs contain an entry with the same index and term, then the logs
 * are identical in all entries up through the given index." (Raft Figure 3)
 *
 * Messages may overtake each other. Those that come before the ones they continue are kept for a while (the stash).
 *
 * The leader's side is replication.c and progress.c; what is committed here is applied in commit.c.
 */
#include <assert.h>
#include <inttypes.h>

#include "raft_internal.h"

/* ---- accepting a leader -------------------------------------------------- */

struct raft_message
follower_echo(const struct raft *r, const struct raft_message *m)
{
	return (struct raft_message){
	    .term = r->term,
	    .at = m->at,
	    .round = m->round,
	    .promise = m->promise,
	    .match = -1,
	    .prev = -1,
	    .conflict.index = -1,
	};
}

/*
 * "If the term in the RPC is smaller than the candidate's current term, then the candidate rejects the RPC"
 * (Raft §5.2), and so does everybody else.
 *
 * The answer has this node's term, in which the sender may lead by the time it arrives. So it carries no time and no
 * heartbeat round: these could be taken for an answer to a message of that term.
 */
static void
deny(struct raft *r, int peer)
{
	const struct raft_message answer =
	    follower_echo(r, &(struct raft_message){.at = -1, .round = 0, .promise = -1});

	raft_send(r, peer, RAFT_APPEND_OK, &answer);
}

/*
 * "If the leader's term (included in its RPC) is at least as large as the candidate's current term, then the candidate
 * recognizes the leader as legitimate and returns to follower state." (Raft §5.2)
 *
 * From now on this node waits as long as the leader announces before it stands for election, and votes for nobody else
 * as long as the leader asks it to promise (at most RAFT_TIMEOUT_MAX_MS). What it had measured itself no longer counts.
 */
bool
follower_accepts(struct raft *r, const struct raft_message *m)
{
	const int64_t promise = m->promise < RAFT_TIMEOUT_MAX_MS ? m->promise : RAFT_TIMEOUT_MAX_MS;

	if (m->term < r->term || (m->term == r->term && r->role == ROLE_LEADER)) {
		deny(r, m->peer);
		return false;
	}
	if (m->term > r->term || r->leader != m->peer || r->role != ROLE_FOLLOWER) {
		follower_forget(r);
		raft_follow(r, m->term, m->peer);
	}
	election_forget(r);
	r->latency.known = false;
	r->latency.mean16 = r->latency.deviation8 = 0;
	r->leader_timeout_ms = m->timeout > 0 && m->timeout < RAFT_TIMEOUT_MAX_MS ? m->timeout : RAFT_TIMEOUT_MAX_MS;
	if (raft_now(r) + promise > r->election.promise_until)
		r->election.promise_until = raft_now(r) + promise;
	election_timer_reset(r);
	return true;
}

/* ---- answers ------------------------------------------------------------- */

void
follower_acknowledge(struct raft *r, const struct raft_message *m)
{
	struct raft_message answer = follower_echo(r, m);

	answer.match = r->follower.match_index;
	raft_send(r, m->peer, RAFT_APPEND_OK, &answer);
}

/*
 * "Reply false if log doesn't contain an entry at prevLogIndex whose term matches prevLogTerm" (Raft Figure 2)
 *
 * The answer names the last place where the logs may agree: no entry of a later term than prev_term can be in the
 * leader's log before prev, and everything committed is.
 */
static void
refuse(struct raft *r, const struct raft_message *m)
{
	struct raft_message answer = follower_echo(r, m);
	int64_t index = m->prev < log_last(&r->log) ? m->prev : log_last(&r->log);

	index = log_term_end(&r->log, index, m->prev_term);
	if (index < r->commit_index)
		index = r->commit_index;
	raft_trace(r, "refuses entries after %" PRId64 " of term %" PRId64 ": may fit at %" PRId64, m->prev,
	    m->prev_term, index);
	answer.prev = m->prev;
	answer.conflict = (struct raft_place){.index = index, .term = log_term(&r->log, index)};
	raft_send(r, m->peer, RAFT_APPEND_OK, &answer);
}

/* ---- entries ------------------------------------------------------------- */

/* Whether a leader can have sent this entry: terms never fall along a log. */
static bool
is_possible(const struct raft *r, int64_t index, int64_t term, const json_t *command)
{
	return term > 0 && term <= r->term && term >= log_term(&r->log, index - 1) &&
	       (command == NULL || json_is_array(command) || configuration_is_valid(r, command));
}

/*
 * "If an existing entry conflicts with a new one (same index but different terms), delete the existing entry and all
 * that follow it" (Raft Figure 2)
 *
 * An entry that is there already is left alone, and so is what follows it: the message may be an old one that comes
 * late. False if the entry is impossible. A committed entry conflicts with none that a leader can send (Leader
 * Completeness).
 */
static bool
take_entry(struct raft *r, int64_t index, json_t *packed)
{
	json_t *command = json_array_get(packed, 1);
	int64_t term = json_integer_value(json_array_get(packed, 0));

	if (!is_possible(r, index, term, command) || json_array_size(packed) > 2)
		return false;
	if (index <= r->log.base || log_term(&r->log, index) == term)
		return true;
	if (index <= r->commit_index)
		return false;
	if (index <= log_last(&r->log)) {
		raft_trace(r, "drops entries %" PRId64 " to %" PRId64, index, log_last(&r->log));
		log_truncate(&r->log, index - 1);
	}
	log_append(&r->log, term, json_incref(command));
	safety_check_entry(r, index);
	configuration_update(r);
	return true;
}

/*
 * Takes the entries after `prev`, where the logs agree.
 *
 * "If leaderCommit > commitIndex, set commitIndex = min(leaderCommit, index of last new entry)" (Raft Figure 2)
 *
 * Where two nodes are a majority, an entry of the current term is committed as soon as it is here (thrifty.c).
 */
static void
take_entries(struct raft *r, int64_t prev, json_t *entries, int64_t leader_commit)
{
	json_t *packed;
	size_t i;

	assert(r->role == ROLE_FOLLOWER);
	json_array_foreach (entries, i, packed) {
		if (!take_entry(r, prev + (int64_t)i + 1, packed)) {
			node_log(r->node, LOG_LEVEL_ERROR, "raft: dropped an entry that cannot be: %" PRId64,
			    prev + (int64_t)i + 1);
			return;
		}
	}
	if (prev + (int64_t)i > r->follower.match_index) {
		r->follower.match_index = prev + (int64_t)i;
		r->follower.gap_since = 0;
	}
	if (thrifty_is_pair_with(r, r->leader) && log_term(&r->log, r->follower.match_index) == r->term)
		leader_commit = r->follower.match_index;
	commit_up_to(r, leader_commit < r->follower.match_index ? leader_commit : r->follower.match_index);
}

/* ---- messages that come too early ---------------------------------------- */

void
follower_forget(struct raft *r)
{
	reorder_clear(&r->follower.stash);
	r->follower.gap_since = 0;
}

/*
 * Takes the entries of stashed messages that continue the log now. Each may let others fit.
 *
 * Returns whether one of them asked for an answer. The answer that it got when it came could not cover its entries, and
 * the leader waits for one that does.
 */
static bool
unstash(struct raft *r)
{
	bool asked = false;
	json_t *body;

	while ((body = reorder_take(&r->follower.stash, r->follower.match_index)) != NULL) {
		struct raft_message m = {};

		if (wire_decode(r->node, raft_append_members, body, &m))
			take_entries(r, m.prev, m.entries, m.commit);
		asked |= m.answer;
		json_decref(body);
	}
	return asked;
}

/*
 * Keeps a message that has overtaken the one it continues. Returns whether it was such a message.
 *
 * Only a leader that already knows where the logs agree sends on without waiting, so a probe is never early. Neither is
 * a message whose place is in this log all the same (Log Matching). That happens after a restart, when an old message
 * that comes late is the first to fit, long before the place that the leader knows this node to have reached.
 *
 * If entries stay away for half a time-out, they were lost. The leader must be told by a refusal: while others answer
 * it, it may not ask this node.
 */
static bool
stash(struct raft *r, const struct raft_message *m)
{
	const int64_t count = (int64_t)json_array_size(m->entries);

	if (m->prev <= r->follower.match_index || r->follower.match_index == 0 ||
	    log_term(&r->log, m->prev) == m->prev_term || m->probe)
		return false;
	if (r->follower.gap_since == 0)
		r->follower.gap_since = raft_now(r);
	if (raft_now(r) - r->follower.gap_since >= raft_timeout_ms(r) / 2) {
		r->follower.gap_since = 0;
		return false;
	}
	if (count > 0) {
		json_auto_t *body = wire_encode(r->node, raft_append_members, m);

		reorder_keep(&r->follower.stash, r->limits.stash, m->prev, m->prev + count, body);
	}
	return true;
}

/* ---- AppendEntries ------------------------------------------------------- */

void
follower_append(struct raft *r, const struct raft_message *m)
{
	bool answer = m->answer;

	if (!follower_accepts(r, m))
		return;
	read_allowed(r, m);
	if (!stash(r, m)) {
		if (m->prev > log_last(&r->log) ||
		    (m->prev >= r->log.base && log_term(&r->log, m->prev) != m->prev_term)) {
			refuse(r, m);
			return;
		}
		take_entries(r, m->prev, m->entries, m->commit);
		if (unstash(r))
			answer = true;
	}
	read_confirm(r);
	if (answer)
		follower_acknowledge(r, m);
}
