/* A node's beginning and end, and its description. */
#include <stdlib.h>

#include "bigtable_internal.h"
#include "memory.h"
#include "shapes.h"

struct bigtable *
bigtable_new(struct node *n, const struct bigtable_config *config)
{
	struct bigtable *table = memory_zero(sizeof(*table));

	table->node = n;
	table->config = *config;
	TAILQ_INIT(&table->tablets);
	bigtable_metadata_init(&table->locations);
	bigtable_lock_init(&table->lock, n, "servers/", node_id(n));
	bigtable_lock_init(&table->master_lock, n, "", "master");
	table->servers = node_array(n, sizeof(*table->servers));
	for (int i = 0; i < node_count(n); i++)
		bigtable_lock_init(&table->servers[i], n, "servers/", node_peer(n, i));
	node_task(n, bigtable_run_server, table);
	node_task(n, bigtable_run_master, table);
	return table;
}

/* The tasks have ended by now, and have freed their tablets. */
void
bigtable_free(struct bigtable *table)
{
	for (int i = 0; i < node_count(table->node); i++)
		kv_cell_free(&table->servers[i].file);
	kv_cell_free(&table->master_lock.file);
	kv_cell_free(&table->lock.file);
	kv_cell_free(&table->locations);
	free(table);
}

/* Shows a tablet's range, the length of its log, the number of rows in each SSTable, and its memtable. */
static json_t *
describe_tablet(const struct tablet *t)
{
	json_auto_t *range = json_sprintf("[%s..%s)", t->start, t->location.end != NULL ? t->location.end : "");
	json_t *sstables = json_array(), *row;

	for (int i = 0; i < t->sstable_count; i++)
		json_array_append_new(sstables, json_sprintf("#%d: %d", i + 1, t->sstables[i].row_count));
	row = json_pack("{s:o, s:i, s:o}", "keys", shape_brief(range), "log", (int)json_array_size(t->records),
	    "sstables", sstables);
	return shape_add_values(row, "memtable", t->memtable);
}

json_t *
bigtable_describe(const struct bigtable *table)
{
	const char *role = bigtable_lock_is_held(&table->master_lock) ? "master" : "server";
	json_t *description = json_pack("{s:s, s:b}", "role", role, "holds_lock", bigtable_lock_is_held(&table->lock));
	json_t *rows = json_array();
	const struct tablet *t;
	size_t loaded = 0;

	TAILQ_FOREACH (t, &table->tablets, link)
		if (t->name[0] != '\0' && loaded++ < SHAPE_ROWS)
			json_array_append_new(rows, describe_tablet(t));
	return shape_add_some(description, "tablets", rows, loaded);
}
