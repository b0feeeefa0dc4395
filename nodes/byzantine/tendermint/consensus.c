/*
 * The paper's Algorithm 1. Each "upon" rule is a function that returns whether it has applied. The node stores its
 * round, its votes and its lock before the messages that rest on them leave.
 */
#include <inttypes.h>
#include <sys/param.h>

#include "tendermint_internal.h"

constexpr int PROPOSE_MS = 300;      /* timeoutPropose in round 0 */
constexpr int VOTE_MS = 100;         /* timeoutPrevote and timeoutPrecommit in round 0 */
constexpr int DELTA_MS = 100;        /* what each further round adds to them */
constexpr int TIMEOUT_MAX_MS = 3000; /* no client waits for more */

/* ---- rounds ---------------------------------------------------------------------- */

static void
forget_lock(struct tendermint *t)
{
	t->at.locked_id = TENDERMINT_NIL;
	t->at.locked_round = -1;
	json_decref(t->valid.json);
	t->valid = (struct tendermint_certificate){.round = -1};
}

/* The paper's StartRound(). Its proposal and its time-out wait until there is something to decide. */
static void
start_round(struct tendermint *t, int64_t round)
{
	t->at.round = round;
	t->at.step = PROPOSAL;
	t->at.has_proposed = false;
	t->at.prevote = t->at.precommit = -1;
	for (int step = 0; step < STEPS; step++) {
		node_cancel(t->node, t->timeouts[step]);
		t->timeouts[step] = 0;
	}
	if (t->forgets_locks)
		forget_lock(t);
	tendermint_turn_round(t);
}

void
tendermint_start_height(struct tendermint *t, int64_t height)
{
	t->at.height = height;
	forget_lock(t);
	start_round(t, 0);
}

void
tendermint_set_valid(struct tendermint *t, const struct tendermint_certificate *polka)
{
	assert(polka->height == t->at.height && polka->round > t->valid.round);
	json_decref(t->valid.json);
	t->valid = *polka;
	json_incref(t->valid.json);
	tendermint_store_promises(t); /* the round, so that no restart makes the node propose a polka of a later one */
	tendermint_store_valid(t);
}

/* ---- votes ------------------------------------------------------------------------ */

void
tendermint_send_vote(struct tendermint *t, enum tendermint_type step, int to)
{
	const struct tendermint_message m = {
	    .height = t->at.height, .round = t->at.round, .id = step == PREVOTE ? t->at.prevote : t->at.precommit};

	if (m.id != -1)
		tendermint_send(t, to, step, &m);
}

/* In a simulation it also checks that the node has cast no other vote for this step, not before a restart either. */
static void
vote(struct tendermint *t, enum tendermint_type step, int64_t id)
{
	int64_t ballot = t->at.round * node_count(t->node) + node_index(t->node);
	const char *name = step == PREVOTE ? "prevote" : "precommit";

	assert(step == t->at.step + 1);
	if (node_claim(t->node, name, t->at.height, ballot, (uint64_t)id + 1) != (uint64_t)id + 1)
		node_broken(
		    "a node has voted twice (%s of %s at height %" PRId64 ")", name, node_id(t->node), t->at.height);
	t->at.step = step;
	*(step == PREVOTE ? &t->at.prevote : &t->at.precommit) = id;
	tendermint_store_promises(t);
	tendermint_send_vote(t, step, SIGNED_TO_ALL);
}

/* ---- time-outs -------------------------------------------------------------------- */

static void
on_timeout_propose(struct node *, void *arg)
{
	struct tendermint *t = arg;

	if (t->at.step == PROPOSAL)
		vote(t, PREVOTE, TENDERMINT_NIL);
	tendermint_advance(t);
}

static void
on_timeout_prevote(struct node *, void *arg)
{
	struct tendermint *t = arg;

	if (t->at.step == PREVOTE)
		vote(t, PRECOMMIT, TENDERMINT_NIL);
	tendermint_advance(t);
}

static void
on_timeout_precommit(struct node *, void *arg)
{
	struct tendermint *t = arg;

	start_round(t, MIN(t->at.round, TENDERMINT_ROUND_MAX - 1) + 1);
	tendermint_advance(t);
}

static void
schedule(struct tendermint *t, enum tendermint_type step, timer_fn *on_timeout)
{
	int64_t ms = (step == PROPOSAL ? PROPOSE_MS : VOTE_MS) + t->at.round * DELTA_MS;

	if (t->timeouts[step] == 0)
		t->timeouts[step] = node_after(t->node, MIN(ms, TIMEOUT_MAX_MS), on_timeout, t, NULL);
}

