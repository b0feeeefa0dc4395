/*
 * The messages as JSON: how they are signed and sent, and how they are decoded and reach their handlers. Each has a
 * "type", a "signer" and a "signature", and these members:
 *
 *	hotstuff_request			lane, stamp, command
 *	hotstuff_proposal			block: {height, justify: QC, cmd: [request]}
 *	hotstuff_vote, hotstuff_checkpoint	height, digest
 *	hotstuff_timeout			wanted
 *	hotstuff_new_view			term, qc
 *	hotstuff_stable				qc
 *	hotstuff_status				term, executed, leaf: {height, digest}
 *	hotstuff_blocks				qc, blocks: [block]; perhaps stable: QC, and snapshot
 *
 * Decoding checks the form of a message. Its handler checks the proofs in it, unless it has no use for the message.
 */
#include "hotstuff_internal.h"
#include "ordinal.h"

/* A further member in a vote would spoil the QC, which keeps the signature but not that member. */
#define VOTE_MEMBERS  5
#define BLOCK_MEMBERS 3

/* ---- sending ------------------------------------------------------------- */

void
hotstuff_send(struct hotstuff *h, int peer, json_t *message)
{
	if (peer != node_index(h->node) && !h->records.loading)
		node_send(h->node, node_peer(h->node, peer), message);
	else
		json_decref(message);
}

void
hotstuff_broadcast(struct hotstuff *h, json_t *message)
{
	for (int peer = 0; peer < node_count(h->node); peer++)
		hotstuff_send(h, peer, json_incref(message));
	json_decref(message);
}

/* ---- encoding ------------------------------------------------------------ */

json_t *
hotstuff_encode_vote(enum hotstuff_subject subject, struct hotstuff_id id)
{
	return json_pack("{s:s, s:I, s:I}", "type", subject == SUBJECT_BLOCK ? "hotstuff_vote" : "hotstuff_checkpoint",
	    "height", (json_int_t)id.height, "digest", (json_int_t)id.digest);
}

json_t *
hotstuff_sign_proposal(const struct hotstuff *h, const struct hotstuff_block *b)
{
	return node_sign(h->node, json_pack("{s:s, s:O}", "type", "hotstuff_proposal", "block", b->json));
}

json_t *
hotstuff_sign_timeout(const struct hotstuff *h)
{
	json_int_t wanted = h->peers[node_index(h->node)].wanted;

	return node_sign(h->node, json_pack("{s:s, s:I}", "type", "hotstuff_timeout", "wanted", wanted));
}

json_t *
hotstuff_sign_new_view(const struct hotstuff *h)
{
	json_t *message = json_pack("{s:s, s:I, s:O}", "type", "hotstuff_new_view", "term",
	    (json_int_t)h->pacemaker.term, "qc", h->qc_high.json);

	return node_sign(h->node, message);
}

json_t *
hotstuff_sign_stable(const struct hotstuff *h, const struct hotstuff_qc *qc)
{
	return node_sign(h->node, json_pack("{s:s, s:O}", "type", "hotstuff_stable", "qc", qc->json));
}

json_t *
hotstuff_sign_status(const struct hotstuff *h)
{
	json_t *message = json_pack("{s:s, s:I, s:I, s:{s:I, s:I}}", "type", "hotstuff_status", "term",
	    (json_int_t)h->pacemaker.term, "executed", (json_int_t)h->b_exec.height, "leaf", "height",
	    (json_int_t)h->qc_high.id.height, "digest", (json_int_t)h->qc_high.id.digest);

	return node_sign(h->node, message);
}

json_t *
hotstuff_sign_blocks(const struct hotstuff *h, const struct hotstuff_qc *qc, json_t *blocks, bool with_snapshot)
{
	json_t *message = json_pack("{s:s, s:O, s:O}", "type", "hotstuff_blocks", "qc", qc->json, "blocks", blocks);

	if (with_snapshot) {
		assert(h->stable != NULL);
		json_object_set(message, "stable", h->stable_qc.json);
		json_object_set(message, "snapshot", h->stable);
	}
	return node_sign(h->node, message);
}

/* ---- decoding ------------------------------------------------------------ */

struct hotstuff_id
hotstuff_decode_id(const json_t *json)
{
	return (struct hotstuff_id){.height = ordinal(json, "height"), .digest = ordinal(json, "digest")};
}

