/* The paper's message log: the proposals and votes that a node has, and the certificates that it makes of them. */
#include "tendermint_internal.h"

int
tendermint_proposer(const struct tendermint *t, int64_t height, int64_t round)
{
	return (int)((height + round) % node_count(t->node));
}

/* ---- keeping ---------------------------------------------------------------------- */

/* Returns below 0, 0 or above 0 if a message is from before a round, from it, or from after it. */
static int
compare(const struct tendermint_message *m, int64_t height, int64_t round)
{
	if (m->height != height)
		return m->height < height ? -1 : 1;
	return (m->round > round) - (m->round < round);
}

static void
forget(struct tendermint_message *m)
{
	json_decref(m->json);
	m->json = NULL;
}

/* A proposal counts only from the proposer. Its polka must be from an earlier round of its height. */
static bool
is_proper(const struct tendermint *t, const struct tendermint_message *m)
{
	const struct tendermint_certificate *polka = &m->polka;

	if (m->signer != tendermint_proposer(t, m->height, m->round))
		return false;
	if (polka->json == NULL)
		return m->block != NULL;
	return polka->height == m->height && polka->round < m->round && tendermint_is_certified(t, PREVOTE, polka);
}

void
tendermint_keep(struct tendermint *t, const struct tendermint_message *m)
{
	struct tendermint_peer *peer = &t->peers[m->signer];
	int when = compare(m, t->at.height, t->at.round);
	struct tendermint_message *slot = when == 0 ? &peer->now[m->type] : &peer->later[m->type];

	if (when < 0 || (slot->json != NULL && compare(m, slot->height, slot->round) <= 0))
		return;
	if (m->type == PROPOSAL && !is_proper(t, m))
		return;
	forget(slot);
	*slot = *m;
	json_incref(slot->json);
	if (m->type != PROPOSAL)
		return;
	if (m->polka.json != NULL)
		slot->block = m->polka.block;
	else
		slot->polka.round = -1;
	slot->id = fingerprint(slot->block);
}

void
tendermint_turn_round(struct tendermint *t)
{
	for (struct tendermint_peer *peer = t->peers; peer < t->peers + node_count(t->node); peer++)
		for (int step = 0; step < STEPS; step++) {
			int when = compare(&peer->later[step], t->at.height, t->at.round);

			forget(&peer->now[step]);
			if (when == 0) {
				peer->now[step] = peer->later[step];
				peer->later[step].json = NULL;
			} else if (when < 0) {
				forget(&peer->later[step]);
			}
		}
}

/* ---- counting ---------------------------------------------------------------------- */

static bool
is_vote_for(const struct tendermint_message *m, int64_t id)
{
	return m->json != NULL && m->id == id;
}

int
tendermint_count(const struct tendermint *t, enum tendermint_type step, int64_t id)
{
	int count = 0;

	for (int i = 0; i < node_count(t->node); i++)
		count += is_vote_for(&t->peers[i].now[step], id);
	return count;
}

/* Returns the last round of this height in which a peer has said something, if that is later than this one. */
static int64_t
round_of(const struct tendermint *t, const struct tendermint_peer *peer)
{
	int64_t round = t->at.round;

	for (const struct tendermint_message *m = peer->later; m < peer->later + STEPS; m++)
		if (m->json != NULL && m->height == t->at.height && m->round > round)
			round = m->round;
	return round;
}

/* A node in a later round no longer repeats its votes of this one. They could only have started a time-out anyway. */
int
tendermint_count_any(const struct tendermint *t, enum tendermint_type step)
{
	int count = 0;

	for (const struct tendermint_peer *peer = t->peers; peer < t->peers + node_count(t->node); peer++)
		count += peer->now[step].json != NULL || round_of(t, peer) > t->at.round;
	return count;
}

int64_t
tendermint_reached_round(const struct tendermint *t)
{
	int64_t reached = t->at.round;

	for (int i = 0; i < node_count(t->node); i++) {
		int64_t round = round_of(t, &t->peers[i]);
		int count = 0;

		for (int k = 0; k < node_count(t->node) && round > reached; k++)
			count += round_of(t, &t->peers[k]) >= round;
		reached = count > t->faulty ? round : reached;
	}
	return reached;
}

/* ---- certificates -------------------------------------------------------------------- */

struct tendermint_certificate
tendermint_certify(const struct tendermint *t, enum tendermint_type step, json_t *block)
{
	json_auto_t *signatures = json_object();
	struct tendermint_certificate c = {
	    .height = t->at.height, .round = t->at.round, .block = block, .signatures = signatures};
	int64_t id = fingerprint(block);

	for (int i = 0; i < node_count(t->node); i++)
		if (is_vote_for(&t->peers[i].now[step], id))
			json_object_set(signatures, node_peer(t->node, i),
			    json_object_get(t->peers[i].now[step].json, "signature"));
	c.json = wire_encode(t->node, tendermint_certificate_members, &c);
	return c;
}

bool
tendermint_is_certified(const struct tendermint *t, enum tendermint_type step, const struct tendermint_certificate *c)
{
	json_auto_t *vote = NULL;

	if (json_object_size(c->signatures) < (size_t)t->quorum)
		return false;
	vote = tendermint_encode(
	    t, step, &(struct tendermint_message){.height = c->height, .round = c->round, .id = fingerprint(c->block)});
	return signed_by_all(t->node, vote, c->signatures);
}
