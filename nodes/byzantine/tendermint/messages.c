/*
 * The messages as JSON, and their handlers. Each has a "type", a "signer" and a "signature". pending.h has the request.
 * Decoding checks the form of a message, and its handler checks the proofs in it.
 */
#include "tendermint_internal.h"

#define C struct tendermint_certificate
#define M struct tendermint_message

const struct wire_member tendermint_certificate_members[] = {
    {WIRE_WHOLE(C, json)},
    {WIRE_NUMBER(C, height)},
    {WIRE_NUMBER(C, round), .max = TENDERMINT_ROUND_MAX},
    {WIRE_OBJECT(C, block)},
    {WIRE_OBJECT(C, signatures)},
    {WIRE_EXACTLY(4)},
    {},
};

static const struct wire_member in_round[] = {
    {WIRE_NUMBER(M, height)},
    {WIRE_NUMBER(M, round), .max = TENDERMINT_ROUND_MAX},
    {},
};
static const struct wire_member proposal[] = {
    {WIRE_ALSO(in_round)},
    {WIRE_OBJECT(M, block), .optional = true},
    {WIRE_STRUCT(M, polka, tendermint_certificate_members), .optional = true},
    {},
};
/* A further member would spoil a certificate, which keeps the signature but not that member. */
static const struct wire_member vote[] = {
    {WIRE_ALSO(in_round)}, {WIRE_NUMBER(M, id)}, {WIRE_EXACTLY(SIGNED_MEMBERS + 3)}, {}};
static const struct wire_member status[] = {{WIRE_ALSO(in_round)}, {WIRE_NUMBER(M, valid_round), .optional = true}, {}};
static const struct wire_member polka[] = {{WIRE_STRUCT(M, polka, tendermint_certificate_members)}, {}};
static const struct wire_member decisions[] = {
    {WIRE_ARRAY(M, decisions)}, {WIRE_JSON(M, snapshot), .optional = true}, {}};

static const struct type {
	struct wire_type wire;
	tendermint_handler_fn *handle;
} types[] = {
    [PROPOSAL] = {{"proposal", proposal}, tendermint_keep},
    [PREVOTE] = {{"prevote", vote}, tendermint_keep},
    [PRECOMMIT] = {{"precommit", vote}, tendermint_keep},
    [STATUS] = {{"status", status}, tendermint_on_status},
    [POLKA] = {{"polka", polka}, tendermint_on_polka},
    [DECISIONS] = {{"decisions", decisions}, tendermint_on_decisions},
};

json_t *
tendermint_encode(const struct tendermint *t, enum tendermint_type type, const struct tendermint_message *m)
{
	return wire_message(t->node, &types[type].wire, m);
}

static void
handle(struct tendermint *t, int signer, json_t *json)
{
	struct tendermint_message m = {.signer = signer, .json = json};
	const struct type *type = WIRE_READ(t->node, types, json, &m);

	if (type == NULL)
		return;
	m.type = (enum tendermint_type)(type - types);
	type->handle(t, &m);
}

void
tendermint_send(struct tendermint *t, int to, enum tendermint_type type, const struct tendermint_message *m)
{
	json_t *json = node_sign(t->node, tendermint_encode(t, type, m));

	if (type < STEPS)
		handle(t, node_index(t->node), json);
	signed_send(&t->records, to, json);
}

/* Honest nodes pass on requests only. Any other message counts only from its signer. */
void
tendermint_receive(struct tendermint *t, const struct message *m)
{
	int from = node_sender(t->node, m);

	if (from == -1)
		return;
	if (signed_has_type(m->body, t->pending.type))
		pending_on_request(&t->pending, m->body);
	else if (node_verify(t->node, m->body) == from && signed_has_type(m->body, m->type))
		handle(t, from, m->body);
	tendermint_advance(t);
}
