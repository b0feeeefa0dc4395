/*
 * Client requests on one register, from their arrival to their answer.
 *
 * Operations that come together are a batch: they are applied to the state that was found, one after the other, and
 * answered once it is known what has become of them. The next batch begins after that.
 *
 * What clients may rely on: a change is made at most once, and a definite error (11) means that it has not happened and
 * never will. That rests on attempts. A state names the last change of each node that it contains, so a proposer that
 * finds its own attempt in a state knows that it has succeeded: batch_done_in().
 */
#include <assert.h>
#include <stdlib.h>

#include "caspaxos_internal.h"
#include "memory.h"

constexpr int PATIENCE_MS = 900;  /* an operation that nobody has performed is refused after this time, ... */
constexpr int PATIENCE_TRIPS = 4; /* ... or so many round trips, if these take longer, ... */
constexpr int PATIENCE_MAX_MS = 3500;

#define FENCED "this node was started again without its memory"

/* ---- operations ---------------------------------------------------------- */

/* A forwarded operation is refused early, so that the node that has forwarded it has time to try another one. */
static int64_t
patience_ms(const struct operation *op)
{
	int64_t ms = PATIENCE_TRIPS * rtt_mean(&op->paxos->trips);

	if (ms < PATIENCE_MS)
		ms = PATIENCE_MS;
	if (ms > PATIENCE_MAX_MS)
		ms = PATIENCE_MAX_MS;
	return op->from_peer ? 2 * ms / 3 : ms;
}

void
operation_queue(struct operation *op)
{
	struct reg *reg;

	if (op->paxos->incarnations.is_fenced) {
		request_error(op->request, ERROR_TEMPORARILY_UNAVAILABLE, FENCED);
		operation_free(op);
		return;
	}
	reg = reg_get(op->paxos, op->key);
	if (reg->queued == node_limit(op->paxos->node, "caspaxos queue", CASPAXOS_QUEUE_MAX, 4)) {
		request_error(
		    op->request, ERROR_TEMPORARILY_UNAVAILABLE, "%zu operations wait for this key", reg->queued);
		operation_free(op);
		return;
	}
	request_deadline(op->request, patience_ms(op), ERROR_TEMPORARILY_UNAVAILABLE);
	STAILQ_INSERT_TAIL(&reg->queue, op, entry);
	reg->queued++;
	proposer_work(reg);
}

void
operation_take(
    struct caspaxos *paxos, struct request *request, json_t *key, json_t *command, bool reads, bool from_peer)
{
	struct operation *op = memory_zero(sizeof(*op));

	incarnations_announce(&paxos->incarnations);
	op->paxos = paxos;
	op->request = request;
	op->key = json_incref(key);
	op->command = command;
	op->reads = reads;
	op->from_peer = from_peer;
	operation_queue(op);
}

void
operation_free(struct operation *op)
{
	json_decref(op->key);
	json_decref(op->command);
	free(op);
}

static void
fence(struct operations *operations)
{
	struct operation *op;

	while ((op = STAILQ_FIRST(operations)) != NULL) {
		STAILQ_REMOVE_HEAD(operations, entry);
		request_error(op->request, op->uncertain ? ERROR_TIMEOUT : ERROR_TEMPORARILY_UNAVAILABLE, FENCED);
		operation_free(op);
	}
}

void
operations_fence(struct reg *reg)
{
	fence(&reg->batch);
	fence(&reg->queue);
}

/* ---- what is in a batch -------------------------------------------------- */

/* After an attempt the batch stays as it is: if the attempt has succeeded, its replies are for these operations. */
void
batch_fill(struct reg *reg)
{
	struct operation *op;
	size_t count = 0, most = node_limit(reg->paxos->node, "caspaxos batch", CASPAXOS_BATCH_MAX, 2);

	if (reg->attempt_count > 0)
		return;
	STAILQ_FOREACH (op, &reg->batch, entry)
		count++;
	while (count++ < most && (op = STAILQ_FIRST(&reg->queue)) != NULL) {
		STAILQ_REMOVE_HEAD(&reg->queue, entry);
		STAILQ_INSERT_TAIL(&reg->batch, op, entry);
		reg->queued--;
	}
}

static bool
all_closed(const struct reg *reg)
{
	const struct operation *op;

	STAILQ_FOREACH (op, &reg->batch, entry)
		if (!request_closed(op->request))
			return false;
	return true;
}

/* The runtime has answered these requests at their deadline. This only frees them. */
static void
drop_closed(struct reg *reg)
{
	struct operations left = STAILQ_HEAD_INITIALIZER(left);
	struct operation *op;

	while ((op = STAILQ_FIRST(&reg->batch)) != NULL) {
		STAILQ_REMOVE_HEAD(&reg->batch, entry);
		if (!request_closed(op->request)) {
			STAILQ_INSERT_TAIL(&left, op, entry);
			continue;
		}
		request_error(op->request, ERROR_TIMEOUT, "too late");
		operation_free(op);
	}
	STAILQ_CONCAT(&reg->batch, &left);
}

