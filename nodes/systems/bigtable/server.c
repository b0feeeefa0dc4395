/* A tablet server (section 5.2): it keeps its lock, and passes each message to the task of its tablet. */
#include <stdlib.h>
#include <string.h>

#include "bigtable_internal.h"
#include "memory.h"
#include "wire.h"

/* ---- tablets ---------------------------------------------------------------- */

/* Forgets a tablet, and refuses the operations that wait for it. None of them is in the log. */
static void
unload(struct tablet *t)
{
	bigtable_tablet_answer(t, t->queued, false);
	TAILQ_REMOVE(&t->table->tablets, t, link);
	t->table->tablet_count--;
	for (int i = 0; i < t->sstable_count; i++)
		bigtable_sstable_free(&t->sstables[i]);
	json_decref(t->memtable);
	json_decref(t->records);
	kv_cell_free(&t->log);
	kv_cell_free(&t->metadata);
	free(t->start);
	free(t);
}

/* The task of a tablet. It begins with a wait for METADATA, so the tablet outlives the handler that has opened it. */
static void
run_tablet(struct node *, void *tablet)
{
	if (bigtable_tablet_load(tablet))
		bigtable_tablet_serve(tablet);
	unload(tablet);
}

/* Returns a tablet, and begins to load it if necessary; so a lost "load" does no harm. Returns NULL beyond a limit. */
static struct tablet *
open_tablet(struct bigtable *table, const char *start)
{
	struct tablet *t;

	TAILQ_FOREACH (t, &table->tablets, link)
		if (strcmp(t->start, start) == 0)
			return t;
	if (table->tablet_count == TABLETS_MAX)
		return NULL;
	t = memory_zero(sizeof(*t));
	t->table = table;
	t->node = table->node;
	t->start = memory_copy(start, strlen(start));
	t->records = json_array();
	t->memtable = json_object();
	bigtable_metadata_init(&t->metadata);
	STAILQ_INIT(&t->queue);
	TAILQ_INSERT_TAIL(&table->tablets, t, link);
	table->tablet_count++;
	if (node_task(table->node, run_tablet, t))
		return t;
	unload(t);
	return NULL;
}

/* ---- messages --------------------------------------------------------------- */

/* Puts an operation into the tablet's queue. */
static void
handle_apply(struct tablet *t, const struct message *m)
{
	struct operation *op;
	const char *key;
	json_t *command;

	if (!node_unpack(t->node, m, "{s:s, s:o}", "key", &key, "command", &command))
		return;
	op = memory_zero(sizeof(*op));
	op->request = node_defer(t->node, m);
	op->key = memory_copy(key, strlen(key));
	op->command = json_incref(command);
	STAILQ_INSERT_TAIL(&t->queue, op, link);
	t->queued++;
}

static const struct wire_member move_members[] = {
    {WIRE_NODE(struct move, server)},
    {WIRE_NUMBER(struct move, session)},
    {},
};

/* Notes where the tablet should go. Its task first finishes what it is doing. */
static void
handle_move(struct tablet *t, const struct message *m)
{
	struct move move;

	if (wire_unpack(t->node, m, move_members, &move))
		t->move = move;
}

void
bigtable_receive(struct bigtable *table, const struct message *m)
{
	struct node *n = table->node;
	const char *start;
	struct tablet *t;

	if (node_find(n, m->src) < 0) {
		node_error(n, m, ERROR_NOT_SUPPORTED, "only nodes may send this");
		return;
	}
	if (!node_unpack(n, m, "{s:s}", "tablet", &start))
		return;
	t = open_tablet(table, start);
	if (t == NULL || t->queued == QUEUE_MAX) {
		node_error(n, m, ERROR_TEMPORARILY_UNAVAILABLE, "this server is overloaded");
		return;
	}
	if (strcmp(m->type, "apply") == 0)
		handle_apply(t, m);
	else if (strcmp(m->type, "move") == 0)
		handle_move(t, m);
	task_wake(t->idle);
}

/* ---- the lock --------------------------------------------------------------- */

/*
 * Keeps the server's lock. Only this node ever holds it, so any other session in the file is dead, and may be replaced
 * at once. The tablets of an earlier session are woken, and unload themselves.
 */
void
bigtable_run_server(struct node *n, void *arg)
{
	struct bigtable *table = arg;
	struct tablet *t;

	do {
		bigtable_lock_hold(&table->lock);
		TAILQ_FOREACH (t, &table->tablets, link)
			if (t->location.session != table->lock.session)
				task_wake(t->idle);
	} while (task_sleep(n, ROUND_MS) == TASK_OK);
}
