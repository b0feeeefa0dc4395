/*
 * Prepares, commits and checkpoints are all votes, and are counted in the same way. A slot keeps one vote of each node
 * in each phase. So no node counts twice, and a liar that votes again and again takes no more memory.
 */
#include "ordinal.h"
#include "pbft_internal.h"

json_t *
pbft_encode_vote(const struct pbft *p, const struct pbft_vote *vote)
{
	static const enum pbft_type types[VOTE_PHASES] = {
	    [VOTE_PREPARE] = MESSAGE_PREPARE,
	    [VOTE_COMMIT] = MESSAGE_COMMIT,
	    [VOTE_CHECKPOINT] = MESSAGE_CHECKPOINT,
	};
	const struct pbft_message m = {.view = vote->view, .slot = vote->slot, .digest = vote->digest};

	return pbft_encode(p, types[vote->phase], &m);
}

const struct pbft_vote *
pbft_own_vote(struct pbft *p, enum pbft_phase phase, int64_t slot)
{
	return &pbft_slot(p, slot)->votes[phase][node_index(p->node)];
}

void
pbft_cast_vote(struct pbft *p, struct pbft_vote vote)
{
	struct pbft_vote *own = &pbft_slot(p, vote.slot)->votes[vote.phase][node_index(p->node)];
	json_t *message = node_sign(p->node, pbft_encode_vote(p, &vote));

	/* All rests on this: an honest node votes once in each phase of a view. Records come from outside, though. */
	assert(own->digest == 0 || own->view < vote.view || p->records.loading);
	*own = vote;
	own->signature = ordinal(message, "signature");
	signed_send(&p->records, SIGNED_TO_ALL, message);
}

/* A vote may overtake the beginning of its view, so those of later views are kept, too. */
bool
pbft_note_vote(struct pbft *p, enum pbft_phase phase, const struct pbft_message *m)
{
	struct pbft_vote *last;

	if (m->signer == node_index(p->node) || !pbft_in_window(p, m->slot))
		return false;
	last = &pbft_slot(p, m->slot)->votes[phase][m->signer];
	if (m->view < last->view)
		return false;
	*last = (struct pbft_vote){.phase = phase, .view = m->view, .slot = m->slot, .digest = m->digest};
	last->signature = ordinal(m->json, "signature");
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
