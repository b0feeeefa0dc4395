/*
 * The election timer: when a node stops waiting for its leader (Raft §5.2), and when a leader stops believing that it
 * leads (Raft thesis §6.2).
 *
 * Two moments matter. At `prevote_due` a node begins to ask whether it would win (prevote.c); at `election_due` it may
 * become a candidate (election.c). The first comes a quarter of a time-out before the second, so that the answers are
 * there in time. Neither comes before `promise_until`: until then the leader may rely on this node not to vote.
 */
#include "raft_internal.h"

static void
respect_promise(struct raft *r)
{
	if (r->election.due < r->election.promise_until)
		r->election.due = r->election.promise_until;
}

/*
 * "Raft uses randomized election timeouts to ensure that split votes are rare and that they are resolved quickly."
 * (Raft §5.2)
 *
 * Each is drawn from [1, 5/4) of the shortest time-out.
 */
void
election_timer_reset(struct raft *r)
{
	int64_t base = raft_timeout_ms(r);

	r->election.due = raft_now(r) + base + (int64_t)node_random(r->node, (uint64_t)base / 4);
	respect_promise(r);
	r->election.prevote_due = r->election.due - base / 4;
}

/* Returns how many members come before this node. */
static int
rank(const struct raft *r)
{
	int before = 0;

	for (int i = 0; i < r->self; i++)
		before += r->members.has[i];
	return before;
}

/*
 * The first election waits for a sign that somebody else is there: a client's request or a peer's message. Until then
 * the runtime holds messages back, for at most NODE_STARTUP_MS. They would arrive late and all at once, and spoil the
 * measure of latency. If nothing comes, nodes begin one after the other. A node that is alone begins at once.
 */
void
election_timer_begin(struct raft *r)
{
	int64_t step = RAFT_TIMEOUT_MIN_MS / 2;

	r->election.due = raft_now(r);
	if (r->members.count > 1)
		r->election.due += NODE_STARTUP_MS + rank(r) * step + (int64_t)node_random(r->node, (uint64_t)step);
	respect_promise(r);
	r->election.prevote_due = r->election.due;
}

/* A client is waiting and there was no leader yet, so there is none to be missed first: the wait is short. */
static void
wake(struct raft *r, bool by_client)
{
	r->election.awake = true;
	if (r->members.count > 1)
		election_timer_reset(r);
	if (by_client && r->members.count > 1)
		r->election.due = raft_now(r) + (int64_t)node_random(r->node, RAFT_TIMEOUT_MIN_MS / 2);
	respect_promise(r);
	if (by_client || r->election.due == r->election.promise_until)
		r->election.prevote_due = r->election.due;
}

/* A sign of life counts for all groups of the node, also for those that no client asks. */
void
election_timer_wake(struct raft *r, bool by_client)
{
	struct raft *other;

	incarnations_announce(r->incarnations);
	if (r->election.awake)
		return;
	wake(r, by_client);
	RB_FOREACH (other, raft_tree, &r->groups->tree)
		if (!other->election.awake) {
			wake(other, false);
			raft_arm(other, election_timer_next(other));
		}
}

/* ---- a leader's patience ------------------------------------------------- */

static int64_t
heard_ms(const struct raft_peer *peer)
{
	return peer->heard_ms;
}

static int64_t
heard_directly_ms(const struct raft_peer *peer)
{
	return peer->detour.direct_ms;
}

/*
 * When a leader steps down unless a majority answers before: others may have replaced it by then. Answers on a detour
 * do not count (detour.c).
 */
static int64_t
quorum_end(const struct raft *r)
{
	return raft_quorum_value(r, raft_now(r), heard_directly_ms) + 2 * raft_timeout_ms(r);
}

/*
 * "if a server receives a RequestVote request within the minimum election timeout of hearing from a current leader, it
 * does not update its term or grant its vote" (Raft thesis §4.2.3)
 *
 * For a follower that time is the promise that its leader asked for (follower_accepts()), which leases rest on as well.
 * A leader keeps the same promise to itself, as long as a majority may still be following it.
 */
bool
election_timer_has_promised(const struct raft *r)
{
	int64_t now = raft_now(r);

	if (r->role == ROLE_LEADER)
		return now < raft_quorum_value(r, now, heard_ms) + raft_timeout_ms(r) || read_has_lease(r);
	return now < r->election.promise_until;
}

/*
 * "a leader in Raft steps down if an election timeout elapses without a successful round of heartbeats to a majority of
 * its cluster; this allows clients to retry their requests with another server" (Raft thesis §6.2)
 *
 * This one waits for two time-outs.
 */
static void
leader_tick(struct raft *r)
{
	detour_tick(r);
	transfer_tick(r);
	if (r->role == ROLE_LEADER && raft_now(r) >= quorum_end(r)) {
		raft_trace(r, "has lost the quorum");
		raft_follow(r, r->term, -1);
	}
}

/* ---- time ---------------------------------------------------------------- */

int64_t
election_timer_next(const struct raft *r)
{
	int64_t next = r->election.prevote_due;

	if (r->incarnations->is_fenced)
		return INT64_MAX;
	if (r->role == ROLE_LEADER)
		return quorum_end(r);
	if (r->role == ROLE_PRE_CANDIDATE && prevote_is_won(r))
		next = r->election.due;
	if (r->limits.patient)
		next = INT64_MAX;
	return prevote_is_awaited(r) && r->election.promise_until < next ? r->election.promise_until : next;
}

/*
 * "If election timeout elapses without receiving AppendEntries RPC from current leader or granting vote to candidate:
 * convert to candidate." (Raft Figure 2)
 *
 * With PreVote, a node asks first (election_campaign()).
 */
void
election_timer_tick(struct raft *r)
{
	if (r->role == ROLE_LEADER) {
		leader_tick(r);
		return;
	}
	if (r->incarnations->is_fenced)
		return;
	if (raft_now(r) >= r->election.promise_until)
		prevote_answer_late(r);
	if (r->limits.patient)
		return;
	prevote_stand_if_due(r);
	if (r->role != ROLE_LEADER && raft_now(r) >= r->election.prevote_due)
		election_campaign(r, false);
}
