/*
 * Votes, and how those of a quorum become a QC (HotStuff §4.2):
 *
 *	{"height", "digest", "votes": {node: signature}}
 *
 * The paper combines the signatures into one threshold signature. Here they are listed, so a QC grows with the cluster.
 * The collector keeps one vote of each node. So no node counts twice, and a liar that votes on takes no more memory.
 */
#include "hotstuff_internal.h"
#include "ordinal.h"

#define QC_MEMBERS 3

/* ---- votes --------------------------------------------------------------- */

void
hotstuff_cast_vote(struct hotstuff *h, enum hotstuff_subject subject, struct hotstuff_id id, int collector)
{
	json_t *message = node_sign(h->node, hotstuff_encode_vote(subject, id));
	const struct hotstuff_vote own = {.id = id, .signature = ordinal(message, "signature")};

	hotstuff_on_vote(h, subject, node_index(h->node), &own);
	hotstuff_send(h, collector, message);
}

void
hotstuff_on_vote(struct hotstuff *h, enum hotstuff_subject subject, int signer, const struct hotstuff_vote *vote)
{
	struct hotstuff_vote *last = &h->peers[signer].votes[subject];

	if (vote->id.height >= last->id.height)
		*last = *vote;
}

/* ---- certificates -------------------------------------------------------- */

/* Steals the signatures. */
static struct hotstuff_qc
new_qc(struct hotstuff_id id, json_t *signatures)
{
	json_t *json = json_pack(
	    "{s:I, s:I, s:o}", "height", (json_int_t)id.height, "digest", (json_int_t)id.digest, "votes", signatures);

	return (struct hotstuff_qc){.id = id, .signatures = signatures, .json = json};
}

struct hotstuff_qc
hotstuff_genesis_qc(void)
{
	return new_qc((struct hotstuff_id){0}, json_object());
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
	*qc = new_qc(id, json_object());
	for (int i = 0; i < node_count(h->node); i++) {
		const struct hotstuff_vote *vote = &h->peers[i].votes[subject];

		if (hotstuff_is_same(vote->id, id))
			json_object_set_new(qc->signatures, node_peer(h->node, i), json_integer(vote->signature));
	}
	return true;
}

/* Nothing else may be in it: honest nodes pass QCs on, and a liar could make them too long for that. */
bool
hotstuff_decode_qc(json_t *json, struct hotstuff_qc *qc)
{
	*qc = (struct hotstuff_qc){
	    .id = hotstuff_decode_id(json),
	    .signatures = json_object_get(json, "votes"),
	    .json = json,
	};
	if (qc->id.height == -1 || qc->id.digest == -1)
		return false;
	return json_is_object(qc->signatures) && json_object_size(json) == QC_MEMBERS;
}

bool
hotstuff_qc_is_valid(const struct hotstuff *h, enum hotstuff_subject subject, const struct hotstuff_qc *qc)
{
	json_auto_t *vote = NULL;

	if (qc->id.height == 0)
		return qc->id.digest == 0 && json_object_size(qc->signatures) == 0;
	if (json_object_size(qc->signatures) < (size_t)h->quorum)
		return false;
	vote = hotstuff_encode_vote(subject, qc->id);
	return signed_by_all(h->node, vote, qc->signatures);
}

void
hotstuff_qc_set(struct hotstuff_qc *qc, const struct hotstuff_qc *other)
{
	json_incref(other->json);
	json_decref(qc->json);
	*qc = *other;
}
