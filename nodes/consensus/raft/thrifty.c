/*
 * Few messages: which followers a leader asks for an answer. "Thrifty" is what EPaxos calls sending to just a quorum.
 *
 * An entry must reach a majority, and a majority must confirm a round of heartbeats. All other followers can wait. So a
 * leader asks as many followers as it needs, and another one only if one of these does not answer in time. The others
 * get what they lack with the next heartbeat, or earlier if it has become much.
 *
 * Among two or three voters, any two are a majority (thrifty_is_pair()). There a follower need not be told what is
 * committed. An entry of the current term that the leader has sent and the follower has stored is on a majority
 * (Raft §5.4.2), and so in the log of all later leaders, whether this leader knows it or not. So the follower applies
 * it at once and answers its client, and the leader hears of it with whatever the follower sends next. The price: for
 * reads, the leader must assume that all of its log is committed (read_index() in read.c).
 *
 * Both nodes must be voters, and the configuration must not be joint. The follower goes by its own latest one: the
 * leader used that one as well when its log ended where the follower's does.
 *
 * This relies on the runtime: what a turn sends leaves after what the turn has stored is durable. That holds for the
 * leader as well as for a follower that was not asked for an answer.
 */
#include "raft_internal.h"

constexpr int ANSWER_MIN_MS = 10; /* every follower has at least so long to answer */

bool
thrifty_is_pair(const struct raft *r)
{
	return !configuration_is_joint(r) && raft_quorum(&r->membership.c_new) == 2;
}

bool
thrifty_is_pair_with(const struct raft *r, int peer)
{
	return thrifty_is_pair(r) && raft_is_voter(r, r->self) && raft_is_voter(r, peer) &&
	       identity_is_current(r, r->self) && identity_is_current(r, peer);
}

static int64_t
answer_due(const struct raft *r, const struct raft_peer *p)
{
	int64_t bound;

	if (p->unanswered_ms == INT64_MAX)
		return INT64_MAX;
	bound = rtt_bound(&r->latency);
	return p->unanswered_ms + (bound > ANSWER_MIN_MS ? bound : ANSWER_MIN_MS);
}

static bool
is_reliable(const struct raft *r, const struct raft_peer *p)
{
	return p->progress == PROGRESS_REPLICATE && raft_now(r) < answer_due(r, p);
}

/* The first reliable voters that make a majority, with the leader if it is one; all voters, if too few are reliable. */
static bool
is_chosen_among(const struct raft *r, const struct raft_voters *voters, int peer)
{
	int wanted = raft_quorum(voters) - voters->has[r->self], before = 0, reliable = 0;

	if (!voters->has[peer])
		return false;
	for (int i = 0; i < r->count; i++) {
		if (i == r->self || !voters->has[i] || !identity_is_current(r, i) || !is_reliable(r, &r->peers[i]))
			continue;
		reliable++;
		before += i < peer;
	}
	return reliable < wanted || (is_reliable(r, &r->peers[peer]) && before < wanted);
}

/* A joint configuration takes a majority of each half. Nobody waits for a learner. */
static bool
is_chosen(const struct raft *r, int peer)
{
	return is_chosen_among(r, &r->membership.c_new, peer) || is_chosen_among(r, &r->membership.c_old, peer);
}

/*
 * A follower that is to take over leadership is always asked until it has the whole log. Nobody is asked about entries
 * behind a full window: if those in it were lost, each answer would only bring the same question again.
 */
bool
thrifty_asks(const struct raft *r, int peer)
{
	const struct raft_peer *p = &r->peers[peer];
	int64_t reach = inflights_are_full(r, p) ? p->next_index - 1 : log_last(&r->log);
	bool entries = r->urgent_index > r->commit_index && r->urgent_index > p->asked_index && reach > p->asked_index;

	if (r->handover.to == peer)
		return p->asked_index < reach;
	return (entries || r->rounds.last > p->round_sent) && is_chosen(r, peer);
}

/* A batch or more is much, unless as many entries are on their way already as may be. */
bool
thrifty_lags(const struct raft *r, const struct raft_peer *p)
{
	return !inflights_are_full(r, p) && log_last(&r->log) - p->next_index + 1 >= (int64_t)r->limits.batch_entries;
}

int64_t
thrifty_next(const struct raft *r)
{
	int64_t next = INT64_MAX;

	for (int i = 0; i < r->count; i++) {
		int64_t due = i == r->self ? INT64_MAX : answer_due(r, &r->peers[i]);

		if (due < next && due > raft_now(r))
			next = due;
	}
	return next;
}
