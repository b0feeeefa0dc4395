/*
 * A tablet's commit log, and recovery from it (section 5.3). The log begins with the list of the tablet's SSTables. So
 * one write both adds an SSTable and drops the records that it holds, and the redo point is always the first record.
 */
#include <string.h>

#include "bigtable_internal.h"
#include "memory.h"

/* Writes a log; `records` may be NULL. If another server has written it meanwhile, this fails and has no effect. */
bool
bigtable_log_write(struct node *n, struct kv_cell *log, const struct sstable *sstables, int count, json_t *records)
{
	json_t *list = json_array(), *copy = json_array();
	json_auto_t *value = NULL;

	for (int i = 0; i < count; i++)
		json_array_append_new(
		    list, json_pack("[s, s, i]", sstables[i].name, sstables[i].filter, sstables[i].row_count));
	json_array_extend(copy, records);
	value = json_pack("{s:o, s:o}", "sstables", list, "records", copy);
	if (kv_cell_change(n, log, json_incref(value)) != TASK_OK)
		return false;
	/* A repeated attempt may have read a later server's log. The next write must not build on that. */
	if (!json_equal(kv_cell_value(log), value)) {
		json_decref(log->state);
		log->state = NULL;
	}
	return true;
}

/* Makes the tablet's present SSTables and records durable. */
bool
bigtable_log_commit(struct tablet *t)
{
	return bigtable_log_write(t->node, &t->log, t->sstables, t->sstable_count, t->records);
}

/* Adds an SSTable from the log's list to the tablet. Its rows stay in GFS. */
static bool
open_sstable(struct tablet *t, json_t *item)
{
	const char *name, *filter;
	int row_count;

	if (t->sstable_count == SSTABLES_MAX || json_unpack(item, "[s, s, i]", &name, &filter, &row_count) != 0)
		return false;
	if (filter[0] == '\0' || strspn(filter, "0123456789abcdef") != strlen(filter))
		return false;
	t->sstables[t->sstable_count++] = (struct sstable){
	    .name = memory_copy(name, strlen(name)),
	    .filter = memory_copy(filter, strlen(filter)),
	    .row_count = row_count,
	};
	return true;
}

/* Opens the SSTables of a log, and redoes its records to rebuild the memtable. */
static bool
replay(struct tablet *t, json_t *log)
{
	json_t *sstables = json_object_get(log, "sstables"), *records = json_object_get(log, "records");

	if (!bigtable_are_rows(records))
		return false;
	for (size_t i = 0; i < json_array_size(sstables); i++)
		if (!open_sstable(t, json_array_get(sstables, i)))
			return false;
	json_array_extend(t->records, records);
	bigtable_rows_apply(records, t->memtable);
	return true;
}

/* Recovers a tablet from its log. The first tablet of a new table has none yet. */
bool
bigtable_log_recover(struct tablet *t)
{
	kv_cell_init(&t->log, LIN_KV, json_string(t->location.log));
	if (kv_cell_read(t->node, &t->log) != TASK_OK)
		return false;
	if (kv_cell_value(&t->log) != NULL && !replay(t, kv_cell_value(&t->log)))
		return false;
	/* The fence of rule 3: the same log gets a new tag, so an earlier server's compare-and-set will fail. */
	return bigtable_log_commit(t);
}
