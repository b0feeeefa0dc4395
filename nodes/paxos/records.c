/*
 * What a node keeps in its --data-dir:
 *
 *	{"promised": ballot, "quorums"}	without quorums if they are majorities
 *	{"slot", "ballot", "value"}	it has accepted this value
 *	{"chosen": slot, "value"}	it has applied this value; without one, the value that it had accepted
 *	{"applied": slot, "state"}	a snapshot
 */
#include "ordinal.h"
#include "paxos_internal.h"

/* ---- storing ------------------------------------------------------------- */

static json_t *
promise_record(const struct paxos *p)
{
	json_t *record = json_pack("{s:I}", "promised", (json_int_t)p->ballot);

	paxos_add_quorums(p, record);
	return record;
}

/* Returns the records that replace all earlier ones. */
static json_t *
all_records(void *arg)
{
	const struct paxos *p = arg;
	json_t *records = paxos_encode_pvalues(p);

	if (p->applied > 0)
		json_array_insert_new(records, 0, paxos_encode_snapshot(p));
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
	record_log_append(&p->records, paxos_encode_pvalue(p, slot));
}

void
paxos_store_chosen(struct paxos *p, json_t *value)
{
	record_log_append(&p->records, json_pack("{s:I, s:O}", "chosen", (json_int_t)p->applied, "value", value));
}

void
paxos_store_chosen_as_accepted(struct paxos *p)
{
	record_log_append(&p->records, json_pack("{s:I}", "chosen", (json_int_t)p->applied));
}

void
paxos_store_snapshot(struct paxos *p)
{
	record_log_append(&p->records, paxos_encode_snapshot(p));
}

/* ---- loading ------------------------------------------------------------- */

/* Values may have been chosen by the earlier quorums, which the new ones need not meet. */
static void
check_quorums(struct paxos *p, json_t *promise)
{
	struct paxos_quorums named;

	if (!paxos_has_same_quorums(p, promise, &named))
		node_fail(p->node,
		    "the data was written with quorums %d,%d: start with these, or use another --data-dir",
		    named.phase1, named.phase2);
}

static bool
load_chosen(struct paxos *p, json_t *record)
{
	json_t *value = json_object_get(record, "value");

	if (value == NULL)
		value = paxos_slot(p, p->applied + 1)->value;
	if (value == NULL)
		return false;
	paxos_apply(p, value);
	return true;
}

/* Returns false if it is no record of Paxos, or does not fit to the earlier ones. */
static bool
load(void *arg, json_t *record)
{
	struct paxos *p = arg;
	int64_t promised = ordinal(record, "promised");
	struct paxos_pvalue accepted;

	if (promised != -1) {
		check_quorums(p, record);
		p->ballot = promised;
		return true;
	}
	if (paxos_decode_pvalue(record, &accepted) && paxos_is_open(p, accepted.slot)) {
		paxos_put(p, accepted.slot, accepted.ballot, accepted.value);
		return true;
	}
	if (ordinal(record, "chosen") == p->applied + 1)
		return load_chosen(p, record);
	return paxos_restore(p, ordinal(record, "applied"), json_object_get(record, "state"));
}

void
paxos_load(struct paxos *p)
{
	int64_t earlier_starts = record_log_start(&p->records, p->node, "paxos", load, all_records, p);

	lanes_start(&p->lanes, earlier_starts);
}
