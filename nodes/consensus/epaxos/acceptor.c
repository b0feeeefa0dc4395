/*
 * What every replica does for every instance: it pre-accepts, joins ballots, accepts and commits, and stores each of
 * these before it answers. The leader of a ballot calls the same functions for its own answer.
 */
#include "epaxos_internal.h"

/* ---- changes ------------------------------------------------------------- */

void
epaxos_pre_accept(struct epaxos *e, struct epaxos_instance *instance, const struct epaxos_value *proposed)
{
	struct epaxos_value value = *proposed;

	assert(instance->status == EPAXOS_NOT_SEEN && instance->ballot == 0);
	epaxos_add_conflicts(e, instance->id, &value);
	epaxos_put(e, instance, EPAXOS_PRE_ACCEPTED, &value);
	instance->unchanged = epaxos_covers(e, &proposed->deps, &value.deps);
	epaxos_store_instance(e, instance);
}

/* If this replica led a lower ballot, it stops. Recovery relies on that: the owner takes no fast path any more. */
void
epaxos_join(struct epaxos *e, struct epaxos_instance *instance, int64_t ballot)
{
	assert(instance->status < EPAXOS_COMMITTED && ballot > instance->ballot);
	epaxos_end_round(instance);
	instance->ballot = ballot;
	instance->changed_ms = node_now_ms(e->node);
	epaxos_store_instance(e, instance);
}

void
epaxos_accept(struct epaxos *e, struct epaxos_instance *instance, int64_t ballot, const struct epaxos_value *value)
{
	assert(instance->status < EPAXOS_COMMITTED && ballot >= instance->ballot);
	epaxos_put(e, instance, EPAXOS_ACCEPTED, value);
	epaxos_end_round(instance);
	instance->ballot = ballot;
	instance->accepted_ballot = ballot;
	epaxos_store_instance(e, instance);
}

void
epaxos_commit(struct epaxos *e, struct epaxos_instance *instance, const struct epaxos_value *value)
{
	assert(instance->status < EPAXOS_COMMITTED);
	epaxos_put(e, instance, EPAXOS_COMMITTED, value);
	epaxos_end_round(instance);
	epaxos_claim_value(e, instance);
	epaxos_store_instance(e, instance);
}

/* ---- requests ------------------------------------------------------------ */

/* Answers a request with what the instance has now. */
static void
answer(struct epaxos *e, const struct epaxos_message *m, enum epaxos_type type, const struct epaxos_instance *instance)
{
	struct epaxos_message report = epaxos_report(instance);

	if (instance->ballot > 0 && instance->status < EPAXOS_COMMITTED)
		epaxos_claim_ballot(e, instance);
	report.sent_ms = m->sent_ms;
	epaxos_send(e, m->peer, type, &report);
}

/*
 * Returns the instance of a request, if this replica can take part in its ballot. Otherwise returns NULL, and only
 * answers if it has the commit. The sender of a lower ballot hears of the higher one from that ballot's leader, or from
 * whoever takes over next. A sender that lacks a forgotten instance fetches a snapshot.
 */
static struct epaxos_instance *
admit(struct epaxos *e, const struct epaxos_message *m)
{
	struct epaxos_instance *instance = epaxos_instance(e, m->id);

	if (instance == NULL)
		return NULL;
	if (instance->status >= EPAXOS_COMMITTED) {
		answer(e, m, EPAXOS_COMMIT, instance);
		return NULL;
	}
	if (m->ballot > 0)
		epaxos_claim_ballot(e, instance);
	return m->ballot >= instance->ballot ? instance : NULL;
}

/* A request that comes twice gets the same answer. */
void
epaxos_on_pre_accept(struct epaxos *e, const struct epaxos_message *m)
{
	struct epaxos_instance *instance = admit(e, m);

	if (instance == NULL || instance->status == EPAXOS_ACCEPTED)
		return;
	if (instance->status == EPAXOS_NOT_SEEN)
		epaxos_pre_accept(e, instance, &m->value);
	answer(e, m, EPAXOS_PRE_ACCEPT_OK, instance);
}

void
epaxos_on_accept(struct epaxos *e, const struct epaxos_message *m)
{
	struct epaxos_instance *instance = admit(e, m);

	if (instance == NULL)
		return;
	if (instance->status != EPAXOS_ACCEPTED || instance->accepted_ballot != m->ballot)
		epaxos_accept(e, instance, m->ballot, &m->value);
	answer(e, m, EPAXOS_ACCEPT_OK, instance);
}

void
epaxos_on_prepare(struct epaxos *e, const struct epaxos_message *m)
{
	struct epaxos_instance *instance = admit(e, m);

	if (instance == NULL)
		return;
	if (m->ballot > instance->ballot)
		epaxos_join(e, instance, m->ballot);
	answer(e, m, EPAXOS_PREPARE_OK, instance);
}

void
epaxos_on_commit(struct epaxos *e, const struct epaxos_message *m)
{
	struct epaxos_instance *instance = epaxos_instance(e, m->id);

	if (instance != NULL && instance->status < EPAXOS_COMMITTED)
		epaxos_commit(e, instance, &m->value);
}
