/*
 * A certificate is one vote with the signatures of a quorum:
 *
 *	{"view", "slot", "digest", "votes": {node: signature}, "batch"}		a checkpoint has no batch
 *
 * Any two quorums share an honest node, which votes once in each phase of a view and slot. So no two valid certificates
 * contradict each other, whoever has put them together.
 */
#include "ordinal.h"
#include "pbft_internal.h"

#define CHECKPOINT_MEMBERS 4
#define BATCH_MEMBERS      5

struct pbft_certificate
pbft_certify(struct pbft *p, const struct pbft_vote *vote)
{
	const struct pbft_slot *s = pbft_slot(p, vote->slot);
	const struct pbft_vote *votes = s->votes[vote->phase];
	struct pbft_certificate c = {
	    .phase = vote->phase,
	    .view = vote->view,
	    .slot = vote->slot,
	    .digest = vote->digest,
	    .signatures = json_object(),
	};

	for (int i = 0; i < node_count(p->node); i++)
		if (pbft_votes_agree(&votes[i], vote))
			json_object_set_new(c.signatures, node_peer(p->node, i), json_integer(votes[i].signature));
	assert(json_object_size(c.signatures) >= (size_t)p->quorum);
	if (vote->phase != VOTE_CHECKPOINT) {
		assert(s->digest == vote->digest);
		c.batch = s->batch;
	}
	c.json = json_pack("{s:I, s:I, s:I, s:o, s:O*}", "view", (json_int_t)c.view, "slot", (json_int_t)c.slot,
	    "digest", (json_int_t)c.digest, "votes", c.signatures, "batch", c.batch);
	return c;
}

/* Nothing else may be in it: honest nodes pass certificates on, and a liar could make them too long for that. */
bool
pbft_decode_certificate(json_t *json, enum pbft_phase phase, struct pbft_certificate *c)
{
	*c = (struct pbft_certificate){
	    .phase = phase,
	    .view = ordinal(json, "view"),
	    .slot = ordinal(json, "slot"),
	    .digest = ordinal(json, "digest"),
	    .signatures = json_object_get(json, "votes"),
	    .batch = json_object_get(json, "batch"),
	    .json = json,
	};
	if (c->view == -1 || c->slot == -1 || c->digest == -1 || !json_is_object(c->signatures))
		return false;
	if (phase == VOTE_CHECKPOINT)
		return json_object_size(json) == CHECKPOINT_MEMBERS;
	return c->batch != NULL && json_object_size(json) == BATCH_MEMBERS;
}

bool
pbft_certificate_is_valid(const struct pbft *p, const struct pbft_certificate *c)
{
	const struct pbft_vote vote = {.phase = c->phase, .view = c->view, .slot = c->slot, .digest = c->digest};
	json_auto_t *message = NULL;

	if (json_object_size(c->signatures) < (size_t)p->quorum)
		return false;
	if (c->phase != VOTE_CHECKPOINT && fingerprint(c->batch) != c->digest)
		return false;
	message = pbft_encode_vote(&vote);
	return signed_by_all(p->node, message, c->signatures);
}

void
pbft_certificate_set(struct pbft_certificate *c, const struct pbft_certificate *other)
{
	json_incref(other->json);
	json_decref(c->json);
	*c = *other;
}

void
pbft_certificate_clear(struct pbft_certificate *c)
{
	json_decref(c->json);
	*c = (struct pbft_certificate){0};
}
