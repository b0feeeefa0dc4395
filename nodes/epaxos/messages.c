/*
 * How messages are sent, and how they are decoded and reach their handlers. forms.c has the forms that are named here.
 *
 *	epaxos_pre_accept, epaxos_accept	a value, ballot, sent_ms
 *	epaxos_prepare				an id, ballot, sent_ms
 *	epaxos_pre_accept_ok			an id, ballot, asked_ms, deps
 *	epaxos_accept_ok			an id, ballot, asked_ms
 *	epaxos_prepare_ok			a report, asked_ms
 *	epaxos_commit				a value
 *	epaxos_fetch				committed: a vector, sent_ms
 *	epaxos_missed				commits: [values] or snapshot, asked_ms
 *
 * An answer's "asked_ms" is its request's "sent_ms", which measures the round trip. Without --data-dir a message also
 * has the incarnations of its sender, "life", and of its receiver, "to_life", as far as the sender has met one.
 */
#include <sys/param.h>

#include <string.h>

#include "epaxos_internal.h"
#include "ordinal.h"

#define ROUND_TRIP_MAX_MS 2000 /* a longer one counts as this: its peer may just have stood still */

static const struct {
	const char *request, *answer;
} types[] = {
    [EPAXOS_PRE_ACCEPT] = {"epaxos_pre_accept", "epaxos_pre_accept_ok"},
    [EPAXOS_ACCEPT] = {"epaxos_accept", "epaxos_accept_ok"},
    [EPAXOS_PREPARE] = {"epaxos_prepare", "epaxos_prepare_ok"},
};

/* ---- sending ------------------------------------------------------------- */

/* Each of these three steals the body. */
static void
send_message(struct epaxos *e, int peer, const char *type, json_t *body)
{
	assert(peer != e->self);
	json_object_set_new(body, "type", json_string(type));
	incarnations_stamp(&e->incarnations, body);
	if (e->incarnations.own != 0)
		json_object_set_new(body, "to_life", json_integer(e->incarnations.known[peer]));
	node_send(e->node, node_peer(e->node, peer), body);
}

static void
ask(struct epaxos *e, int peer, const char *type, json_t *body)
{
	json_object_set_new(body, "sent_ms", json_integer(node_now_ms(e->node)));
	send_message(e, peer, type, body);
}

static void
answer(struct epaxos *e, const struct epaxos_message *request, const char *type, json_t *body)
{
	json_object_set_new(body, "asked_ms", json_integer(request->sent_ms));
	send_message(e, request->peer, type, body);
}

void
epaxos_send_request(struct epaxos *e, int peer, const struct epaxos_instance *instance)
{
	enum epaxos_phase phase = instance->round->phase;
	json_t *body = phase == EPAXOS_PREPARE ? epaxos_encode_id(instance->id) : epaxos_encode_value(e, instance);

	json_object_set_new(body, "ballot", json_integer(instance->ballot));
	ask(e, peer, types[phase].request, body);
}

void
epaxos_send_ok(struct epaxos *e, const struct epaxos_message *request, enum epaxos_phase phase,
    const struct epaxos_instance *instance)
{
	json_t *body = phase == EPAXOS_PREPARE ? epaxos_encode_report(e, instance) : epaxos_encode_id(instance->id);

	json_object_set_new(body, "ballot", json_integer(instance->ballot));
	if (phase == EPAXOS_PRE_ACCEPT)
		json_object_set_new(body, "deps", epaxos_encode_vector(e, &instance->deps));
	answer(e, request, types[phase].answer, body);
}

void
epaxos_send_commit(struct epaxos *e, int peer, const struct epaxos_instance *instance)
{
	send_message(e, peer, "epaxos_commit", epaxos_encode_value(e, instance));
}

void
epaxos_send_fetch(struct epaxos *e, int peer, const struct epaxos_vector *committed)
{
	ask(e, peer, "epaxos_fetch", json_pack("{s:o}", "committed", epaxos_encode_vector(e, committed)));
}

void
epaxos_send_missed(struct epaxos *e, const struct epaxos_message *request, const char *name, json_t *missed)
{
	answer(e, request, "epaxos_missed", json_pack("{s:o}", name, missed));
}

/* ---- receiving ----------------------------------------------------------- */

