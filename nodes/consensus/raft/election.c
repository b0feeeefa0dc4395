/*
 * Leader election (Raft §5.2, §5.4.1): a candidate asks for votes, voters grant or deny them, a majority makes a
 * leader.
 *
 * What the other modules may rely on:
 * - Election Safety: "At most one leader can be elected in a given term." (Raft Figure 3)
 * - Leader Completeness: a leader's log has every entry that was committed in earlier terms.
 *
 * Before a node becomes a candidate it asks whether it would win (prevote.c), when the election timer says so
 * (election_timer.c). A new leader goes on in progress_begin().
 */
#include <assert.h>
#include <inttypes.h>

#include "raft_internal.h"

/* ---- candidates ---------------------------------------------------------- */

static int64_t
vote_granted(const struct raft_peer *peer)
{
	return peer->vote_granted;
}

static bool
has_won(const struct raft *r)
{
	return raft_quorum_value(r, true, vote_granted) == true;
}

void
election_forget(struct raft *r)
{
	r->election.gave_way = r->election.is_needed = false;
	r->election.rounds = 0;
	for (int i = 0; i < r->count; i++) {
		struct raft_peer *p = &r->peers[i];

		p->vote_granted = p->prevote_granted = p->prevote_waits = p->has_answered = false;
	}
}

/* A request for prevotes names the term that the election would have, not the current one. */
void
election_ask(struct raft *r, bool prevote)
{
	const struct raft_message request = {
	    .prevote = prevote,
	    .term = prevote ? r->term + 1 : r->term,
	    .last_index = log_last(&r->log),
	    .last_term = log_term(&r->log, log_last(&r->log)),
	    .at = raft_now(r),
	    .transfer = r->handover.is_asked,
	};

	for (int i = 0; i < r->count; i++)
		if (i != r->self && raft_is_voter(r, i))
			raft_send(r, i, RAFT_VOTE, &request);
}

/*
 * "A candidate wins an election if it receives votes from a majority of the servers in the full cluster for the same
 * term." (Raft §5.2)
 *
 * The votes of this term say nothing of the next one, so they are forgotten.
 */
static void
become_leader(struct raft *r)
{
	assert(r->role == ROLE_CANDIDATE && r->voted_for == r->self && has_won(r));
	raft_trace(r, "leads in term %" PRId64, r->term);
	safety_check_leader(r);
	r->role = ROLE_LEADER;
	r->leader = r->self;
	if (r->storage.start_term >= r->term)
		r->storage.start_term = r->term - 1;
	progress_begin(r);
	election_forget(r);
	raft_requests_reroute(r);
}

/*
 * "To begin an election, a follower increments its current term and transitions to candidate state. It then votes for
 * itself and issues RequestVote RPCs in parallel to each of the other servers in the cluster." (Raft §5.2)
 *
 * The whole time-out is left for the votes: no prevotes are asked for during it.
 */
void
election_start(struct raft *r)
{
	assert(r->role != ROLE_LEADER);
	r->term++;
	r->voted_for = r->self;
	r->follower.match_index = 0;
	r->role = ROLE_CANDIDATE;
	raft_trace(r, "stands for election in term %" PRId64 "%s", r->term, r->handover.is_asked ? ", as asked" : "");
	election_forget(r);
	election_timer_reset(r);
	r->election.prevote_due = r->election.due;
	if (has_won(r))
		become_leader(r);
	else
		election_ask(r, false);
}

/* Answers to requests for votes and for prevotes. A voter that knows a later term ends the candidacy. */
void
election_vote_ok(struct raft *r, const struct raft_message *m)
{
	struct raft_peer *voter = &r->peers[m->peer];

	raft_round_trip(r, m->at);
	voter->has_answered = true;
	if (m->term > r->term && !(m->prevote && m->granted)) {
		raft_follow(r, m->term, -1);
		return;
	}
	if (!m->granted || r->role != (m->prevote ? ROLE_PRE_CANDIDATE : ROLE_CANDIDATE) ||
	    m->term != r->term + (m->prevote ? 1 : 0))
		return;
	*(m->prevote ? &voter->prevote_granted : &voter->vote_granted) = true;
	voter->last_index = m->last_index;
	voter->last_term = m->last_term;
	if (m->prevote)
		prevote_stand_if_due(r);
	else if (has_won(r))
		become_leader(r);
}

