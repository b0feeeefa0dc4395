/*
 * Decisions: how a process takes one, tells it to others, and forgets it.
 *
 * An abort is forgotten at once, so a process that does not know a transaction answers ABORT. A commit is kept until
 * all processes have committed. Then nobody is left whom that answer could mislead.
 */
#include <inttypes.h>
#include <sys/param.h>

#include "memory.h"
#include "three_phase_internal.h"

/* The first condition of atomic commitment: all processes that decide, decide the same. */
static void
claim(const struct transaction *txn, const char *decision)
{
	struct node *n = txn->site->node;

	if (txn->site->options.claims && !txn->work.is_read)
		node_log(n, LOG_LEVEL_INFO, "@claim decision on transaction %" PRId64 " of %s = %s", txn->id.number,
		    node_peer(n, txn->id.home), decision);
}

/* ---- forgetting ------------------------------------------------------------------------- */

/* Makes sure that this node never votes yes for a transaction that it does not know. */
static void
forget_unknown(struct three_phase *site, struct transaction_id id)
{
	if (id.number <= site->forgotten[id.home])
		return;
	site->forgotten[id.home] = id.number;
	three_phase_log_end(site, id);
}

static void
end(struct transaction *txn)
{
	struct three_phase *site = txn->site;
	struct transaction_id id = txn->id;

	three_phase_remove(txn);
	site->forgotten[id.home] = MAX(site->forgotten[id.home], id.number);
	three_phase_log_end(site, id);
}

static void
note_committed(struct transaction *txn, int rank)
{
	assert(txn->state == COMMITTED);
	txn->processes[rank].has_committed = true;
	for (int other = 0; other < txn->count; other++)
		if (other != txn->self && !txn->processes[other].has_committed)
			return;
	end(txn);
}

void
three_phase_ask_stragglers(struct node *, void *arg)
{
	struct transaction *txn = arg;

	for (int rank = 0; rank < txn->count; rank++)
		if (rank != txn->self && !txn->processes[rank].has_committed)
			three_phase_tell(txn, rank, DECISION_REQ);
	three_phase_set_timer(txn, PARTICIPANT_WAITS, three_phase_ask_stragglers);
	note_committed(txn, txn->self); /* it may be the only process */
}

/* ---- deciding --------------------------------------------------------------------------- */

/* Every process sends COMMIT to all others, so that each learns when it may forget. */
static void
become_committed(struct transaction *txn)
{
	assert(txn->state == UNCERTAIN || txn->state == COMMITTABLE);
	claim(txn, "commit");
	branch_add(txn->site->balances, txn->lock->change);
	three_phase_unlock(txn);
	txn->state = COMMITTED;
	txn->phase = NOT_COORDINATING;
	three_phase_log_state(txn);
	three_phase_tell_others(txn, COMMIT);
	three_phase_set_timer(txn, PARTICIPANT_WAITS, three_phase_ask_stragglers);
	if (txn->client != NULL)
		request_reply(txn->client, txn->reply(txn->balances));
	txn->client = NULL;
}

void
three_phase_commit(struct transaction *txn)
{
	become_committed(txn);
	note_committed(txn, txn->self);
}

static const char *
explain(enum error reason)
{
	if (reason == ERROR_PRECONDITION_FAILED)
		return "too little money";
	if (reason == ERROR_TXN_CONFLICT)
		return "another transaction was in the way";
	return "a participant is busy, or did not vote in time";
}

void
three_phase_abort(struct transaction *txn, enum error reason)
{
	assert(txn->state != COMMITTED);
	claim(txn, "abort");
	if (txn->coordinator == txn->self)
		three_phase_tell_others(txn, ABORT);
	if (txn->client != NULL)
		request_error(txn->client, reason, "%s", explain(reason));
	end(txn);
}

/* ---- the decisions of others ------------------------------------------------------------ */

bool
three_phase_tell_decision(struct three_phase *site, struct transaction *txn, const struct three_phase_message *m)
{
	enum three_phase_type decision = ABORT;

	if (txn == NULL)
		forget_unknown(site, m->id);
	else if (txn->state == NOT_VOTED)
		three_phase_abort(txn, ERROR_TEMPORARILY_UNAVAILABLE);
	else if (txn->state == COMMITTED)
		decision = COMMIT;
	else
		return false;
	three_phase_send(site, m->node, decision, &(struct three_phase_message){.id = m->id});
	return true;
}

void
three_phase_on_commit(struct transaction *txn, const struct three_phase_message *m)
{
	if (txn->state == NOT_VOTED) /* no right peer commits without this vote */
		return;
	if (txn->state != COMMITTED)
		become_committed(txn);
	note_committed(txn, m->rank);
}

/* If this process has committed, the sender has committed and forgotten. */
void
three_phase_on_abort(struct transaction *txn, const struct three_phase_message *m)
{
	if (txn->state == COMMITTED)
		note_committed(txn, m->rank);
	else
		three_phase_abort(txn, ERROR_TEMPORARILY_UNAVAILABLE);
}

/* An ABORT may overtake its VOTE-REQ. */
void
three_phase_on_early_abort(struct three_phase *site, const struct three_phase_message *m)
{
	forget_unknown(site, m->id);
}
