/*
 * The messages as JSON, and their handlers. Each has a "type", a "signer" and a "signature". pending.h has the request.
 *
 * Decoding checks the form of a message. Its handler checks the proofs in it, unless it has no use for the message.
 */
#include "hotstuff_internal.h"

/* ---- QCs and blocks ------------------------------------------------------ */

const struct wire_member hotstuff_id_members[] = {
    {WIRE_NUMBER(struct hotstuff_id, height), .lenient = true},
    {WIRE_NUMBER(struct hotstuff_id, digest), .lenient = true},
    {},
};

/* Nothing else may be in these two: honest nodes pass them on, and a liar could make them too long for that. */
const struct wire_member hotstuff_qc_members[] = {
    {WIRE_WHOLE(struct hotstuff_qc, json)},
    {WIRE_NUMBER(struct hotstuff_qc, id.height), .as = "height"},
    {WIRE_NUMBER(struct hotstuff_qc, id.digest), .as = "digest"},
    {WIRE_OBJECT(struct hotstuff_qc, signatures), .as = "votes"},
    {WIRE_EXACTLY(3)},
    {},
};
const struct wire_member hotstuff_block_members[] = {
    {WIRE_NUMBER(struct hotstuff_block, id.height), .as = "height"},
    {WIRE_STRUCT(struct hotstuff_block, justify, hotstuff_qc_members)},
    {WIRE_ARRAY(struct hotstuff_block, cmd)},
    {WIRE_EXACTLY(3)},
    {},
};

bool
hotstuff_decode_block(const struct hotstuff *h, json_t *json, struct hotstuff_block *b)
{
	*b = (struct hotstuff_block){.json = json};
	if (!wire_decode(h->node, hotstuff_block_members, json, b))
		return false;
	b->id.digest = fingerprint(json);
	return b->id.height > b->justify.id.height;
}

/* ---- messages ------------------------------------------------------------ */

#define M struct hotstuff_message

static const struct wire_member proposal[] = {{WIRE_OBJECT(M, block)}, {}};
/* A further member would spoil the QC, which keeps the signature but not that member. */
static const struct wire_member vote[] = {
    {WIRE_INLINE(M, id, hotstuff_id_members)},
    {WIRE_EXACTLY(SIGNED_MEMBERS + 2)},
    {},
};
static const struct wire_member timeout[] = {{WIRE_NUMBER(M, wanted)}, {}};
static const struct wire_member new_view[] = {
    {WIRE_NUMBER(M, term)},
    {WIRE_STRUCT(M, qc, hotstuff_qc_members)},
    {},
};
static const struct wire_member stable[] = {{WIRE_STRUCT(M, qc, hotstuff_qc_members)}, {}};
static const struct wire_member status[] = {
    {WIRE_NUMBER(M, term), .lenient = true},
    {WIRE_NUMBER(M, executed)},
    {WIRE_STRUCT(M, leaf, hotstuff_id_members), .lenient = true},
    {},
};
static const struct wire_member blocks[] = {
    {WIRE_STRUCT(M, qc, hotstuff_qc_members), .lenient = true},
    {WIRE_ARRAY(M, blocks), .lenient = true},
    {WIRE_JSON(M, stable), .optional = true},
    {WIRE_JSON(M, snapshot), .optional = true},
    {},
};

static const struct type {
	struct wire_type wire;
	hotstuff_handler_fn *handle;
} types[] = {
    [MESSAGE_PROPOSAL] = {{"hotstuff_proposal", proposal}, hotstuff_on_proposal},
    [MESSAGE_VOTE] = {{"hotstuff_vote", vote}, hotstuff_on_vote},
    [MESSAGE_CHECKPOINT] = {{"hotstuff_checkpoint", vote}, hotstuff_on_checkpoint},
    [MESSAGE_STABLE] = {{"hotstuff_stable", stable}, hotstuff_on_stable},
    [MESSAGE_STATUS] = {{"hotstuff_status", status}, hotstuff_on_status},
    [MESSAGE_BLOCKS] = {{"hotstuff_blocks", blocks}, hotstuff_on_blocks},
    [MESSAGE_TIMEOUT] = {{"hotstuff_timeout", timeout}, hotstuff_on_timeout},
    [MESSAGE_NEW_VIEW] = {{"hotstuff_new_view", new_view}, hotstuff_on_new_view},
};

json_t *
hotstuff_encode_vote(const struct node *n, enum hotstuff_subject subject, struct hotstuff_id id)
{
	enum hotstuff_type type = subject == SUBJECT_BLOCK ? MESSAGE_VOTE : MESSAGE_CHECKPOINT;

	return wire_message(n, &types[type].wire, &(struct hotstuff_message){.id = id});
}

void
hotstuff_send(struct hotstuff *h, int to, enum hotstuff_type type, const struct hotstuff_message *m)
{
	signed_send(&h->records, to, node_sign(h->node, wire_message(h->node, &types[type].wire, m)));
}

/* Honest nodes pass on requests only. Any other message counts only from its signer, so nobody can replay it. */
static bool
is_from_signer(const struct hotstuff *h, const struct hotstuff_message *m)
{
	return m->signer != node_index(h->node) && node_verify(h->node, m->json) == m->signer;
}

void
hotstuff_receive(struct hotstuff *h, const struct message *m)
{
	struct hotstuff_message message = {.signer = node_sender(h->node, m), .json = m->body};
	const struct type *type;

	if (message.signer == -1)
		return;
	if (signed_has_type(m->body, h->pending.type))
		pending_on_request(&h->pending, m->body);
	else if (is_from_signer(h, &message) && (type = WIRE_READ(h->node, types, m->body, &message)) != NULL)
		type->handle(h, &message);
	hotstuff_advance(h);
}
