/*
 * Makes up for lost messages, which the paper leaves out. A node that waits in vain tells all others how far it is, and
 * each sends what it may lack. All of that comes with its proof, so one honest peer is enough to catch up.
 */
#include "pbft_internal.h"

/* It asks less often the longer nothing moves. */
void
pbft_status_tick(struct pbft *p)
{
	int64_t now = node_now_ms(p->node), stalled_ms = now - p->moved_ms;
	json_t *wanted, *m;

	if (p->pending_count == 0) {
		p->moved_ms = now;
		return;
	}
	if (stalled_ms < p->patience_ms / 4 ||
	    now - p->status_ms < (stalled_ms < PATIENCE_MAX_MS ? stalled_ms : PATIENCE_MAX_MS) / 3)
		return;
	p->status_ms = now;
	wanted = json_object();
	for (int i = 0; i < node_count(p->node); i++)
		if (p->peers[i].wanted > p->view)
			json_object_set_new(wanted, node_peer(p->node, i), json_integer(p->peers[i].wanted));
	m = json_pack("{s:s, s:I, s:o, s:I, s:I}", "type", "pbft_status", "view", (json_int_t)p->view, "wanted", wanted,
	    "stable", (json_int_t)p->stable, "executed", (json_int_t)p->executed);
	pbft_send(p, PBFT_OTHERS, node_sign(p->node, m));
}

/* Sends what is final: the stable checkpoint, and the committed slots after it. */
static void
send_missed(struct pbft *p, int peer, int64_t stable, int64_t executed)
{
	json_auto_t *committed = json_array();
	json_t *m;

	for (int64_t slot = p->stable + 1; slot <= p->stable + p->window; slot++)
		if (slot > executed && pbft_slot(p, slot)->committed != NULL)
			json_array_append(committed, pbft_slot(p, slot)->committed);
	if (stable >= p->stable && json_array_size(committed) == 0)
		return;
	m = json_pack("{s:s, s:O*, s:O*, s:O}", "type", "pbft_missed", "checkpoint",
	    stable < p->stable ? p->checkpoint : NULL, "state", executed < p->stable ? p->state : NULL, "committed",
	    committed);
	pbft_send(p, peer, node_sign(p->node, m));
}

/* Sends again what this node has said about a slot that is still open. */
static void
send_again(struct pbft *p, int peer, int64_t slot)
{
	const struct pbft_slot *s = pbft_slot(p, slot);
	const struct pbft_vote *its = &s->votes[peer][VOTE_PREPARE];

	if (s->batch == NULL || s->committed != NULL)
		return;
	if (pbft_leads(p) && slot > p->carried && (its->digest == 0 || its->view != p->view))
		pbft_send_pre_prepare(p, peer, slot);
	pbft_vote_again(p, peer, VOTE_PREPARE, slot);
	pbft_vote_again(p, peer, VOTE_COMMIT, slot);
}

void
pbft_on_status(struct pbft *p, int signer, json_t *m)
{
	int64_t view = ordinal(m, "view"), stable = ordinal(m, "stable"), executed = ordinal(m, "executed");
	json_t *wanted = json_object_get(m, "wanted");
	bool votes = view == p->view && ordinal(wanted, node_peer(p->node, signer)) <= view;

	if (view < 0 || node_now_ms(p->node) < p->peers[signer].help_ms)
		return;
	p->peers[signer].help_ms = node_now_ms(p->node) + PATIENCE_TICK_MS;
	if (view < p->view)
		pbft_send(p, signer, json_incref(p->new_view));
	if (p->wanted > p->view && p->wanted > view && p->wanted > ordinal(wanted, node_id(p->node)))
		pbft_send(p, signer, json_incref(p->peers[node_index(p->node)].view_change));
	send_missed(p, signer, stable, executed);
	for (int64_t slot = p->stable + 1; slot <= p->stable + p->window; slot++) {
		if (slot > stable)
			pbft_vote_again(p, signer, VOTE_CHECKPOINT, slot);
		if (slot > executed && votes)
			send_again(p, signer, slot);
	}
}

void
pbft_on_missed(struct pbft *p, int signer, json_t *m)
{
	json_t *checkpoint = json_object_get(m, "checkpoint"), *certificate;
	size_t i;

	(void)signer;
	if (ordinal(checkpoint, "slot") > p->stable && pbft_is_certificate(p, VOTE_CHECKPOINT, checkpoint))
		pbft_stabilize(p, checkpoint, json_object_get(m, "state"));
	json_array_foreach (json_object_get(m, "committed"), i, certificate)
		if (ordinal(certificate, "slot") > p->executed && pbft_is_certificate(p, VOTE_COMMIT, certificate))
			pbft_committed(p, certificate);
}
