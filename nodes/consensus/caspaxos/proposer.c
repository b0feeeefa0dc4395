/*
 * The proposer of a register (CASPaxos §2.2): how a batch of operations becomes the next state.
 *
 *	1. Prepare: a majority promises a ballot, and tells what it has accepted.	step_prepare()
 *	2. Apply the batch to the state with the highest ballot.			propose()
 *	3. Accept: a majority accepts the result. Then it is chosen.			step_accept()
 *
 * What clients may rely on: "once a client gets a confirmation of the change it's guaranteed that all future states are
 * its descendants" (CASPaxos §2.2). Two majorities share an acceptor, so step 1 of a later ballot finds every state
 *that was chosen before.
 *
 * Step 1 is left out if a majority has promised the ballot along with the last accept (CASPaxos §2.2.1). A batch that
 * seems to change nothing needs no new state, and is read instead: step_read(). nodes/consensus/caspaxos/README.md says
 *why that is linearizable, and why a change is never made twice.
 *
 * A question to a majority is a round (round.c). Operations and attempts are in batch.c.
 */
#include <assert.h>

#include "canonical.h"
#include "caspaxos_internal.h"

constexpr int READS_MAX = 3; /* so often in a row reading may fail before a batch that only reads is prepared as well */
constexpr int BACKOFF_DOUBLES = 4;
constexpr int BACKOFF_MIN_MS = 2;
constexpr int BACKOFF_MAX_MS = 400;
constexpr int64_t CLOCK_MAX = (int64_t)1 << 44; /* wall clocks beyond that are wrong */

/* ---- ballots ------------------------------------------------------------- */

/*
 * "a proposer combines its comparable ID with a local increasing counter: (counter, ID)" (CASPaxos §2.1)
 *
 * Returns the lowest ballot of this node above `other`. No two nodes ever have the same ballot.
 */
static int64_t
ballot_above(const struct caspaxos *paxos, int64_t other)
{
	return (other / paxos->count + 1) * paxos->count + paxos->self;
}

/*
 * "When a proposer receives a conflicting message from an acceptor, it should update its counter to avoid a conflict in
 * the future." (CASPaxos §2.1)
 *
 * A proposer that has heard nothing for long begins with its wall clock, so that it is seldom behind. Nothing depends
 * on that clock.
 */
static int64_t
new_ballot(const struct reg *reg)
{
	const struct caspaxos *paxos = reg->paxos;
	int64_t highest = reg->acceptor.promised > reg->seen ? reg->acceptor.promised : reg->seen;
	int64_t clock = node_wall_ms(paxos->node);

	if (clock > 0 && clock < CLOCK_MAX && clock * paxos->count > highest)
		highest = clock * paxos->count;
	return ballot_above(paxos, highest);
}

/* ---- the end of a round -------------------------------------------------- */

/* The round was refused: another node performs the batch, or this one tries again after a random time. */
static void
back_off(struct reg *reg)
{
	struct node *n = reg->paxos->node;
	int64_t range = BACKOFF_MIN_MS + rtt_mean(&reg->paxos->trips);
	int doubles = reg->refusals < BACKOFF_DOUBLES ? reg->refusals : BACKOFF_DOUBLES;

	forward_contended(reg);
	if (forward_wanted(reg)) {
		round_end(reg);
		proposer_work(reg);
		return;
	}
	range = range << doubles < BACKOFF_MAX_MS ? range << doubles : BACKOFF_MAX_MS;
	reg->refusals++;
	reg_trace(reg, "refused, highest ballot is", reg->seen);
	round_pause(reg, 1 + (int64_t)node_random(n, (uint64_t)range));
}

static void
succeed(struct reg *reg, json_t *replies)
{
	round_end(reg);
	batch_finish(reg, replies);
	proposer_work(reg);
}

/* A majority has promised this ballot, and had accepted `state` at `base` at most. */
static void
remember_promise(struct reg *reg, int64_t ballot, int64_t base, json_t *state)
{
	reg->prepared = ballot;
	reg->prepared_base = base;
	reg_set_state(&reg->prepared_state, state);
}

/* ---- 1. prepare ---------------------------------------------------------- */

static void propose(struct reg *, int64_t ballot, int64_t base, json_t *state, bool is_chosen);

/*
 * "The proposer generates a ballot number, B, and sends "prepare" messages containing that number to the acceptors."
 * (CASPaxos §2.2)
 */
static void
start_prepare(struct reg *reg)
{
	int64_t ballot = new_ballot(reg);

	if (acceptor_is_reserved(reg, ballot)) {
		back_off(reg);
		return;
	}
	reg->ballot = ballot;
	reg->prepared = 0;
	reg->best = reg->acceptor.accepted;
	reg_set_state(&reg->best_state, reg->acceptor.state);
	round_begin(reg, PHASE_PREPARING);
	proposer_step(reg);
}

/*
 * A majority has promised the ballot. `is_chosen`: all of them had accepted the same state, so that state is chosen.
 *
 * Operations that have come since the round began join the batch if something is to be accepted. They must not join if
 * the answers are taken from what the acceptors have said, since that was before these operations began.
 */
