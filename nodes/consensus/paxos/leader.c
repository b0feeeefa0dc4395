/*
 * The leader (Paxos §3). As a scout it runs phase 1 once, for all slots. After that a request costs only phase 2,
 * which runs for many slots at a time.
 */
#include <stdlib.h>
#include <sys/param.h>

#include "array.h"
#include "memory.h"
#include "paxos_internal.h"

/* ---- sets of nodes ------------------------------------------------------- */

/* Returns a set with only this node in it. The caller frees it. */
static bool *
only_self(const struct paxos *p)
{
	bool *nodes = memory_zero((size_t)node_count(p->node) * sizeof(*nodes));

	nodes[node_index(p->node)] = true;
	return nodes;
}

/* ---- phase 2 ------------------------------------------------------------- */

static struct paxos_proposal *
proposal_of(struct paxos *p, int64_t slot)
{
	assert(p->role == PAXOS_LEADER);
	assert(paxos_is_open(p, slot) && slot <= p->proposed);
	return &p->proposals[slot % p->window];
}

static void
forget_proposal(struct paxos_proposal *proposal)
{
	json_decref(proposal->value);
	free(proposal->accepted);
	*proposal = (struct paxos_proposal){};
}

/* Sends a new proposal. */
static void
send_accepts(struct paxos *p, int64_t slot)
{
	struct paxos_proposal *proposal = proposal_of(p, slot);

	proposal->sent_ms = node_now_ms(p->node);
	for (int i = 0; i < node_count(p->node); i++)
		if (i != node_index(p->node) && paxos_is_asked_first(p, i))
			paxos_send(p, i, PAXOS_ACCEPT, &(struct paxos_message){.slot = slot, .value = proposal->value});
}

/* Asks all acceptors that have not accepted the slot's proposal yet. */
static void
resend_accepts(struct paxos *p, int64_t slot)
{
	struct paxos_proposal *proposal = proposal_of(p, slot);

	proposal->sent_ms = node_now_ms(p->node);
	for (int i = 0; i < node_count(p->node); i++)
		if (!proposal->accepted[i])
			paxos_send(p, i, PAXOS_ACCEPT, &(struct paxos_message){.slot = slot, .value = proposal->value});
}

/*
 * A node whose client waits is told at once how far the leader has come. The others hear it with the next accept. A
 * node that a thrifty leader does not ask has not seen the values, so it gets them now.
 */
static void
tell_owner(struct paxos *p, struct request_id id)
{
	int owner = sessions_owner(id);

	if (owner == node_index(p->node))
		return;
	if (paxos_is_asked_first(p, owner))
		paxos_send(p, owner, PAXOS_CHOSEN, NULL);
	else
		paxos_send_chosen(p, owner, p->applied_at[owner], NULL);
}

/* Applies what a quorum has accepted, in the order of the slots. */
static void
learn_chosen(struct paxos *p)
{
	while (p->applied < p->proposed) {
		struct paxos_proposal *next = proposal_of(p, p->applied + 1);

		if (!paxos_is_quorum2(p, next->accepted))
			return;
		paxos_learn(p, next->value);
		if (next->id.sequence != 0)
			tell_owner(p, next->id);
		forget_proposal(next);
	}
}

/* Begins phase 2 in the next slot. The leader's own acceptor needs no message. */
static void
propose(struct paxos *p, json_t *value)
{
	int64_t slot = p->proposed + 1;
	struct paxos_proposal *proposal;
	struct request_id id;

	assert(paxos_leader(p) == node_index(p->node));
	p->proposed = slot;
	proposal = proposal_of(p, slot);
	assert(proposal->value == NULL); /* a ballot has one value for a slot */
	*proposal = (struct paxos_proposal){.value = json_incref(value), .accepted = only_self(p)};
	if (sessions_read(&p->sessions, value, &id))
		proposal->id = id;
	paxos_accept(p, slot, value);
	send_accepts(p, slot);
	learn_chosen(p);
}

void
paxos_on_accepted(struct paxos *p, const struct paxos_message *acceptor)
{
	const int64_t slot = acceptor->slot;
	bool *accepted;

	assert(acceptor->ballot == p->ballot);
	if (p->role != PAXOS_LEADER || slot <= p->applied || slot > p->proposed)
		return;
	accepted = proposal_of(p, slot)->accepted;
	if (paxos_is_quorum2(p, accepted))
		return;
	accepted[acceptor->peer] = true;
	if (!paxos_is_quorum2(p, accepted))
		return;
	paxos_ask_first(p, accepted);
	learn_chosen(p);
}

/* ---- requests ------------------------------------------------------------ */

static bool
is_proposed(struct paxos *p, struct request_id id)
{
	for (int64_t slot = p->applied + 1; slot <= p->proposed; slot++) {
		struct request_id other = proposal_of(p, slot)->id;

		if (other.session == id.session && other.sequence == id.sequence)
			return true;
	}
	return false;
}

/* Keeps a request until phase 1 is over. If there is no room, its node sends it again. */
static void
enqueue(struct paxos *p, json_t *request)
{
	if (json_array_size(p->queue) < (size_t)p->window)
		json_array_append(p->queue, request);
}

void
paxos_take_request(struct paxos *p, json_t *request)
{
	struct request_id id;

	if (paxos_leader(p) != node_index(p->node) || !sessions_read(&p->sessions, request, &id))
		return;
	switch (p->role) {
	case PAXOS_FOLLOWER: /* it has just started, and a ballot is never used twice */
		enqueue(p, request);
		paxos_campaign(p);
		break;
	case PAXOS_SCOUT:
		enqueue(p, request);
		break;
	case PAXOS_LEADER:
		if (is_proposed(p, id))
			break;
		if (sessions_done(&p->sessions, id) || !paxos_is_open(p, p->proposed + 1))
			tell_owner(p, id);
		else
			propose(p, request);
		break;
	}
}

