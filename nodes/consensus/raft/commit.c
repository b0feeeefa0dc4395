/*
 * Committing and applying (Raft §5.3, §5.4.2): when an entry is safe, and when the state machine performs it.
 *
 * What the other modules may rely on is State Machine Safety: all nodes apply the same commands in the same order
 * (Raft Figure 3; safety.c checks it). A leader commits here; a follower in follower.c, when its leader tells it to, or
 * where two nodes are a majority (thrifty.c).
 */
#include <assert.h>
#include <inttypes.h>

#include "raft_internal.h"

static void
apply(struct raft *r, int64_t index)
{
	const struct raft_entry *entry = log_at(&r->log, index);
	json_t *command = raft_request_command(entry->command), *body = NULL;
	const json_t *tag = raft_request_tag(entry->command);

	assert(index == r->last_applied + 1);
	r->last_applied = index;
	safety_check_committed(r);
	if (tag != NULL)
		body = raft_sessions_apply(r, index, command, tag);
	else if (command != NULL)
		body = r->machine->apply(r->state, command);
	assert((command == NULL) == (body == NULL));
	raft_requests_applied(r, index, entry, body);
}

/*
 * "If commitIndex > lastApplied: increment lastApplied, apply log[lastApplied] to state machine" (Raft Figure 2)
 *
 * The commit index never falls.
 */
void
commit_up_to(struct raft *r, int64_t index)
{
	if (index <= r->commit_index)
		return;
	assert(index <= log_last(&r->log));
	r->commit_index = index;
	while (r->last_applied < r->commit_index)
		apply(r, r->last_applied + 1);
	snapshot_compact(r);
}

/* ---- leader -------------------------------------------------------------- */

static int64_t
match_index(const struct raft_peer *peer)
{
	return peer->match_index;
}

/*
 * "If there exists an N such that N > commitIndex, a majority of matchIndex[i] >= N, and log[N].term == currentTerm:
 * set commitIndex = N" (Raft Figure 2)
 *
 * Why the term matters: an entry of an earlier term may be on a majority and still be overwritten by a later leader
 * (Raft Figure 8; tests/scenarios/raft/figure-8.txt plays it). "once an entry from the current term has been committed
 * in this way, then all prior entries are committed indirectly" (Raft §5.4.2).
 *
 * The leader's own entries count once they are durable here.
 */
void
commit_advance(struct raft *r)
{
	int64_t index = raft_quorum_value(r, storage_synced(r), match_index);

	assert(r->role == ROLE_LEADER);
	if (index > r->commit_index && log_term(&r->log, index) == r->term) {
		raft_trace(r, "commits up to %" PRId64, index);
		commit_up_to(r, index);
	}
	read_confirm(r);
}