/* ---- voters -------------------------------------------------------------- */

/*
 * "If the logs have last entries with different terms, then the log with the later term is more up-to-date. If the logs
 * end with the same term, then whichever log is longer is more up-to-date." (Raft §5.4.1)
 */
bool
election_is_up_to_date(const struct raft *r, int64_t last_index, int64_t last_term)
{
	int64_t own_term = log_term(&r->log, log_last(&r->log));

	return last_term > own_term || (last_term == own_term && last_index >= log_last(&r->log));
}

/* The answer tells where this node's log ends: if the candidate wins, it knows where to begin (progress_begin()). */
void
election_answer(struct raft *r, int peer, bool prevote, int64_t term, bool granted, int64_t at)
{
	const struct raft_message answer = {
	    .prevote = prevote,
	    .granted = granted,
	    .term = term,
	    .at = at,
	    .last_index = log_last(&r->log),
	    .last_term = log_term(&r->log, log_last(&r->log)),
	};

	raft_send(r, peer, RAFT_VOTE_OK, &answer);
}

/*
 * "If votedFor is null or candidateId, and candidate's log is at least as up-to-date as receiver's log, grant vote."
 * (Raft Figure 2)
 *
 * storage.c stores the vote before the answer leaves. A vote restarts the election timer: the candidate gets the time
 * to win.
 */
static bool
grant(struct raft *r, int peer, int64_t term, bool up_to_date)
{
	if (term > r->term)
		raft_follow(r, term, -1);
	if (term < r->term || !up_to_date || (r->voted_for != -1 && r->voted_for != peer))
		return false;
	assert(r->role == ROLE_FOLLOWER || r->role == ROLE_PRE_CANDIDATE); /* others have voted for themselves */
	r->voted_for = peer;
	election_timer_reset(r);
	return true;
}

/*
 * Two candidates of the same term each have their own vote, so neither may win. One of them need not wait to try again:
 * the one whose log is more up-to-date, or else the one that comes first in the list of nodes.
 */
static bool
stands_again(const struct raft *r, int peer, int64_t term, int64_t last_index, int64_t last_term)
{
	bool equal = last_index == log_last(&r->log) && last_term == log_term(&r->log, last_index);

	return r->role == ROLE_CANDIDATE && term == r->term &&
	       (!election_is_up_to_date(r, last_index, last_term) || (equal && r->self < peer)) && !r->limits.patient;
}

/*
 * A candidate asks for a vote, or another node for a prevote.
 *
 * Only the candidate's configuration matters: "servers process incoming RPC requests without consulting their current
 * configurations" (Raft thesis §4.1). A node that takes itself for a learner may be a voter there.
 *
 * A promise to the current leader keeps this node from voting, except if that leader has asked the candidate to stand:
 * "I have permission to disrupt the leader---it told me to!" (Raft thesis §4.2.3)
 */
void
election_vote(struct raft *r, const struct raft_message *m)
{
	bool granted = false, up_to_date;

	if (m->prevote) {
		prevote_asked(r, m->peer, m->term, m->last_index, m->last_term, m->at);
		return;
	}
	up_to_date = election_is_up_to_date(r, m->last_index, m->last_term);
	if (m->transfer || !election_timer_has_promised(r))
		granted = grant(r, m->peer, m->term, up_to_date);
	raft_trace(r, "%s %s a vote in term %" PRId64 "%s", granted ? "gives" : "denies", node_peer(r->node, m->peer),
	    m->term, granted || up_to_date ? "" : ": its log is behind");
	election_answer(r, m->peer, false, granted ? m->term : r->term, granted, m->at);
	if (stands_again(r, m->peer, m->term, m->last_index, m->last_term)) {
		r->handover.is_asked = false; /* the leader had asked for an election in the other term */
		election_start(r);
	}
}
