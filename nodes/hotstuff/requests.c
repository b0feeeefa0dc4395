/*
 * A request from its beginning to its end. A client speaks plain JSON to one node, and has to trust it. That node signs
 * the request and sends it to all. It is a replica, too, so it needs nobody's word for the result: it answers when it
 * has executed the request itself.
 */
#include "common/toolkit/array.h"
#include "encode.h"
#include "hotstuff_internal.h"

#define REQUEST "hotstuff_request"

/* ---- as a client --------------------------------------------------------- */

static void
send_request(void *arg, json_t *request)
{
	struct hotstuff *h = arg;

	hotstuff_broadcast(h, json_incref(request));
	hotstuff_on_request(h, request);
}

void
hotstuff_submit(struct hotstuff *h, struct request *client, json_t *command)
{
	struct lane *lane = lanes_open(&h->lanes, client, command);

	if (lane == NULL)
		return;
	json_object_set_new(lane->request, "type", json_string(REQUEST));
	send_request(h, node_sign(h->node, lane->request));
	hotstuff_advance(h);
}

void
hotstuff_resend_requests(struct hotstuff *h, int64_t ms)
{
	lanes_resend(&h->lanes, ms, send_request, h);
}

/* Answers an executed request, if a client of this node waits for it. */
static void
answer(struct hotstuff *h, struct request_id id)
{
	struct lane *lane = lanes_find(&h->lanes, id);
	json_t *result = lanes_result(&h->lanes, id);

	if (lane != NULL && result != NULL)
		lanes_answer(&h->lanes, lane, result);
}

/* ---- as a replica -------------------------------------------------------- */

void
hotstuff_on_request(struct hotstuff *h, json_t *json)
{
	size_t share = node_limit(h->node, "hotstuff pending", HOTSTUFF_PENDING_MAX, 4);
	struct pending_request request = {.json = json, .came_ms = node_now_ms(h->node)};

	if (!signed_read_request(&h->lanes, json, REQUEST, &request.id) || encode_length(json) > HOTSTUFF_BATCH_BYTES)
		return;
	if (lanes_done(&h->lanes, request.id)) {
		answer(h, request.id); /* the result may have come with a snapshot */
	} else if (pending_admits(h->pending, h->pending_count, request.id, share)) {
		json_incref(json);
		ARRAY_GROW(h->pending, h->pending_count, h->pending_capacity);
		h->pending[h->pending_count++] = request;
	}
}

/* The leader can choose the order of requests, but cannot make one up for another node. */
bool
hotstuff_cmd_is_valid(const struct hotstuff *h, json_t *cmd)
{
	struct request_id id;
	size_t i, bytes = 0;
	json_t *request;

	json_array_foreach (cmd, i, request) {
		if (!signed_read_request(&h->lanes, request, REQUEST, &id))
			return false;
		bytes += encode_length(request);
	}
	return bytes <= HOTSTUFF_BATCH_BYTES;
}

bool
hotstuff_has_request_of(const struct hotstuff *h, const struct hotstuff_block *b, int owner)
{
	struct request_id id;
	json_t *request;
	size_t i;

	json_array_foreach (b->cmd, i, request)
		if (lanes_read(&h->lanes, request, &id) && lanes_owner(id) == owner)
			return true;
	return false;
}

/* ---- executing ----------------------------------------------------------- */

void
hotstuff_forget_done(struct hotstuff *h)
{
	if (h->pending_count > 0 && lanes_done(&h->lanes, h->pending[0].id))
		hotstuff_oldest_done(h);
	h->pending_count = pending_forget_done(h->pending, h->pending_count, &h->lanes);
}

void
hotstuff_execute(struct hotstuff *h, const struct hotstuff_block *b)
{
	struct request_id id;
	json_t *request;
	size_t i;

	hotstuff_check_executed(h, b);
	h->b_exec = b->id;
	json_array_foreach (b->cmd, i, request)
		if (lanes_perform(&h->lanes, request, &id))
			answer(h, id);
	hotstuff_forget_done(h);
	hotstuff_take_checkpoint(h, b);
}
