/*
 * Snapshots (Raft §7): forgetting old entries of the log, and bringing a follower up to date without them.
 *
 * The state machine itself stands for the entries that were dropped. Only when a follower needs them does the leader
 * make a snapshot of it, as text, and send it in chunks. Each chunk is acknowledged before the next one leaves.
 *
 * replication.c decides when a follower needs a snapshot; storage.c stores them.
 */
#include <assert.h>
#include <inttypes.h>
#include <string.h>

#include "decode.h"
#include "encode.h"
#include "memory.h"
#include "raft_internal.h"
#include "utf8.h"

/* ---- compaction ---------------------------------------------------------- */

/*
 * The last entry that may be dropped. Commands keep coming while a snapshot travels. If the entries behind it were
 * dropped meanwhile, its follower would need the next snapshot, and might never catch up. So they are pinned, as long
 * as that follower answers and the log is within RAFT_PINNED_BYTES.
 */
static int64_t
last_unpinned(const struct raft *r)
{
	int64_t last = r->last_applied;

	if (r->role != ROLE_LEADER || r->log.bytes > RAFT_PINNED_BYTES)
		return last;
	for (int i = 0; i < r->count; i++) {
		const struct raft_peer *p = &r->peers[i];
		int64_t has = p->progress == PROGRESS_SNAPSHOT ? r->outgoing.index : p->match_index;

		if (p->pins_log && raft_now(r) < p->heard_ms + raft_timeout_ms(r) && has >= r->log.base && has < last)
			last = has;
	}
	return last;
}

/*
 * Some applied entries are kept for followers that lag a little. When there are twice as many as that (or as many
 * bytes), the older half is dropped, so that it need not be done for each entry.
 */
void
snapshot_compact(struct raft *r)
{
	struct raft_log *log = &r->log;
	int64_t base = log->base, last;
	size_t bytes = log->bytes;

	if (r->last_applied - base <= 2 * (int64_t)r->limits.log_entries && bytes <= 2 * r->limits.log_bytes)
		return;
	last = last_unpinned(r);
	if (last == base)
		return;
	while (base < last && (r->last_applied - base > (int64_t)r->limits.log_entries || bytes > r->limits.log_bytes))
		bytes -= log_at(log, ++base)->bytes;
	raft_trace(r, "forgets entries up to %" PRId64, base);
	log_compact(log, base);
}

/* ---- leader -------------------------------------------------------------- */

/* A chunk is a string, so it cannot begin or end within a character of UTF-8. */
static bool
splits_character(const struct raft *r, size_t offset)
{
	return offset < r->outgoing.text.length && utf8_continues(r->outgoing.text.bytes[offset]);
}

/* The snapshot covers all entries that are applied now. Every follower that waits for one begins anew. */
static void
make(struct raft *r)
{
	json_t *state = r->machine->snapshot(r->state);
	json_t *sessions = raft_sessions_snapshot(r);

	r->outgoing.has_sessions = sessions != NULL;
	if (sessions != NULL)
		state = json_pack("[o, o]", state, sessions);
	buffer_free(&r->outgoing.text);
	encode_value(&r->outgoing.text, state);
	json_decref(state);
	r->outgoing.index = r->last_applied;
	r->outgoing.term = log_term(&r->log, r->last_applied);
	for (int i = 0; i < r->count; i++)
		r->peers[i].snapshot_offset = 0;
}

/*
 * InstallSnapshot: "Invoked by leader to send chunks of a snapshot to a follower. Leaders always send chunks in order."
 * (Raft Figure 13)
 *
 * A snapshot that ends before the log begins is useless by now, and made anew. Each chunk also has the latest
 * configuration among the entries that the snapshot stands for, if there is one.
 */
void
snapshot_send(struct raft *r, int peer)
{
	struct raft_peer *p = &r->peers[peer];
	size_t length;
	struct raft_message m;

	assert(r->role == ROLE_LEADER && p->progress == PROGRESS_SNAPSHOT);
	if (r->outgoing.text.bytes == NULL || r->outgoing.index < r->log.base)
		make(r);
	length = r->outgoing.text.length - p->snapshot_offset;
	if (length > r->limits.chunk_bytes)
		length = r->limits.chunk_bytes;
	while (splits_character(r, p->snapshot_offset + length))
		length++;
	m = (struct raft_message){
	    .index = r->outgoing.index,
	    .index_term = r->outgoing.term,
	    .configuration = log_configuration(&r->log, r->outgoing.index),
	    .offset = (int64_t)p->snapshot_offset,
	    .data = memory_made(json_stringn(r->outgoing.text.bytes + p->snapshot_offset, length)),
	    .done = p->snapshot_offset + length == r->outgoing.text.length,
	    .sessions = r->outgoing.has_sessions ? 1 : -1,
	};
	replication_stamp(r, peer, &m);
	raft_send(r, peer, RAFT_SNAPSHOT, &m);
	json_decref(m.data);
}

