/*
 * What a replica keeps in its --data-dir, in the forms of forms.c:
 *
 *	a report	all that it has of an instance, after each change. "displaced" is the owner's command, if the
 *			replica has seen it and the value is a no-op
 *	a snapshot	after it has merged one, and in the place of all earlier records
 *
 * Execution is not stored: the commits are executed again as they are loaded.
 */
#include "epaxos_internal.h"

/* ---- storing ------------------------------------------------------------- */

static json_t *
instance_record(const struct epaxos *e, const struct epaxos_instance *instance)
{
	json_t *record = epaxos_encode(e, epaxos_report_members, instance);

	if (instance->is_noop && instance->command.json != NULL)
		json_object_set(record, "displaced", instance->command.json);
	return record;
}

/* Returns the records that replace all earlier ones. */
static json_t *
all_records(void *arg)
{
	const struct epaxos *e = arg;
	json_t *records = json_pack("[o]", epaxos_encode_snapshot(e));
	struct epaxos_id id = {};
	const struct epaxos_instance *instance;

	while ((instance = epaxos_next_open(e, &id)) != NULL)
		if (instance->status != EPAXOS_EXECUTED)
			json_array_append_new(records, instance_record(e, instance));
	return records;
}

void
epaxos_store_instance(struct epaxos *e, const struct epaxos_instance *instance)
{
	if (node_is_durable(e->node))
		record_log_append(&e->records, instance_record(e, instance));
}

void
epaxos_store_snapshot(struct epaxos *e)
{
	record_log_append(&e->records, epaxos_encode_snapshot(e));
}

/* ---- loading ------------------------------------------------------------- */

static bool
load_instance(struct epaxos *e, const struct epaxos_message *report, json_t *displaced)
{
	struct epaxos_instance *instance = epaxos_instance(e, report->id);
	struct epaxos_command command;

	if (instance == NULL || instance->status >= EPAXOS_COMMITTED)
		return false;
	if (report->status == EPAXOS_EXECUTED || report->accepted_ballot > report->ballot)
		return false;
	if (report->status != EPAXOS_NOT_SEEN)
		epaxos_put(e, instance, report->status, &report->value);
	if (wire_decode(e->node, epaxos_command_members, displaced, &command))
		epaxos_keep_command(&instance->command, &command);
	instance->ballot = report->ballot;
	instance->accepted_ballot = report->accepted_ballot;
	instance->unchanged = report->unchanged;
	return true;
}

/* Returns false if it is no record of EPaxos, or does not fit to the earlier ones. */
static bool
load(void *arg, json_t *record)
{
	struct epaxos *e = arg;
	struct epaxos_message report;
	struct epaxos_snapshot snapshot;

	if (epaxos_decode_snapshot(e, record, &snapshot))
		epaxos_merge_snapshot(e, &snapshot);
	else if (!epaxos_decode(e, epaxos_report_members, record, &report) ||
		 !load_instance(e, &report, json_object_get(record, "displaced")))
		return false;
	epaxos_execute(e); /* which moves the rings at least as far as they were when the next record was stored */
	return true;
}

void
epaxos_load(struct epaxos *e)
{
	record_log_start(&e->records, e->node, "epaxos", load, all_records, e);
}
