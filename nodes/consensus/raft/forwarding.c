/*
 * Client requests between nodes (Raft thesis §6.2): "the server can proxy the client's request to the leader".
 *
 * What clients rely on is that a command is performed at most once:
 * - Forwarded requests are numbered, and a leader takes each number once, however often the network repeats it.
 * - Only what a leader has refused, and so will never perform, is forwarded again.
 *
 * An entry of the log names the request that it came from. So the node that has forwarded a command recognises it when
 * the entry is applied, and answers its client, whichever leader got the entry committed.
 *
 * requests.c has the life of a request, from the client's point of view.
 */
#include <assert.h>
#include <inttypes.h>
#include <string.h>

#include "raft_internal.h"

/* A leader that is handing over takes no requests (Raft thesis §3.10). */
bool
forwarding_is_leader(const struct raft *r)
{
	return r->role == ROLE_LEADER && r->handover.to == -1;
}

/* ---- at the node that has the client ------------------------------------- */

/* The message also tells how far this node's log agrees, which saves the leader asking. */
void
forwarding_send(struct raft *r, struct raft_request *request)
{
	assert(r->leader != -1 && r->leader != r->self && request->command != NULL);
	request->id = ++r->clients.next_forward;
	request->leader = r->leader;
	request->term = r->term;
	request->forwards++;
	raft_request_move(r, request, REQUEST_FORWARDED);
	raft_send(r, r->leader, RAFT_FORWARD,
	    &(struct raft_message){.id = request->id,
		.incarnation = r->clients.incarnation,
		.is_query = request->is_query,
		.command = request->command,
		.tag = request->tag,
		.term = r->term,
		.match = r->follower.match_index});
}

struct raft_request *
forwarding_find(struct raft *r, int64_t id)
{
	struct raft_request *request;

	TAILQ_FOREACH (request, &r->clients.requests[REQUEST_FORWARDED], entry)
		if (request->id == id)
			return request;
	return NULL;
}

/* The leader has not performed the request and never will. So it does not lead any more, and another node may do it. */
static void
refused(struct raft *r, struct raft_request *request, int peer, int64_t term)
{
	if (term > r->term)
		raft_follow(r, term, -1);
	else if (term == r->term && r->leader == peer)
		raft_follow(r, r->term, -1);
	raft_request_route(r, request);
}

/* The leader's answer: the reply for the client, or without one a refusal. */
void
forwarding_ok(struct raft *r, const struct raft_message *m)
{
	struct raft_request *request = forwarding_find(r, m->id);

	if (request == NULL || request->leader != m->peer)
		return;
	if (m->reply != NULL)
		raft_request_answer(r, request, json_incref(m->reply));
	else
		refused(r, request, m->peer, m->term);
}

/* The entry begins with [command, node, incarnation, id] if a node has forwarded it: see wrap() in requests.c. */
void
forwarding_applied(struct raft *r, const json_t *command, json_t *body)
{
	struct raft_request *request;

	if (body == NULL || json_array_size(command) < 4 || json_integer_value(json_array_get(command, 1)) != r->self ||
	    json_integer_value(json_array_get(command, 2)) != r->clients.incarnation)
		return;
	request = forwarding_find(r, json_integer_value(json_array_get(command, 3)));
	if (request != NULL && !request->is_query)
		raft_request_answer(r, request, json_incref(body));
}

/* ---- at the leader ------------------------------------------------------- */

void
forwarding_answer(struct raft *r, int peer, int64_t id, json_t *body)
{
	raft_send(r, peer, RAFT_FORWARD_OK, &(struct raft_message){.id = id, .term = r->term, .reply = body});
	json_decref(body);
}

/* Where two nodes are a majority, a follower applies what it is sent: it need not be told the reply as well. */
bool
forwarding_is_known(const struct raft *r, const struct raft_request *request)
{
	const struct raft_peer *p = request->peer != -1 ? &r->peers[request->peer] : NULL;

	return p != NULL && thrifty_is_pair_with(r, request->peer) && r->role == ROLE_LEADER &&
	       p->progress == PROGRESS_REPLICATE && p->next_index > request->index;
}

/* Returns what the server that is now at this place has forwarded. Late messages of an earlier one may come in between.
 */
static struct dedup *
forwards_of(struct raft_peer *p)
{
	struct raft_forwards found;
	size_t i = 0;

	if (p->forwards[0].identity == p->identity)
		return &p->forwards[0].seen;
	while (i < RAFT_IDENTITIES_KEPT - 1 && p->forwards[i].identity != p->identity)
		i++;
	found =
	    p->forwards[i].identity == p->identity ? p->forwards[i] : (struct raft_forwards){.identity = p->identity};
	memmove(&p->forwards[1], &p->forwards[0], i * sizeof(found));
	p->forwards[0] = found;
	return &p->forwards[0].seen;
}

/*
 * A peer forwards a request.
 *
 * If it was meant for an earlier incarnation of this node, that one may have performed it. So the answer must not be a
 * refusal, after which it would be performed again; there is none (storage.c).
 */
void
forwarding_receive(struct raft *r, const struct raft_message *m)
{
	struct raft_request *request;

	if (m->term <= r->storage.start_term) {
		raft_trace(r, "ignores what %s has asked of an earlier incarnation", node_peer(r->node, m->peer));
		return;
	}
	if (!dedup_first(forwards_of(&r->peers[m->peer]), m->incarnation, m->id))
		return;
	if (m->term == r->term)
		progress_overheard(r, m->peer, m->match);
	if (!forwarding_is_leader(r) || r->clients.count >= r->limits.requests) {
		forwarding_answer(r, m->peer, m->id, NULL);
		return;
	}
	if (m->is_query && thrifty_is_pair_with(r, m->peer)) {
		read_allow(r, m->peer, m->id);
		return;
	}
	request = raft_request_new(r, m->is_query, json_incref(m->command));
	request->tag = json_incref(m->tag);
	request->peer = m->peer;
	request->peer_id = m->id;
	request->peer_incarnation = m->incarnation;
	raft_request_route(r, request);
}
