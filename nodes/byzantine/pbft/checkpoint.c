/*
 * Checkpoints (PBFT §4.3). Every few slots the nodes vote on the digest of their state. With a quorum the checkpoint
 * is stable: all before it is forgotten, and the window moves on. A node that lags may take the state from anybody,
 * since the certificate says whether it is the right one.
 */
#include "pbft_internal.h"

/* ---- the stable checkpoint ----------------------------------------------- */

static bool
is_later_checkpoint(const struct pbft *p, int64_t slot)
{
	return slot > p->stable && slot % p->interval == 0;
}

/* Moves the low water mark to a checkpoint, and forgets the slots up to it. Steals the state. */
static void
move_window(struct pbft *p, const struct pbft_certificate *checkpoint, json_t *state)
{
	assert(checkpoint->phase == VOTE_CHECKPOINT);
	assert(p->stable < checkpoint->slot && checkpoint->slot <= p->executed);
	json_decref(p->state);
	p->state = state;
	pbft_certificate_set(&p->checkpoint, checkpoint);
	for (int64_t slot = p->stable + 1; slot <= checkpoint->slot && pbft_in_window(p, slot); slot++)
		pbft_clear_slot(p, pbft_slot(p, slot));
	p->stable = checkpoint->slot;
}

/* Returns this node's state at a checkpoint as the certificate covers it (a new reference). */
static json_t *
own_state(struct pbft *p, const struct pbft_certificate *checkpoint)
{
	json_t *state = pbft_slot(p, checkpoint->slot)->state;

	assert(state != NULL);
	if (pbft_own_vote(p, VOTE_CHECKPOINT, checkpoint->slot)->digest == checkpoint->digest)
		return json_incref(state);
	return sessions_snapshot_as_signed(state, checkpoint->digest);
}

void
pbft_stabilize(struct pbft *p, const struct pbft_certificate *checkpoint)
{
	if (!is_later_checkpoint(p, checkpoint->slot) || checkpoint->slot > p->executed)
		return;
	move_window(p, checkpoint, own_state(p, checkpoint));
	pbft_store_stable(p);
	pbft_carry_over(p);
}

/* Skips the slots up to a checkpoint, which the others have forgotten. */
static void
transfer_state(struct pbft *p, const struct pbft_certificate *checkpoint, json_t *state)
{
	assert(checkpoint->slot > p->executed);
	if (fingerprint(state) != checkpoint->digest)
		return;
	if (!sessions_restore(&p->sessions, state))
		return;
	p->executed = checkpoint->slot;
	pbft_forget_done(p);
	move_window(p, checkpoint, json_incref(state));
	pbft_store_stable_with_state(p);
	pbft_carry_over(p);
}

void
pbft_catch_up(struct pbft *p, const struct pbft_certificate *checkpoint, json_t *state)
{
	if (checkpoint->slot <= p->executed)
		pbft_stabilize(p, checkpoint);
	else if (state != NULL && is_later_checkpoint(p, checkpoint->slot))
		transfer_state(p, checkpoint, state);
}

/* ---- voting -------------------------------------------------------------- */

/* Only votes for this node's own digest count: it could not show any other state to a node that lags. */
static void
count_checkpoints(struct pbft *p, int64_t slot)
{
	const struct pbft_vote *own = pbft_own_vote(p, VOTE_CHECKPOINT, slot);
	struct pbft_certificate checkpoint;

	if (own->digest == 0 || !pbft_has_quorum(p, own))
		return;
	checkpoint = pbft_certify(p, own);
	pbft_stabilize(p, &checkpoint);
	pbft_certificate_clear(&checkpoint);
}

void
pbft_take_checkpoint(struct pbft *p)
{
	struct pbft_slot *s = pbft_slot(p, p->executed);
	struct pbft_vote vote = {.phase = VOTE_CHECKPOINT, .slot = p->executed};

	assert(is_later_checkpoint(p, p->executed) && s->state == NULL);
	s->state = sessions_snapshot(&p->sessions);
	vote.digest = fingerprint(s->state);
	pbft_check_state(p, vote.digest);
	pbft_cast_vote(p, vote);
	count_checkpoints(p, vote.slot);
}

void
pbft_on_checkpoint(struct pbft *p, const struct pbft_message *m)
{
	if (pbft_note_vote(p, VOTE_CHECKPOINT, m))
		count_checkpoints(p, m->slot);
}