/* Once a state is being accepted, the replies are in the order of the batch, so it must stay as it is. */
bool
batch_prune(struct reg *reg)
{
	if (reg->attempt_count == 0 && reg->phase != PHASE_ACCEPTING)
		drop_closed(reg);
	else if (all_closed(reg))
		batch_finish(reg, NULL);
	return !STAILQ_EMPTY(&reg->batch);
}

/* ---- applying ------------------------------------------------------------ */

/* Applies one operation to *value, and appends its reply. Returns whether the value has changed. */
static bool
apply_one(struct reg *reg, const struct operation *op, json_t **value, json_t *replies)
{
	json_t *change = NULL, *reply = reg->paxos->apply(op->command, *value, &change);
	bool changed = change != NULL && (*value == NULL || !json_equal(change, *value));

	json_array_append_new(replies, reply);
	if (changed)
		reg_set_state(value, change);
	json_decref(change);
	return changed;
}

/* `state` with that value, and with this ballot as the last change of this node. */
static json_t *
new_state(const struct reg *reg, const json_t *state, json_t *value, int64_t ballot)
{
	const json_t *old = json_object_get(state, "changes");
	json_t *changes = json_array();

	for (int i = 0; i < reg->paxos->count; i++) {
		json_int_t last =
		    i == reg->paxos->self ? (json_int_t)ballot : json_integer_value(json_array_get(old, (size_t)i));

		json_array_append_new(changes, json_integer(last));
	}
	return json_pack("{s:O, s:o}", "value", value, "changes", changes);
}

json_t *
batch_apply(struct reg *reg, json_t *state, int64_t ballot, json_t **changed)
{
	json_t *value = json_incref(json_object_get(state, "value")), *replies = json_array();
	const struct operation *op;
	bool any = false;

	STAILQ_FOREACH (op, &reg->batch, entry)
		any |= apply_one(reg, op, &value, replies);
	*changed = any ? new_state(reg, state, value, ballot) : NULL;
	json_decref(value);
	return replies;
}

bool
batch_changes(struct reg *reg, json_t *state)
{
	json_t *changed, *replies = batch_apply(reg, state, 0, &changed);
	bool changes = changed != NULL;

	json_decref(changed);
	json_decref(replies);
	return changes;
}

json_t *
batch_nothing(const struct reg *reg)
{
	json_t *changes = json_array();

	for (int i = 0; i < reg->paxos->count; i++)
		json_array_append_new(changes, json_integer(0));
	return json_pack("{s:o}", "changes", changes);
}

/* ---- attempts ------------------------------------------------------------ */

/*
 * Nobody can tell whether an accept message that no majority has confirmed will still count: another proposer may find
 * its state, and build on it. So before each further attempt, the state that was found is searched for the earlier
 * ones. If one of them is there, the batch is done. If not, all of them fail for good as soon as the new ballot is
 * chosen.
 */

json_t *
batch_done_in(const struct reg *reg, const json_t *state)
{
	const json_t *changes = json_object_get(state, "changes");
	json_int_t last = json_integer_value(json_array_get(changes, (size_t)reg->paxos->self));

	for (size_t i = 0; i < reg->attempt_count; i++)
		if (reg->attempts[i].ballot == last)
			return reg->attempts[i].replies;
	return NULL;
}

/* From now on the operations can no longer be refused, and wait for the outcome as long as clients do. */
void
batch_attempt(struct reg *reg, int64_t ballot, json_t *replies)
{
	struct operation *op;

	assert(reg->attempt_count < CASPAXOS_ATTEMPTS_MAX);
	reg->attempts[reg->attempt_count++] = (struct attempt){ballot, replies};
	STAILQ_FOREACH (op, &reg->batch, entry)
		if (!op->uncertain) {
			op->uncertain = true;
			request_deadline(op->request, NODE_DEADLINE_MS, ERROR_TIMEOUT);
		}
}

/* ---- answers ------------------------------------------------------------- */

static void
answer(struct operation *op, json_t *reply)
{
	if (reply != NULL)
		request_reply(op->request, json_incref(reply));
	else
		request_error(op->request, ERROR_TIMEOUT, "nobody knows whether it has happened");
}

void
batch_finish(struct reg *reg, json_t *replies)
{
	struct operation *op;
	size_t place = 0;

	while ((op = STAILQ_FIRST(&reg->batch)) != NULL) {
		STAILQ_REMOVE_HEAD(&reg->batch, entry);
		answer(op, json_array_get(replies, place++));
		operation_free(op);
	}
	for (size_t i = 0; i < reg->attempt_count; i++)
		json_decref(reg->attempts[i].replies);
	reg->attempt_count = 0;
	reg->no_read = false;
	reg->refusals = 0;
}