void
snapshot_drop(struct raft *r)
{
	for (int i = 0; i < r->count; i++)
		if (i != r->self && r->peers[i].progress == PROGRESS_SNAPSHOT)
			return;
	buffer_free(&r->outgoing.text);
}

/* The follower tells how much of the snapshot it has: that is where the next chunk begins. */
void
snapshot_ok(struct raft *r, const struct raft_message *m)
{
	struct raft_peer *p = &r->peers[m->peer];
	const size_t offset = (size_t)m->offset;

	if (!progress_heard(r, m))
		return;
	if (p->progress == PROGRESS_SNAPSHOT && r->outgoing.text.bytes != NULL && m->index == r->outgoing.index &&
	    m->offset >= 0 && offset <= r->outgoing.text.length && offset != p->snapshot_offset &&
	    !splits_character(r, offset)) {
		p->snapshot_offset = offset;
		snapshot_send(r, m->peer);
	}
	read_confirm(r);
}

/* ---- follower ------------------------------------------------------------ */

/*
 * "If existing log entry has same index and term as snapshot's last included entry, retain log entries following it";
 * if not, "Discard the entire log" (Raft Figure 13).
 */
static void
install(struct raft *r, int64_t index, int64_t term, json_t *configuration)
{
	assert(index > r->commit_index);
	raft_trace(r, "installs a snapshot up to %" PRId64, index);
	if (log_term(&r->log, index) == term)
		log_compact(&r->log, index);
	else
		log_reset(&r->log, index, term, configuration);
	configuration_update(r);
	safety_check_snapshot(r, index, term);
	r->commit_index = r->last_applied = index;
	if (index > r->follower.match_index)
		r->follower.match_index = index;
	raft_requests_covered(r, index);
}

/*
 * "Reset state machine using snapshot contents" (Raft Figure 13). A snapshot that the state machine refuses is dropped.
 */
static void
complete(struct raft *r, json_t *configuration)
{
	json_t *whole = decode_json(r->incoming.text.bytes, r->incoming.text.length);
	json_t *state = r->incoming.has_sessions ? json_array_get(whole, 0) : whole;
	const json_t *sessions = r->incoming.has_sessions ? json_array_get(whole, 1) : NULL;

	if (state != NULL && raft_sessions_restore(r, state, sessions))
		install(r, r->incoming.index, r->incoming.term, configuration);
	else
		node_log(r->node, LOG_LEVEL_ERROR, "raft: dropped a snapshot that is none");
	json_decref(whole);
	buffer_free(&r->incoming.text);
	r->incoming.index = 0;
}

/*
 * Returns whether the chunk continues what has come so far. The first chunk drops an older snapshot that is incomplete.
 */
static bool
take_chunk(struct raft *r, const struct raft_message *m)
{
	const size_t length = json_string_length(m->data);

	if (m->offset == 0) {
		buffer_free(&r->incoming.text);
		r->incoming.index = m->index;
		r->incoming.term = m->index_term;
		r->incoming.has_sessions = m->sessions == 1;
	}
	if (m->index != r->incoming.index || m->index_term != r->incoming.term || m->offset < 0 ||
	    (size_t)m->offset != r->incoming.text.length || length > RAFT_SNAPSHOT_BYTES - r->incoming.text.length)
		return false;
	buffer_append(&r->incoming.text, json_string_value(m->data), length);
	return true;
}

static void
acknowledge_chunk(struct raft *r, const struct raft_message *m)
{
	struct raft_message answer = follower_echo(r, m);

	answer.index = m->index;
	answer.offset = m->index == r->incoming.index ? (int64_t)r->incoming.text.length : 0;
	raft_send(r, m->peer, RAFT_SNAPSHOT_OK, &answer);
}

/*
 * A snapshot that ends at or before the commit index brings nothing new. The answer is then that the log agrees up to
 * there: whatever is committed here is in the leader's log (Leader Completeness).
 */
void
snapshot_receive(struct raft *r, const struct raft_message *m)
{
	if (m->configuration != NULL && !configuration_is_valid(r, m->configuration))
		return;
	if (m->index_term > m->term || !follower_accepts(r, m))
		return;
	if (m->index > r->commit_index && take_chunk(r, m) && m->done)
		complete(r, m->configuration);
	if (m->index <= r->commit_index) {
		if (m->index > r->follower.match_index)
			r->follower.match_index = m->index;
		follower_acknowledge(r, m);
	} else {
		acknowledge_chunk(r, m);
	}
}
