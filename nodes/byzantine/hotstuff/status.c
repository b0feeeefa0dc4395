/*
 * Makes up for lost messages, and fetches missing blocks, which the paper leaves out (HotStuff §4.2). A node that
 * waits in vain tells all others how far it is, and each sends what it may lack. Blocks and snapshots come with their
 * proof, so one honest peer is enough to catch up.
 */
#include <sys/param.h>

#include "hotstuff_internal.h"

/* ---- asking -------------------------------------------------------------- */

static void
send_status(struct hotstuff *h)
{
	const struct hotstuff_message m = {
	    .term = h->pacemaker.term, .executed = h->b_exec.height, .leaf = h->qc_high.id};

	hotstuff_send(h, SIGNED_TO_ALL, MESSAGE_STATUS, &m);
}

/*
 * A node asks less often the longer nothing moves. It also makes sure that all have the request for which it will blame
 * the leader: its sender may have died, or may lie.
 */
void
hotstuff_status_tick(struct hotstuff *h)
{
	int64_t now = node_now_ms(h->node);
	int64_t timeout_ms = leader_timeout_limit(h->pacemaker.timeout_ms);
	int64_t waited_ms = now - h->pacemaker.since_ms;
	bool stalled = h->pending.count > 0 && waited_ms >= timeout_ms / 2;

	pending_resend(&h->pending, stalled ? timeout_ms / 2 : timeout_ms * 3 / 2);
	if (!stalled || now - h->status_ms < MIN(waited_ms, LEADER_TIMEOUT_MAX_MS) / 3)
		return;
	h->status_ms = now;
	send_status(h);
	pending_relay_oldest(&h->pending);
	pending_relay_to_leader(&h->pending, hotstuff_leader(h, h->pacemaker.term));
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
	if (!hotstuff_decode_block(h, json_array_get(blocks, i), &b) || !hotstuff_is_same(b.id, id))
		return false;
	if (!add_certified(h, b.justify.id, blocks, i + 1))
		return false;
	hotstuff_add(h, &b);
	hotstuff_update(h, &b.justify);
	return true;
}

/* The snapshot and the blocks have their own proofs, so each counts by itself. */
void
hotstuff_on_blocks(struct hotstuff *h, const struct hotstuff_message *m)
{
	(void)hotstuff_install(h, m->stable, m->snapshot);
	if (m->qc.json == NULL || json_array_size(m->blocks) > HOTSTUFF_FETCH_MAX)
		return;
	if (hotstuff_qc_is_valid(h, SUBJECT_BLOCK, &m->qc) && add_certified(h, m->qc.id, m->blocks, 0))
		hotstuff_update(h, &m->qc);
}

/* ---- helping ------------------------------------------------------------- */

/* Sends the part of b_leaf's branch that the peer lacks, and the snapshot if that part begins before the root. */
static void
send_blocks(struct hotstuff *h, int peer, const struct hotstuff_message *status)
{
	const struct hotstuff_block *b = hotstuff_find(h, h->qc_high.id);
	json_auto_t *blocks = json_array();
	struct hotstuff_message m = {.qc = h->qc_high, .blocks = blocks};
	struct hotstuff_block dropped;

	for (; b != NULL; b = hotstuff_parent(h, b)) {
		if (b->id.height <= status->executed || hotstuff_is_same(b->id, status->leaf))
			break;
		json_array_append(blocks, b->json);
		if (json_array_size(blocks) > HOTSTUFF_FETCH_MAX) {
			/* The lowest blocks go first. The one that is dropped has the QC of the next. */
			(void)wire_decode(h->node, hotstuff_block_members, json_array_get(blocks, 0), &dropped);
			m.qc = dropped.justify;
			json_array_remove(blocks, 0);
		}
	}
	if (b == NULL) {
		assert(h->stable != NULL);
		m.stable = h->stable_qc.json;
		m.snapshot = h->stable;
	}
	hotstuff_send(h, peer, MESSAGE_BLOCKS, &m);
}

/* Sends again what this node has said about its last block, which has no QC yet. */
static void
resend_last(struct hotstuff *h, int peer)
{
	const struct hotstuff_block *b = hotstuff_find(h, h->voted);
	bool peer_has_voted = hotstuff_is_same(h->peers[peer].votes[SUBJECT_BLOCK].id, h->voted);

	if (b != NULL && hotstuff_leader_at(h, b->id.height) == node_index(h->node) && !peer_has_voted)
		hotstuff_send(h, peer, MESSAGE_PROPOSAL, &(struct hotstuff_message){.block = b->json});
	if (hotstuff_leader_at(h, h->voted.height + 1) == peer)
		hotstuff_send_vote(h);
}

/* A peer is helped once a tick at most, so that a liar cannot keep this node busy. */
void
hotstuff_on_status(struct hotstuff *h, const struct hotstuff_message *status)
{
	int64_t now = node_now_ms(h->node), wanted = h->peers[node_index(h->node)].wanted;
	int signer = status->signer;

	if (now < h->peers[signer].help_ms)
		return;
	h->peers[signer].help_ms = now + LEADER_TIMEOUT_TICK_MS;
	if (wanted > status->term)
		hotstuff_send(h, signer, MESSAGE_TIMEOUT, &(struct hotstuff_message){.wanted = wanted});
	if (h->qc_high.id.height > status->leaf.height)
		send_blocks(h, signer, status);
	if (signer == hotstuff_leader(h, h->pacemaker.term))
		hotstuff_send_new_view(h);
	if (h->voted.height > MAX(h->qc_high.id.height, status->leaf.height))
		resend_last(h, signer);
}