static void
prepared(struct reg *reg, bool is_chosen)
{
	json_t *state = json_incref(reg->best_state);

	remember_promise(reg, reg->ballot, reg->best, state);
	round_end(reg);
	if (!is_chosen || batch_changes(reg, state)) {
		batch_fill(reg);
		is_chosen = is_chosen && reg->attempt_count > 0;
	}
	if (batch_prune(reg))
		propose(reg, reg->ballot, reg->prepared_base, state, is_chosen);
	else
		proposer_work(reg);
	json_decref(state);
}

/* "Waits for the F + 1 confirmations" (CASPaxos §2.2) */
static void
step_prepare(struct reg *reg)
{
	const struct caspaxos *paxos = reg->paxos;
	int promised = 0, refused = 0;
	bool is_chosen = true;

	if (reg->acceptor.promised != reg->ballot) {
		back_off(reg);
		return;
	}
	for (int i = 0; i < paxos->count; i++) {
		bool own = i == paxos->self;

		if (!round_has(reg, i))
			continue;
		if (!own && reg->views[i].promised != reg->ballot) {
			refused++;
			continue;
		}
		promised++;
		is_chosen &= (own ? reg->acceptor.accepted : reg->views[i].accepted) == reg->best;
	}
	if (promised >= paxos->quorum)
		prepared(reg, is_chosen);
	else if (!round_ask_more(reg, refused))
		back_off(reg);
}

/* ---- 2. apply, 3. accept ------------------------------------------------- */

/* A register without a value has a state as well, which can be accepted: batch_nothing(). */
static void
start_accept(struct reg *reg, int64_t ballot, int64_t base, json_t *state)
{
	json_t *accepted = state != NULL ? json_incref(state) : batch_nothing(reg);

	reg->ballot = reg->best = ballot;
	reg->next = ballot_above(reg->paxos, ballot);
	reg->base = base;
	reg_set_state(&reg->best_state, accepted);
	json_decref(accepted);
	reg->prepared = 0;
	round_begin(reg, PHASE_ACCEPTING);
	proposer_step(reg);
}

/*
 * "Applies the f function to the current state and sends the result, new state, along with the generated ballot number
 * B (an "accept" message) to the acceptors." (CASPaxos §2.2)
 *
 * `state` was accepted at ballot `base`. If it contains this batch already, thanks to an earlier attempt, the batch is
 * not applied again: the state is only confirmed. If the batch changes nothing and the state is chosen, there is
 * nothing to accept.
 */
static void
propose(struct reg *reg, int64_t ballot, int64_t base, json_t *state, bool is_chosen)
{
	json_t *done = batch_done_in(reg, state), *changed = NULL, *replies;
	bool first = reg->attempt_count == 0;

	assert(reg->phase == PHASE_IDLE && reg->acceptor.promised == ballot);
	replies = done != NULL ? json_incref(done) : batch_apply(reg, state, ballot, &changed);
	json_decref(reg->replies);
	reg->replies = replies;
	if (changed == NULL && is_chosen && (done != NULL || first)) {
		succeed(reg, replies);
		return;
	}
	if (changed != NULL)
		batch_attempt(reg, ballot, json_incref(replies));
	start_accept(reg, ballot, base, changed != NULL ? changed : state);
	json_decref(changed);
}

/*
 * The state is chosen. In a simulation this checks the promise to clients: of all states that are made of the same one,
 * only one is ever chosen. A node that is a cluster of its own is left out, because it may die before it has stored its
 * state.
 */
static void
check_chosen(struct reg *reg)
{
	reg_trace(reg, "chosen at", reg->ballot);
	if (reg->paxos->claims && reg->paxos->quorum > 1)
		reg_claim(reg, "caspaxos: chosen after", reg->base, (uint64_t)reg->ballot);
}

/* "Waits for the F + 1 confirmations", then "Returns the new state to the client" (CASPaxos §2.2). */
static void
step_accept(struct reg *reg)
{
	const struct caspaxos *paxos = reg->paxos;
	int accepted = 0, promised = 0;

	for (int i = 0; i < paxos->count; i++) {
		bool own = i == paxos->self;

		if (!round_has(reg, i))
			continue;
		if ((own ? reg->acceptor.accepted : reg->views[i].accepted) != reg->ballot) {
			back_off(reg);
			return;
		}
		accepted++;
		promised += (own ? reg->acceptor.promised : reg->views[i].promised) == reg->next;
	}
	if (accepted < paxos->quorum)
		return;
	check_chosen(reg);
	if (promised >= paxos->quorum)
		remember_promise(reg, reg->next, reg->ballot, reg->best_state);
	succeed(reg, reg->replies);
}

/* ---- reading ------------------------------------------------------------- */

static void
start_read(struct reg *reg)
{
	reg->best = reg->acceptor.accepted;
	reg_set_state(&reg->best_state, reg->acceptor.state);
	round_begin(reg, PHASE_READING);
	proposer_step(reg);
}

