/*
 * The distributed transaction log, or DT log. A kill may keep only the first records of a turn, so each leaves a state
 * that is right by itself.
 *
 *	{"start": number}					the home has begun a transaction
 *	{"home", "number", "began", "transfer", "state", "coordinator"}
 *								a process has voted yes, is Committable, or follows
 *								another coordinator. A read has no "transfer"
 *	the same with "balances"				it has committed, and these are its balances now
 *	{"home", "number"}					it has aborted, or forgotten a commit
 *	{"balances"}						the first record when the log is written anew
 */
#include <sys/param.h>

#include "memory.h"
#include "three_phase_internal.h"

/* ---- writing ---------------------------------------------------------------------------- */

static json_t *
start_record(const struct three_phase *site)
{
	return json_pack("{s:I}", "start", (json_int_t)site->last_number);
}

static json_t *
end_record(const struct three_phase *site, struct transaction_id id)
{
	json_t *record = json_object();

	three_phase_encode_id(site, record, id);
	return record;
}

static json_t *
state_record(const struct transaction *txn)
{
	json_t *record = json_object();

	assert(txn->state != NOT_VOTED);
	three_phase_encode_id(txn->site, record, txn->id);
	three_phase_encode_work(record, &txn->work);
	three_phase_encode_state(record, txn);
	if (txn->state == COMMITTED)
		json_object_set_new(record, "balances", json_copy(txn->site->balances));
	return record;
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
load_balances(struct three_phase *site, json_t *record)
{
	return json_object_update_existing(site->balances, json_object_get(record, "balances")) == 0;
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
load_state(struct three_phase *site, struct transaction_id id, json_t *record)
{
	struct transaction *txn = three_phase_find(site, id);
	struct work work;
	enum state state;
	int coordinator;

	if (!three_phase_decode_work(record, &work) || !three_phase_decode_state(record, &state, &coordinator))
		return false;
	if (txn == NULL)
		txn = three_phase_add(site, id, &work);
	if (txn == NULL || txn->state == COMMITTED || coordinator > txn->self)
		return false;
	if (txn->work.is_read && (state != UNCERTAIN || coordinator != HOME))
		return false;
	txn->state = state;
	txn->coordinator = coordinator;
	txn->lock->has_voted = true;
	if (state != COMMITTED)
		return true;
	three_phase_unlock(txn);
	return load_balances(site, record);
}

static bool
load_record(struct node *n, json_t *record)
{
	struct three_phase *site = three_phase_of(n);
	struct transaction_id id;

	if (!three_phase_decode_id(site, record, &id))
		return load_start(site, record) || load_balances(site, record);
	if (json_object_get(record, "state") != NULL)
		return load_state(site, id, record);
	load_end(site, id);
	return true;
}

void
three_phase_load(struct three_phase *site)
{
	durable_start(&site->durable, site->node, load_record, records_of_everything);
}
