/*
 * The commit protocol, as the command leader runs it. Phase 1 collects dependencies. If a fast quorum has none to add,
 * the command is committed: the fast path. Otherwise phase 2, the paper's Paxos-Accept, has a majority accept the union
 * of a majority's answers: the slow path. A recovery ends with phase 2 as well.
 */
#include <stdlib.h>

#include "epaxos_internal.h"
#include "memory.h"

constexpr int REPEATS_STALE = 3; /* a round that was repeated so often probably has no majority to reach */
/* Of such rounds only the first ones are repeated further; the others wait for their turn. */
constexpr int STALE_MAX = 16;

/* ---- rounds -------------------------------------------------------------- */

static void
ask_peers(struct epaxos *e, struct epaxos_instance *instance)
{
	struct epaxos_message request = epaxos_report(instance);

	request.sent_ms = node_now_ms(e->node);
	instance->round->sent_ms = request.sent_ms;
	for (int peer = 0; peer < e->count; peer++)
		if (!instance->round->answered[peer])
			epaxos_send(e, peer, instance->round->phase, &request);
}

void
epaxos_begin_round(struct epaxos *e, struct epaxos_instance *instance, enum epaxos_type phase)
{
	assert(instance->round == NULL);
	instance->round = memory_alloc(sizeof(*instance->round));
	*instance->round = (struct epaxos_round){.phase = phase, .answers = 1, .unchanged = 1, .accepted_ballot = -1};
	instance->round->answered[e->self] = true;
	ask_peers(e, instance);
}

void
epaxos_end_round(struct epaxos_instance *instance)
{
	if (instance->round == NULL)
		return;
	json_decref(instance->round->value.command.json);
	free(instance->round);
	instance->round = NULL;
}

struct epaxos_instance *
epaxos_count_answer(struct epaxos *e, const struct epaxos_message *m, enum epaxos_type phase)
{
	struct epaxos_instance *instance = epaxos_find(e, m->id);
	struct epaxos_round *round = instance != NULL ? instance->round : NULL;

	if (round == NULL || round->phase != phase || m->ballot != instance->ballot || round->answered[m->peer])
		return NULL;
	round->answered[m->peer] = true;
	round->answers++;
	return instance;
}

/* ---- commit -------------------------------------------------------------- */

/* Commits the value that this replica has pre-accepted or accepted. */
static void
commit(struct epaxos *e, struct epaxos_instance *instance)
{
	const struct epaxos_message m = epaxos_report(instance);

	epaxos_commit(e, instance, &m.value);
	for (int peer = 0; peer < e->count; peer++)
		if (peer != e->self)
			epaxos_send(e, peer, EPAXOS_COMMIT, &m);
}

/* ---- phase 2 ------------------------------------------------------------- */

static void
try_to_end_phase_2(struct epaxos *e, struct epaxos_instance *instance)
{
	if (instance->round->answers < epaxos_majority(e))
		return;
	if (instance->ballot == 0)
		e->slow_commits++;
	else
		e->recoveries++;
	commit(e, instance);
}

void
epaxos_begin_accept(struct epaxos *e, struct epaxos_instance *instance, const struct epaxos_value *value)
{
	epaxos_accept(e, instance, instance->ballot, value);
	epaxos_begin_round(e, instance, EPAXOS_ACCEPT);
	try_to_end_phase_2(e, instance);
}

void
epaxos_on_accept_ok(struct epaxos *e, const struct epaxos_message *m)
{
	struct epaxos_instance *instance = epaxos_count_answer(e, m, EPAXOS_ACCEPT);

	if (instance != NULL)
		try_to_end_phase_2(e, instance);
}

/* ---- phase 1 ------------------------------------------------------------- */

/* While a fast quorum is still possible, the leader waits for it: for half of the round trip that it would save. */
static void
try_to_end_phase_1(struct epaxos *e, struct epaxos_instance *instance)
{
	struct epaxos_round *round = instance->round;
	bool can_be_fast = round->unchanged + e->count - round->answers >= epaxos_fast_quorum(e);
	int64_t now = node_now_ms(e->node);

	if (round->unchanged >= epaxos_fast_quorum(e)) {
		e->fast_commits++;
		commit(e, instance);
		return;
	}
	if (round->answers < epaxos_majority(e))
		return;
	if (round->slow_ms == 0)
		round->slow_ms = now + rtt_mean(&e->round_trips) / 2 + 1;
	if (!can_be_fast || now >= round->slow_ms)
		epaxos_begin_accept(e, instance, &round->value);
}

/*
 * The dependencies begin with all that this replica has executed. That costs nothing, and covers what its peers have
 * forgotten, unless it lags by more than `keep`. So forgetting does not spoil the fast path.
 */
void
epaxos_propose(struct epaxos *e, struct request *client, const struct epaxos_command *command)
{
	const struct epaxos_id id = {e->self, e->known.at[e->self] + 1};
	struct epaxos_instance *instance = epaxos_instance(e, id);
	struct epaxos_value value = {.command = *command, .deps = e->executed};

	assert(id.index <= e->executed.at[e->self] + e->window);
	instance->client = client;
	epaxos_add_conflicts(e, id, &value);
	epaxos_pre_accept(e, instance, &value);
	epaxos_begin_round(e, instance, EPAXOS_PRE_ACCEPT);
	epaxos_keep_command(&instance->round->value.command, command);
	instance->round->value.deps = value.deps;
	try_to_end_phase_1(e, instance);
}

void
epaxos_on_pre_accept_ok(struct epaxos *e, const struct epaxos_message *m)
{
	struct epaxos_instance *instance = epaxos_count_answer(e, m, EPAXOS_PRE_ACCEPT);

	if (instance == NULL)
		return;
	if (epaxos_covers(e, &instance->deps, &m->value.deps))
		instance->round->unchanged++;
	epaxos_unite(e, &instance->round->value.deps, &m->value.deps);
	try_to_end_phase_1(e, instance);
}

/* ---- time-outs ----------------------------------------------------------- */

/* A round goes on until the instance is committed or a higher ballot comes, even if the client has given up. */
void
epaxos_leader_tick(struct epaxos *e)
{
	struct epaxos_id id = {};
	struct epaxos_instance *instance;
	int stale = 0;

	while ((instance = epaxos_next_open(e, &id)) != NULL) {
		struct epaxos_round *round = instance->round;

		if (round == NULL)
			continue;
		if (round->phase == EPAXOS_PRE_ACCEPT && round->answers >= epaxos_majority(e)) {
			try_to_end_phase_1(e, instance);
			continue;
		}
		if (round->repeats >= REPEATS_STALE && ++stale > STALE_MAX)
			continue;
		if (node_now_ms(e->node) - round->sent_ms >= epaxos_timeout(e, round->repeats)) {
			round->repeats++;
			ask_peers(e, instance);
		}
	}
}
