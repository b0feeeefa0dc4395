/*
 * PreVote (Raft thesis §9.6): a node asks whether it would win an election before it holds one.
 *
 * "a candidate only increments its term if it first learns from a majority of the cluster that they would be willing to
 * grant the candidate their votes" (Raft thesis §9.6). So a node that was cut off and comes back does not depose a
 * leader that the others are content with. A prevote is a word about the next term. It binds nobody, and is not stored.
 *
 * This is also where recovery becomes fast:
 * - A node asks a quarter of a time-out before it may become a candidate. Whoever still trusts the leader then answers
 *   as soon as it no longer does.
 * - A node that asks misses the leader as well. So its request is a prevote, too: for any node whose log is at least as
 *   up-to-date as its own.
 * - Of two nodes that ask, one gives way and lets the other stand first.
 * - If two candidates stand in one term all the same, one of them stands again at once (stands_again() in election.c).
 *
 * The election itself is in election.c.
 */
#include <assert.h>
#include <inttypes.h>

#include "raft_internal.h"

constexpr int SILENT_ROUNDS = 16; /* of prevotes, about 3 s, before a missing majority is logged */

/* ---- asking -------------------------------------------------------------- */

static int64_t
prevote_granted(const struct raft_peer *peer)
{
	return peer->prevote_granted;
}

bool
prevote_is_won(const struct raft *r)
{
	return raft_quorum_value(r, true, prevote_granted) == true;
}

void
prevote_stand_if_due(struct raft *r)
{
	if (r->role == ROLE_PRE_CANDIDATE && prevote_is_won(r) && (raft_now(r) >= r->election.due || r->limits.patient))
		election_start(r);
}

/*
 * "a server that is not part of its own latest configuration should still start new elections, as it might still be
 * needed until the C_new entry is committed" (Raft thesis §4.2.2)
 *
 * A learner can tell when it is needed: a node that counts it as a voter asks for its prevote, and cannot get it
 * because its own log is behind. Until then the learner keeps quiet.
 *
 * A wiped node waits for a configuration that names it: votes for the earlier server may still be on their way.
 */
static bool
may_stand(const struct raft *r)
{
	return identity_is_current(r, r->self) && (raft_is_voter(r, r->self) || r->election.is_needed);
}

static int64_t
has_answered(const struct raft_peer *peer)
{
	return peer->has_answered;
}

/* Tells the log why there is no leader, once for each time without one. */
static void
report_missing_majority(struct raft *r)
{
	struct buffer silent = {};
	int voters = 0;

	if (r->election.rounds > SILENT_ROUNDS || r->election.rounds++ < SILENT_ROUNDS ||
	    raft_quorum_value(r, true, has_answered) == true)
		return;
	for (int i = 0; i < r->count; i++) {
		voters += raft_is_voter(r, i);
		if (i != r->self && raft_is_voter(r, i) && !(r->peers[i].has_answered && identity_is_current(r, i)))
			buffer_printf(&silent, " %s", node_peer(r->node, i));
	}
	node_log(r->node, LOG_LEVEL_WARN, "raft%s%s: lacks a majority of its %d voters; no answer from%s",
	    r->name[0] != '\0' ? " " : "", r->name, voters, buffer_string(&silent));
	buffer_free(&silent);
}

/* Prevotes that came since the leader fell silent still count. The node asks again after about half a time-out. */
void
election_campaign(struct raft *r, bool transferred)
{
	int64_t base = raft_timeout_ms(r);

	assert(r->role != ROLE_LEADER);
	r->handover.is_asked = transferred;
	r->leader = -1;
	raft_requests_reroute(r);
	if (!may_stand(r)) {
		raft_follow(r, r->term, -1);
		election_timer_reset(r);
		return;
	}
	if (transferred || r->members.count == 1) {
		election_start(r);
		return;
	}
	if (r->role == ROLE_CANDIDATE)
		election_timer_reset(r);
	r->election.prevote_due = raft_now(r) + base / 2 + (int64_t)node_random(r->node, (uint64_t)base / 4);
	r->role = ROLE_PRE_CANDIDATE;
	raft_trace(r, "asks whether to stand in term %" PRId64, r->term + 1);
	report_missing_majority(r);
	election_ask(r, true);
}

