/* What a node keeps in its --data-dir. Besides the three records below, a pvalue says that it has accepted a value. */
#include "paxos_internal.h"

struct record {
	int64_t promised, chosen, applied;
	json_t *value, *state;
};

/* The node has promised this ballot. The record also has the "quorums", unless they are majorities. */
static const struct wire_member promise[] = {{WIRE_NUMBER(struct record, promised)}, {}};
/* It has applied this value in this slot. Without a value, it has applied the one that it had accepted. */
static const struct wire_member chosen[] = {
    {WIRE_NUMBER(struct record, chosen)},
    {WIRE_JSON(struct record, value), .optional = true},
    {},
};
/* This was its state after this slot. */
static const struct wire_member snapshot[] = {
    {WIRE_NUMBER(struct record, applied)},
    {WIRE_JSON(struct record, state)},
    {},
};

/* ---- storing ------------------------------------------------------------- */

static json_t *
promise_record(const struct paxos *p)
{
	json_t *record = wire_encode(p->node, promise, &(struct record){.promised = p->ballot});

	paxos_add_quorums(p, record);
	return record;
}

static json_t *
snapshot_record(const struct paxos *p)
{
	json_auto_t *state = sessions_snapshot(&p->sessions);

	return wire_encode(p->node, snapshot, &(struct record){.applied = p->applied, .state = state});
}

/* Returns the records that replace all earlier ones. */
static json_t *
all_records(void *arg)
{
	const struct paxos *p = arg;
	json_t *records = paxos_pvalues(p);

	if (p->applied > 0)
		json_array_insert_new(records, 0, snapshot_record(p));
	json_array_append_new(records, promise_record(p));
	return records;
}

void
paxos_store_promise(struct paxos *p)
{
	record_log_append(&p->records, promise_record(p));
}

void
paxos_store_accepted(struct paxos *p, int64_t slot)
{
	record_log_append(&p->records, paxos_pvalue(p, slot));
}

void
paxos_store_chosen(struct paxos *p, json_t *value)
{
	record_log_append(
	    &p->records, wire_encode(p->node, chosen, &(struct record){.chosen = p->applied, .value = value}));
}

void
paxos_store_snapshot(struct paxos *p)
{
	record_log_append(&p->records, snapshot_record(p));
}

/* ---- loading ------------------------------------------------------------- */

/* Values may have been chosen by the earlier quorums, which the new ones need not meet. */
static void
check_quorums(struct paxos *p, json_t *record)
{
	struct paxos_quorums named;

	if (!paxos_has_same_quorums(p, record, &named))
		node_fail(p->node,
		    "the data was written with quorums %d,%d: start with these, or use another --data-dir",
		    named.phase1, named.phase2);
}

static bool
load_chosen(struct paxos *p, json_t *value)
{
	if (value == NULL)
		value = paxos_slot(p, p->applied + 1)->value;
	if (value == NULL)
		return false;
	paxos_apply(p, value);
	return true;
}

/* Returns false if it is no record of Paxos, or does not fit to the earlier ones. */
static bool
load(void *arg, json_t *json)
{
	struct paxos *p = arg;
	struct paxos_pvalue accepted;
	struct record record;

	if (wire_decode(p->node, promise, json, &record)) {
		check_quorums(p, json);
		p->ballot = record.promised;
		return true;
	}
	if (wire_decode(p->node, paxos_pvalue_members, json, &accepted) && paxos_is_open(p, accepted.slot)) {
		paxos_put(p, accepted.slot, accepted.ballot, accepted.value);
		return true;
	}
	if (wire_decode(p->node, chosen, json, &record))
		return record.chosen == p->applied + 1 && load_chosen(p, record.value);
	return wire_decode(p->node, snapshot, json, &record) && paxos_restore(p, record.applied, record.state);
}

void
paxos_load(struct paxos *p)
{
	int64_t earlier_starts = record_log_start(&p->records, p->node, "paxos", load, all_records, p);

	sessions_start(&p->sessions, earlier_starts);
}
