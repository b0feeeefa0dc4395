/*
 * Time-outs that follow the network.
 *
 * Raft can keep a leader while "broadcastTime << electionTimeout" (Raft §5.6): a heartbeat must reach everybody long
 * before anybody's patience ends. No constant achieves that on every network. So candidates and leaders measure round
 * trips, and a leader announces the time-out that follows from them in each message (replication_stamp()).
 *
 * election_timer.c uses these times.
 */
#include "raft_internal.h"

constexpr int HEARTBEATS = 3;                           /* in one election time-out */
constexpr int PATIENCE_MAX_MS = NODE_DEADLINE_MS - 200; /* so that the error is still a definite one */

void
raft_round_trip(struct raft *r, int64_t sent_ms)
{
	if (sent_ms >= 0 && sent_ms <= raft_now(r))
		rtt_sample(&r->latency, raft_now(r) - sent_ms);
}

/*
 * The largest of: three mean round trips, since an election takes two; one and a half times what a round trip rarely
 * exceeds; and what the leader has announced.
 */
int64_t
raft_timeout_ms(const struct raft *r)
{
	int64_t ms = rtt_bound(&r->latency) * 3 / 2, usual = r->latency.mean16 / 16 * 3;

	if (usual > ms)
		ms = usual;
	if (r->leader_timeout_ms > ms)
		ms = r->leader_timeout_ms;
	if (ms < RAFT_TIMEOUT_MIN_MS)
		return RAFT_TIMEOUT_MIN_MS;
	return ms < RAFT_TIMEOUT_MAX_MS ? ms : RAFT_TIMEOUT_MAX_MS;
}

/* A query at a follower takes two round trips: to the leader, and from there to a majority. */
int64_t
raft_patience_ms(const struct raft *r)
{
	int64_t ms = raft_timeout_ms(r) * 3 / 2;

	if (ms > PATIENCE_MAX_MS)
		ms = PATIENCE_MAX_MS;
	return ms > r->options.patience_ms ? ms : r->options.patience_ms;
}

int64_t
raft_heartbeat_ms(const struct raft *r)
{
	return raft_timeout_ms(r) / HEARTBEATS;
}

int64_t
raft_heartbeat_due(const struct raft_peer *p)
{
	return p->sent_ms + p->told_timeout_ms / HEARTBEATS;
}
