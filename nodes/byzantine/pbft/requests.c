/*
 * A request from its beginning to its end (PBFT §4.1). Clients speak plain JSON to one node, so that node is the
 * client of the paper: it signs the request, sends it to all (pending.h), and waits for f + 1 equal results. One of
 * them is honest.
 */
#include "pbft_internal.h"

/* ---- as a client --------------------------------------------------------- */

void
pbft_submit(struct pbft *p, struct request *client, json_t *command)
{
	if (pending_submit(&p->pending, client, command))
		pbft_advance(p);
}

void
pbft_on_reply(struct pbft *p, const struct pbft_message *reply)
{
	struct session *session = sessions_find(&p->sessions, reply->id);
	int equal = 0;

	if (session == NULL)
		return;
	session->results[reply->signer] = fingerprint(reply->result);
	for (int i = 0; i < node_count(p->node); i++)
		if (session->results[i] == session->results[reply->signer])
			equal++;
	if (equal >= p->faulty + 1)
		sessions_answer(&p->sessions, session, reply->result);
}

/* ---- as a replica -------------------------------------------------------- */

/* Sends the result of an executed request to its client's node. */
static void
send_reply(void *arg, struct request_id id)
{
	struct pbft *p = arg;
	const struct pbft_message reply = {
	    .signer = node_index(p->node), .id = id, .result = sessions_result(&p->sessions, id)};

	assert(sessions_done(&p->sessions, id));
	if (reply.result == NULL)
		return; /* the session has gone on to a later request, so nobody waits */
	if (sessions_owner(id) != node_index(p->node))
		pbft_send(p, sessions_owner(id), MESSAGE_REPLY, &reply);
	else if (json_is_object(reply.result))
		pbft_on_reply(p, &reply);
}

void
pbft_requests_init(struct pbft *p)
{
	p->pending = (struct pending){
	    .sessions = &p->sessions,
	    .records = &p->records,
	    .type = "pbft_request",
	    .share = node_limit(p->node, "pbft pending", PBFT_PENDING_MAX, 4),
	    .bytes_max = PBFT_BATCH_BYTES,
	    .batch_bytes = node_limit(p->node, "pbft batch bytes", PBFT_BATCH_BYTES, 1024),
	    .answer = send_reply,
	    .arg = p,
	};
}

/* Before it blames the primary, a node makes sure that all have the request. */
void
pbft_requests_tick(struct pbft *p)
{
	int64_t old_ms = node_now_ms(p->node) - p->timeout_ms / 2;

	pending_resend(&p->pending, p->timeout_ms / 2);
	pending_relay_to_leader(&p->pending, pbft_primary(p, p->view));
	if (p->pending.count > 0 && p->pending.requests[0].came_ms <= old_ms && p->relayed_ms <= old_ms) {
		p->relayed_ms = node_now_ms(p->node);
		pending_relay_oldest(&p->pending);
	}
}

/* ---- executing ----------------------------------------------------------- */

/* Only the oldest request gives the primary more time. So it cannot serve some nodes and starve another. */
void
pbft_forget_done(struct pbft *p)
{
	int64_t now = node_now_ms(p->node);

	p->moved_ms = now;
	if (pending_oldest_is_done(&p->pending)) {
		p->timeout_ms = leader_timeout_learn(p->timeout_ms, now - p->pending.requests[0].came_ms);
		p->view_ms = 0;
		p->waiting_ms = now;
	}
	pending_forget_done(&p->pending);
}

/* Slots may commit in any order, but are executed in theirs. */
bool
pbft_execute(struct pbft *p)
{
	int64_t slot = p->executed + 1;
	const struct pbft_certificate *committed;

	if (!pbft_in_window(p, slot))
		return false;
	committed = &pbft_slot(p, slot)->committed;
	if (committed->json == NULL)
		return false;
	assert(committed->slot == slot);
	p->executed = slot;
	sessions_claim(&p->sessions, slot, committed->batch);
	pending_execute(&p->pending, committed->batch);
	pbft_forget_done(p);
	if (slot % p->interval == 0)
		pbft_take_checkpoint(p);
	return true;
}