bool
hotstuff_decode_block(json_t *json, struct hotstuff_block *b)
{
	*b = (struct hotstuff_block){
	    .id.height = ordinal(json, "height"),
	    .cmd = json_object_get(json, "cmd"),
	    .json = json,
	};
	if (!hotstuff_decode_qc(json_object_get(json, "justify"), &b->justify) || !json_is_array(b->cmd))
		return false;
	b->id.digest = fingerprint(json);
	return b->id.height > b->justify.id.height && json_object_size(json) == BLOCK_MEMBERS;
}

/* ---- receiving ----------------------------------------------------------- */

static void
receive_proposal(struct hotstuff *h, int signer, json_t *message)
{
	struct hotstuff_block b;

	if (hotstuff_decode_block(json_object_get(message, "block"), &b))
		hotstuff_on_proposal(h, signer, &b);
}

static void
receive_vote(struct hotstuff *h, int signer, json_t *message)
{
	enum hotstuff_subject subject = signed_has_type(message, "hotstuff_vote") ? SUBJECT_BLOCK : SUBJECT_SNAPSHOT;
	const struct hotstuff_vote vote = {
	    .id = hotstuff_decode_id(message), .signature = ordinal(message, "signature")};

	if (json_object_size(message) == VOTE_MEMBERS)
		hotstuff_on_vote(h, subject, signer, &vote);
}

static void
receive_timeout(struct hotstuff *h, int signer, json_t *message)
{
	int64_t wanted = ordinal(message, "wanted");

	if (wanted <= hotstuff_term_of(h, ORDINAL_MAX))
		hotstuff_on_timeout(h, signer, wanted);
}

static void
receive_new_view(struct hotstuff *h, int signer, json_t *message)
{
	struct hotstuff_qc qc;

	if (hotstuff_decode_qc(json_object_get(message, "qc"), &qc))
		hotstuff_on_new_view(h, signer, ordinal(message, "term"), &qc);
}

static void
receive_stable(struct hotstuff *h, int signer, json_t *message)
{
	struct hotstuff_qc qc;

	(void)signer;
	if (hotstuff_decode_qc(json_object_get(message, "qc"), &qc))
		hotstuff_on_stable(h, &qc);
}

static void
receive_status(struct hotstuff *h, int signer, json_t *message)
{
	const struct hotstuff_status status = {
	    .term = ordinal(message, "term"),
	    .executed = ordinal(message, "executed"),
	    .leaf = hotstuff_decode_id(json_object_get(message, "leaf")),
	};

	if (status.executed != -1)
		hotstuff_on_status(h, signer, &status);
}

/* Each part has its own proof, so it does not matter who has signed the whole. */
static void
receive_blocks(struct hotstuff *h, int signer, json_t *message)
{
	struct hotstuff_qc qc;

	(void)signer;
	(void)hotstuff_install(h, json_object_get(message, "stable"), json_object_get(message, "snapshot"));
	if (hotstuff_decode_qc(json_object_get(message, "qc"), &qc))
		hotstuff_on_blocks(h, &qc, json_object_get(message, "blocks"));
}

/* The most frequent types come first. */
static const struct {
	const char *type;
	void (*receive)(struct hotstuff *, int signer, json_t *message);
} receivers[] = {
    {"hotstuff_proposal", receive_proposal},
    {"hotstuff_vote", receive_vote},
    {"hotstuff_checkpoint", receive_vote},
    {"hotstuff_stable", receive_stable},
    {"hotstuff_status", receive_status},
    {"hotstuff_blocks", receive_blocks},
    {"hotstuff_timeout", receive_timeout},
    {"hotstuff_new_view", receive_new_view},
};

/* Honest nodes pass on requests only. Any other message counts only from its signer, so nobody can replay it. */
static void
dispatch(struct hotstuff *h, int sender, json_t *message)
{
	if (signed_has_type(message, "hotstuff_request")) {
		hotstuff_on_request(h, message);
		return;
	}
	if (sender == node_index(h->node) || node_verify(h->node, message) != sender)
		return;
	for (size_t i = 0; i < sizeof(receivers) / sizeof(receivers[0]); i++) {
		if (signed_has_type(message, receivers[i].type)) {
			receivers[i].receive(h, sender, message);
			return;
		}
	}
}

void
hotstuff_receive(struct hotstuff *h, const struct message *m)
{
	int sender = node_sender(h->node, m);

	if (sender == -1)
		return;
	dispatch(h, sender, m->body);
	hotstuff_advance(h);
}
