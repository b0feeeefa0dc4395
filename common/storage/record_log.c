/* The first record, and one more for each start, has the engine's name and the number of starts. */
#include "record_log.h"

static json_t *
own_record(const struct record_log *log)
{
	return json_pack("{s:I}", log->name, (json_int_t)log->starts);
}

int64_t
record_log_start(struct record_log *log, struct node *n, const char *name, bool (*load)(void *, json_t *),
    json_t *(*all)(void *), void *arg)
{
	json_t *record;

	*log = (struct record_log){.node = n, .name = name, .all = all, .arg = arg, .loading = true};
	for (size_t line = 1; (record = node_next_record(n)) != NULL; line++) {
		int64_t starts = json_integer_value(json_object_get(record, name));

		if (starts > log->starts && starts <= RECORD_LOG_STARTS_MAX)
			log->starts = starts;
		else if (log->starts == 0 || !load(arg, record))
			node_fail(
			    n, "record %zu was not written by %s in this cluster: use another --data-dir", line, name);
	}
	log->loading = false;
	log->starts++;
	record_log_append(log, own_record(log));
	return log->starts - 1;
}

void
record_log_append(struct record_log *log, json_t *record)
{
	json_t *records;

	if (log->loading) {
		json_decref(record);
		return;
	}
	node_append(log->node, record);
	node_sync(log->node);
	if (!node_is_overgrown(
		log->node, RECORD_LOG_FACTOR, node_limit(log->node, "record log bytes", RECORD_LOG_BYTES, 256)))
		return;
	records = log->all(log->arg);
	json_array_insert_new(records, 0, own_record(log));
	node_rewrite(log->node, records);
}
