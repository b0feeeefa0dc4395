/* A node's part as a whole: its beginning and end, and its clients. */
#include <stdlib.h>

#include "memory.h"
#include "tendermint_internal.h"

#define TICK_MS 50

void
tendermint_submit(struct tendermint *t, struct request *client, json_t *command)
{
	if (pending_submit(&t->pending, client, command))
		tendermint_advance(t);
}

/* A client trusts its node, which answers when it has executed the request, or has a snapshot with its result. */
static void
answer(void *arg, struct request_id id)
{
	struct lanes *lanes = arg;

	if (lanes_find(lanes, id) != NULL && lanes_result(lanes, id) != NULL)
		lanes_answer(lanes, lanes_find(lanes, id), lanes_result(lanes, id));
}

static void
tick(struct node *n, void *t)
{
	(void)n;
	tendermint_gossip_tick(t);
	tendermint_advance(t);
}

/* The paper has n = 3f + 1 and quorums of 2f + 1. For other n a quorum is the fewest that share an honest node. */
struct tendermint *
tendermint_new(struct node *n, const struct state_machine *machine, bool forgets_locks)
{
	struct tendermint *t = memory_alloc(sizeof(*t));
	int faulty = (node_count(n) - 1) / 3;

	*t = (struct tendermint){
	    .node = n,
	    .faulty = faulty,
	    .quorum = (node_count(n) + faulty) / 2 + 1,
	    .interval = (int64_t)node_limit(n, "tendermint checkpoint", TENDERMINT_CHECKPOINT, 2),
	    .forgets_locks = forgets_locks,
	    .pending = {.lanes = &t->lanes,
		.records = &t->records,
		.type = "request",
		.share = node_limit(n, "tendermint pending", TENDERMINT_PENDING_MAX, 4),
		.bytes_max = TENDERMINT_BLOCK_BYTES,
		.batch_bytes = node_limit(n, "tendermint block bytes", TENDERMINT_BLOCK_BYTES, 1024),
		.answer = answer,
		.arg = &t->lanes},
	    .peers = memory_zero((size_t)node_count(n) * sizeof(struct tendermint_peer)),
	    .timer = node_every(n, TICK_MS, tick, t, NULL),
	    .decisions = json_array(),
	};
	lanes_init(&t->lanes, n, machine);
	tendermint_start_height(t, 0);
	tendermint_load(t);
	return t;
}

void
tendermint_free(struct tendermint *t)
{
	if (t == NULL)
		return;
	node_cancel(t->node, t->timer);
	for (int step = 0; step < STEPS; step++) {
		node_cancel(t->node, t->timeouts[step]);
		for (int i = 0; i < node_count(t->node); i++) {
			json_decref(t->peers[i].now[step].json);
			json_decref(t->peers[i].later[step].json);
		}
	}
	json_decref(t->valid.json);
	json_decref(t->decisions);
	json_decref(t->snapshot);
	json_decref(t->next_snapshot);
	pending_free(&t->pending);
	lanes_free(&t->lanes);
	free(t->peers);
	free(t);
}

json_t *
tendermint_describe(const struct tendermint *t)
{
	static const char *const steps[] = {"propose", "prevote", "precommit"};
	const struct state_machine *machine = &t->lanes.machine;

	return json_pack("{s:I, s:I, s:s, s:s, s:I, s:I, s:o}", "height", (json_int_t)t->at.height, "round",
	    (json_int_t)t->at.round, "step", steps[t->at.step], "proposer",
	    node_peer(t->node, tendermint_proposer(t, t->at.height, t->at.round)), "locked_round",
	    (json_int_t)t->at.locked_round, "valid_round", (json_int_t)t->valid.round, "state",
	    machine->snapshot(machine->state));
}
