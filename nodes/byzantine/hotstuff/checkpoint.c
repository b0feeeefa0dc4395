/*
 * Checkpoints, which the paper leaves out. They are PBFT's, but with a linear number of messages. Every few heights the
 * nodes vote on the digest of their state, and the leader of that block sends all the QC. The checkpoint is stable
 * then, and the blocks before it are forgotten. A node that lags may take the snapshot from anybody, since the QC says
 * whether it is the right one.
 *
 * Nothing is repeated here: the next checkpoint makes up for a lost one.
 */
#include "hotstuff_internal.h"

/* ---- voting -------------------------------------------------------------- */

/* Heights may be skipped, so a checkpoint is the first block in each interval. */
void
hotstuff_take_checkpoint(struct hotstuff *h, const struct hotstuff_block *b)
{
	struct hotstuff_snapshot *s = &h->latest;

	if (b->id.height / h->interval == b->justify.id.height / h->interval)
		return;
	json_decref(s->json);
	s->json = json_pack("{s:O, s:o}", "block", b->json, "state", sessions_snapshot(&h->sessions));
	s->id = (struct hotstuff_id){.height = b->id.height, .digest = fingerprint(s->json)};
	hotstuff_check_snapshot(h, s->id);
	hotstuff_cast_vote(h, SUBJECT_SNAPSHOT, s->id, hotstuff_leader_at(h, b->id.height));
}

/* The QC may come before this node has executed the block. */
void
hotstuff_on_stable(struct hotstuff *h, const struct hotstuff_message *m)
{
	if (m->qc.id.height > h->latest_qc.id.height && hotstuff_qc_is_valid(h, SUBJECT_SNAPSHOT, &m->qc))
		hotstuff_qc_set(&h->latest_qc, &m->qc);
}

/* ---- the stable checkpoint ----------------------------------------------- */

static void
make_stable(struct hotstuff *h, const struct hotstuff_qc *qc, json_t *snapshot, const struct hotstuff_block *root)
{
	hotstuff_qc_set(&h->stable_qc, qc);
	json_decref(h->stable);
	h->stable = json_incref(snapshot);
	hotstuff_set_root(h, root);
	json_decref(h->latest.json);
	h->latest = (struct hotstuff_snapshot){};
}

void
hotstuff_stabilize(struct hotstuff *h)
{
	struct hotstuff_block root;
	struct hotstuff_qc qc;

	if (h->latest.json == NULL)
		return;
	if (hotstuff_certify(h, SUBJECT_SNAPSHOT, h->latest.id, &qc)) {
		hotstuff_send(h, SIGNED_TO_ALL, MESSAGE_STABLE, &(struct hotstuff_message){.qc = qc});
		hotstuff_qc_set(&h->latest_qc, &qc);
		json_decref(qc.json);
	}
	if (hotstuff_is_same(h->latest_qc.id, h->latest.id) &&
	    hotstuff_decode_block(h, json_object_get(h->latest.json, "block"), &root))
		make_stable(h, &h->latest_qc, h->latest.json, &root);
}

bool
hotstuff_install(struct hotstuff *h, json_t *qc_json, json_t *snapshot)
{
	struct hotstuff_block root;
	struct hotstuff_qc qc;

	if (!wire_decode(h->node, hotstuff_qc_members, qc_json, &qc))
		return false;
	if (!hotstuff_decode_block(h, json_object_get(snapshot, "block"), &root) || root.id.height <= h->b_exec.height)
		return false;
	if (!hotstuff_qc_is_valid(h, SUBJECT_SNAPSHOT, &qc) || fingerprint(snapshot) != qc.id.digest)
		return false;
	if (!sessions_restore(&h->sessions, json_object_get(snapshot, "state")))
		return false;
	h->b_exec = root.id;
	make_stable(h, &qc, snapshot, &root);
	hotstuff_store_snapshot(h);
	hotstuff_forget_done(h);
	return true;
}
