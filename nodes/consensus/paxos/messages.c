/*
 * The messages as JSON, and their handlers. Each has a "type", the sender's "ballot" and "applied", the members of its
 * type, without --data-dir the sender's incarnation as "life", and its "quorums" unless they are majorities.
 */
#include "paxos_internal.h"

const struct wire_member paxos_pvalue_members[] = {
    {WIRE_NUMBER(struct paxos_pvalue, slot), .min = 1},
    {WIRE_NUMBER(struct paxos_pvalue, ballot), .min = 1},
    {WIRE_JSON(struct paxos_pvalue, value)},
    {},
};

#define M struct paxos_message

static const struct wire_member sender[] = {
    {WIRE_NUMBER(M, ballot)},
    {WIRE_NUMBER(M, applied)},
    {},
};
static const struct wire_member request[] = {{WIRE_JSON(M, request)}, {}};
static const struct wire_member proposal[] = {
    {WIRE_NUMBER(M, slot), .min = 1},
    {WIRE_JSON(M, value)},
    {},
};
static const struct wire_member accepted[] = {{WIRE_NUMBER(M, slot)}, {}};
static const struct wire_member missed[] = {
    {WIRE_ARRAY(M, values), .optional = true},
    {WIRE_JSON(M, state), .optional = true},
    {},
};
static const struct wire_member promise[] = {
    {WIRE_ALSO(missed)},
    {WIRE_ARRAY(M, accepted)},
    {},
};

static const struct type {
	struct wire_type wire;
	paxos_handler_fn *handle;
	bool is_from_leader; /* nobody else may send it */
} types[] = {
    [PAXOS_ACCEPT] = {{"paxos_accept", proposal}, paxos_on_accept, .is_from_leader = true},
    [PAXOS_ACCEPTED] = {{"paxos_accepted", accepted}, .handle = paxos_on_accepted},
    [PAXOS_REQUEST] = {{"paxos_request", request}, .handle = paxos_on_request},
    [PAXOS_CHOSEN] = {{"paxos_chosen", NULL}, paxos_on_chosen, .is_from_leader = true},
    [PAXOS_PREPARE] = {{"paxos_prepare", NULL}, paxos_on_prepare, .is_from_leader = true},
    [PAXOS_PROMISE] = {{"paxos_promise", promise}, .handle = paxos_on_promise},
    [PAXOS_FETCH] = {{"paxos_fetch", NULL}, .handle = paxos_on_fetch},
    [PAXOS_MISSED] = {{"paxos_missed", missed}, paxos_on_missed, .is_from_leader = true},
    [PAXOS_PREEMPTED] = {{"paxos_preempted", NULL}, .handle = NULL}, /* its ballot says it all */
};

void
paxos_send(struct paxos *p, int peer, enum paxos_type type, const struct paxos_message *message)
{
	const struct paxos_message self = {.ballot = p->ballot, .applied = p->applied};
	json_t *body = wire_message(p->node, &(struct wire_type){types[type].wire.name, sender}, &self);

	assert(peer != node_index(p->node));
	wire_add(p->node, body, types[type].wire.members, message);
	incarnations_add(&p->incarnations, body);
	paxos_add_quorums(p, body);
	node_send(p->node, node_peer(p->node, peer), body);
}

/* Only the owner of a ballot may speak as its leader. Ballot 0 has had no phase 1, and so has no leader. */
static bool
is_leader(const struct paxos *p, const struct paxos_message *m)
{
	return m->ballot > 0 && m->peer == paxos_leader(p);
}

/* A quorum that counted such a peer might not meet those that the peer counts. */
static bool
has_other_quorums(struct paxos *p, const struct message *m)
{
	struct paxos_quorums named;

	if (paxos_has_same_quorums(p, m->body, &named))
		return false;
	if (!p->has_warned)
		node_log(p->node, LOG_LEVEL_WARN, "ignores %s, whose quorums are %d,%d: give all nodes the same",
		    m->src, named.phase1, named.phase2);
	p->has_warned = true;
	return true;
}

void
paxos_receive(struct paxos *p, const struct message *m)
{
	struct paxos_message message = {.peer = node_sender(p->node, m)};
	const struct type *type;

	if (message.peer == -1 || !incarnations_admits(&p->incarnations, message.peer, m))
		return;
	if (!wire_decode(p->node, sender, m->body, &message) || has_other_quorums(p, m) ||
	    !paxos_compare_ballots(p, &message))
		return;
	type = WIRE_READ(p->node, types, m->body, &message);
	if (type != NULL && type->handle != NULL && (!type->is_from_leader || is_leader(p, &message)))
		type->handle(p, &message);
}
