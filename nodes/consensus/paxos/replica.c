/*
 * The replica learns which values were chosen (Paxos §2.3), applies them in order, and answers this node's clients. If
 * they wait in vain, it makes its own node the leader. So there are no heartbeats, and an idle cluster is silent.
 */
#include <sys/param.h>

#include "paxos_internal.h"

/* ---- applying ------------------------------------------------------------ */

/* Answers the client of a request, if it waits at this node and the request is performed. */
static void
answer(struct paxos *p, struct request_id id)
{
	struct session *session = sessions_find(&p->sessions, id);
	json_t *result = sessions_result(&p->sessions, id);
	int64_t now = node_now_ms(p->node);

	if (session == NULL || result == NULL)
		return;
	p->waiting_ms = now;
	p->timeout_ms = leader_timeout_learn(p->timeout_ms, now - session->opened_ms);
	sessions_answer(&p->sessions, session, result);
}

/* Frees the place of the oldest slot in the ring. */
static void
forget_oldest_slot(struct paxos *p)
{
	struct paxos_slot *oldest = paxos_slot(p, p->base + 1);

	json_decref(oldest->value);
	*oldest = (struct paxos_slot){};
	p->base++;
}

void
paxos_apply(struct paxos *p, json_t *value)
{
	struct request_id id;

	assert(value != NULL);
	p->applied++;
	paxos_put(p, p->applied, 0, value);
	if (paxos_quorums_meet(p)) /* otherwise there is no invariant, and clients shall see what follows */
		sessions_claim(&p->sessions, p->applied, value);
	if (sessions_perform(&p->sessions, value, &id))
		answer(p, id);
	if (p->applied - p->base > p->keep)
		forget_oldest_slot(p);
	assert(p->base <= p->applied && p->applied - p->base <= p->keep);
}

void
paxos_learn(struct paxos *p, json_t *value)
{
	bool is_stored = value == paxos_slot(p, p->applied + 1)->value;

	paxos_apply(p, value);
	paxos_store_chosen(p, is_stored ? NULL : value);
}

/* In a slot that the leader has applied, its own proposal was chosen. A value of an older ballot may be another. */
void
paxos_on_chosen(struct paxos *p, const struct paxos_message *leader)
{
	assert(leader->ballot == p->ballot && p->role == PAXOS_FOLLOWER);
	if (p->applied >= p->chosen)
		p->fetch_ms = node_now_ms(p->node) + p->timeout_ms / 8; /* accepts may still be on their way */
	p->chosen = MAX(p->chosen, leader->applied);
	while (p->applied < p->chosen) {
		const struct paxos_slot *next = paxos_slot(p, p->applied + 1);

		if (next->ballot != p->ballot)
			return;
		paxos_learn(p, next->value);
	}
}

/* ---- catching up --------------------------------------------------------- */

/* What was accepted beyond the snapshot stays: a leader may have counted it. */
bool
paxos_restore(struct paxos *p, int64_t applied, json_t *state)
{
	if (applied <= p->applied || !sessions_restore(&p->sessions, state))
		return false;
	while (p->base < MIN(applied, p->applied + p->window))
		forget_oldest_slot(p);
	p->base = applied;
	p->applied = applied;
	for (int i = 0; i < MACHINE_REQUESTS_MAX; i++)
		answer(p, p->sessions.own[i].id);
	return true;
}

/* Learns the values that end with slot `last`, unless there is a gap before them. */
static void
learn_values(struct paxos *p, json_t *values, int64_t last)
{
	int64_t first = last - (int64_t)json_array_size(values) + 1;

	if (first > p->applied + 1)
		return;
	for (int64_t slot = p->applied + 1; slot <= last; slot++)
		paxos_learn(p, json_array_get(values, (size_t)(slot - first)));
}

void
paxos_catch_up(struct paxos *p, const struct paxos_message *sender)
{
	assert(p->role != PAXOS_LEADER); /* it applies only its own proposals: paxos_on_chosen() relies on that */
	if (sender->values != NULL)
		learn_values(p, sender->values, sender->applied);
	else if (paxos_restore(p, sender->applied, sender->state))
		paxos_store_snapshot(p);
}

/* The peer gets a snapshot if this node has forgotten some of the values. */
void
paxos_send_chosen(struct paxos *p, int peer, int64_t applied, json_t *accepted)
{
	json_auto_t *state = applied < p->base ? sessions_snapshot(&p->sessions) : NULL;
	json_auto_t *values = state == NULL ? json_array() : NULL;

	for (int64_t slot = applied + 1; values != NULL && slot <= p->applied; slot++)
		json_array_append(values, paxos_slot(p, slot)->value);
	paxos_send(p, peer, accepted != NULL ? PAXOS_PROMISE : PAXOS_MISSED,
	    &(struct paxos_message){.values = values, .state = state, .accepted = accepted});
}

void
paxos_on_fetch(struct paxos *p, const struct paxos_message *replica)
{
	if (p->role == PAXOS_LEADER)
		paxos_send_chosen(p, replica->peer, replica->applied, NULL);
}

void
paxos_on_missed(struct paxos *p, const struct paxos_message *leader)
{
	paxos_catch_up(p, leader);
	paxos_on_chosen(p, leader);
}

/* ---- clients ------------------------------------------------------------- */

/* A scout need not queue its own requests: it sends them all again once it leads. */
static void
send_request(void *arg, json_t *request)
{
	struct paxos *p = arg;

	if (paxos_leader(p) != node_index(p->node))
		paxos_send(p, paxos_leader(p), PAXOS_REQUEST, &(struct paxos_message){.request = request});
	else if (p->role != PAXOS_SCOUT)
		paxos_take_request(p, request);
}

void
paxos_resend_requests(struct paxos *p)
{
	sessions_resend(&p->sessions, 0, send_request, p);
}

void
paxos_submit(struct paxos *p, struct request *client, json_t *command)
{
	struct session *session;

	if (p->incarnations.is_fenced) {
		request_error(client, ERROR_TEMPORARILY_UNAVAILABLE, "restarted without --data-dir: ask another node");
		json_decref(command);
		return;
	}
	incarnations_announce(&p->incarnations);
	if (p->sessions.busy == 0)
		p->waiting_ms = node_now_ms(p->node);
	session = sessions_open(&p->sessions, client, command);
	if (session != NULL)
		send_request(p, session->request);
}

void
paxos_replica_tick(struct paxos *p)
{
	int64_t now = node_now_ms(p->node);
	bool waits_in_vain = p->sessions.busy > 0 && now - p->waiting_ms >= p->timeout_ms;

	if (p->applied < p->chosen && now >= p->fetch_ms) {
		p->fetch_ms = now + p->timeout_ms / 2;
		paxos_send(p, paxos_leader(p), PAXOS_FETCH, NULL);
	}
	if (p->role == PAXOS_FOLLOWER && waits_in_vain) {
		p->timeout_ms = leader_timeout_limit(2 * p->timeout_ms);
		paxos_campaign(p);
	}
	sessions_resend(&p->sessions, p->timeout_ms / 3, send_request, p);
}
