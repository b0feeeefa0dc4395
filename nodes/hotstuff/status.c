/*
 * Makes up for lost messages, and fetches missing blocks, which the paper leaves out (HotStuff §4.2). A node that
 * waits in vain tells all others how far it is, and each sends what it may lack. Blocks and snapshots come with their
 * proof, so one honest peer is enough to catch up.
 */
#include <sys/param.h>

#include "hotstuff_internal.h"

/* ---- asking -------------------------------------------------------------- */

/*
 * A node asks less often the longer nothing moves. It also makes sure that all have the request for which it will blame
 * the leader: its sender may have died, or may lie.
 */
void
hotstuff_status_tick(struct hotstuff *h)
{
	int64_t now = node_now_ms(h->node);
	int64_t patience_ms = patience_limit(h->pacemaker.timeout_ms);
	int64_t waited_ms = now - h->pacemaker.since_ms;
	bool stalled = h->pending_count > 0 && waited_ms >= patience_ms / 2;

	hotstuff_resend_requests(h, stalled ? patience_ms / 2 : patience_ms * 3 / 2);
	if (!stalled || now - h->status_ms < MIN(waited_ms, PATIENCE_MAX_MS) / 3)
		return;
	h->status_ms = now;
	hotstuff_broadcast(h, hotstuff_sign_status(h));
	hotstuff_broadcast(h, json_incref(h->pending[0].json));
}

/*
 * Adds the block `id`, which is at place `i` of a branch, after those below it. Returns whether it is in the tree then.
 * An honest node has checked the block before it voted, so the right digest is all that it needs here.
 */
static bool
add_certified(struct hotstuff *h, struct hotstuff_id id, json_t *blocks, size_t i)
{
	struct hotstuff_block b;

	if (hotstuff_find(h, id) != NULL)
		return true;
	if (!hotstuff_decode_block(json_array_get(blocks, i), &b) || !hotstuff_is_same(b.id, id))
		return false;
	if (!add_certified(h, b.justify.id, blocks, i + 1))
		return false;
	hotstuff_add(h, &b);
	hotstuff_update(h, &b.justify);
	return true;
}

void
hotstuff_on_blocks(struct hotstuff *h, const struct hotstuff_qc *qc, json_t *blocks)
{
	if (json_array_size(blocks) > HOTSTUFF_FETCH_MAX || !hotstuff_qc_is_valid(h, SUBJECT_BLOCK, qc))
		return;
	if (add_certified(h, qc->id, blocks, 0))
		hotstuff_update(h, qc);
}

/* ---- helping ------------------------------------------------------------- */

/* Sends the part of b_leaf's branch that the peer lacks, and the snapshot if that part begins before the root. */
static void
send_blocks(struct hotstuff *h, int peer, const struct hotstuff_status *status)
{
	const struct hotstuff_block *b = hotstuff_find(h, h->qc_high.id);
	struct hotstuff_qc qc = h->qc_high;
	json_auto_t *blocks = json_array();

	for (; b != NULL; b = hotstuff_parent(h, b)) {
		if (b->id.height <= status->executed || hotstuff_is_same(b->id, status->leaf))
			break;
		json_array_append(blocks, b->json);
		if (json_array_size(blocks) > HOTSTUFF_FETCH_MAX) {
			/* The lowest blocks go first. The one that is dropped has the QC of the next. */
			(void)hotstuff_decode_qc(json_object_get(json_array_get(blocks, 0), "justify"), &qc);
			json_array_remove(blocks, 0);
		}
	}
	hotstuff_send(h, peer, hotstuff_sign_blocks(h, &qc, blocks, b == NULL));
}

/* Sends again what this node has said about its last block, which has no QC yet. */
static void
resend_last(struct hotstuff *h, int peer)
{
	const struct hotstuff_block *b = hotstuff_find(h, h->voted);
	bool peer_has_voted = hotstuff_is_same(h->peers[peer].votes[SUBJECT_BLOCK].id, h->voted);

	if (b != NULL && hotstuff_leader_at(h, b->id.height) == node_index(h->node) && !peer_has_voted)
		hotstuff_send(h, peer, hotstuff_sign_proposal(h, b));
	if (hotstuff_leader_at(h, h->voted.height + 1) == peer)
		hotstuff_send_vote(h);
}

/* A peer is helped once a tick at most, so that a liar cannot keep this node busy. */
void
hotstuff_on_status(struct hotstuff *h, int signer, const struct hotstuff_status *status)
{
	int64_t now = node_now_ms(h->node);

	if (now < h->peers[signer].help_ms)
		return;
	h->peers[signer].help_ms = now + PATIENCE_TICK_MS;
	if (h->peers[node_index(h->node)].wanted > status->term)
		hotstuff_send(h, signer, hotstuff_sign_timeout(h));
	if (h->qc_high.id.height > status->leaf.height)
		send_blocks(h, signer, status);
	if (signer == hotstuff_leader(h, h->pacemaker.term))
		hotstuff_send_new_view(h);
	if (h->voted.height > MAX(h->qc_high.id.height, status->leaf.height))
		resend_last(h, signer);
}
