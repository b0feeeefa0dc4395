/*
 * The core: Algorithm 4 of the paper (HotStuff §6). It decides what a node votes for, locks and commits, and is safe
 * whatever the pacemaker does. One QC serves three blocks at once: it prepares its own, locks the parent, and commits
 * the grandparent.
 */
#include "hotstuff_internal.h"

/* ---- locking and committing ---------------------------------------------- */

/* Returns whether a block has a direct parent: no heights are skipped between them. */
static bool
is_direct(const struct hotstuff_block *b)
{
	return b->id.height == b->justify.id.height + 1;
}

/* The paper's onCommit(): executes a block, after those of its ancestors that are not executed yet. */
static void
commit(struct hotstuff *h, const struct hotstuff_block *b)
{
	if (b == NULL || b->id.height <= h->b_exec.height)
		return;
	commit(h, hotstuff_parent(h, b));
	hotstuff_execute(h, b);
}

/*
 * The Three-Chain rule. Returns the block that a QC of b2 commits, or NULL. b2 and b1 are the paper's b'' and b'. With
 * a gap among the three heights, a block of another branch could get a QC in that gap, and undo the locks (HotStuff
 * §B.1).
 */
static const struct hotstuff_block *
committed_by(const struct hotstuff *h, const struct hotstuff_block *b2)
{
	const struct hotstuff_block *b1 = hotstuff_parent(h, b2);

	return b1 != NULL && is_direct(b2) && is_direct(b1) ? hotstuff_parent(h, b1) : NULL;
}

void
hotstuff_update(struct hotstuff *h, const struct hotstuff_qc *qc)
{
	const struct hotstuff_block *b2 = hotstuff_find(h, qc->id);

	if (b2 == NULL)
		return;
	hotstuff_check_certified(h, b2->id);
	hotstuff_update_qc_high(h, qc);
	if (b2->justify.id.height > h->b_lock.height)
		h->b_lock = b2->justify.id;
	commit(h, committed_by(h, b2));
}

/* ---- voting -------------------------------------------------------------- */

/*
 * The paper's safeNode(). The first half is for safety. The second is for liveness: a quorum has voted for a higher
 * block of another branch, so the locked block was not committed.
 */
static bool
safe_node(const struct hotstuff *h, const struct hotstuff_block *b)
{
	return hotstuff_extends(h, b, h->b_lock) || b->justify.id.height > h->b_lock.height;
}

void
hotstuff_send_vote(struct hotstuff *h)
{
	hotstuff_cast_vote(h, SUBJECT_BLOCK, h->voted, hotstuff_leader_at(h, h->voted.height + 1));
}

/*
 * In place of replies. The QC of b'' commits b, so the nodes whose clients wait for b get the vote for b'', too. They
 * make that QC themselves, one latency before b* would bring it.
 */
static void
send_vote_to_waiting(struct hotstuff *h, const struct hotstuff_block *b2)
{
	const struct hotstuff_block *b = committed_by(h, b2);
	int next_leader = hotstuff_leader_at(h, b2->id.height + 1);

	for (int i = 0; b != NULL && i < node_count(h->node); i++)
		if (i != next_leader && hotstuff_has_request_of(h, b, i))
			hotstuff_cast_vote(h, SUBJECT_BLOCK, b2->id, i);
}

static void
vote(struct hotstuff *h, const struct hotstuff_block *b)
{
	hotstuff_add(h, b);
	h->voted = b->id;
	hotstuff_check_voted(h, b->id);
	hotstuff_check_lock(h);
	hotstuff_store_vote(h);
	hotstuff_send_vote(h);
	send_vote_to_waiting(h, b);
	hotstuff_pass_height(h, b->id.height);
}

/*
 * The paper's onReceiveProposal(). A block that gets no vote here may still get a QC, so it is kept. But one for each
 * height is enough: a liar could propose any number.
 */
static void
receive_proposal(struct hotstuff *h, const struct hotstuff_block *b)
{
	bool in_this_term = hotstuff_term_of(h, b->id.height) == h->pacemaker.term;

	if (in_this_term && b->id.height > h->voted.height && safe_node(h, b))
		vote(h, b);
	else if (!hotstuff_has_height(h, b->id.height))
		hotstuff_add(h, b);
}

bool
hotstuff_count_votes(struct hotstuff *h)
{
	struct hotstuff_qc qc;

	if (h->voted.height <= h->qc_high.id.height || hotstuff_find(h, h->voted) == NULL)
		return false;
	if (!hotstuff_certify(h, SUBJECT_BLOCK, h->voted, &qc))
		return false;
	hotstuff_update(h, &qc);
	json_decref(qc.json);
	return true;
}

/* ---- proposals ----------------------------------------------------------- */

/* Only the first block of a term may skip heights. So a leader cannot keep its chain growing without a commit. */
static bool
is_valid_proposal(const struct hotstuff *h, int signer, const struct hotstuff_block *b)
{
	if (signer != hotstuff_leader_at(h, b->id.height))
		return false;
	if (!is_direct(b) && b->id.height % h->term_heights != 0)
		return false;
	return hotstuff_qc_is_valid(h, SUBJECT_BLOCK, &b->justify) && pending_is_valid_batch(&h->pending, b->cmd);
}

/* A proposal may overtake its parent, or the beginning of its term. It waits for both (HotStuff §4.2). */
void
hotstuff_on_proposal(struct hotstuff *h, const struct hotstuff_message *m)
{
	struct hotstuff_block b, *place;

	if (!hotstuff_decode_block(h, m->block, &b))
		return;
	if (b.id.height <= h->b_exec.height || !is_valid_proposal(h, m->signer, &b))
		return;
	place = &h->early[b.id.height % HOTSTUFF_EARLY];
	json_incref(b.json);
	json_decref(place->json);
	*place = b;
}

/* The QC in a block counts by itself, and may begin the block's term. So update() comes before the vote. */
bool
hotstuff_deliver(struct hotstuff *h)
{
	for (int i = 0; i < HOTSTUFF_EARLY; i++) {
		struct hotstuff_block b = h->early[i];

		if (b.json == NULL || hotstuff_parent(h, &b) == NULL)
			continue;
		hotstuff_update(h, &b.justify);
		if (hotstuff_term_of(h, b.id.height) > h->pacemaker.term)
			continue;
		h->early[i].json = NULL;
		receive_proposal(h, &b);
		json_decref(b.json);
		return true;
	}
	return false;
}

/* The paper's createLeaf() and onPropose(). The leader votes, too, so it proposes once at a height. */
void
hotstuff_propose(struct hotstuff *h, int64_t height)
{
	json_auto_t *cmd = pending_next_batch(&h->pending);
	struct hotstuff_block b = {.id.height = height, .justify = h->qc_high, .cmd = cmd};
	json_auto_t *json = wire_encode(h->node, hotstuff_block_members, &b);

	assert(height > h->voted.height && height > h->qc_high.id.height);
	(void)hotstuff_decode_block(h, json, &b);
	hotstuff_send(h, SIGNED_TO_ALL, MESSAGE_PROPOSAL, &(struct hotstuff_message){.block = json});
	vote(h, &b);
}