void
paxos_on_request(struct paxos *p, const struct paxos_message *replica)
{
	p->applied_at[replica->peer] = replica->applied;
	paxos_take_request(p, replica->request);
}

/* ---- phase 1 ------------------------------------------------------------- */

static void
note_report(struct paxos_scout *scout, struct paxos_pvalue pvalue)
{
	ARRAY_GROW(scout->reported, scout->reported_count, scout->reported_capacity);
	json_incref(pvalue.value);
	scout->reported[scout->reported_count++] = pvalue;
}

static void
forget_scout(struct paxos_scout *scout)
{
	for (size_t i = 0; i < scout->reported_count; i++)
		json_decref(scout->reported[i].value);
	free(scout->reported);
	free(scout->promised);
	*scout = (struct paxos_scout){};
}

/*
 * A value that may have been chosen is in one of a quorum's promises, and no other has a higher ballot there. So each
 * slot gets the value with the highest ballot (Paxos §2.2, P2c), and gaps get null.
 */
static void
propose_reported(struct paxos *p)
{
	struct paxos_pvalue highest[PAXOS_WINDOW] = {}; /* of the slots from `first` on */
	int64_t first = p->applied + 1;
	int64_t last = p->applied;

	for (size_t i = 0; i < p->scout.reported_count; i++) {
		const struct paxos_pvalue *reported = &p->scout.reported[i];

		if (!paxos_is_open(p, reported->slot))
			continue;
		if (reported->ballot > highest[reported->slot - first].ballot)
			highest[reported->slot - first] = *reported;
		last = MAX(last, reported->slot);
	}
	for (int64_t slot = first; slot <= last; slot++) {
		json_t *value = highest[slot - first].value;

		propose(p, value != NULL ? value : json_null());
	}
}

static void
become_leader(struct paxos *p)
{
	json_t *request;
	size_t i;

	assert(p->role == PAXOS_SCOUT && paxos_is_quorum1(p, p->scout.promised));
	node_log(p->node, LOG_LEVEL_INFO, "leads with ballot %lld", (long long)p->ballot);
	p->role = PAXOS_LEADER;
	p->proposed = p->applied;
	propose_reported(p);
	forget_scout(&p->scout);
	json_array_foreach (p->queue, i, request)
		paxos_take_request(p, request);
	json_array_clear(p->queue);
	paxos_resend_requests(p);
}

void
paxos_on_promise(struct paxos *p, const struct paxos_message *acceptor)
{
	struct paxos_pvalue pvalue;

	assert(acceptor->ballot == p->ballot);
	if (p->role != PAXOS_SCOUT || p->scout.promised[acceptor->peer])
		return;
	paxos_catch_up(p, acceptor);
	if (p->applied < acceptor->applied)
		return; /* the promise reports nothing for the slots between, which would look free */
	for (size_t i = 0; i < json_array_size(acceptor->accepted); i++)
		if (wire_decode(p->node, paxos_pvalue_members, json_array_get(acceptor->accepted, i), &pvalue))
			note_report(&p->scout, pvalue);
	p->scout.promised[acceptor->peer] = true;
	if (paxos_is_quorum1(p, p->scout.promised))
		become_leader(p);
}

/* Asks the acceptors that have not promised yet. */
static void
send_prepares(struct paxos *p)
{
	assert(p->role == PAXOS_SCOUT);
	p->scout.sent_ms = node_now_ms(p->node);
	for (int i = 0; i < node_count(p->node); i++)
		if (!p->scout.promised[i])
			paxos_send(p, i, PAXOS_PREPARE, NULL);
}

/* The scout's own acceptor promises and reports without a message. */
static void
note_own_promise(struct paxos *p)
{
	p->scout.promised = only_self(p);
	for (int64_t slot = p->applied + 1; paxos_is_open(p, slot); slot++) {
		const struct paxos_slot *s = paxos_slot(p, slot);
		const struct paxos_pvalue accepted = {.slot = slot, .ballot = s->ballot, .value = s->value};

		if (accepted.value != NULL)
			note_report(&p->scout, accepted);
	}
}

void
paxos_campaign(struct paxos *p)
{
	int n = node_count(p->node);
	int64_t round = p->ballot / n + 1;

	assert(p->role == PAXOS_FOLLOWER);
	paxos_promise(p, round * n + node_index(p->node));
	p->role = PAXOS_SCOUT;
	note_own_promise(p);
	send_prepares(p);
	if (paxos_is_quorum1(p, p->scout.promised))
		become_leader(p);
}

/* ---- both phases --------------------------------------------------------- */

void
paxos_resign(struct paxos *p)
{
	if (p->role == PAXOS_FOLLOWER)
		return;
	for (int i = 0; i < p->window; i++)
		forget_proposal(&p->proposals[i]);
	forget_scout(&p->scout);
	json_array_clear(p->queue);
	p->role = PAXOS_FOLLOWER;
}

void
paxos_leader_tick(struct paxos *p)
{
	int64_t old_ms = node_now_ms(p->node) - p->timeout_ms / 4;

	if (p->role == PAXOS_SCOUT && p->scout.sent_ms <= old_ms)
		send_prepares(p);
	if (p->role != PAXOS_LEADER)
		return;
	for (int64_t slot = p->applied + 1; slot <= p->proposed; slot++) {
		const struct paxos_proposal *proposal = proposal_of(p, slot);

		if (proposal->sent_ms <= old_ms && !paxos_is_quorum2(p, proposal->accepted))
			resend_accepts(p, slot);
	}
}
