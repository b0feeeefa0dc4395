/*
 * A request from its beginning to its end. A client speaks plain JSON to one node, and has to trust it. That node signs
 * the request and sends it to all (pending.h). It is a replica, too, so it needs nobody's word for the result: it
 * answers when it has executed the request itself.
 */
#include "hotstuff_internal.h"

void
hotstuff_submit(struct hotstuff *h, struct request *client, json_t *command)
{
	if (pending_submit(&h->pending, client, command))
		hotstuff_advance(h);
}

/* Answers an executed request, if a client of this node waits for it. The result may have come with a snapshot. */
static void
answer(void *arg, struct request_id id)
{
	struct hotstuff *h = arg;
	struct session *session = sessions_find(&h->sessions, id);
	json_t *result = sessions_result(&h->sessions, id);

	if (session != NULL && result != NULL)
		sessions_answer(&h->sessions, session, result);
}

void
hotstuff_requests_init(struct hotstuff *h)
{
	h->pending = (struct pending){
	    .sessions = &h->sessions,
	    .records = &h->records,
	    .type = "hotstuff_request",
	    .share = node_limit(h->node, "hotstuff pending", HOTSTUFF_PENDING_MAX, 4),
	    .bytes_max = HOTSTUFF_BATCH_BYTES,
	    .batch_bytes = node_limit(h->node, "hotstuff batch bytes", HOTSTUFF_BATCH_BYTES, 1024),
	    .answer = answer,
	    .arg = h,
	};
}

bool
hotstuff_has_request_of(const struct hotstuff *h, const struct hotstuff_block *b, int owner)
{
	struct request_id id;
	json_t *request;
	size_t i;

	json_array_foreach (b->cmd, i, request)
		if (sessions_read(&h->sessions, request, &id) && sessions_owner(id) == owner)
			return true;
	return false;
}

void
hotstuff_forget_done(struct hotstuff *h)
{
	if (pending_oldest_is_done(&h->pending))
		hotstuff_oldest_done(h);
	pending_forget_done(&h->pending);
}

void
hotstuff_execute(struct hotstuff *h, const struct hotstuff_block *b)
{
	hotstuff_check_executed(h, b);
	h->b_exec = b->id;
	pending_execute(&h->pending, b->cmd);
	hotstuff_forget_done(h);
	hotstuff_take_checkpoint(h, b);
}
