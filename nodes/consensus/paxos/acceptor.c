/*
 * The acceptor is the memory of Paxos (Paxos §2.2). It keeps one promise for all slots, and for each open slot the
 * value that it has accepted last. A handler here only gets messages of the promised ballot: paxos_compare_ballots().
 */
#include "paxos_internal.h"

/* ---- slots --------------------------------------------------------------- */

struct paxos_slot *
paxos_slot(const struct paxos *p, int64_t slot)
{
	assert(slot > p->base && slot <= p->applied + p->window);
	return &p->slots[slot % (p->keep + p->window)];
}

bool
paxos_is_open(const struct paxos *p, int64_t slot)
{
	return slot > p->applied && slot <= p->applied + p->window;
}

void
paxos_put(struct paxos *p, int64_t slot, int64_t ballot, json_t *value)
{
	struct paxos_slot *s = paxos_slot(p, slot);

	json_incref(value); /* first, since it may be the one that the slot has */
	json_decref(s->value);
	*s = (struct paxos_slot){.ballot = ballot, .value = value};
}

json_t *
paxos_pvalue(const struct paxos *p, int64_t slot)
{
	const struct paxos_slot *s = paxos_slot(p, slot);
	const struct paxos_pvalue pvalue = {.slot = slot, .ballot = s->ballot, .value = s->value};

	return wire_encode(p->node, paxos_pvalue_members, &pvalue);
}

json_t *
paxos_pvalues(const struct paxos *p)
{
	json_t *pvalues = json_array();

	for (int64_t slot = p->applied + 1; paxos_is_open(p, slot); slot++)
		if (paxos_slot(p, slot)->value != NULL)
			json_array_append_new(pvalues, paxos_pvalue(p, slot));
	return pvalues;
}

/* ---- phase 1 ------------------------------------------------------------- */

void
paxos_promise(struct paxos *p, int64_t ballot)
{
	assert(ballot > p->ballot);
	paxos_resign(p);
	p->ballot = ballot;
	p->chosen = 0;
	p->waiting_ms = node_now_ms(p->node);
	paxos_store_promise(p);
}

/* Of applied slots the acceptor no longer knows what it has accepted. It tells what was chosen there instead. */
void
paxos_on_prepare(struct paxos *p, const struct paxos_message *leader)
{
	json_auto_t *accepted = paxos_pvalues(p);

	assert(leader->ballot == p->ballot);
	paxos_send_chosen(p, leader->peer, leader->applied, accepted);
}

/* ---- phase 2 ------------------------------------------------------------- */

void
paxos_accept(struct paxos *p, int64_t slot, json_t *value)
{
	assert(paxos_is_open(p, slot) && p->ballot > 0);
	if (paxos_slot(p, slot)->ballot == p->ballot)
		return; /* a ballot has one value for a slot */
	paxos_put(p, slot, p->ballot, value);
	paxos_store_accepted(p, slot);
}

/* Nothing is stored for an applied slot: every later promise names its chosen value. */
void
paxos_on_accept(struct paxos *p, const struct paxos_message *leader)
{
	const int64_t slot = leader->slot;

	assert(leader->ballot == p->ballot);
	paxos_on_chosen(p, leader); /* each accept has that news, too, which moves the window */
	if (slot > p->applied + p->window)
		return;
	if (slot > p->applied)
		paxos_accept(p, slot, leader->value);
	paxos_send(p, leader->peer, PAXOS_ACCEPTED, &(struct paxos_message){.slot = slot});
	paxos_on_chosen(p, leader); /* the news that this slot is chosen may have overtaken it */
}