/* The state is chosen. If the batch changes it after all, it must be prepared or accepted. */
static void
finish_read(struct reg *reg)
{
	json_t *state = json_incref(reg->best_state), *changed;

	round_end(reg);
	batch_prune(reg);
	json_decref(reg->replies);
	reg->replies = batch_apply(reg, state, 0, &changed);
	reg->no_read = changed != NULL;
	if (changed == NULL)
		succeed(reg, reg->replies);
	else
		proposer_work(reg);
	json_decref(changed);
	json_decref(state);
}

/*
 * Waits until a majority has accepted the same ballot. An acceptor that is behind is sent the highest state, as if the
 * accept message of its proposer came late. It takes it unless it has promised more.
 */
static void
step_read(struct reg *reg)
{
	const struct caspaxos *paxos = reg->paxos;
	int agreed, blocked = 0;

	if (reg->best > 0)
		acceptor_accept(reg, reg->best, reg->best_state, 0);
	agreed = reg->acceptor.accepted == reg->best;
	blocked = !agreed;
	reg->no_read |= blocked != 0; /* this node's own promise stands in the way, and will the next time */
	for (int i = 0; i < paxos->count; i++) {
		if (i == paxos->self || !round_has(reg, i))
			continue;
		if (reg->views[i].accepted == reg->best)
			agreed++;
		else if (reg->views[i].promised > reg->best)
			blocked++;
		else
			round_offer(reg, i);
	}
	if (agreed >= paxos->quorum)
		finish_read(reg);
	else if (!round_ask_more(reg, blocked))
		back_off(reg);
}

/* ---- which question comes next ------------------------------------------- */

/* If the promised ballot follows another state than the accepted one, reading would meet this node's own promise. */
static bool
worth_reading(struct reg *reg, bool has_promise)
{
	if (reg->attempt_count > 0 || reg->no_read || reg->refusals >= READS_MAX)
		return false;
	if (has_promise && reg->prepared_base != reg->acceptor.accepted)
		return false;
	return !batch_changes(reg, reg->acceptor.state);
}

/*
 * "The optimization doesn't compromise safety if a client sends a request to another proposer." (CASPaxos §2.2.1): if
 * another proposer was here meanwhile, this node's own acceptor has usually promised it more. If not, others have, and
 * refuse.
 */
static void
begin(struct reg *reg)
{
	bool has_promise = reg->prepared != 0 && reg->acceptor.promised == reg->prepared;
	json_t *state;

	assert(reg->phase == PHASE_IDLE);
	if (reg->attempt_count == node_limit(reg->paxos->node, "caspaxos attempts", CASPAXOS_ATTEMPTS_MAX, 3)) {
		batch_finish(reg, NULL);
		proposer_work(reg);
	} else if (worth_reading(reg, has_promise)) {
		start_read(reg);
	} else if (has_promise) {
		state = json_incref(reg->prepared_state);
		propose(reg, reg->prepared, reg->prepared_base, state, false);
		json_decref(state);
	} else {
		start_prepare(reg);
	}
}

/* Whether the clients that the round is for have given up. */
static bool
is_idle(const struct reg *reg)
{
	const struct operation *oldest = STAILQ_FIRST(&reg->batch);

	return oldest == NULL || request_closed(oldest->request);
}

void
proposer_work(struct reg *reg)
{
	if (reg->phase > PHASE_WAITING && is_idle(reg) && !batch_prune(reg))
		round_end(reg);
	if (reg->phase != PHASE_IDLE)
		return;
	batch_fill(reg);
	while (!batch_prune(reg) && !STAILQ_EMPTY(&reg->queue))
		batch_fill(reg);
	if (forward_wanted(reg))
		forward_batch(reg);
	if (!STAILQ_EMPTY(&reg->batch))
		begin(reg);
	else if (reg->acceptor.promised == 0)
		reg_free(reg);
}

void
proposer_step(struct reg *reg)
{
	if (reg->phase == PHASE_READING)
		step_read(reg);
	else if (reg->phase == PHASE_PREPARING)
		step_prepare(reg);
	else if (reg->phase == PHASE_ACCEPTING)
		step_accept(reg);
}

/* ---- silence ------------------------------------------------------------- */

/* Whether somebody has answered that will not agree in this round. */
static bool
is_refused(const struct reg *reg)
{
	for (int i = 0; i < reg->paxos->count; i++) {
		const struct view *view = &reg->views[i];

		if (i == reg->paxos->self && reg->phase == PHASE_READING && reg->acceptor.accepted != reg->best)
			return true;
		if (i == reg->paxos->self || !round_has(reg, i))
			continue;
		if (reg->phase == PHASE_PREPARING && view->promised != reg->ballot)
			return true;
		if (reg->phase == PHASE_READING && view->accepted != reg->best && view->promised > reg->best)
			return true;
	}
	return false;
}

/*
 * Silent nodes are asked a second time. If they stay silent, a node that has refused is needed for a majority, and only
 * a new round can win it over.
 */
void
proposer_timeout(struct reg *reg)
{
	bool waits = reg->phase == PHASE_WAITING;

	if (!batch_prune(reg) || waits) {
		round_end(reg);
		proposer_work(reg);
	} else if (reg->repeated && is_refused(reg)) {
		back_off(reg);
	} else {
		round_again(reg);
	}
}
