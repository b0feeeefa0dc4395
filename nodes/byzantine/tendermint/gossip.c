/*
 * The paper assumes gossip: what one honest node has received, all receive in the end. Here that costs nothing while
 * all goes well. A node that waits in vain tells the others how far it is, and each sends what it may lack. Polkas and
 * decisions come with their proof, so one honest peer is enough.
 */
#include <sys/param.h>

#include "tendermint_internal.h"

constexpr int STALL_MS = 250;       /* a request that waits longer makes the node ask */
constexpr int STATUS_MAX_MS = 1000; /* between two questions, however long nothing moves */
constexpr int HELP_MS = 50;         /* between two answers to one peer, however often a liar asks */

/*
 * A growing height is no reason to keep quiet: a liar could hand a lagging node one old decision after another. The
 * node also makes sure that all have the request which it waits for: its sender may have died, or may lie.
 */
void
tendermint_gossip_tick(struct tendermint *t)
{
	const struct tendermint_message status = {
	    .height = t->at.height, .round = t->at.round, .valid_round = t->valid.round};
	int64_t now = node_now_ms(t->node), waited_ms;

	pending_resend(&t->pending, STATUS_MAX_MS);
	waited_ms = t->pending.count > 0 ? now - t->pending.requests[0].came_ms : 0;
	if (waited_ms < STALL_MS || now - t->status_ms < MIN(MAX(waited_ms / 4, STALL_MS), STATUS_MAX_MS))
		return;
	t->status_ms = now;
	tendermint_send(t, SIGNED_TO_ALL, STATUS, &status);
	pending_relay_oldest(&t->pending);
}

/* ---- helping ----------------------------------------------------------------------- */

static void
send_decisions(struct tendermint *t, int peer, int64_t from)
{
	int64_t first = t->at.height - (int64_t)json_array_size(t->decisions);
	json_auto_t *decisions = json_array();

	for (int64_t height = MAX(from, first); height < t->at.height; height++)
		json_array_append(decisions, json_array_get(t->decisions, (size_t)(height - first)));
	tendermint_send(t, peer, DECISIONS,
	    &(struct tendermint_message){.decisions = decisions, .snapshot = from < first ? t->snapshot : NULL});
}

static void
repeat_round(struct tendermint *t, int peer)
{
	json_t *proposal = t->peers[node_index(t->node)].now[PROPOSAL].json;

	if (proposal != NULL)
		signed_send(&t->records, peer, json_incref(proposal));
	tendermint_send_vote(t, PREVOTE, peer);
	tendermint_send_vote(t, PRECOMMIT, peer);
}

void
tendermint_on_status(struct tendermint *t, const struct tendermint_message *status)
{
	struct tendermint_peer *peer = &t->peers[status->signer];

	if (status->height > t->at.height || node_now_ms(t->node) - peer->helped_ms < HELP_MS)
		return;
	peer->helped_ms = node_now_ms(t->node);
	if (status->height < t->at.height)
		send_decisions(t, status->signer, status->height);
	else if (status->valid_round < t->valid.round)
		tendermint_send(t, status->signer, POLKA, &(struct tendermint_message){.polka = t->valid});
	if (status->height < t->at.height || status->round <= t->at.round)
		repeat_round(t, status->signer);
}

/* ---- being helped -------------------------------------------------------------------- */

/* A valid value only decides what this node proposes in later rounds. So it is safe to take one at any step. */
void
tendermint_on_polka(struct tendermint *t, const struct tendermint_message *m)
{
	const struct tendermint_certificate *polka = &m->polka;

	if (polka->height == t->at.height && polka->round > t->valid.round && polka->round <= t->at.round &&
	    !t->forgets_locks && tendermint_is_certified(t, PREVOTE, polka))
		tendermint_set_valid(t, polka);
}

void
tendermint_on_decisions(struct tendermint *t, const struct tendermint_message *m)
{
	for (size_t i = 0; i < json_array_size(m->decisions) && i < (size_t)t->interval; i++)
		(void)tendermint_adopt(t, json_array_get(m->decisions, i), i == 0 ? m->snapshot : NULL);
}
