/*
 * Reads without a log entry (Raft §8; thesis §6.4): a leader answers queries from its own state machine, once it
 * knows that it still leads.
 *
 * "a leader must check whether it has been deposed before processing a read-only request" (Raft §8). The steps in the
 * thesis, and the functions that take them:
 *
 *	1. Wait until an entry of the current term is committed.	read_confirm()
 *	2. Save the commit index as the query's readIndex.		read_begin(): request->index
 *	3. Have a majority confirm a new round of heartbeats.		read_begin(), read_confirm(): request->round
 *	4. Wait until the state machine has applied the readIndex.	read_confirm()
 *	5. Perform the query, and answer.				read_confirm()
 *
 * Queries that come together share a round, and a round travels with whatever is sent anyway. With a lease (Raft thesis
 * §6.4.1) step 3 is left out.
 *
 * Where two nodes are a majority (thrifty.c) a follower can answer its own clients. If it accepts what its leader has
 * sent after the query came, the two of them have confirmed that leader. So the leader only tells it how long its log
 * was, and the follower answers as soon as its own state machine has come so far.
 */
#include <assert.h>

#include "raft_internal.h"

static int64_t
round_acked(const struct raft_peer *peer)
{
	return peer->round_acked;
}

static int64_t
lease_until(const struct raft_peer *peer)
{
	return peer->lease_until;
}

/*
 * "Once the leader's heartbeats were acknowledged by a majority of the cluster, the leader would assume that no other
 * server will become leader for about an election timeout" (Raft thesis §6.4.1)
 *
 * A leader that has asked a peer to take over has no lease: voters break their promise for that peer
 * (Raft thesis §4.2.3).
 */
bool
read_has_lease(const struct raft *r)
{
	return r->options.lease && !r->handover.was_tried && raft_quorum_value(r, INT64_MAX, lease_until) > raft_now(r);
}

/* At a follower, requests are only in this stage if its leader has allowed it to answer them: read_allowed(). */
void
read_confirm(struct raft *r)
{
	bool leads = r->role == ROLE_LEADER, lease = leads && read_has_lease(r);
	struct raft_request *request, *next;
	int64_t round;

	if (TAILQ_EMPTY(&r->clients.requests[REQUEST_READING]))
		return;
	if (leads && log_term(&r->log, r->commit_index) != r->term)
		return;
	round = raft_quorum_value(r, r->rounds.last, round_acked);
	TAILQ_FOREACH_SAFE (request, &r->clients.requests[REQUEST_READING], entry, next) {
		if (leads && !lease && request->round > round)
			break;
		if (request->index <= r->last_applied)
			raft_request_answer(r, request, r->machine->query(r->state, request->command));
	}
}

/* ---- leader -------------------------------------------------------------- */

/*
 * "The leader saves its current commit index in a local variable readIndex." (Raft thesis §6.4)
 *
 * Where two nodes are a majority, followers may have committed entries that the leader does not know to be committed.
 * There the readIndex is the end of its log. The same holds until the next configuration is committed, since a follower
 * that lacks it still goes by the one before.
 */
static int64_t
read_index(const struct raft *r)
{
	return thrifty_is_pair(r) || !configuration_is_committed(r) ? log_last(&r->log) : r->commit_index;
}

/*
 * A round that was not sent yet still serves: all its messages leave after this query came. With a lease the query is
 * answered here, unless it must wait for its entries.
 */
void
read_begin(struct raft *r, struct raft_request *request)
{
	assert(r->role == ROLE_LEADER);
	request->round = r->rounds.is_open ? r->rounds.last : r->rounds.last + 1;
	request->index = read_index(r);
	raft_request_move(r, request, REQUEST_READING);
	if (read_has_lease(r))
		read_confirm(r);
	if (TAILQ_LAST(&r->clients.requests[REQUEST_READING], raft_requests) != request)
		return;
	r->urgent_index = request->index > r->urgent_index ? request->index : r->urgent_index;
	r->rounds.last = request->round;
	r->rounds.is_open = true;
	raft_wake(r);
}

/* The permission leaves with the next message to that peer (replication.c), which is sent at the end of this turn. */
void
read_allow(struct raft *r, int peer, int64_t id)
{
	struct raft_peer *p = &r->peers[peer];

	assert(thrifty_is_pair_with(r, peer));
	if (p->reads == NULL)
		p->reads = json_array();
	json_array_append_new(p->reads, json_integer(id));
	p->must_send = true;
	raft_wake(r);
}

void
read_forget(struct raft *r)
{
	for (int i = 0; i < r->count; i++) {
		json_decref(r->peers[i].reads);
		r->peers[i].reads = NULL;
		r->peers[i].must_send = false;
	}
}

/* ---- follower ------------------------------------------------------------ */

void
read_allowed(struct raft *r, const struct raft_message *m)
{
	json_t *id;
	size_t i;

	if (m->last_index == -1)
		return;
	json_array_foreach (m->reads, i, id) {
		struct raft_request *request = forwarding_find(r, json_integer_value(id));

		if (request == NULL || request->leader != m->peer || !request->is_query)
			continue;
		request->index = m->last_index;
		raft_request_move(r, request, REQUEST_READING);
	}
}
