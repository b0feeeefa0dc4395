/*
 * Log replication, the leader's receiving half (Raft §5.3): what it learns of each follower from the answers to its
 * messages.
 *
 * next_index is the "index of the next log entry to send to that server", match_index the "index of highest log entry
 * known to be replicated on server" (Raft Figure 2). What others may rely on: a follower's log is the leader's up to
 * match_index, and durable there. commit.c counts on that.
 *
 * The messages are sent in replication.c and answered in follower.c.
 */
#include <assert.h>
#include <inttypes.h>

#include "raft_internal.h"

/* Searches for the place where the logs agree, from that entry on. */
static void
probe(struct raft *r, int peer, int64_t next_index)
{
	struct raft_peer *p = &r->peers[peer];

	p->progress = PROGRESS_PROBE;
	p->next_index = next_index > p->match_index ? next_index : p->match_index + 1;
	p->paused = false;
	raft_wake(r);
}

/*
 * "If successful: update nextIndex and matchIndex for follower" (Raft Figure 2)
 *
 * Answers may overtake each other, so match_index only ever rises. From a successful answer on, entries are sent
 * without waiting; after a snapshot the probe goes on behind it. Entries that a full window has held back leave as soon
 * as an answer makes room.
 */
static void
succeeded(struct raft *r, int peer, int64_t match_index)
{
	struct raft_peer *p = &r->peers[peer];
	bool was_held_back = inflights_are_full(r, p) && p->next_index <= log_last(&r->log);

	assert(r->role == ROLE_LEADER && match_index <= log_last(&r->log));
	if (match_index > p->match_index) {
		p->match_index = match_index;
		p->moved_ms = raft_now(r);
		inflights_release(p);
	}
	if (was_held_back && !inflights_are_full(r, p)) {
		p->must_send = true;
		raft_wake(r);
	}
	if (p->next_index <= p->match_index)
		p->next_index = p->match_index + 1;
	if (p->progress != PROGRESS_REPLICATE && p->match_index >= r->log.base) {
		raft_trace(r, "replicates to %s from %" PRId64, node_peer(r->node, peer), p->next_index);
		p->progress = PROGRESS_REPLICATE;
		p->next_index = p->match_index + 1;
		p->inflights.count = 0;
		p->moved_ms = raft_now(r);
		snapshot_drop(r);
	} else if (p->progress == PROGRESS_SNAPSHOT && p->match_index >= r->outgoing.index) {
		probe(r, peer, p->match_index + 1);
	}
	transfer_continue(r, peer);
	commit_advance(r);
	if (p->next_index <= log_last(&r->log) && (p->progress != PROGRESS_REPLICATE || thrifty_asks(r, peer)))
		raft_wake(r);
}

/*
 * "If AppendEntries fails because of log inconsistency: decrement nextIndex and retry" (Raft Figure 2)
 *
 * The follower has refused entries after `prev`. It names the last place where its log may agree, `index`, and the term
 * there. The leader skips its own entries of later terms as well. So a conflict costs about one message for each term,
 * not one for each entry (Raft §5.3).
 */
static void
refused(struct raft *r, int peer, int64_t prev, int64_t index, int64_t term)
{
	struct raft_peer *p = &r->peers[peer];

	if (p->progress == PROGRESS_SNAPSHOT || prev <= p->match_index || prev >= p->next_index || index < 0 ||
	    index > prev)
		return;
	if (index >= r->log.base)
		index = log_term_end(&r->log, index, term);
	if (index >= prev)
		index = prev - 1;
	raft_trace(r, "goes back to %" PRId64 " for %s", index > p->match_index ? index : p->match_index,
	    node_peer(r->node, peer));
	probe(r, peer, index + 1);
}

/*
 * Any answer shows that the follower was there, and for how long it has promised to vote for nobody else. That promise
 * began when the message left, or later. The lease is shorter than the promise, because the clocks may differ in rate
 * (RAFT_CLOCK_DRIFT).
 */