/* ---- answering ----------------------------------------------------------- */

/* Of two nodes that ask, the one with the less up-to-date log gives way, or else the later one in the list of nodes. */
static bool
gives_way(const struct raft *r, int peer, int64_t last_index, int64_t last_term)
{
	bool equal = last_index == log_last(&r->log) && last_term == log_term(&r->log, last_index);

	if (r->election.gave_way || !election_is_up_to_date(r, last_index, last_term) || r->limits.patient)
		return false;
	return r->role == ROLE_FOLLOWER || (r->role == ROLE_PRE_CANDIDATE && (!equal || peer < r->self));
}

/* Gives the peer half a time-out to stand and win. Only once, because it may be unable to win. */
static void
give_way(struct raft *r, int peer)
{
	int64_t until = raft_now(r) + raft_timeout_ms(r) / 2;

	raft_trace(r, "gives way to %s", node_peer(r->node, peer));
	r->election.gave_way = true;
	if (r->election.due < until)
		r->election.due = until;
	if (r->role == ROLE_FOLLOWER && r->election.prevote_due < until)
		r->election.prevote_due = until;
}

/*
 * The peer's request is its prevote for this node, if this node's log is good enough for it.
 *
 * The peer may have found the leader again since it asked. So its request only counts while this node asks as well; if
 * the peer asked earlier, it will answer this node's own request. A follower with a better log than the peer's begins
 * to ask at once: the peer cannot win, and this node can.
 */
static void
count_asker(struct raft *r, int peer, int64_t last_index, int64_t last_term)
{
	int64_t own = log_last(&r->log), own_term = log_term(&r->log, own);

	if (own_term < last_term || (own_term == last_term && own < last_index))
		return;
	if (!election_timer_has_promised(r) && r->role == ROLE_FOLLOWER &&
	    !election_is_up_to_date(r, last_index, last_term) && !r->limits.patient) {
		election_campaign(r, false);
		r->election.due = raft_now(r);
	}
	r->peers[peer].prevote_granted |= r->role == ROLE_PRE_CANDIDATE;
	prevote_stand_if_due(r);
}

/*
 * A node would vote "if the candidate's log is sufficiently up-to-date, and the voters have not received heartbeats
 * from a valid leader for at least a baseline election timeout" (Raft thesis §9.6).
 *
 * If only the second condition fails, the answer is not "no" but "not yet": prevote_answer_late() gives it when the
 * time has passed.
 */
void
prevote_asked(struct raft *r, int peer, int64_t term, int64_t last_index, int64_t last_term, int64_t at)
{
	bool up_to_date = election_is_up_to_date(r, last_index, last_term);
	bool eligible = up_to_date && term > r->term;

	r->election.is_needed |= !up_to_date && !election_timer_has_promised(r);
	r->peers[peer].prevote_waits = eligible && r->role != ROLE_LEADER && election_timer_has_promised(r);
	if (!r->peers[peer].prevote_waits) {
		bool granted = eligible && !election_timer_has_promised(r);

		raft_trace(r, "%s %s a prevote in term %" PRId64 "%s", granted ? "gives" : "denies",
		    node_peer(r->node, peer), term, up_to_date ? "" : ": its log is behind");
		election_answer(r, peer, true, granted ? term : r->term, granted, at);
	}
	if (r->role == ROLE_LEADER || term != r->term + 1)
		return;
	if (gives_way(r, peer, last_index, last_term))
		give_way(r, peer);
	count_asker(r, peer, last_index, last_term);
}

bool
prevote_is_awaited(const struct raft *r)
{
	for (int i = 0; i < r->count; i++)
		if (r->peers[i].prevote_waits)
			return true;
	return false;
}

void
prevote_answer_late(struct raft *r)
{
	for (int i = 0; i < r->count; i++) {
		if (!r->peers[i].prevote_waits)
			continue;
		r->peers[i].prevote_waits = false;
		raft_trace(r, "gives %s a prevote in term %" PRId64, node_peer(r->node, i), r->term + 1);
		election_answer(r, i, true, r->term + 1, true, -1);
	}
}
