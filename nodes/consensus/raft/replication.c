/*
 * Log replication, the leader's sending half (Raft §5.3): appending commands to the log, and bringing them to the
 * followers. Learners are followers like any other here.
 *
 * A follower is in one of three states (enum progress). PROBE: the leader does not know where the logs agree, and finds
 * out with one message at a time. REPLICATE: it knows, and sends entries as they come, without waiting for answers
 * (pipelining, 10.2.1). SNAPSHOT: what the follower needs next was compacted away.
 *
 * The answers arrive in progress.c; they also commit entries (commit.c). thrifty.c decides whom a leader asks for
 * answers. The other side of each message is follower.c.
 */
#include <assert.h>
#include <inttypes.h>

#include "raft_internal.h"

constexpr int GONE_MS = 10000; /* without an answer */

/* ---- the leader's own log ------------------------------------------------ */

/*
 * "If command received from client: append entry to local log, respond after entry applied to state machine"
 * (Raft Figure 2)
 *
 * The entries leave at the end of the turn. Only a leader appends, and it never changes what is there: "A leader never
 * overwrites or deletes entries in its log; it only appends new entries." (Raft Figure 3)
 */
bool
replication_propose(struct raft *r, json_t *command)
{
	assert(r->role == ROLE_LEADER);
	if (json_is_array(command) && r->log.bytes > r->limits.unapplied_bytes) {
		json_decref(command);
		return false;
	}
	log_append(&r->log, r->term, command);
	safety_check_entry(r, log_last(&r->log));
	raft_wake(r);
	return true;
}

/* ---- one message --------------------------------------------------------- */

static bool
is_heartbeat_due(const struct raft *r, const struct raft_peer *p)
{
	return raft_now(r) >= raft_heartbeat_due(p);
}

/*
 * The follower sends "at", "round" and "promise" back (follower_echo()). "timeout" is the election time-out to use from
 * now on; "promise" is how long the follower will vote for nobody else, which the leader's lease is made of
 * (Raft thesis §6.4.1).
 */
void
replication_stamp(struct raft *r, int peer, struct raft_message *m)
{
	struct raft_peer *p = &r->peers[peer];

	m->term = r->term;
	m->at = p->sent_ms = raft_now(r);
	m->round = r->rounds.last;
	m->timeout = p->told_timeout_ms = raft_timeout_ms(r);
	m->promise = m->timeout - m->timeout / 4;
	r->rounds.is_open = false;
}

/*
 * Messages that ask for no answer put off the heartbeat, which would ask. So a follower that gets many of them is asked
 * now and then whether it has their entries, and always before they fill its window.
 */
static bool
is_unsure(const struct raft *r, const struct raft_peer *p)
{
	return p->match_index < p->next_index - 1 && p->match_index >= p->asked_index &&
	       (raft_now(r) >= p->moved_ms + raft_heartbeat_ms(r) || inflights_are_half_full(r, p));
}

/* Whether to ask for an answer to a message with entries up to `last`. If so, remembers what was asked for. */
static bool
wants_answer(struct raft *r, int peer, int64_t last)
{
	struct raft_peer *p = &r->peers[peer];

	if (p->progress == PROGRESS_REPLICATE && !is_heartbeat_due(r, p) && !thrifty_asks(r, peer) && !is_unsure(r, p))
		return false;
	p->round_sent = r->rounds.last;
	if (p->match_index >= p->asked_index)
		p->asked_ms = raft_now(r);
	p->asked_index = last > p->next_index - 1 ? last : p->next_index - 1;
	if (p->unanswered_ms == INT64_MAX)
		p->unanswered_ms = raft_now(r);
	return true;
}

/*
 * Entries from `first` on, as many as fit into one message, and at least one if there is one. *after: the index behind.
 */
static json_t *
batch(struct raft *r, int64_t first, int64_t *after)
{
	json_t *entries = json_array();
	size_t bytes = 0;
	int64_t index;

	for (index = first; index <= log_last(&r->log) && index - first < (int64_t)r->limits.batch_entries; index++) {
		const struct raft_entry *entry = log_at(&r->log, index);
		json_t *packed;

		if (index > first && bytes + entry->bytes > r->limits.batch_bytes)
			break;
		bytes += entry->bytes;
		packed = json_array();
		json_array_append_new(packed, json_integer(entry->term));
		if (entry->command != NULL)
			json_array_append(packed, entry->command);
		json_array_append_new(entries, packed);
	}
	*after = index;
	return entries;
}

/*
 * Sends an AppendEntries: the entries from `first` on, or none. Returns the index behind the last one.
 *
 * "the leader includes the index and term of the entry in its log that immediately precedes the new entries"
 * (Raft §5.3), so that the follower can tell whether they fit.
 */
static int64_t
send_append(struct raft *r, int peer, int64_t first, bool with_entries)
{
	struct raft_peer *p = &r->peers[peer];
	int64_t after = first;
	json_auto_t *entries = with_entries ? batch(r, first, &after) : json_array();
	json_auto_t *reads = p->reads;
	struct raft_message m = {
	    .prev = first - 1,
	    .prev_term = log_term(&r->log, first - 1),
	    .commit = r->commit_index,
	    .probe = p->progress == PROGRESS_PROBE,
	    .answer = wants_answer(r, peer, after - 1),
	    .entries = entries,
	    .reads = reads,
	    .last_index = reads != NULL ? log_last(&r->log) : -1,
	};

	p->reads = NULL;
	replication_stamp(r, peer, &m);
	raft_send(r, peer, RAFT_APPEND, &m);
	return after;
}

