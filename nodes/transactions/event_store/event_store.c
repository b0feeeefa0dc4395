/* A node's client of the log as a whole: its beginning and end, the operations that wait, and when a round begins. */
#include <stdlib.h>

#include "event_store_internal.h"
#include "memory.h"

/* ---- rounds ----------------------------------------------------------------------------- */

static void
begin_round(struct node *n, void *arg)
{
	struct event_store *store = arg;
	struct operation *op;

	node_cancel(n, store->poll_timer);
	TAILQ_FOREACH (op, &store->waiting, entry)
		op->is_in_round = true;
	event_store_catch_up(store);
}

void
event_store_end_round(struct event_store *store)
{
	store->activity = IDLE;
	if (TAILQ_EMPTY(&store->waiting))
		store->poll_timer = node_after(store->node, store->options.poll_ms, begin_round, store, NULL);
	else
		begin_round(store->node, store);
}

/* ---- clients ---------------------------------------------------------------------------- */

static bool
is_full(const struct event_store *store)
{
	return store->waiting_count >= node_limit(store->node, "waiting operations", EVENT_STORE_WAITING_MAX, 4);
}

/* Steals the model's command. */
static void
submit(struct event_store *store, const struct message *m, const struct operation *model)
{
	struct operation *op;

	if (is_full(store))
		event_store_drop_closed(store);
	if (is_full(store)) {
		node_error(store->node, m, ERROR_TEMPORARILY_UNAVAILABLE, "too many operations wait");
		json_decref(model->command);
		return;
	}
	op = memory_alloc(sizeof(*op));
	*op = *model;
	op->request = node_defer(store->node, m);
	op->arrived_ms = node_now_ms(store->node);
	TAILQ_INSERT_TAIL(&store->waiting, op, entry);
	store->waiting_count++;
	if (store->activity == IDLE)
		begin_round(store->node, store);
}

void
event_store_command(struct event_store *store, const struct message *m, event_command_fn *decide, json_t *command)
{
	submit(store, m, &(struct operation){.decide = decide, .command = memory_made(command)});
}

void
event_store_query(struct event_store *store, const struct message *m, event_query_fn *query)
{
	submit(store, m, &(struct operation){.query = query});
}

json_t *
event_store_projection(const struct event_store *store)
{
	return store->is_rebuilt ? store->projection : NULL;
}

/* ---- beginning and end ------------------------------------------------------------------ */

struct event_store *
event_store_new(struct node *n, json_t *initial, event_apply_fn *apply, const struct event_store_options *options)
{
	struct event_store *store = memory_alloc(sizeof(*store));

	assert(json_is_object(initial) && options->poll_ms > 0 && options->snapshot_every >= 0);
	*store = (struct event_store){.node = n, .options = *options, .apply = apply, .projection = initial};
	TAILQ_INIT(&store->waiting);
	event_store_rebuild(store);
	return store;
}

void
event_store_free(struct event_store *store)
{
	struct operation *op, *next;

	if (store == NULL)
		return;
	TAILQ_FOREACH_SAFE (op, &store->waiting, entry, next)
		event_store_remove(store, op);
	for (int i = 0; i < store->window.size; i++)
		json_decref(store->window.events[i]);
	json_decref(store->projection);
	json_decref(store->appending);
	json_decref(store->saving);
	free(store);
}

json_t *
event_store_describe(const struct event_store *store)
{
	static const char *const activities[] = {
	    [IDLE] = "idle",
	    [READING_SNAPSHOT] = "reading the snapshot",
	    [READING_COMMITS] = "reading commits",
	    [APPENDING] = "appending",
	};

	return json_pack("{s:s, s:I, s:o, s:I}", "activity", activities[store->activity], "version",
	    (json_int_t)store->version, "projection", json_deep_copy(store->projection), "waiting",
	    (json_int_t)store->waiting_count);
}
