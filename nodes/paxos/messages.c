/*
 * The messages as JSON: how they are sent, and how they are decoded and reach their handlers. Each has a "type", the
 * sender's "ballot" and "applied", without --data-dir its incarnation as "life", its "quorums" unless they are
 * majorities, and these members:
 *
 *	paxos_request	request
 *	paxos_promise	values or state, accepted: [{slot, ballot, value}]
 *	paxos_accept	slot, value
 *	paxos_accepted	slot
 *	paxos_missed	values or state
 */
#include <stdlib.h>
#include <string.h>

#include "memory.h"
#include "ordinal.h"
#include "paxos_internal.h"

/* ---- what messages and records share ------------------------------------- */

json_t *
paxos_encode_pvalue(const struct paxos *p, int64_t slot)
{
	const struct paxos_slot *s = paxos_slot(p, slot);

	return json_pack(
	    "{s:I, s:I, s:O}", "slot", (json_int_t)slot, "ballot", (json_int_t)s->ballot, "value", s->value);
}

json_t *
paxos_encode_pvalues(const struct paxos *p)
{
	json_t *pvalues = json_array();

	for (int64_t slot = p->applied + 1; paxos_is_open(p, slot); slot++)
		if (paxos_slot(p, slot)->value != NULL)
			json_array_append_new(pvalues, paxos_encode_pvalue(p, slot));
	return pvalues;
}

bool
paxos_decode_pvalue(json_t *json, struct paxos_pvalue *pvalue)
{
	*pvalue = (struct paxos_pvalue){
	    .slot = ordinal(json, "slot"),
	    .ballot = ordinal(json, "ballot"),
	    .value = json_object_get(json, "value"),
	};
	return pvalue->slot > 0 && pvalue->ballot > 0 && pvalue->value != NULL;
}

json_t *
paxos_encode_snapshot(const struct paxos *p)
{
	return json_pack("{s:I, s:o}", "applied", (json_int_t)p->applied, "state", lanes_snapshot(&p->lanes));
}

/* ---- sending ------------------------------------------------------------- */

static json_t *
new_message(const struct paxos *p, const char *type)
{
	return json_pack(
	    "{s:s, s:I, s:I}", "type", type, "ballot", (json_int_t)p->ballot, "applied", (json_int_t)p->applied);
}

/* Steals the message. */
static void
send_message(struct paxos *p, int peer, json_t *message)
{
	assert(peer != node_index(p->node));
	incarnations_stamp(&p->incarnations, message);
	paxos_add_quorums(p, message);
	node_send(p->node, node_peer(p->node, peer), message);
}

void
paxos_send(struct paxos *p, int peer, const char *type)
{
	send_message(p, peer, new_message(p, type));
}

void
paxos_send_request(struct paxos *p, int peer, json_t *request)
{
	json_t *message = new_message(p, "paxos_request");

	json_object_set(message, "request", request);
	send_message(p, peer, message);
}

void
paxos_send_accept(struct paxos *p, int peer, int64_t slot, json_t *value)
{
	json_t *message = new_message(p, "paxos_accept");

	json_object_set_new(message, "slot", json_integer(slot));
	json_object_set(message, "value", value);
	send_message(p, peer, message);
}

void
paxos_send_accepted(struct paxos *p, int peer, int64_t slot)
{
	json_t *message = new_message(p, "paxos_accepted");

	json_object_set_new(message, "slot", json_integer(slot));
	send_message(p, peer, message);
}

/* Adds the values that were chosen after slot `applied`, or a snapshot if this node has forgotten some of them. */
static void
add_missed(const struct paxos *p, json_t *message, int64_t applied)
{
	json_t *values;

	if (applied < p->base) {
		json_object_update_new(message, paxos_encode_snapshot(p));
		return;
	}
	values = json_array();
	for (int64_t slot = applied + 1; slot <= p->applied; slot++)
		json_array_append(values, paxos_slot(p, slot)->value);
	json_object_set_new(message, "values", values);
}

void
paxos_send_missed(struct paxos *p, int peer, int64_t applied)
{
	json_t *message = new_message(p, "paxos_missed");

	add_missed(p, message, applied);
	send_message(p, peer, message);
}

void
paxos_send_promise(struct paxos *p, const struct paxos_sender *leader)
{
	json_t *message = new_message(p, "paxos_promise");

	add_missed(p, message, leader->applied);
	json_object_set_new(message, "accepted", paxos_encode_pvalues(p));
	send_message(p, leader->peer, message);
}