/* ---- what a follower gets now -------------------------------------------- */

/* A follower that has been silent for long gets neither entries nor a snapshot, until it answers again. */
static bool
is_gone(const struct raft *r, const struct raft_peer *p)
{
	return raft_now(r) > p->heard_ms + GONE_MS;
}

/* SNAPSHOT: answers bring the next chunk (snapshot_ok()); this repeats a lost one. */
static void
flush_snapshot(struct raft *r, int peer)
{
	if (!is_heartbeat_due(r, &r->peers[peer]))
		return;
	if (is_gone(r, &r->peers[peer]))
		send_append(r, peer, r->log.base + 1, false);
	else
		snapshot_send(r, peer);
}

/*
 * PROBE: one message, and then no other until the answer or the next heartbeat, which repeats a lost one.
 *
 * "Leaders resort to sending a snapshot only when they have already discarded the next log entry needed to replicate
 * entries to the follower with AppendEntries." (Raft thesis, Figure 5.3)
 */
static void
flush_probe(struct raft *r, int peer)
{
	struct raft_peer *p = &r->peers[peer];

	if (p->paused && !is_heartbeat_due(r, p) && !thrifty_asks(r, peer))
		return;
	if (p->next_index - 1 < r->log.base) {
		raft_trace(r, "sends a snapshot to %s", node_peer(r->node, peer));
		p->progress = PROGRESS_SNAPSHOT;
		p->snapshot_offset = 0;
		snapshot_send(r, peer);
		return;
	}
	send_append(r, peer, p->next_index, !is_gone(r, p));
	p->paused = true;
}

/*
 * Whether entries were lost: the follower was asked about them for longer than a round trip takes, and lacks them
 * still.
 */
static bool
seems_lost(const struct raft *r, const struct raft_peer *p)
{
	int64_t wait = rtt_bound(&r->latency), least = raft_heartbeat_ms(r);

	if (wait < least)
		wait = least;
	return p->match_index < p->next_index - 1 && p->match_index < p->asked_index &&
	       raft_now(r) >= p->moved_ms + wait && raft_now(r) >= p->asked_ms + wait;
}

/*
 * "the leader retries AppendEntries RPCs indefinitely [...] until all followers eventually store all log entries"
 * (Raft §5.3)
 */
static void
send_again(struct raft *r, int peer)
{
	struct raft_peer *p = &r->peers[peer];

	raft_trace(r, "sends to %s again from %" PRId64, node_peer(r->node, peer), p->match_index + 1);
	p->progress = PROGRESS_PROBE;
	p->next_index = p->match_index + 1;
	p->paused = false;
	flush_probe(r, peer);
}

/*
 * REPLICATE: all entries that the follower was not sent yet, as far as its window allows (inflights.c); or a heartbeat
 * without entries. Nothing at all if nobody waits and no heartbeat is due.
 */
static void
flush_replicate(struct raft *r, int peer)
{
	struct raft_peer *p = &r->peers[peer];
	int64_t match = p->match_index > r->log.base ? p->match_index : r->log.base;

	if (seems_lost(r, p) || p->next_index - 1 < r->log.base) {
		send_again(r, peer);
		return;
	}
	if (!is_heartbeat_due(r, p) && !p->must_send && !thrifty_asks(r, peer) && !thrifty_lags(r, p))
		return;
	p->must_send = false;
	if (p->next_index > log_last(&r->log) || inflights_are_full(r, p))
		send_append(r, peer, match + 1, false);
	while (p->next_index <= log_last(&r->log) && !inflights_are_full(r, p)) {
		if (p->match_index == p->next_index - 1)
			p->moved_ms = raft_now(r);
		p->next_index = send_append(r, peer, p->next_index, true);
		inflights_add(p);
	}
}

/*
 * "If last log index >= nextIndex for a follower: send AppendEntries RPC with log entries starting at nextIndex"
 * (Raft Figure 2)
 */
void
replication_flush(struct raft *r)
{
	static void (*const flush[])(struct raft *, int) = {
	    [PROGRESS_PROBE] = flush_probe,
	    [PROGRESS_REPLICATE] = flush_replicate,
	    [PROGRESS_SNAPSHOT] = flush_snapshot,
	};

	assert(r->role == ROLE_LEADER);
	commit_advance(r);
	for (int i = 0; i < r->count; i++)
		if (raft_is_peer(r, i))
			flush[r->peers[i].progress](r, i);
}

int64_t
replication_next(const struct raft *r)
{
	int64_t next;

	if (r->role != ROLE_LEADER)
		return INT64_MAX;
	next = thrifty_next(r);
	for (int i = 0; i < r->count; i++)
		if (raft_is_peer(r, i) && raft_heartbeat_due(&r->peers[i]) < next)
			next = raft_heartbeat_due(&r->peers[i]);
	return next;
}
