/*
 * Votes, and how those of a quorum become a QC (HotStuff §4.2).
 *
 * The paper combines the signatures into one threshold signature. Here they are listed, so a QC grows with the cluster.
 * The collector keeps one vote of each node. So no node counts twice, and a liar that votes on takes no more memory.
 */
#include "hotstuff_internal.h"
#include "ordinal.h"

/* ---- votes --------------------------------------------------------------- */

static void
note_vote(struct hotstuff *h, enum hotstuff_subject subject, int signer, struct hotstuff_id id, const json_t *message)
{
	struct hotstuff_vote *last = &h->peers[signer].votes[subject];

	if (id.height >= last->id.height)
		*last = (struct hotstuff_vote){.id = id, .signature = ordinal(message, "signature")};
}

void
hotstuff_cast_vote(struct hotstuff *h, enum hotstuff_subject subject, struct hotstuff_id id, int collector)
{
	json_t *message = node_sign(h->node, hotstuff_encode_vote(h->node, subject, id));

	note_vote(h, subject, node_index(h->node), id, message);
	signed_send(&h->records, collector, message);
}

void
hotstuff_on_vote(struct hotstuff *h, const struct hotstuff_message *m)
{
	note_vote(h, SUBJECT_BLOCK, m->signer, m->id, m->json);
}

void
hotstuff_on_checkpoint(struct hotstuff *h, const struct hotstuff_message *m)
{
	note_vote(h, SUBJECT_SNAPSHOT, m->signer, m->id, m->json);
}

/* ---- certificates -------------------------------------------------------- */

/* Returns a QC that has no signatures yet. */
static struct hotstuff_qc
new_qc(const struct node *n, struct hotstuff_id id)
{
	json_auto_t *signatures = json_object();
	struct hotstuff_qc qc = {.id = id, .signatures = signatures};

	qc.json = wire_encode(n, hotstuff_qc_members, &qc);
	return qc;
}

struct hotstuff_qc
hotstuff_genesis_qc(const struct node *n)
{
	return new_qc(n, (struct hotstuff_id){});
}

bool
hotstuff_certify(const struct hotstuff *h, enum hotstuff_subject subject, struct hotstuff_id id, struct hotstuff_qc *qc)
{
	int count = 0;

	assert(id.height > 0);
	for (int i = 0; i < node_count(h->node); i++)
		if (hotstuff_is_same(h->peers[i].votes[subject].id, id))
			count++;
	if (count < h->quorum)
		return false;
	*qc = new_qc(h->node, id);
	for (int i = 0; i < node_count(h->node); i++) {
		const struct hotstuff_vote *vote = &h->peers[i].votes[subject];

		if (hotstuff_is_same(vote->id, id))
			json_object_set_new(qc->signatures, node_peer(h->node, i), json_integer(vote->signature));
	}
	return true;
}

bool
hotstuff_qc_is_valid(const struct hotstuff *h, enum hotstuff_subject subject, const struct hotstuff_qc *qc)
{
	json_auto_t *vote = NULL;

	if (qc->id.height == 0)
		return qc->id.digest == 0 && json_object_size(qc->signatures) == 0;
	if (json_object_size(qc->signatures) < (size_t)h->quorum)
		return false;
	vote = hotstuff_encode_vote(h->node, subject, qc->id);
	return signed_by_all(h->node, vote, qc->signatures);
}

void
hotstuff_qc_set(struct hotstuff_qc *qc, const struct hotstuff_qc *other)
{
	json_incref(other->json);
	json_decref(qc->json);
	*qc = *other;
}
