/*
 * The messages as JSON, and their handlers. Each has a "type", a "signer" and a "signature". pending.h has the request.
 *
 * Decoding checks the form of a message. Its handler checks the proofs in it, unless it has no use for the message.
 *
 * Messages that are passed on must have no further members. In a vote one would spoil the certificate, which keeps the
 * signature but not that member. In the others a liar could make the message too long to pass on.
 */
#include "pbft_internal.h"

#define M struct pbft_message

static const struct wire_member pre_prepare[] = {
    {WIRE_NUMBER(M, view)},
    {WIRE_NUMBER(M, slot)},
    {WIRE_ARRAY(M, batch)},
    {},
};
static const struct wire_member vote[] = {
    {WIRE_NUMBER(M, view)},
    {WIRE_NUMBER(M, slot)},
    {WIRE_NUMBER(M, digest), .lenient = true},
    {WIRE_EXACTLY(SIGNED_MEMBERS + 3)},
    {},
};
static const struct wire_member reply[] = {
    {WIRE_NUMBER(M, id.session), .as = "lane"},
    {WIRE_NUMBER(M, id.sequence), .as = "stamp"},
    {WIRE_OBJECT(M, result)},
    {},
};
static const struct wire_member view_change[] = {
    {WIRE_NUMBER(M, view)},
    {WIRE_JSON(M, checkpoint)},
    {WIRE_ARRAY(M, prepared)},
    {WIRE_EXACTLY(SIGNED_MEMBERS + 3)},
    {},
};
static const struct wire_member new_view[] = {
    {WIRE_NUMBER(M, view)},
    {WIRE_ARRAY(M, changes)},
    {WIRE_EXACTLY(SIGNED_MEMBERS + 2)},
    {},
};
static const struct wire_member status[] = {
    {WIRE_NUMBER(M, view)},
    {WIRE_OBJECT(M, wanted), .lenient = true},
    {WIRE_NUMBER(M, stable), .lenient = true},
    {WIRE_NUMBER(M, executed), .lenient = true},
    {},
};
static const struct wire_member missed[] = {
    {WIRE_JSON(M, checkpoint), .optional = true},
    {WIRE_JSON(M, state), .optional = true},
    {WIRE_ARRAY(M, committed), .lenient = true},
    {},
};

static const struct type {
	struct wire_type wire;
	pbft_handler_fn *handle;
} types[] = {
    [MESSAGE_PREPARE] = {{"pbft_prepare", vote}, pbft_on_prepare},
    [MESSAGE_COMMIT] = {{"pbft_commit", vote}, pbft_on_commit},
    [MESSAGE_PRE_PREPARE] = {{"pbft_pre_prepare", pre_prepare}, pbft_on_pre_prepare},
    [MESSAGE_REPLY] = {{"pbft_reply", reply}, pbft_on_reply},
    [MESSAGE_CHECKPOINT] = {{"pbft_checkpoint", vote}, pbft_on_checkpoint},
    [MESSAGE_STATUS] = {{"pbft_status", status}, pbft_on_status},
    [MESSAGE_MISSED] = {{"pbft_missed", missed}, pbft_on_missed},
    [MESSAGE_VIEW_CHANGE] = {{"pbft_view_change", view_change}, pbft_on_view_change},
    [MESSAGE_NEW_VIEW] = {{"pbft_new_view", new_view}, pbft_on_new_view},
};

json_t *
pbft_encode(const struct pbft *p, enum pbft_type type, const struct pbft_message *m)
{
	return wire_message(p->node, &types[type].wire, m);
}

void
pbft_send(struct pbft *p, int to, enum pbft_type type, const struct pbft_message *m)
{
	signed_send(&p->records, to, node_sign(p->node, pbft_encode(p, type, m)));
}

bool
pbft_decode(const struct pbft *p, enum pbft_type type, json_t *json, struct pbft_message *m)
{
	*m = (struct pbft_message){.signer = node_verify(p->node, json), .json = json};
	return m->signer != -1 && signed_has_type(json, types[type].wire.name) &&
	       wire_decode(p->node, types[type].wire.members, json, m);
}

void
pbft_receive(struct pbft *p, const struct message *m)
{
	struct pbft_message message = {.signer = node_verify(p->node, m->body), .json = m->body};
	const struct type *type;

	if (node_sender(p->node, m) == -1)
		return;
	if (message.signer == -1) {
		node_log(p->node, LOG_LEVEL_DEBUG, "dropped a forged %s from %s", m->type, m->src);
		return;
	}
	if (signed_has_type(m->body, p->pending.type))
		pending_on_request(&p->pending, m->body);
	else if ((type = WIRE_READ(p->node, types, m->body, &message)) != NULL)
		type->handle(p, &message);
	pbft_advance(p);
}
