/*
 * Makes up for lost messages, which the paper leaves out. A node that waits in vain tells all others how far it is, and
 * each sends what it may lack. All of that comes with its proof, so one honest peer is enough to catch up.
 */
#include <sys/param.h>

#include "ordinal.h"
#include "pbft_internal.h"

/* ---- asking -------------------------------------------------------------- */

static void
send_status(struct pbft *p)
{
	json_auto_t *wanted = json_object();
	const struct pbft_message m = {.view = p->view, .wanted = wanted, .stable = p->stable, .executed = p->executed};

	for (int i = 0; i < node_count(p->node); i++)
		if (p->peers[i].view_change.view > p->view)
			json_object_set_new(wanted, node_peer(p->node, i), json_integer(p->peers[i].view_change.view));
	pbft_send(p, SIGNED_TO_ALL, MESSAGE_STATUS, &m);
}

/* A node asks less often the longer nothing moves. */
void
pbft_status_tick(struct pbft *p)
{
	int64_t now = node_now_ms(p->node);
	int64_t stalled_ms = now - p->moved_ms;
	int64_t pause_ms = MIN(stalled_ms, LEADER_TIMEOUT_MAX_MS) / 3;

	if (p->pending.count == 0) {
		p->moved_ms = now;
		return;
	}
	if (stalled_ms < p->timeout_ms / 4 || now - p->status_ms < pause_ms)
		return;
	p->status_ms = now;
	send_status(p);
}

/* Each part has its own proof, so it does not matter who has signed the whole. */
void
pbft_on_missed(struct pbft *p, const struct pbft_message *m)
{
	struct pbft_certificate checkpoint, commits;

	if (pbft_decode_certificate(p, m->checkpoint, VOTE_CHECKPOINT, &checkpoint) && checkpoint.slot > p->stable &&
	    pbft_certificate_is_valid(p, &checkpoint))
		pbft_catch_up(p, &checkpoint, m->state);
	for (size_t i = 0; i < json_array_size(m->committed); i++) {
		if (!pbft_decode_certificate(p, json_array_get(m->committed, i), VOTE_COMMIT, &commits))
			continue;
		if (commits.slot > p->executed && pbft_certificate_is_valid(p, &commits))
			pbft_committed(p, &commits);
	}
}

/* ---- helping ------------------------------------------------------------- */

/* Sends the NEW-VIEW and this node's VIEW-CHANGE, if the peer has not seen them. */
static void
resend_views(struct pbft *p, int peer, const struct pbft_message *status)
{
	const struct pbft_view_change *own = &p->peers[node_index(p->node)].view_change;

	if (status->view < p->view)
		signed_send(&p->records, peer, json_incref(p->new_view.json));
	if (!pbft_has_left(p))
		return;
	assert(own->view == p->wanted);
	if (own->view > status->view && own->view > ordinal(status->wanted, node_id(p->node)))
		signed_send(&p->records, peer, json_incref(own->json));
}

/* Sends what is final: the stable checkpoint, and the committed slots after it. */
static void
send_missed(struct pbft *p, int peer, const struct pbft_message *status)
{
	json_auto_t *committed = json_array();
	struct pbft_message m = {.committed = committed};

	if (status->stable < p->stable)
		m.checkpoint = p->stable > 0 ? p->checkpoint.json : json_null();
	if (status->executed < p->stable)
		m.state = p->state;
	for (int64_t slot = MAX(p->stable, status->executed) + 1; pbft_in_window(p, slot); slot++)
		if (pbft_slot(p, slot)->committed.json != NULL)
			json_array_append(committed, pbft_slot(p, slot)->committed.json);
	if (m.checkpoint != NULL || json_array_size(committed) > 0)
		pbft_send(p, peer, MESSAGE_MISSED, &m);
}

/* Sends this node's vote again, unless it has cast none, or its view is over. */
static void
resend_vote(struct pbft *p, int peer, enum pbft_phase phase, int64_t slot)
{
	const struct pbft_vote *own = pbft_own_vote(p, phase, slot);

	if (own->digest != 0 && (phase == VOTE_CHECKPOINT || own->view == p->view))
		signed_send(&p->records, peer, node_sign(p->node, pbft_encode_vote(p, own)));
}

/* Sends again what this node has said about a slot that is still open. */
static void
resend_agreement(struct pbft *p, int peer, int64_t slot)
{
	const struct pbft_slot *s = pbft_slot(p, slot);
	const struct pbft_message pre_prepare = {.view = p->view, .slot = slot, .batch = s->batch};
	const struct pbft_vote *its_prepare = &s->votes[VOTE_PREPARE][peer];
	bool has_batch = its_prepare->digest != 0 && its_prepare->view == p->view;

	if (s->batch == NULL || s->committed.json != NULL)
		return;
	if (pbft_leads(p) && slot > p->carried && !has_batch)
		pbft_send(p, peer, MESSAGE_PRE_PREPARE, &pre_prepare);
	resend_vote(p, peer, VOTE_PREPARE, slot);
	resend_vote(p, peer, VOTE_COMMIT, slot);
}

/* A peer is helped once a tick at most, so that a liar cannot keep this node busy. */
void
pbft_on_status(struct pbft *p, const struct pbft_message *status)
{
	int64_t now = node_now_ms(p->node);
	int peer = status->signer;
	int64_t peer_wants = ordinal(status->wanted, node_peer(p->node, peer));
	bool votes_in_this_view = status->view == p->view && peer_wants <= status->view;

	if (now < p->peers[peer].help_ms)
		return;
	p->peers[peer].help_ms = now + LEADER_TIMEOUT_TICK_MS;
	resend_views(p, peer, status);
	send_missed(p, peer, status);
	for (int64_t slot = p->stable + 1; pbft_in_window(p, slot); slot++) {
		if (slot > status->stable)
			resend_vote(p, peer, VOTE_CHECKPOINT, slot);
		if (slot > status->executed && votes_in_this_view)
			resend_agreement(p, peer, slot);
	}
}
