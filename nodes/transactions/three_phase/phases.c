/* The three phases: VOTE-REQ and the votes, PRE-COMMIT and the ACKs, and then the decision (decision.c). */
#include "memory.h"
#include "three_phase_internal.h"

/* ---- the coordinator collects answers --------------------------------------------------- */

/* A read has held all its locks at this moment, and has nothing to commit. An abort gives them back. */
static void
finish_read(struct transaction *txn)
{
	request_reply(txn->client, txn->reply(txn->balances));
	txn->client = NULL;
	three_phase_abort(txn, ERROR_ABORT);
}

/* Every process has answered or has failed. */
static void
end_phase(struct transaction *txn)
{
	assert(txn->phase != NOT_COORDINATING);
	if (txn->phase == COLLECTING_STATES)
		three_phase_apply_termination_rule(txn);
	else if (txn->phase == COLLECTING_ACKS)
		three_phase_commit(txn);
	else if (txn->work.is_read)
		finish_read(txn);
	else
		three_phase_pre_commit(txn);
}

static void
end_phase_if_complete(struct transaction *txn)
{
	for (int rank = 0; rank < txn->count; rank++)
		if (txn->processes[rank].is_awaited)
			return;
	end_phase(txn);
}

/* A missing vote counts as a no. In the later phases the coordinator goes on without those that have failed. */
static void
answers_timed_out(struct node *, void *arg)
{
	struct transaction *txn = arg;
	struct three_phase *site = txn->site;

	for (int rank = 0; rank < txn->count; rank++)
		if (txn->processes[rank].is_awaited)
			txn->processes[rank].has_failed = true;
	if (txn->phase == COLLECTING_VOTES)
		three_phase_abort(txn, ERROR_TEMPORARILY_UNAVAILABLE);
	else
		end_phase(txn);
	three_phase_cast_votes(site);
}

void
three_phase_collect(struct transaction *txn, enum phase phase, enum three_phase_type request)
{
	assert(txn->coordinator == txn->self);
	txn->phase = phase;
	for (int rank = txn->self + 1; rank < txn->count; rank++) {
		struct process *process = &txn->processes[rank];

		process->is_awaited = !process->has_failed;
		if (process->is_awaited)
			three_phase_tell(txn, rank, request);
	}
	three_phase_set_timer(txn, COORDINATOR_WAITS, answers_timed_out);
	end_phase_if_complete(txn);
}

void
three_phase_count_answer(struct transaction *txn, int rank)
{
	txn->processes[rank].is_awaited = false;
	end_phase_if_complete(txn);
}

/* ---- phase 1: votes --------------------------------------------------------------------- */

void
three_phase_begin(
    struct three_phase *site, struct request *client, const struct work *work, three_phase_reply_fn *reply)
{
	struct transaction_id id = {.home = node_index(site->node), .number = site->last_number + 1};
	struct transaction *txn = three_phase_add(site, id, work);

	assert(txn != NULL);
	site->last_number = id.number;
	three_phase_log_start(site);
	txn->client = client;
	txn->reply = reply;
	txn->balances = json_object();
	txn->processes[HOME].is_awaited = true; /* its own vote */
	three_phase_collect(txn, COLLECTING_VOTES, VOTE_REQ);
}

static void
send_no(struct three_phase *site, struct transaction_id id, enum error reason)
{
	three_phase_send(site, id.home, NO, &(struct three_phase_message){.id = id, .reason = (int)reason});
}

/* A request that may be for a forgotten transaction is refused: that one could commit a second time. */
void
three_phase_on_vote_req(struct three_phase *site, const struct three_phase_message *m)
{
	struct transaction *txn;

	if (m->node != m->id.home)
		return;
	if (m->id.number <= site->forgotten[m->id.home]) {
		send_no(site, m->id, ERROR_TXN_CONFLICT);
		return;
	}
	if (!three_phase_has_room(site)) {
		send_no(site, m->id, ERROR_TEMPORARILY_UNAVAILABLE);
		return;
	}
	txn = three_phase_add(site, m->id, &m->work);
	if (txn != NULL)
		three_phase_await_coordinator(txn);
}

