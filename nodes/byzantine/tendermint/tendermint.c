/* A node's part as a whole: its beginning and end, and its clients. */
#include <stdlib.h>

#include "memory.h"
#include "shapes.h"
#include "tendermint_internal.h"

constexpr int TICK_MS = 50;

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
	struct sessions *sessions = arg;

	if (sessions_find(sessions, id) != NULL && sessions_result(sessions, id) != NULL)
		sessions_answer(sessions, sessions_find(sessions, id), sessions_result(sessions, id));
}

static void
tick(struct node *, void *t)
{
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
	    .pending = {.sessions = &t->sessions,
		.records = &t->records,
		.type = "request",
		.share = node_limit(n, "tendermint pending", TENDERMINT_PENDING_MAX, 4),
		.bytes_max = TENDERMINT_BLOCK_BYTES,
		.batch_bytes = node_limit(n, "tendermint block bytes", TENDERMINT_BLOCK_BYTES, 1024),
		.answer = answer,
		.arg = &t->sessions},
	    .peers = memory_zero((size_t)node_count(n) * sizeof(struct tendermint_peer)),
	    .timer = node_every(n, TICK_MS, tick, t, NULL),
	    .decisions = json_array(),
	};
	sessions_init(&t->sessions, n, machine);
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
	sessions_free(&t->sessions);
	free(t->peers);
	free(t);
}

static json_t *
describe_log(const struct tendermint *t)
{
	int64_t oldest = t->at.height - (int64_t)json_array_size(t->decisions);
	int64_t first = shape_log_first(oldest, t->at.height - 1);
	json_t *entries = json_array();

	for (int64_t height = first; height < t->at.height; height++) {
		json_t *decision = json_array_get(t->decisions, (size_t)(height - oldest));
		json_t *requests = json_object_get(json_object_get(decision, "block"), "requests");

		json_array_append_new(entries, json_pack("{s:O?, s:o}", "round", json_object_get(decision, "round"),
						   "block", shape_requests(requests)));
	}
	return shape_log(entries, first, t->at.height - 1);
}

/* Returns for which block each node has voted in this round. */
static json_t *
describe_votes(const struct tendermint *t, enum tendermint_type step)
{
	json_t *votes = json_object();

	for (int i = 0; i < node_count(t->node); i++) {
		const struct tendermint_message *vote = &t->peers[i].now[step];
		json_t *id = json_null();

		if (vote->json != NULL)
			id = vote->id == TENDERMINT_NIL ? json_string("nil") : shape_digest((uint64_t)vote->id);
		json_object_set_new(votes, node_peer(t->node, i), id);
	}
	return votes;
}

json_t *
tendermint_describe(const struct tendermint *t)
{
	static const char *const steps[] = {"propose", "prevote", "precommit"};
	int proposer = tendermint_proposer(t, t->at.height, t->at.round);
	json_t *description = json_pack("{s:s}", "role", proposer == node_index(t->node) ? "proposer" : "validator");

	json_object_set_new(description, "height", json_integer(t->at.height));
	json_object_set_new(description, "round", json_integer(t->at.round));
	json_object_set_new(description, "step", json_string(steps[t->at.step]));
	json_object_set_new(description, "proposer", shape_node(t->node, proposer));
	json_object_set_new(description, "locked_round", json_integer(t->at.locked_round));
	json_object_set_new(description, "valid_round", json_integer(t->valid.round));
	json_object_set_new(description, "log", describe_log(t));
	json_object_set_new(description, "prevotes", describe_votes(t, PREVOTE));
	json_object_set_new(description, "precommits", describe_votes(t, PRECOMMIT));
	return sessions_add_state(&t->sessions, description);
}
