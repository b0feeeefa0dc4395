/*
 * A request from its beginning to its end (PBFT §4.1). Clients speak plain JSON to one node, so that node is the
 * client of the paper: it signs the request, sends it to all, and waits for f + 1 equal results. One of them is
 * honest.
 */
#include "common/toolkit/array.h"
#include "encode.h"
#include "pbft_internal.h"

/* ---- as a client --------------------------------------------------------- */

/* Sends a signed request to all replicas. This node is one of them. */
static void
send_request(void *arg, json_t *message)
{
	struct pbft *p = arg;
	struct pbft_request request;

	pbft_broadcast(p, json_incref(message));
	if (pbft_decode_request(p, message, &request))
		pbft_on_request(p, &request);
}

void
pbft_submit(struct pbft *p, struct request *client, json_t *command)
{
	struct lane *lane = lanes_open(&p->lanes, client, command);

	if (lane == NULL)
		return;
	pbft_sign_request(p, lane->request);
	send_request(p, lane->request);
	pbft_advance(p);
}

void
pbft_on_reply(struct pbft *p, int signer, const struct pbft_reply *reply)
{
	struct lane *lane = lanes_find(&p->lanes, reply->id);
	int equal = 0;

	if (lane == NULL)
		return;
	lane->results[signer] = fingerprint(reply->result);
	for (int i = 0; i < node_count(p->node); i++)
		if (lane->results[i] == lane->results[signer])
			equal++;
	if (equal >= p->faulty + 1)
		lanes_answer(&p->lanes, lane, reply->result);
}

/* ---- as a replica -------------------------------------------------------- */

/* Sends the result of an executed request to its client's node. */
static void
send_reply(struct pbft *p, struct request_id id)
{
	const struct pbft_reply reply = {.id = id, .result = lanes_result(&p->lanes, id)};
	int owner = lanes_owner(id);

	assert(lanes_done(&p->lanes, id));
	if (reply.result == NULL)
		return; /* the lane has gone on to a later request, so nobody waits */
	if (owner != node_index(p->node))
		pbft_send(p, owner, pbft_sign_reply(p, &reply));
	else if (json_is_object(reply.result))
		pbft_on_reply(p, owner, &reply);
}

/* Backups keep the request, too: they watch that the primary gets it executed, and may be the next primary. */
void
pbft_on_request(struct pbft *p, const struct pbft_request *request)
{
	size_t share = node_limit(p->node, "pbft pending", PBFT_PENDING_MAX, 4);

	if (lanes_done(&p->lanes, request->id)) {
		send_reply(p, request->id);
		return;
	}
	if (!pending_admits(p->pending, p->pending_count, request->id, share))
		return;
	if (encode_length(request->json) > PBFT_BATCH_BYTES)
		return; /* no primary could propose it */
	ARRAY_GROW(p->pending, p->pending_count, p->pending_capacity);
	p->pending[p->pending_count] = (struct pending_request){
	    .id = request->id, .json = json_incref(request->json), .came_ms = node_now_ms(p->node)};
	p->pending_count++;
}

/* Before it blames the primary, a node makes sure that all have the request: its sender may have died, or may lie. */
void
pbft_requests_tick(struct pbft *p)
{
	int64_t old_ms = node_now_ms(p->node) - p->patience_ms / 2;

	lanes_resend(&p->lanes, p->patience_ms / 2, send_request, p);
	if (p->pending_count > 0 && p->pending[0].came_ms <= old_ms && p->relayed_ms <= old_ms) {
		p->relayed_ms = node_now_ms(p->node);
		pbft_broadcast(p, json_incref(p->pending[0].json));
	}
}

/* ---- executing ----------------------------------------------------------- */

/* Only the oldest request gives the primary more time. So it cannot serve some nodes and starve another. */
void
pbft_forget_done(struct pbft *p)
{
	int64_t now = node_now_ms(p->node);

	p->moved_ms = now;
	if (p->pending_count > 0 && lanes_done(&p->lanes, p->pending[0].id)) {
		p->patience_ms = patience_learn(p->patience_ms, now - p->pending[0].came_ms);
		p->view_ms = 0;
		p->waiting_ms = now;
	}
	p->pending_count = pending_forget_done(p->pending, p->pending_count, &p->lanes);
}

/* Slots may commit in any order, but are executed in theirs. */
bool
pbft_execute(struct pbft *p)
{
	int64_t slot = p->executed + 1;
	const struct pbft_certificate *committed;
	struct request_id id;
	json_t *request;
	size_t i;

	if (!pbft_in_window(p, slot))
		return false;
	committed = &pbft_slot(p, slot)->committed;
	if (committed->json == NULL)
		return false;
	assert(committed->slot == slot);
	p->executed = slot;
	lanes_claim(&p->lanes, slot, committed->batch);
	json_array_foreach (committed->batch, i, request)
		if (lanes_perform(&p->lanes, request, &id))
			send_reply(p, id);
	pbft_forget_done(p);
	if (slot % p->interval == 0)
		pbft_take_checkpoint(p);
	return true;
}
