/*
 * What a node keeps in its --data-dir, so that it does not become a liar by a restart.
 *
 *	{"height", "round", "step", ...}	its promises, before each proposal and vote
 *	{"valid": polka}			before it locks: somebody must be able to propose that block again
 *	{"decision", "snapshot"?}		before its promises of the next height
 */
#include "tendermint_internal.h"

#define P struct tendermint_promises

static const char *const step_names[] = {"propose", "prevote", "precommit", NULL};

static const struct wire_member promises_members[] = {
    {WIRE_NUMBER(P, height)},
    {WIRE_NUMBER(P, round), .max = TENDERMINT_ROUND_MAX},
    {WIRE_NAME(P, step, step_names)},
    {WIRE_FLAG(P, has_proposed), .optional = true},
    {WIRE_NUMBER(P, prevote), .optional = true},
    {WIRE_NUMBER(P, precommit), .optional = true},
    {WIRE_NUMBER(P, locked_id)},
    {WIRE_NUMBER(P, locked_round), .optional = true},
    {},
};

static json_t *
decision_record(json_t *decision, json_t *snapshot)
{
	return json_pack("{s:O, s:O*}", "decision", decision, "snapshot", snapshot);
}

static json_t *
valid_record(const struct tendermint *t)
{
	return json_pack("{s:O}", "valid", t->valid.json);
}

void
tendermint_store_promises(struct tendermint *t)
{
	record_log_append(&t->records, wire_encode(t->node, promises_members, &t->at));
}

void
tendermint_store_valid(struct tendermint *t)
{
	record_log_append(&t->records, valid_record(t));
}

void
tendermint_store_decision(struct tendermint *t, json_t *decision, json_t *snapshot)
{
	record_log_append(&t->records, decision_record(decision, snapshot));
}

static json_t *
all_records(void *arg)
{
	const struct tendermint *t = arg;
	json_t *records = json_array(), *decision;
	size_t i;

	json_array_foreach (t->decisions, i, decision)
		json_array_append_new(records, decision_record(decision, i == 0 ? t->snapshot : NULL));
	json_array_append_new(records, wire_encode(t->node, promises_members, &t->at));
	if (t->valid.json != NULL)
		json_array_append_new(records, valid_record(t));
	return records;
}

static bool
load_valid(struct tendermint *t, const struct tendermint_certificate *polka)
{
	if (polka->height != t->at.height || !tendermint_is_certified(t, PREVOTE, polka))
		return false;
	if (polka->round > t->valid.round)
		tendermint_set_valid(t, polka);
	return true;
}

static bool
load(void *arg, json_t *record)
{
	struct tendermint *t = arg;
	struct tendermint_certificate polka;
	struct tendermint_promises promises;

	if (json_object_get(record, "decision") != NULL)
		return tendermint_adopt(t, json_object_get(record, "decision"), json_object_get(record, "snapshot"));
	if (wire_decode(t->node, tendermint_certificate_members, json_object_get(record, "valid"), &polka))
		return load_valid(t, &polka);
	if (!wire_decode(t->node, promises_members, record, &promises) || promises.height != t->at.height)
		return false;
	t->at = promises;
	return true;
}

void
tendermint_load(struct tendermint *t)
{
	sessions_start(&t->sessions, record_log_start(&t->records, t->node, "tendermint", load, all_records, t));
	tendermint_send_vote(t, PREVOTE, SIGNED_TO_ALL); /* the node counts its own votes, too */
	tendermint_send_vote(t, PRECOMMIT, SIGNED_TO_ALL);
}
