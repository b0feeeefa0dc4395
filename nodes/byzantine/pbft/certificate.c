/*
 * A certificate is one vote with the signatures of a quorum. Any two quorums share an honest node, which votes once in
 * each phase of a view and slot. So no two valid certificates contradict each other, whoever has put them together.
 */
#include "pbft_internal.h"

static const struct wire_member votes_members[] = {
    {WIRE_NUMBER(struct pbft_certificate, view)},
    {WIRE_NUMBER(struct pbft_certificate, slot)},
    {WIRE_NUMBER(struct pbft_certificate, digest)},
    {WIRE_OBJECT(struct pbft_certificate, signatures), .as = "votes"},
    {},
};
/* Nothing else may be in it: honest nodes pass certificates on, and a liar could make them too long for that. */
static const struct wire_member of_checkpoint[] = {{WIRE_ALSO(votes_members)}, {WIRE_EXACTLY(4)}, {}};
static const struct wire_member of_batch[] = {
    {WIRE_ALSO(votes_members)},
    {WIRE_JSON(struct pbft_certificate, batch)},
    {WIRE_EXACTLY(5)},
    {},
};
static const struct wire_member *const members[VOTE_PHASES] = {
    [VOTE_PREPARE] = of_batch,
    [VOTE_COMMIT] = of_batch,
    [VOTE_CHECKPOINT] = of_checkpoint,
};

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
	c.json = wire_encode(p->node, members[c.phase], &c);
	json_decref(c.signatures);
	return c;
}

bool
pbft_decode_certificate(const struct pbft *p, json_t *json, enum pbft_phase phase, struct pbft_certificate *c)
{
	*c = (struct pbft_certificate){.phase = phase, .json = json};
	return wire_decode(p->node, members[phase], json, c);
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
	message = pbft_encode_vote(p, &vote);
	return signed_by_all(p->node, message, c->signatures);
}

bool
pbft_read_certificate(const struct pbft *p, json_t *json, enum pbft_phase phase, struct pbft_certificate *c)
{
	return pbft_decode_certificate(p, json, phase, c) && pbft_certificate_is_valid(p, c);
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
	*c = (struct pbft_certificate){};
}