/* Upon the votes of a quorum for anything, a node waits a little longer for votes that agree. */
static void
schedule_timeouts(struct tendermint *t)
{
	if (t->at.step == PROPOSAL && t->pending.count > 0)
		schedule(t, PROPOSAL, on_timeout_propose);
	if (t->at.step == PREVOTE && tendermint_count_any(t, PREVOTE) >= t->quorum)
		schedule(t, PREVOTE, on_timeout_prevote);
	if (tendermint_count_any(t, PRECOMMIT) >= t->quorum)
		schedule(t, PRECOMMIT, on_timeout_precommit);
}

/* ---- the rules ---------------------------------------------------------------------- */

/* Returns the proposal of this round, or NULL. */
static const struct tendermint_message *
proposal(const struct tendermint *t)
{
	const struct tendermint_message *m = &t->peers[tendermint_proposer(t, t->at.height, t->at.round)].now[PROPOSAL];

	return m->json != NULL ? m : NULL;
}

static bool
upon_own_turn(struct tendermint *t)
{
	struct tendermint_message m = {.height = t->at.height, .round = t->at.round, .polka = t->valid};

	if (tendermint_proposer(t, m.height, m.round) != node_index(t->node) || t->at.step != PROPOSAL ||
	    t->at.has_proposed || t->pending.count == 0)
		return false;
	m.block = t->valid.json == NULL ? tendermint_make_block(t) : NULL;
	t->at.has_proposed = true;
	tendermint_store_promises(t);
	tendermint_send(t, SIGNED_TO_ALL, PROPOSAL, &m);
	json_decref(m.block);
	return true;
}

/* The paper has two rules here, for a proposal with and without a polka. Without one, its round is -1. */
static bool
upon_proposal(struct tendermint *t)
{
	const struct tendermint_message *m = proposal(t);
	bool is_free;

	if (t->at.step != PROPOSAL || m == NULL)
		return false;
	is_free = t->at.locked_round <= m->polka.round || t->at.locked_id == m->id;
	vote(t, PREVOTE, is_free && tendermint_is_valid(t, m->block) ? m->id : TENDERMINT_NIL);
	return true;
}

/*
 * A polka has honest prevotes, so its block is valid. A node that has precommitted nil still takes it as valid value.
 *
 * A liar may complete the polka at this node alone, whose lock would then spoil the next round, and so on. The paper
 * relies on gossip here. Instead the node shows the polka to the next proposer, once a round of this height has failed.
 */
static bool
upon_polka(struct tendermint *t)
{
	const struct tendermint_message *m = proposal(t);
	struct tendermint_certificate polka;

	if (t->at.step == PROPOSAL || m == NULL || tendermint_count(t, PREVOTE, m->id) < t->quorum)
		return false;
	if (t->valid.round < t->at.round) {
		polka = tendermint_certify(t, PREVOTE, m->block);
		tendermint_set_valid(t, &polka);
		json_decref(polka.json);
	}
	if (t->at.step != PREVOTE)
		return false;
	t->at.locked_id = m->id;
	t->at.locked_round = t->at.round;
	vote(t, PRECOMMIT, m->id);
	if (t->at.round > 0)
		tendermint_send(t, tendermint_proposer(t, t->at.height, t->at.round + 1), POLKA,
		    &(struct tendermint_message){.polka = t->valid});
	return true;
}

static bool
upon_nil_prevotes(struct tendermint *t)
{
	if (t->at.step != PREVOTE || tendermint_count(t, PREVOTE, TENDERMINT_NIL) < t->quorum)
		return false;
	vote(t, PRECOMMIT, TENDERMINT_NIL);
	return true;
}

static bool
upon_precommits(struct tendermint *t)
{
	const struct tendermint_message *m = proposal(t);
	struct tendermint_certificate decision;

	if (m == NULL || tendermint_count(t, PRECOMMIT, m->id) < t->quorum)
		return false;
	decision = tendermint_certify(t, PRECOMMIT, m->block);
	tendermint_decide(t, &decision);
	tendermint_store_decision(t, decision.json, NULL);
	json_decref(decision.json);
	return true;
}

/* Of f + 1 nodes one is honest, so that round has really begun. */
static bool
upon_later_round(struct tendermint *t)
{
	int64_t round = tendermint_reached_round(t);

	if (round == t->at.round)
		return false;
	start_round(t, round);
	return true;
}

void
tendermint_advance(struct tendermint *t)
{
	while (upon_own_turn(t) || upon_proposal(t) || upon_polka(t) || upon_nil_prevotes(t) || upon_precommits(t) ||
	       upon_later_round(t))
		continue;
	schedule_timeouts(t);
}