bool
progress_heard(struct raft *r, const struct raft_message *m)
{
	struct raft_peer *p = &r->peers[m->peer];

	if (m->term > r->term)
		raft_follow(r, m->term, -1);
	if (m->term != r->term || r->role != ROLE_LEADER)
		return false;
	if (m->at < 0 || m->at > raft_now(r) || m->promise > RAFT_TIMEOUT_MAX_MS)
		return false;
	raft_round_trip(r, m->at);
	p->heard_ms = raft_now(r);
	detour_heard(r, m->peer);
	p->pins_log |= p->progress == PROGRESS_SNAPSHOT;
	if (m->at >= p->unanswered_ms)
		p->unanswered_ms = INT64_MAX;
	if (m->round > p->round_acked && m->round <= r->rounds.last)
		p->round_acked = m->round;
	if (m->promise > 0 && m->at + m->promise - m->promise / RAFT_CLOCK_DRIFT > p->lease_until)
		p->lease_until = m->at + m->promise - m->promise / RAFT_CLOCK_DRIFT;
	return true;
}

void
progress_overheard(struct raft *r, int peer, int64_t match_index)
{
	if (r->role != ROLE_LEADER)
		return;
	r->peers[peer].heard_ms = raft_now(r);
	detour_heard(r, peer);
	if (r->peers[peer].progress == PROGRESS_REPLICATE && match_index > 0 && match_index <= log_last(&r->log))
		succeeded(r, peer, match_index);
}

/* The result of an AppendEntries: "match" if it was taken, "conflict" if its place does not fit the follower's log. */
void
progress_append_ok(struct raft *r, const struct raft_message *m)
{
	if (!progress_heard(r, m))
		return;
	if (m->match == -1)
		refused(r, m->peer, m->prev, m->conflict.index, m->conflict.term);
	else if (m->match >= 0 && m->match <= log_last(&r->log))
		succeeded(r, m->peer, m->match);
	read_confirm(r);
}

/* ---- beginning and end --------------------------------------------------- */

/*
 * "When a leader first comes to power, it initializes all nextIndex values to the index just after the last one in its
 * log" (Raft §5.3)
 *
 * For a voter it can do better: the vote told where the voter's log ends.
 */
static int64_t
first_next_index(const struct raft *r, const struct raft_peer *p)
{
	if (p->vote_granted && p->last_index < log_last(&r->log) && log_term(&r->log, p->last_index) == p->last_term)
		return p->last_index + 1;
	return log_last(&r->log) + 1;
}

void
progress_restart(struct raft *r, int peer)
{
	struct raft_peer *p = &r->peers[peer];

	p->progress = PROGRESS_PROBE;
	p->next_index = first_next_index(r, p);
	p->match_index = p->round_sent = p->round_acked = 0;
	p->lease_until = INT64_MIN;
	p->paused = p->pins_log = false;
	p->asked_index = p->asked_ms = 0;
	p->unanswered_ms = INT64_MAX;
	p->sent_ms = p->moved_ms = p->heard_ms = raft_now(r);
	p->told_timeout_ms = raft_timeout_ms(r);
}

/*
 * "Raft handles this by having each leader commit a blank no-op entry into the log at the start of its term."
 * (Raft thesis §6.4)
 *
 * The entry is also the first heartbeat, which keeps others from starting elections.
 */
void
progress_begin(struct raft *r)
{
	assert(r->role == ROLE_LEADER);
	for (int i = 0; i < r->count; i++)
		progress_restart(r, i);
	if (r->latency.known)
		r->leader_timeout_ms = 0;
	r->rounds.last = 0;
	r->rounds.is_open = r->handover.was_tried = false;
	follower_forget(r);
	detour_forget(r);
	(void)replication_propose(r, NULL);
	r->urgent_index = log_last(&r->log);
}

void
progress_end(struct raft *r)
{
	r->handover.to = -1;
	membership_forget(r);
	read_forget(r);
	buffer_free(&r->outgoing.text);
}
