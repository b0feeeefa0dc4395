/*
 * A CASPaxos node as a whole: its registers, and how messages and requests reach the modules.
 *
 * "An implementation of CASPaxos is a rewritable distributed register." (CASPaxos §2.2) Each key is one. Every node
 * has both roles for every register: acceptor.c and proposer.c.
 *
 * Everything happens in turns. A turn begins with a message, a client request or a timer, and ends with
 * acceptor_sync(). The runtime sends a turn's messages only after its records are synced.
 */
#include "caspaxos_internal.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "canonical.h"
#include "memory.h"
#include "shapes.h"

/*
 * Rounds are numbered from a random number below this one. So a restarted node does not take the answer to an old
 * question for the answer to a new one.
 */
constexpr uint64_t FIRST_ROUND = (uint64_t)1 << 48;

/* ---- registers ----------------------------------------------------------- */

static int
reg_by_text(const struct reg *a, const struct reg *b)
{
	return strcmp(a->text, b->text);
}

RB_GENERATE(reg_tree, reg, entry, reg_by_text)

struct reg *
reg_find(struct caspaxos *paxos, const json_t *key)
{
	struct reg name = {.text = canonical_text(key)}, *reg = RB_FIND(reg_tree, &paxos->registers, &name);

	free(name.text);
	return reg;
}

struct reg *
reg_get(struct caspaxos *paxos, const json_t *key)
{
	struct reg *reg = reg_find(paxos, key);

	if (reg != NULL)
		return reg;
	reg = memory_zero(sizeof(*reg));
	reg->paxos = paxos;
	reg->contended_until = paxos->contended_until;
	reg->text = canonical_text(key);
	reg->key = json_deep_copy(key);
	reg->hash = canonical_hash(key);
	STAILQ_INIT(&reg->queue);
	STAILQ_INIT(&reg->batch);
	RB_INSERT(reg_tree, &paxos->registers, reg);
	return reg;
}

static void
operations_free(struct operations *operations)
{
	struct operation *op;

	while ((op = STAILQ_FIRST(operations)) != NULL) {
		STAILQ_REMOVE_HEAD(operations, entry);
		operation_free(op);
	}
}

void
reg_free(struct reg *reg)
{
	RB_REMOVE(reg_tree, &reg->paxos->registers, reg);
	round_end(reg);
	operations_free(&reg->queue);
	operations_free(&reg->batch);
	for (size_t i = 0; i < reg->attempt_count; i++)
		json_decref(reg->attempts[i].replies);
	json_decref(reg->acceptor.state);
	json_decref(reg->best_state);
	json_decref(reg->prepared_state);
	json_decref(reg->replies);
	json_decref(reg->key);
	free(reg->views);
	free(reg->text);
	free(reg);
}

void
reg_set_state(json_t **place, json_t *state)
{
	json_t *old = *place;

	*place = json_incref(state);
	json_decref(old);
}

void
reg_claim(const struct reg *reg, const char *what, int64_t ballot, uint64_t value)
{
	uint64_t standing = node_claim(reg->paxos->node, what, (int64_t)reg->hash, ballot, value);

	if (standing != value)
		node_broken("%s %" PRId64 " of %s is %" PRIu64 ", and %" PRIu64 " at another node than %s", what,
		    ballot, reg->text, value, standing, node_id(reg->paxos->node));
}

void
reg_trace(const struct reg *reg, const char *what, int64_t ballot)
{
	node_log(reg->paxos->node, LOG_LEVEL_DEBUG, "caspaxos: %s %s %" PRId64, reg->text, what, ballot);
}

/* ---- peers --------------------------------------------------------------- */

/*
 * Answers with what this acceptor has promised and accepted now. "known" is the ballot of a state that the proposer
 * has: the accepted state is only sent if it is later.
 */
static void
answer(struct caspaxos *paxos, const struct caspaxos_message *question, int64_t known)
{
	static const struct acceptor nothing;
	const struct reg *reg = reg_find(paxos, question->key);
	const struct acceptor *acceptor = reg != NULL ? &reg->acceptor : &nothing;
	const struct caspaxos_message state = {
	    .key = question->key,
	    .round = question->round,
	    .sent = question->sent,
	    .promised = acceptor->promised,
	    .accepted = acceptor->accepted,
	    .state = acceptor->accepted > known ? acceptor->state : NULL,
	};

	node_send(paxos->node, node_peer(paxos->node, question->from), caspaxos_encode(paxos, CASPAXOS_STATE, state));
}

/*
 * A state has come from its proposer, or from a reader that had found it.
 *
 * In a simulation this checks that each ballot has one state. It does so here and not where the state is made: a
 * proposer may still die before it has sent it.
 */
static void
accept_state(struct reg *reg, int64_t ballot, json_t *state, int64_t next)
{
	if (reg->paxos->claims)
		reg_claim(reg, "caspaxos: state at", ballot, canonical_hash(state));
	acceptor_accept(reg, ballot, state, next);
}

void
caspaxos_on_read(struct caspaxos *paxos, const struct caspaxos_message *m)
{
	if (m->state != NULL)
		accept_state(reg_get(paxos, m->key), m->ballot, m->state, 0);
	answer(paxos, m, m->ballot);
}

