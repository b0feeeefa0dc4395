/* Tablet serving (section 5.3): a server loads a tablet, and performs its operations in batches until it must stop. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "bigtable_internal.h"
#include "bloom.h"
#include "fnv.h"
#include "kv_register.h"

/* ---- one server at a time --------------------------------------------------- */

/* Tells the simulator that a version of the tablet is replaced, or only asks. Returns whether it is. */
static bool
claim_replaced(const struct tablet *t, int64_t version, bool replaced)
{
	return node_claim(t->node, "replaced", (int64_t)fnv_text(FNV_BASIS, t->start), version, replaced) != 0;
}

/* Returns whether the tablet was assigned to this server's newest session. */
static bool
is_assigned(const struct tablet *t)
{
	return t->location.session == t->table->lock.session;
}

/* Rule 2: a server that may have lost its lock must not serve. */
static bool
may_serve(const struct tablet *t)
{
	if (t->table->config.no_lock_check)
		return true;
	if (!is_assigned(t) || !bigtable_lock_is_held(&t->table->lock))
		return false;
	if (claim_replaced(t, t->location.version, false))
		node_broken("a tablet has two servers: %s still serves %s", node_id(t->node), t->name);
	return true;
}

/* ---- reads and writes ------------------------------------------------------- */

/* Looks in the memtable, then in the SSTables from the newest to the oldest. *value is borrowed, or NULL. */
static bool
look_up(struct tablet *t, const char *key, json_t **value)
{
	*value = json_object_get(t->memtable, key);
	for (int i = t->sstable_count - 1; i >= 0 && *value == NULL; i--) {
		struct sstable *sstable = &t->sstables[i];

		if (!bloom_may_have(sstable->filter, key)) {
			node_log(t->node, LOG_LEVEL_INFO, "tablet %s: filter skips SSTable %d for key %s", t->name,
			    i + 1, key);
			continue;
		}
		node_log(t->node, LOG_LEVEL_INFO, "tablet %s: searches SSTable %d for key %s", t->name, i + 1, key);
		if (!bigtable_sstable_read(t->node, sstable))
			return false;
		*value = bigtable_sstable_find(sstable, key);
	}
	return true;
}

/* Returns whether the tablet has no room for a new key. */
static bool
is_full(const struct tablet *t)
{
	int64_t rows = 0;

	for (int i = 0; i < t->sstable_count; i++)
		rows += t->sstables[i].row_count;
	return rows >= ROWS_MAX;
}

/* Performs an operation in memory, and notes its reply. It gets none if its key has gone to another tablet. */
static bool
perform(struct tablet *t, struct operation *op)
{
	bool is_blind_write = json_object_get(op->command, "value") != NULL && !is_full(t);
	json_auto_t *change = NULL;
	json_t *value = NULL;

	if (!bigtable_covers(&t->location, op->key))
		return true;
	if (!is_blind_write && !look_up(t, op->key, &value))
		return false;
	if (is_full(t) && value == NULL && !register_reads(op->command))
		op->reply = node_error_body(ERROR_ABORT, "the tablet is full");
	else
		op->reply = register_apply(op->command, value, &change);
	if (change != NULL) {
		json_array_append_new(t->records, json_pack("[s, O]", op->key, change));
		json_object_set(t->memtable, op->key, change);
	}
	return true;
}

/* Removes the first operations from the queue. They get their replies if they are done, and are refused otherwise. */
void
bigtable_tablet_answer(struct tablet *t, int count, bool done)
{
	for (int i = 0; i < count; i++) {
		struct operation *op = STAILQ_FIRST(&t->queue);

		STAILQ_REMOVE_HEAD(&t->queue, link);
		t->queued--;
		if (done && op->reply != NULL)
			request_reply(op->request, json_incref(op->reply));
		else
			request_error(op->request, ERROR_TEMPORARILY_UNAVAILABLE, "this server does not serve the key");
		free(op->key);
		json_decref(op->command);
		json_decref(op->reply);
		free(op);
	}
}

/*
 * Group commit: performs all operations that wait, and writes the log once. After a failure the memtable may have
 * values that are not in the log, so the tablet must be unloaded.
 */
static bool
serve_batch(struct tablet *t)
{
	struct operation *op = STAILQ_FIRST(&t->queue);
	size_t committed = json_array_size(t->records);
	int count = t->queued;

	for (int i = 0; i < count; i++, op = STAILQ_NEXT(op, link))
		if (!perform(t, op))
			return false;
	if (!may_serve(t)) {
		node_log(t->node, LOG_LEVEL_INFO, "tablet %s: stops serving without the lock", t->name);
		return false;
	}
	if (json_array_size(t->records) > committed && !bigtable_log_commit(t))
		return false;
	bigtable_tablet_answer(t, count, true);
	return true;
}

/* ---- from loading to unloading ---------------------------------------------- */

/* Recovers the tablet, if METADATA assigns it to this server. A message is no proof of that, since it may be old. */
bool
bigtable_tablet_load(struct tablet *t)
{
	struct node *n = t->node;

	if (kv_cell_read(n, &t->metadata) != TASK_OK ||
	    bigtable_metadata_find(n, &t->metadata, t->start, &t->location) < 0)
		return false;
	if (strcmp(t->location.start, t->start) != 0 || !is_assigned(t))
		return false;
	claim_replaced(t, t->location.version - 1, true);
	if (!bigtable_log_recover(t))
		return false;
	snprintf(t->name, sizeof(t->name), "[%.24s..%.24s)", t->start, t->location.end != NULL ? t->location.end : "");
	node_log(n, LOG_LEVEL_INFO, "tablet %s: loaded from %d SSTables and %zu log records", t->name, t->sstable_count,
	    json_array_size(t->records));
	return true;
}

/* Gives the tablet to the server that the master has chosen. No data moves, since it is all in GFS. */
static void
hand_over(struct tablet *t)
{
	struct location next = t->location;

	next.server = t->move.server;
	next.session = t->move.session;
	next.version++;
	if (bigtable_metadata_replace(t->node, &next, 1))
		node_log(t->node, LOG_LEVEL_INFO, "tablet %s: moved to %s", t->name, node_peer(t->node, next.server));
}

/* Waits for work. An idle tablet keeps only its memtable and its Bloom filters in memory. */
static bool
rest(struct tablet *t)
{
	for (int i = 0; i < t->sstable_count; i++) {
		json_decref(t->sstables[i].rows);
		t->sstables[i].rows = NULL;
	}
	return task_wait(t->node, &t->idle) == TASK_OK;
}

/* Serves a loaded tablet until it moves, splits or is lost. */
void
bigtable_tablet_serve(struct tablet *t)
{
	bool serving = true;

	while (serving && is_assigned(t)) {
		if (t->move.session != NO_SESSION) {
			hand_over(t);
			return;
		}
		if (json_array_size(t->records) >= (size_t)t->table->config.log_records)
			serving = bigtable_compact(t);
		else if (t->queued > 0)
			serving = serve_batch(t);
		else
			serving = rest(t);
	}
}
