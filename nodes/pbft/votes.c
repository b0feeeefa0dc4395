/*
 * Prepares, commits and checkpoints are all votes, and are counted in the same way. A slot keeps one vote of each node
 * in each phase. So no node counts twice, and a liar that votes again and again takes no more memory.
 */
#include "pbft_internal.h"

const struct pbft_vote *
pbft_own_vote(struct pbft *p, enum pbft_phase phase, int64_t slot)
{
	return &pbft_slot(p, slot)->votes[phase][node_index(p->node)];
}

void
pbft_cast_vote(struct pbft *p, struct pbft_vote vote)
{
	struct pbft_vote *own = &pbft_slot(p, vote.slot)->votes[vote.phase][node_index(p->node)];

	/* All rests on this: an honest node votes once in each phase of a view. Records come from outside, though. */
	assert(own->digest == 0 || own->view < vote.view || p->records.loading);
	*own = vote;
	pbft_broadcast(p, pbft_sign_vote(p, own));
}

/* A vote may overtake the beginning of its view, so those of later views are kept, too. */
bool
pbft_note_vote(struct pbft *p, int signer, const struct pbft_vote *vote)
{
	struct pbft_vote *last;

	if (signer == node_index(p->node) || !pbft_in_window(p, vote->slot))
		return false;
	last = &pbft_slot(p, vote->slot)->votes[vote->phase][signer];
	if (vote->view < last->view)
		return false;
	*last = *vote;
	return true;
}

bool
pbft_votes_agree(const struct pbft_vote *a, const struct pbft_vote *b)
{
	return a->view == b->view && a->digest == b->digest;
}

bool
pbft_has_quorum(struct pbft *p, const struct pbft_vote *vote)
{
	const struct pbft_vote *votes = pbft_slot(p, vote->slot)->votes[vote->phase];
	int count = 0;

	assert(vote->digest > 0);
	for (int i = 0; i < node_count(p->node); i++)
		if (pbft_votes_agree(&votes[i], vote))
			count++;
	return count >= p->quorum;
}
