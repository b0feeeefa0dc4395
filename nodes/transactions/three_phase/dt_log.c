/*
 * The distributed transaction log, or DT log. A kill may keep only the first records of a turn, so each leaves a state
 * that is right by itself.
 *
 *	{"start": number}	the home has begun a transaction
 *	a state record		a process has voted yes, is Committable, follows another coordinator, or has committed
 *	{"home", "number"}	it has aborted, or forgotten a commit
 *	{"balances"}		the first record when the log is written anew
 */
#include <sys/param.h>

#include "memory.h"
#include "three_phase_internal.h"

static const struct wire_member state_members[] = {
    {WIRE_ALSO(three_phase_id_members)},
    {WIRE_ALSO(three_phase_work_members)},
    {WIRE_NAME(struct three_phase_message, state, three_phase_state_names)},
    {WIRE_NUMBER(struct three_phase_message, coordinator), .max = PROCESSES_MAX - 1},
    {WIRE_JSON(struct three_phase_message, balances), .optional = true}, /* after the commit */
    {},
};

/* ---- writing ---------------------------------------------------------------------------- */

static json_t *
start_record(const struct three_phase *site)
{
	return json_pack("{s:I}", "start", (json_int_t)site->last_number);
}

static json_t *
end_record(const struct three_phase *site, struct transaction_id id)
{
	return wire_encode(site->node, three_phase_id_members, &(struct three_phase_message){.id = id});
}

static json_t *
state_record(const struct transaction *txn)
{
	json_auto_t *balances = txn->state == COMMITTED ? json_copy(txn->site->balances) : NULL;
	struct three_phase_message record = three_phase_report(txn);

	assert(txn->state != NOT_VOTED);
	record.balances = balances;
	return wire_encode(txn->site->node, state_members, &record);
}

void
three_phase_log_start(struct three_phase *site)
{
	durable_append(&site->durable, site->node, start_record(site));
}

void
three_phase_log_state(const struct transaction *txn)
{
	durable_append(&txn->site->durable, txn->site->node, state_record(txn));
}

void
three_phase_log_end(struct three_phase *site, struct transaction_id id)
{
	durable_append(&site->durable, site->node, end_record(site, id));
}

static json_t *
records_of_everything(struct node *n)
{
	const struct three_phase *site = three_phase_of(n);
	json_t *records = json_pack("[{s:o}, o]", "balances", json_copy(site->balances), start_record(site));
	const struct transaction *txn;

	for (int home = 0; home < node_count(n); home++) {
		struct transaction_id id = {.home = home, .number = site->forgotten[home]};

		if (id.number > 0)
			json_array_append_new(records, end_record(site, id));
	}
	TAILQ_FOREACH (txn, &site->transactions, entry)
		if (txn->state != NOT_VOTED)
			json_array_append_new(records, state_record(txn));
	return records;
}

/* ---- reading ---------------------------------------------------------------------------- */

static bool
load_balances(struct three_phase *site, json_t *balances)
{
	return json_object_update_existing(site->balances, balances) == 0;
}

static bool
load_start(struct three_phase *site, json_t *record)
{
	json_int_t number;

	if (json_unpack(record, "{s:I!}", "start", &number) == -1 || number < 0 || number > NUMBER_MAX)
		return false;
	site->last_number = number;
	return true;
}

static void
load_end(struct three_phase *site, struct transaction_id id)
{
	struct transaction *txn = three_phase_find(site, id);

	if (txn != NULL)
		three_phase_remove(txn);
	site->forgotten[id.home] = MAX(site->forgotten[id.home], id.number);
}

static bool
load_state(struct three_phase *site, const struct three_phase_message *record)
{
	struct transaction *txn = three_phase_find(site, record->id);

	if (txn == NULL)
		txn = three_phase_add(site, record->id, &record->work);
	if (txn == NULL || txn->state == COMMITTED || record->coordinator > txn->self)
		return false;
	if (txn->work.is_read && (record->state != UNCERTAIN || record->coordinator != HOME))
		return false;
	txn->state = record->state;
	txn->coordinator = record->coordinator;
	txn->lock->has_voted = true;
	if (txn->state != COMMITTED)
		return true;
	three_phase_unlock(txn);
	return load_balances(site, record->balances);
}

static bool
load_record(struct node *n, json_t *json)
{
	struct three_phase *site = three_phase_of(n);
	struct three_phase_message record = {.work.is_read = true};

	if (!wire_decode(n, three_phase_id_members, json, &record))
		return load_start(site, json) || load_balances(site, json_object_get(json, "balances"));
	if (json_object_get(json, "state") != NULL)
		return wire_decode(n, state_members, json, &record) && record.state != NOT_VOTED &&
		       load_state(site, &record);
	load_end(site, record.id);
	return true;
}

void
three_phase_load(struct three_phase *site)
{
	durable_start(&site->durable, site->node, load_record, records_of_everything);
}