static void
count_yes(struct transaction *txn, int rank, json_t *balances)
{
	if (txn->phase != COLLECTING_VOTES || !txn->processes[rank].is_awaited)
		return;
	if (txn->work.is_read)
		branch_add(txn->balances, balances);
	three_phase_count_answer(txn, rank);
}

static void
vote_yes(struct transaction *txn)
{
	json_auto_t *balances = txn->work.is_read ? json_copy(txn->site->balances) : NULL;
	const struct three_phase_message yes = {.id = txn->id, .balances = balances};

	txn->lock->has_voted = true;
	txn->state = UNCERTAIN;
	three_phase_log_state(txn);
	if (txn->self == HOME)
		count_yes(txn, HOME, balances);
	else
		three_phase_send(txn->site, txn->id.home, YES, &yes);
}

static void
vote_no(struct transaction *txn, enum error reason)
{
	if (txn->self != HOME)
		send_no(txn->site, txn->id, reason);
	three_phase_abort(txn, reason);
}

/* Votes, unless the transaction has to wait for its lock. */
static void
try_to_vote(struct transaction *txn)
{
	struct three_phase *site = txn->site;
	enum account_lock_answer answer = account_lock_try(&site->locks, txn->lock, node_wall_ms(site->node));

	if (answer == ACCOUNT_LOCK_WAITS)
		return;
	if (answer == ACCOUNT_LOCK_REFUSED)
		vote_no(txn, ERROR_TXN_CONFLICT);
	else if (branch_fits_into(site->balances, txn->lock->change, 0, INT64_MAX))
		vote_yes(txn);
	else
		vote_no(txn, ERROR_PRECONDITION_FAILED);
}

/* A vote may end its own transaction, and so free a lock that an earlier one in the list waits for. */
void
three_phase_cast_votes(struct three_phase *site)
{
	struct transaction *txn, *next;
	size_t open;

	do {
		open = site->open;
		TAILQ_FOREACH_SAFE (txn, &site->transactions, entry, next)
			if (txn->state == NOT_VOTED)
				try_to_vote(txn);
	} while (site->open < open);
}

void
three_phase_on_yes(struct transaction *txn, const struct three_phase_message *m)
{
	count_yes(txn, m->rank, m->balances);
}

void
three_phase_on_no(struct transaction *txn, const struct three_phase_message *m)
{
	bool is_known = m->reason == ERROR_PRECONDITION_FAILED || m->reason == ERROR_TXN_CONFLICT;

	if (txn->phase == COLLECTING_VOTES)
		three_phase_abort(txn, is_known ? (enum error)m->reason : ERROR_TEMPORARILY_UNAVAILABLE);
}

/* ---- phase 2: PRE-COMMIT ---------------------------------------------------------------- */

static void
become_committable(struct transaction *txn)
{
	txn->state = COMMITTABLE;
	three_phase_log_state(txn);
}

void
three_phase_pre_commit(struct transaction *txn)
{
	become_committable(txn);
	three_phase_collect(txn, COLLECTING_ACKS, PRE_COMMIT);
}

/* The PRE-COMMIT of a failed coordinator may come after this process has reported Uncertain to the next one. */
void
three_phase_on_pre_commit(struct transaction *txn, const struct three_phase_message *m)
{
	if (txn->is_recovering || m->rank != txn->coordinator)
		return;
	if (txn->state != UNCERTAIN && txn->state != COMMITTABLE)
		return;
	become_committable(txn);
	three_phase_tell(txn, m->rank, ACK);
	three_phase_await_coordinator(txn);
}

void
three_phase_on_ack(struct transaction *txn, const struct three_phase_message *m)
{
	if (txn->phase == COLLECTING_ACKS)
		three_phase_count_answer(txn, m->rank);
}
