/*
 * A process that starts again finds the transactions for which it has voted yes. It cannot decide them alone, even if
 * it was Committable: the others may all have been Uncertain, and aborted. So it asks for the decision, and takes no
 * part in elections. While one process is operational, there will be a decision.
 *
 * After a total failure there may be none, or only in the log of a process that is still dead. The recovered processes
 * must then wait until the last process to fail is among them: until they include the intersection of their sets UP.
 * Each UP is a coordinator and all ranks behind it, so the intersection is the UP of the latest coordinator.
 *
 * Nobody in that set has decided. Any other process that has decided failed before this coordinator was elected, while
 * those who elected it were operational. So their states agree with such a decision, and TR3 or TR4 applies to them.
 * The states of the others may be out of date, and do not count.
 *
 * A recovering process never changes its state or its UP. So all who apply this rule come to the same decision.
 */
#include <inttypes.h>

#include "memory.h"
#include "three_phase_internal.h"

/* ---- total failure ---------------------------------------------------------------------- */

static void
note_recovered(struct transaction *txn, int rank, enum state state, int coordinator)
{
	struct process *process = &txn->processes[rank];

	process->has_recovered = true;
	process->logged_state = state;
	process->logged_coordinator = coordinator;
}

static int
latest_coordinator(const struct transaction *txn)
{
	int latest = HOME;

	for (int rank = 0; rank < txn->count; rank++)
		if (txn->processes[rank].has_recovered && txn->processes[rank].logged_coordinator > latest)
			latest = txn->processes[rank].logged_coordinator;
	return latest;
}

/* Decides if the last process to fail has recovered. */
static void
try_to_terminate(struct transaction *txn)
{
	struct node *n = txn->site->node;
	int latest = latest_coordinator(txn);
	bool is_committable = false;

	for (int rank = latest; rank < txn->count; rank++) {
		const struct process *process = &txn->processes[rank];

		if (!process->has_recovered)
			return;
		if (process->logged_coordinator == latest && process->logged_state == COMMITTABLE)
			is_committable = true;
	}
	node_log(n, LOG_LEVEL_INFO, "%s transaction %" PRId64 " of %s after a total failure",
	    is_committable ? "commits" : "aborts", txn->id.number, node_peer(n, txn->id.home));
	if (is_committable)
		three_phase_commit(txn);
	else
		three_phase_abort(txn, ERROR_TEMPORARILY_UNAVAILABLE);
}

void
three_phase_on_recovered(struct transaction *txn, const struct three_phase_message *m)
{
	if (!txn->is_recovering || txn->state == COMMITTED || m->coordinator > m->rank)
		return;
	note_recovered(txn, m->rank, m->state, m->coordinator);
	try_to_terminate(txn);
}

/* ---- asking for the decision ------------------------------------------------------------ */

/* This process has no decision to tell. If it is operational, the sender will hear of it or ask again. */
void
three_phase_on_decision_req(struct transaction *txn, const struct three_phase_message *m)
{
	if (txn->is_recovering)
		three_phase_tell(txn, m->rank, RECOVERED);
}

static void
ask_for_decision(struct node *, void *arg)
{
	struct transaction *txn = arg;

	three_phase_tell_others(txn, DECISION_REQ);
	three_phase_tell_others(txn, RECOVERED);
	three_phase_set_timer(txn, PARTICIPANT_WAITS, ask_for_decision);
}

static void
recover_transaction(struct transaction *txn)
{
	struct node *n = txn->site->node;

	txn->is_recovering = true;
	if (txn->state == COMMITTED) {
		three_phase_ask_stragglers(n, txn);
	} else if (txn->self == HOME && txn->state == UNCERTAIN) {
		three_phase_abort(txn, ERROR_TEMPORARILY_UNAVAILABLE); /* it has sent no PRE-COMMIT */
	} else if (txn->work.is_read) {
		three_phase_await_coordinator(txn); /* its home may still count on the lock */
	} else {
		note_recovered(txn, txn->self, txn->state, txn->coordinator);
		ask_for_decision(n, txn);
		try_to_terminate(txn);
	}
}

void
three_phase_recover(struct three_phase *site)
{
	struct transaction *txn, *next;

	TAILQ_FOREACH_SAFE (txn, &site->transactions, entry, next)
		recover_transaction(txn);
}
