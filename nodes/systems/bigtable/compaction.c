/*
 * Compactions (section 5.4) and splits (section 5.2). Each first writes new files, which nobody knows, and then commits
 * with one compare-and-set. A server that dies in between leaves only garbage.
 */
#include <stdlib.h>

#include "bigtable_internal.h"

/* A minor compaction: the memtable becomes one more SSTable, and the log begins anew. */
static bool
compact_minor(struct tablet *t)
{
	json_auto_t *rows = bigtable_rows_sorted(t->memtable, &t->location);

	if (!bigtable_sstable_write(t->node, &t->sstables[t->sstable_count++], rows))
		return false;
	json_object_clear(t->memtable);
	json_array_clear(t->records);
	if (!bigtable_log_commit(t))
		return false;
	node_log(t->node, LOG_LEVEL_INFO, "tablet %s: minor compaction writes SSTable %d", t->name, t->sstable_count);
	return true;
}

/* Puts the newest value of each of the tablet's keys into an object. */
static bool
merge(struct tablet *t, json_t *values)
{
	for (int i = 0; i < t->sstable_count; i++) {
		if (!bigtable_sstable_read(t->node, &t->sstables[i]))
			return false;
		bigtable_rows_apply(t->sstables[i].rows, values);
	}
	json_object_update(values, t->memtable);
	return true;
}

/* A merging compaction: one SSTable with the merged rows replaces all others and the memtable. */
static bool
compact_merging(struct tablet *t, json_t *rows)
{
	struct sstable merged;

	if (!bigtable_sstable_write(t->node, &merged, rows) ||
	    !bigtable_log_write(t->node, &t->log, &merged, 1, NULL)) {
		bigtable_sstable_free(&merged);
		return false;
	}
	for (int i = 0; i < t->sstable_count; i++) {
		bigtable_sstable_delete(t->node, &t->sstables[i]);
		bigtable_sstable_free(&t->sstables[i]);
	}
	t->sstables[0] = merged;
	t->sstable_count = 1;
	json_object_clear(t->memtable);
	json_array_clear(t->records);
	node_log(t->node, LOG_LEVEL_INFO, "tablet %s: merging compaction leaves %d rows", t->name, merged.row_count);
	return true;
}

/* Writes the SSTable and the log of a new tablet, with those of the values that are in its range. */
static bool
create_files(struct node *n, const struct location *tablet, json_t *values)
{
	json_auto_t *rows = bigtable_rows_sorted(values, tablet);
	struct sstable sstable;
	struct kv_cell log;
	bool created;

	kv_cell_init(&log, LIN_KV, json_string(tablet->log));
	created = bigtable_sstable_write(n, &sstable, rows) && bigtable_log_write(n, &log, &sstable, 1, NULL);
	bigtable_sstable_free(&sstable);
	kv_cell_free(&log);
	return created;
}

/* Splits a tablet. The lower half keeps the files, and drops the other rows in its next merging compaction. */
static void
split(struct tablet *t, json_t *values, const char *middle)
{
	struct location halves[] = {t->location, t->location};
	struct location *lower = &halves[0], *upper = &halves[1];
	char *log = bigtable_file_name(t->node, "log");

	lower->version = upper->version = t->location.version + 1;
	lower->end = upper->start = middle;
	upper->log = log;
	if (create_files(t->node, upper, values) && bigtable_metadata_replace(t->node, halves, 2))
		node_log(t->node, LOG_LEVEL_INFO, "tablet %s: split at %s", t->name, middle);
	free(log);
}

/* Returns whether a tablet with so many rows should split. */
static bool
should_split(const struct tablet *t, size_t row_count)
{
	return row_count >= (size_t)t->table->config.split_rows && bigtable_metadata_count(&t->metadata) < TABLETS_MAX;
}

/* Empties the memtable and the log. Returns false if the tablet must be loaded anew: after a failure or a split. */
bool
bigtable_compact(struct tablet *t)
{
	json_auto_t *values = NULL;
	json_auto_t *rows = NULL;

	if (t->sstable_count < SSTABLES_MAX)
		return compact_minor(t);
	values = json_object();
	if (!merge(t, values))
		return false;
	rows = bigtable_rows_sorted(values, &t->location);
	if (!compact_merging(t, rows))
		return false;
	if (!should_split(t, json_array_size(rows)))
		return true;
	split(t, values, bigtable_row_key(rows, json_array_size(rows) / 2));
	return false;
}
