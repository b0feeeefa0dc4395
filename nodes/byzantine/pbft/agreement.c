/*
 * The normal case (PBFT §4.2). The primary proposes a batch for a slot: pre-prepare. A quorum of prepares shows that
 * it has not got another batch through in this view. A quorum of commits shows that enough nodes can prove this for
 * every later view to keep the batch.
 */
#include <sys/param.h>

#include "pbft_internal.h"

/* ---- counting votes ------------------------------------------------------ */

/* Returns the vote for the batch that a slot has in this view. */
static struct pbft_vote
vote_for_batch(struct pbft *p, enum pbft_phase phase, int64_t slot)
{
	const struct pbft_slot *s = pbft_slot(p, slot);

	assert(s->batch != NULL);
	return (struct pbft_vote){.phase = phase, .view = p->view, .slot = slot, .digest = s->digest};
}

void
pbft_prepared(struct pbft *p, const struct pbft_certificate *prepares)
{
	const struct pbft_vote commit = {
	    .phase = VOTE_COMMIT, .view = prepares->view, .slot = prepares->slot, .digest = prepares->digest};

	assert(prepares->phase == VOTE_PREPARE);
	if (!pbft_in_window(p, prepares->slot))
		return;
	pbft_certificate_set(&pbft_slot(p, prepares->slot)->prepared, prepares);
	pbft_store_prepared(p, prepares->slot);
	pbft_cast_vote(p, commit);
}

void
pbft_committed(struct pbft *p, const struct pbft_certificate *commits)
{
	struct pbft_slot *s;

	assert(commits->phase == VOTE_COMMIT);
	if (!pbft_in_window(p, commits->slot))
		return;
	s = pbft_slot(p, commits->slot);
	if (s->committed.json != NULL)
		return;
	pbft_certificate_set(&s->committed, commits);
	pbft_claim_committed(p, commits);
	pbft_store_committed(p, commits->slot);
}

/* The paper's prepared(m, v, n, i): the node has the pre-prepare, and the prepares of a quorum that match it. */
static void
count_prepares(struct pbft *p, int64_t slot)
{
	const struct pbft_certificate *last = &pbft_slot(p, slot)->prepared;
	const struct pbft_vote prepare = vote_for_batch(p, VOTE_PREPARE, slot);
	struct pbft_certificate prepares;

	if (pbft_has_left(p))
		return; /* its view change has said for good what it has prepared */
	if (last->json != NULL && last->view >= p->view)
		return;
	if (!pbft_has_quorum(p, &prepare))
		return;
	prepares = pbft_certify(p, &prepare);
	pbft_prepared(p, &prepares);
	pbft_certificate_clear(&prepares);
}

/* The paper's committed-local(m, v, n, i). The commits prove it by themselves: the node need not have prepared. */
static void
count_commits(struct pbft *p, int64_t slot)
{
	const struct pbft_vote commit = vote_for_batch(p, VOTE_COMMIT, slot);
	struct pbft_certificate commits;

	if (pbft_slot(p, slot)->committed.json != NULL || !pbft_has_quorum(p, &commit))
		return;
	commits = pbft_certify(p, &commit);
	pbft_committed(p, &commits);
	pbft_certificate_clear(&commits);
}

/* Votes may overtake their pre-prepare. They are counted once that has come. */
static void
count_votes(struct pbft *p, int64_t slot)
{
	if (pbft_slot(p, slot)->batch == NULL)
		return;
	count_prepares(p, slot);
	count_commits(p, slot);
}

void
pbft_on_prepare(struct pbft *p, const struct pbft_message *m)
{
	if (pbft_note_vote(p, VOTE_PREPARE, m))
		count_votes(p, m->slot);
}

void
pbft_on_commit(struct pbft *p, const struct pbft_message *m)
{
	if (pbft_note_vote(p, VOTE_COMMIT, m))
		count_votes(p, m->slot);
}

/* ---- accepting a batch --------------------------------------------------- */

/* A node that has left the view takes the batch without a vote, so that it can execute it if the others commit. */
void
pbft_accept(struct pbft *p, int64_t slot, json_t *batch)
{
	struct pbft_slot *s;

	if (!pbft_in_window(p, slot))
		return;
	s = pbft_slot(p, slot);
	if (s->batch != NULL)
		return; /* the first batch stands, whatever else the primary proposes */
	s->batch = json_incref(batch);
	s->digest = fingerprint(batch);
	if (!pbft_has_left(p)) {
		pbft_store_accepted(p, slot);
		pbft_cast_vote(p, vote_for_batch(p, VOTE_PREPARE, slot));
	}
	count_votes(p, slot);
}

void
pbft_on_pre_prepare(struct pbft *p, const struct pbft_message *m)
{
	if (m->view != p->view || m->signer != pbft_primary(p, p->view))
		return;
	if (m->slot <= p->carried)
		return; /* the NEW-VIEW has decided these slots, and its primary has no choice */
	if (pending_is_valid_batch(&p->pending, m->batch))
		pbft_accept(p, m->slot, m->batch);
}

/* ---- proposing ----------------------------------------------------------- */

/* Returns the slot for the next batch, or -1 if that must wait. */
static int64_t
next_slot(struct pbft *p)
{
	int64_t decided = MAX(p->carried, p->executed);
	int64_t slot = decided + 1;

	while (pbft_in_window(p, slot) && pbft_slot(p, slot)->batch != NULL)
		slot++;
	if (slot > decided + p->interval)
		return -1; /* many slots are under way: let requests gather, and share the next one */
	if (slot > p->stable + p->window - p->interval)
		return -1; /* beyond the window of backups whose last checkpoint is not stable yet */
	return slot;
}

bool
pbft_propose(struct pbft *p)
{
	struct pbft_message m = {.view = p->view};

	if (!pbft_leads(p) || !pending_has_new(&p->pending))
		return false;
	m.slot = next_slot(p);
	if (m.slot == -1)
		return false;
	assert(pbft_slot(p, m.slot)->batch == NULL);
	m.batch = pending_next_batch(&p->pending);
	pbft_accept(p, m.slot, m.batch);
	pbft_send(p, SIGNED_TO_ALL, MESSAGE_PRE_PREPARE, &m);
	json_decref(m.batch);
	return true;
}
