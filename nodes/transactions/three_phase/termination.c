/*
 * The election of a new coordinator, and the termination protocol that it runs. Only operational processes take part.
 *
 * A process that times out removes the coordinator from UP, and elects the first one that is left. That one collects
 * the states of the others, and follows the termination rule:
 *
 *	TR1	Some process is Aborted: abort.
 *	TR2	Some process is Committed: commit.
 *	TR3	All are Uncertain: abort. By NB, no failed process has committed.
 *	TR4	Some are Committable: send PRE-COMMIT, wait for the ACKs, and commit.
 *
 * A process that has decided answers STATE-REQ with its decision, so TR1 and TR2 are the handlers in decision.c.
 */
#include <inttypes.h>

#include "memory.h"
#include "three_phase_internal.h"

/* ---- the election ----------------------------------------------------------------------- */

/* Removes all processes before this rank from UP. The log keeps that, for a total failure. */
static void
follow(struct transaction *txn, int rank)
{
	assert(rank >= txn->coordinator && rank <= txn->self);
	txn->coordinator = rank;
	three_phase_log_state(txn);
}

static void
take_over(struct transaction *txn)
{
	struct node *n = txn->site->node;

	node_log(n, LOG_LEVEL_INFO, "takes over transaction %" PRId64 " of %s as %s", txn->id.number,
	    node_peer(n, txn->id.home), three_phase_state_names[txn->state]);
	follow(txn, txn->self);
	txn->has_seen_committable = txn->state == COMMITTABLE;
	three_phase_collect(txn, COLLECTING_STATES, STATE_REQ);
}

static void
elect_next(struct transaction *txn)
{
	int next = txn->coordinator + 1;

	if (next == txn->self) {
		take_over(txn);
		return;
	}
	follow(txn, next);
	three_phase_tell(txn, next, UR_ELECTED);
	three_phase_await_coordinator(txn);
}

/* A read needs no election: by now its home has answered the client, or never will. */
static void
coordinator_timed_out(struct node *, void *arg)
{
	struct transaction *txn = arg;
	struct three_phase *site = txn->site;

	if (txn->state == NOT_VOTED || txn->work.is_read)
		three_phase_abort(txn, ERROR_TEMPORARILY_UNAVAILABLE);
	else
		elect_next(txn);
	three_phase_cast_votes(site);
}

void
three_phase_await_coordinator(struct transaction *txn)
{
	assert(txn->coordinator < txn->self);
	three_phase_set_timer(txn, PARTICIPANT_WAITS, coordinator_timed_out);
}

void
three_phase_on_ur_elected(struct transaction *txn, const struct three_phase_message *m)
{
	if (!txn->is_recovering && m->rank > txn->self && txn->coordinator != txn->self)
		take_over(txn);
}

/* ---- the termination protocol ----------------------------------------------------------- */

/* The request shows that all before its sender have failed. That of an earlier coordinator is out of date. */
void
three_phase_on_state_req(struct transaction *txn, const struct three_phase_message *m)
{
	if (txn->is_recovering || m->rank < txn->coordinator || m->rank > txn->self)
		return;
	follow(txn, m->rank);
	three_phase_tell(txn, m->rank, STATE);
	three_phase_await_coordinator(txn);
}

void
three_phase_on_state(struct transaction *txn, const struct three_phase_message *m)
{
	if (txn->phase != COLLECTING_STATES)
		return;
	if (m->state == COMMITTABLE)
		txn->has_seen_committable = true;
	three_phase_count_answer(txn, m->rank);
}

void
three_phase_apply_termination_rule(struct transaction *txn)
{
	if (txn->has_seen_committable)
		three_phase_pre_commit(txn); /* TR4 */
	else
		three_phase_abort(txn, ERROR_TEMPORARILY_UNAVAILABLE); /* TR3 */
}