/* ---- receiving ----------------------------------------------------------- */

/* Only the owner of a ballot may speak as its leader. Ballot 0 has had no phase 1, and so has no leader. */
static bool
is_leader(const struct paxos *p, const struct paxos_sender *sender)
{
	return sender->ballot > 0 && sender->peer == paxos_leader(p);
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

static struct paxos_missed
decode_missed(json_t *body)
{
	return (struct paxos_missed){
	    .values = json_object_get(body, "values"),
	    .state = json_object_get(body, "state"),
	};
}

static void
receive_request(struct paxos *p, const struct paxos_sender *sender, json_t *body)
{
	p->applied_at[sender->peer] = sender->applied;
	paxos_on_request(p, json_object_get(body, "request"));
}

static void
receive_prepare(struct paxos *p, const struct paxos_sender *sender, json_t *body)
{
	(void)body;
	if (is_leader(p, sender))
		paxos_on_prepare(p, sender);
}

static void
receive_promise(struct paxos *p, const struct paxos_sender *sender, json_t *body)
{
	json_t *accepted = json_object_get(body, "accepted");
	struct paxos_promise promise = {.missed = decode_missed(body)};

	if (!json_is_array(accepted))
		return;
	promise.accepted = memory_alloc(json_array_size(accepted) * sizeof(*promise.accepted));
	for (size_t i = 0; i < json_array_size(accepted); i++)
		if (paxos_decode_pvalue(json_array_get(accepted, i), &promise.accepted[promise.accepted_count]))
			promise.accepted_count++;
	paxos_on_promise(p, sender, &promise);
	free(promise.accepted);
}

static void
receive_accept(struct paxos *p, const struct paxos_sender *sender, json_t *body)
{
	int64_t slot = ordinal(body, "slot");
	json_t *value = json_object_get(body, "value");

	if (!is_leader(p, sender))
		return;
	if (slot > 0 && value != NULL)
		paxos_on_accept(p, sender, slot, value);
	else
		paxos_on_chosen(p, sender); /* what it says about its sender still holds */
}

static void
receive_accepted(struct paxos *p, const struct paxos_sender *sender, json_t *body)
{
	paxos_on_accepted(p, sender, ordinal(body, "slot"));
}

static void
receive_chosen(struct paxos *p, const struct paxos_sender *sender, json_t *body)
{
	(void)body;
	if (is_leader(p, sender))
		paxos_on_chosen(p, sender);
}

static void
receive_fetch(struct paxos *p, const struct paxos_sender *sender, json_t *body)
{
	(void)body;
	paxos_on_fetch(p, sender);
}

static void
receive_missed(struct paxos *p, const struct paxos_sender *sender, json_t *body)
{
	const struct paxos_missed missed = decode_missed(body);

	if (is_leader(p, sender))
		paxos_on_missed(p, sender, &missed);
}

/* The most frequent types come first. A paxos_preempted needs no handler: its ballot says it all. */
static const struct {
	const char *type;
	void (*receive)(struct paxos *, const struct paxos_sender *, json_t *body);
} receivers[] = {
    {"paxos_accept", receive_accept},
    {"paxos_accepted", receive_accepted},
    {"paxos_request", receive_request},
    {"paxos_chosen", receive_chosen},
    {"paxos_prepare", receive_prepare},
    {"paxos_promise", receive_promise},
    {"paxos_fetch", receive_fetch},
    {"paxos_missed", receive_missed},
};

void
paxos_receive(struct paxos *p, const struct message *m)
{
	const struct paxos_sender sender = {
	    .peer = node_sender(p->node, m),
	    .ballot = ordinal(m->body, "ballot"),
	    .applied = ordinal(m->body, "applied"),
	};

	if (sender.peer == -1)
		return;
	if (!incarnations_admits(&p->incarnations, sender.peer, m) || sender.ballot == -1 || sender.applied == -1)
		return;
	if (has_other_quorums(p, m) || !paxos_compare_ballots(p, &sender))
		return;
	for (size_t i = 0; i < sizeof(receivers) / sizeof(receivers[0]); i++) {
		if (strcmp(m->type, receivers[i].type) == 0) {
			receivers[i].receive(p, &sender, m->body);
			break;
		}
	}
}