/* Only the replica that a ballot belongs to may speak as its leader. */
static bool
is_leader(const struct epaxos *e, const struct epaxos_message *m)
{
	if (m->ballot == 0)
		return m->peer == m->id.replica;
	return m->ballot >= e->count && m->peer == m->ballot % e->count;
}

static void
receive_pre_accept(struct epaxos *e, struct epaxos_message *m, json_t *body)
{
	if (epaxos_decode_value(e, body, m) && m->value.command.json != NULL && m->ballot == 0 && is_leader(e, m))
		epaxos_on_pre_accept(e, m);
}

static void
receive_pre_accept_ok(struct epaxos *e, struct epaxos_message *m, json_t *body)
{
	if (epaxos_decode_value(e, body, m))
		epaxos_on_pre_accept_ok(e, m);
}

static void
receive_accept(struct epaxos *e, struct epaxos_message *m, json_t *body)
{
	if (epaxos_decode_value(e, body, m) && is_leader(e, m))
		epaxos_on_accept(e, m);
}

static void
receive_accept_ok(struct epaxos *e, struct epaxos_message *m, json_t *body)
{
	if (epaxos_decode_id(e, body, &m->id))
		epaxos_on_accept_ok(e, m);
}

static void
receive_commit(struct epaxos *e, struct epaxos_message *m, json_t *body)
{
	if (epaxos_decode_value(e, body, m))
		epaxos_on_commit(e, m);
}

static void
receive_prepare(struct epaxos *e, struct epaxos_message *m, json_t *body)
{
	if (epaxos_decode_id(e, body, &m->id) && m->ballot > 0 && is_leader(e, m))
		epaxos_on_prepare(e, m);
}

static void
receive_prepare_ok(struct epaxos *e, struct epaxos_message *m, json_t *body)
{
	if (epaxos_decode_report(e, body, m) && m->status < EPAXOS_COMMITTED)
		epaxos_on_prepare_ok(e, m);
}

static void
receive_fetch(struct epaxos *e, struct epaxos_message *m, json_t *body)
{
	struct epaxos_vector committed;

	if (epaxos_decode_vector(e, json_object_get(body, "committed"), &committed))
		epaxos_on_fetch(e, m, &committed);
}

static void
receive_missed(struct epaxos *e, struct epaxos_message *m, json_t *body)
{
	struct epaxos_snapshot snapshot;

	(void)m;
	if (epaxos_decode_snapshot(e, json_object_get(body, "snapshot"), &snapshot))
		epaxos_on_snapshot(e, &snapshot);
	else
		epaxos_on_commits(e, json_object_get(body, "commits"));
}

/* The most frequent types come first. */
static const struct {
	const char *type;
	void (*receive)(struct epaxos *, struct epaxos_message *, json_t *body);
} receivers[] = {
    {"epaxos_pre_accept", receive_pre_accept},
    {"epaxos_pre_accept_ok", receive_pre_accept_ok},
    {"epaxos_commit", receive_commit},
    {"epaxos_accept", receive_accept},
    {"epaxos_accept_ok", receive_accept_ok},
    {"epaxos_prepare", receive_prepare},
    {"epaxos_prepare_ok", receive_prepare_ok},
    {"epaxos_fetch", receive_fetch},
    {"epaxos_missed", receive_missed},
};

/* A node without a disk numbers its instances from 1 again. It must not take answers to an earlier process for its own.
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
	struct epaxos_message decoded = {
	    .peer = node_sender(e->node, m),
	    .sent_ms = ordinal(m->body, "sent_ms"),
	    .ballot = ordinal(m->body, "ballot"),
	};
	int64_t asked_ms = ordinal(m->body, "asked_ms");

	if (decoded.peer == -1)
		return;
	if (!incarnations_admits(&e->incarnations, decoded.peer, m) || !is_for_this_incarnation(e, m->body))
		return;
	e->last_heard = decoded.peer;
	if (asked_ms != -1)
		rtt_sample(&e->round_trips, MIN(node_now_ms(e->node) - asked_ms, ROUND_TRIP_MAX_MS));
	for (size_t i = 0; i < sizeof(receivers) / sizeof(receivers[0]); i++) {
		if (strcmp(m->type, receivers[i].type) == 0) {
			receivers[i].receive(e, &decoded, m->body);
			break;
		}
	}
	epaxos_advance(e);
}
