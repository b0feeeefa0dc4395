/*
 * What the paper leaves to the application: making blocks, checking them, and executing them.
 *
 * Now and then a block has the fingerprint of the state before it, and is valid only if that is right. Its decision
 * then proves that snapshot. So the nodes can forget all earlier blocks, and one that lags may take the snapshot from
 * anybody.
 */
#include "ordinal.h"
#include "tendermint_internal.h"

json_t *
tendermint_make_block(struct tendermint *t)
{
	pending_propose_anew(&t->pending);
	return json_pack("{s:o, s:o*}", "requests", pending_next_batch(&t->pending), "state",
	    t->next_snapshot != NULL ? json_integer(t->next_digest) : NULL);
}

/* Nothing else may be in a block: honest nodes pass it on, and a liar could make it too long for that. */
bool
tendermint_is_valid(const struct tendermint *t, json_t *block)
{
	json_t *requests = json_object_get(block, "requests");

	if (json_array_size(requests) == 0 || !pending_is_valid_batch(&t->pending, requests))
		return false;
	if (t->next_snapshot == NULL)
		return json_object_size(block) == 1;
	return json_object_size(block) == 2 && ordinal(block, "state") == t->next_digest;
}

void
tendermint_decide(struct tendermint *t, const struct tendermint_certificate *decision)
{
	assert(decision->height == t->at.height);
	sessions_claim(&t->sessions, decision->height, decision->block);
	if (t->next_snapshot != NULL) {
		json_decref(t->snapshot);
		t->snapshot = t->next_snapshot;
		t->next_snapshot = NULL;
		json_array_clear(t->decisions);
	}
	json_array_append(t->decisions, decision->json);
	pending_execute(&t->pending, json_object_get(decision->block, "requests"));
	pending_forget_done(&t->pending);
	tendermint_start_height(t, decision->height + 1);
	if (t->at.height % t->interval == 0) {
		t->next_snapshot = sessions_snapshot(&t->sessions);
		t->next_digest = fingerprint(t->next_snapshot);
	}
}

/* Goes to the height of a decision, if its block proves the snapshot. */
static bool
jump(struct tendermint *t, const struct tendermint_certificate *decision, json_t *snapshot)
{
	if (snapshot == NULL || ordinal(decision->block, "state") != fingerprint(snapshot) ||
	    !sessions_restore(&t->sessions, snapshot))
		return false;
	json_decref(t->next_snapshot);
	t->next_snapshot = json_incref(snapshot);
	t->at.height = decision->height;
	return true;
}

bool
tendermint_adopt(struct tendermint *t, json_t *json, json_t *snapshot)
{
	struct tendermint_certificate decision;
	bool is_ahead;

	if (!wire_decode(t->node, tendermint_certificate_members, json, &decision) || decision.height < t->at.height)
		return false;
	is_ahead = decision.height > t->at.height;
	if (!tendermint_is_certified(t, PRECOMMIT, &decision) || (is_ahead && !jump(t, &decision, snapshot)))
		return false;
	tendermint_decide(t, &decision);
	tendermint_store_decision(t, json, is_ahead ? snapshot : NULL);
	return true;
}
