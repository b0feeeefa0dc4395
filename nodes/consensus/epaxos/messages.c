/*
 * The messages as JSON, and their handlers. forms.c has the members of an id, a value and a report. Without --data-dir
 * a message also has the incarnations of its sender, "life", and of its receiver, "to_life", if the sender has met one.
 */
#include <sys/param.h>

#include "epaxos_internal.h"

constexpr int ROUND_TRIP_MAX_MS = 2000; /* a longer one counts as this: its peer may just have stood still */

#define M struct epaxos_message

/* An answer's "asked_ms" is its request's "sent_ms", which measures the round trip. */
static const struct wire_member request[] = {{WIRE_NUMBER(M, sent_ms), .lenient = true}, {}};
static const struct wire_member answer[] = {{WIRE_NUMBER(M, sent_ms), .as = "asked_ms", .lenient = true}, {}};

static const struct wire_member proposal[] = {
    {WIRE_ALSO(epaxos_value_members)},
    {WIRE_NUMBER(M, ballot)},
    {WIRE_ALSO(request)},
    {},
};
static const struct wire_member pre_accept_ok[] = {
    {WIRE_ALSO(epaxos_id_members)},
    {WIRE_NUMBER(M, ballot)},
    {WIRE_CUSTOM(M, value.deps, &epaxos_vector_codec), .as = "deps"},
    {WIRE_ALSO(answer)},
    {},
};
static const struct wire_member accept_ok[] = {
    {WIRE_ALSO(epaxos_id_members)},
    {WIRE_NUMBER(M, ballot)},
    {WIRE_ALSO(answer)},
    {},
};
static const struct wire_member prepare[] = {
    {WIRE_ALSO(epaxos_id_members)},
    {WIRE_NUMBER(M, ballot), .min = 1},
    {WIRE_ALSO(request)},
    {},
};
static const struct wire_member prepare_ok[] = {{WIRE_ALSO(epaxos_report_members)}, {WIRE_ALSO(answer)}, {}};
static const struct wire_member fetch[] = {
    {WIRE_CUSTOM(M, committed, &epaxos_vector_codec)},
    {WIRE_ALSO(request)},
    {},
};
static const struct wire_member missed[] = {
    {WIRE_ARRAY(M, commits), .lenient = true},
    {WIRE_OBJECT(M, snapshot), .lenient = true},
    {WIRE_ALSO(answer)},
    {},
};

/* Only the replica that a ballot belongs to may speak as its leader. */
static bool
is_leader(const struct epaxos *e, const struct epaxos_message *m)
{
	if (m->ballot == 0)
		return m->peer == m->id.replica;
	return m->ballot >= e->count && m->peer == m->ballot % e->count;
}

/* Only the owner runs phase 1, and only for a command. */
static bool
is_new_command(const struct epaxos *e, const struct epaxos_message *m)
{
	return m->ballot == 0 && is_leader(e, m) && m->value.command.json != NULL;
}

/* A replica that has committed an instance sends the commit instead of a report. */
static bool
is_open(const struct epaxos *, const struct epaxos_message *m)
{
	return m->status < EPAXOS_COMMITTED && m->accepted_ballot <= m->ballot;
}

static const struct type {
	struct wire_type wire;
	epaxos_handler_fn *handle;
	bool (*is_valid)(const struct epaxos *, const struct epaxos_message *); /* NULL: its form is enough */
} types[] = {
    [EPAXOS_PRE_ACCEPT] = {{"epaxos_pre_accept", proposal}, epaxos_on_pre_accept, is_new_command},
    [EPAXOS_PRE_ACCEPT_OK] = {{"epaxos_pre_accept_ok", pre_accept_ok}, epaxos_on_pre_accept_ok, NULL},
    [EPAXOS_COMMIT] = {{"epaxos_commit", epaxos_value_members}, epaxos_on_commit, NULL},
    [EPAXOS_ACCEPT] = {{"epaxos_accept", proposal}, epaxos_on_accept, is_leader},
    [EPAXOS_ACCEPT_OK] = {{"epaxos_accept_ok", accept_ok}, epaxos_on_accept_ok, NULL},
    [EPAXOS_PREPARE] = {{"epaxos_prepare", prepare}, epaxos_on_prepare, is_leader},
    [EPAXOS_PREPARE_OK] = {{"epaxos_prepare_ok", prepare_ok}, epaxos_on_prepare_ok, is_open},
    [EPAXOS_FETCH] = {{"epaxos_fetch", fetch}, epaxos_on_fetch, NULL},
    [EPAXOS_MISSED] = {{"epaxos_missed", missed}, epaxos_on_missed, NULL},
};

/* ---- sending ------------------------------------------------------------- */

void
epaxos_send(struct epaxos *e, int peer, enum epaxos_type type, const struct epaxos_message *m)
{
	json_t *body = wire_encode(e->node, types[type].wire.members, m);

	assert(peer != e->self);
	json_object_set_new(body, "type", json_string(types[type].wire.name));
	incarnations_add(&e->incarnations, body);
	if (e->incarnations.own != 0)
		json_object_set_new(body, "to_life", json_integer(e->incarnations.known[peer]));
	node_send(e->node, node_peer(e->node, peer), body);
}

/* ---- receiving ----------------------------------------------------------- */

/* A node without a disk numbers its instances from 1 again. It must not take an earlier process's answers for its own.
 */
static bool
is_for_this_incarnation(const struct epaxos *e, json_t *body)
{
	int64_t life = ordinal(body, "to_life");

	return life <= 0 || e->incarnations.own == 0 || life == e->incarnations.own;
}

void
epaxos_receive(struct epaxos *e, const struct message *m)
{
	struct epaxos_message decoded = {.peer = node_sender(e->node, m)};
	const struct type *type;
	int64_t asked_ms = ordinal(m->body, "asked_ms");

	if (decoded.peer == -1)
		return;
	if (!incarnations_admits(&e->incarnations, decoded.peer, m) || !is_for_this_incarnation(e, m->body))
		return;
	e->last_heard = decoded.peer;
	if (asked_ms != -1)
		rtt_sample(&e->round_trips, MIN(node_now_ms(e->node) - asked_ms, ROUND_TRIP_MAX_MS));
	type = WIRE_READ(e->node, types, m->body, &decoded);
	if (type != NULL && decoded.id.replica < e->count && (type->is_valid == NULL || type->is_valid(e, &decoded)))
		type->handle(e, &decoded);
	epaxos_advance(e);
}