/* "prepare" (CASPaxos §2.2) */
void
caspaxos_on_prepare(struct caspaxos *paxos, const struct caspaxos_message *m)
{
	acceptor_prepare(reg_get(paxos, m->key), m->ballot);
	answer(paxos, m, m->known);
}

/* "accept" (CASPaxos §2.2) */
void
caspaxos_on_accept(struct caspaxos *paxos, const struct caspaxos_message *m)
{
	accept_state(reg_get(paxos, m->key), m->ballot, m->state, m->next);
	answer(paxos, m, CASPAXOS_BALLOT_MAX);
}

void
caspaxos_on_state(struct caspaxos *paxos, const struct caspaxos_message *m)
{
	int64_t round = json_integer_value(m->round), sent = json_integer_value(m->sent);
	struct reg *reg = reg_find(paxos, m->key);

	if (m->incarnation > paxos->peers[m->from].incarnation)
		paxos->peers[m->from].incarnation = m->incarnation;
	if (reg == NULL || !round_answer(reg, m->from, round, m->promised, m->accepted, m->state))
		return;
	if (sent >= 0 && sent <= node_now_ms(paxos->node))
		rtt_sample(&paxos->trips, node_now_ms(paxos->node) - sent);
	proposer_step(reg);
}

/*
 * A peer has met an earlier incarnation of this node, which had no disk. What that one promised is forgotten, but
 * others may count on it. So this node takes no part from now on.
 */
static void
fence(void *arg)
{
	struct caspaxos *paxos = arg;
	struct reg *reg, *next;

	node_log(paxos->node, LOG_LEVEL_WARN,
	    "caspaxos: this node was started again without what it had promised, and takes no part any more");
	RB_FOREACH_SAFE (reg, reg_tree, &paxos->registers, next) {
		operations_fence(reg);
		reg_free(reg);
	}
}

/* ---- requests ------------------------------------------------------------ */

void
caspaxos_submit(struct caspaxos *paxos, struct request *request, json_t *key, json_t *command, bool reads)
{
	operation_take(paxos, request, key, command, reads, false);
	acceptor_sync(paxos);
}

/* ---- beginning and end --------------------------------------------------- */

struct caspaxos *
caspaxos_new(struct node *n, caspaxos_apply_fn *apply)
{
	struct caspaxos *paxos = memory_zero(sizeof(*paxos));

	paxos->node = n;
	paxos->apply = apply;
	paxos->self = node_index(n);
	paxos->count = node_count(n);
	paxos->claims = node_claims(n);
	paxos->quorum = paxos->count / 2 + 1;
	paxos->rounds = (int64_t)node_random(n, FIRST_ROUND);
	paxos->incarnation = (int64_t)node_random(n, FIRST_ROUND) + 1;
	paxos->peers = memory_zero((size_t)paxos->count * sizeof(*paxos->peers));
	for (int i = 0; i < paxos->count; i++)
		paxos->peers[i].waiting_since = -1;
	RB_INIT(&paxos->registers);
	acceptor_begin(paxos);
	incarnations_init(
	    &paxos->incarnations, n, "caspaxos_life", node_is_durable(n) ? 0 : paxos->incarnation, fence, paxos);
	return paxos;
}

void
caspaxos_free(struct caspaxos *paxos)
{
	struct reg *reg, *next;

	if (paxos == NULL)
		return;
	RB_FOREACH_SAFE (reg, reg_tree, &paxos->registers, next)
		reg_free(reg);
	incarnations_free(&paxos->incarnations);
	free(paxos->peers);
	free(paxos);
}

/* Ballots that compete differ in their last digits. */
static json_t *
describe_ballot(int64_t ballot)
{
	return ballot < 1000000 ? json_integer(ballot) : json_sprintf("…%06d", (int)(ballot % 1000000));
}

static json_t *
describe_register(const struct reg *reg)
{
	static const char *const phases[] = {
	    [PHASE_IDLE] = "idle",
	    [PHASE_WAITING] = "backing off",
	    [PHASE_READING] = "reading",
	    [PHASE_PREPARING] = "preparing",
	    [PHASE_ACCEPTING] = "accepting",
	};

	return json_pack("{s:o, s:o, s:o, s:s}", "promised", describe_ballot(reg->acceptor.promised), "accepted",
	    describe_ballot(reg->acceptor.accepted), "value",
	    shape_brief(json_object_get(reg->acceptor.state, "value")), "proposer", phases[reg->phase]);
}

json_t *
caspaxos_describe(struct caspaxos *p)
{
	struct shape_keys keys = {.most = SHAPE_ROWS};
	const char *role = "acceptor";
	json_t *rows = json_object();
	struct reg *reg;

	RB_FOREACH (reg, reg_tree, &p->registers) {
		shape_keys_offer(&keys, reg->text, reg);
		if (reg->phase != PHASE_IDLE)
			role = "proposer";
	}
	for (size_t i = 0; i < keys.count; i++)
		json_object_set_new(rows, keys.chosen[i].text, describe_register(keys.chosen[i].item));
	return shape_add_some(json_pack("{s:s}", "role", role), "registers", rows, keys.offered);
}
