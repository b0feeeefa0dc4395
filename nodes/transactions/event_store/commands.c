/* What a round does for its clients once the projection has caught up: it answers, decides and appends. */
#include <stdlib.h>

#include "event_store_internal.h"
#include "memory.h"

void
event_store_remove(struct event_store *store, struct operation *op)
{
	TAILQ_REMOVE(&store->waiting, op, entry);
	assert(TAILQ_FIRST(&store->waiting) != op); /* the analyzer cannot tell */
	store->waiting_count--;
	json_decref(op->command);
	json_decref(op->reply);
	free(op);
}

/* Steals the body. */
static void
answer(struct event_store *store, struct operation *op, json_t *body)
{
	request_reply(op->request, body);
	event_store_remove(store, op);
}

void
event_store_drop_closed(struct event_store *store)
{
	struct operation *op, *next;

	TAILQ_FOREACH_SAFE (op, &store->waiting, entry, next)
		if (request_closed(op->request))
			answer(store, op, node_error_body(ERROR_TIMEOUT, "the event store does not answer"));
}

/*
 * Decides each operation on the projection and the events of those before it, and notes its reply. Returns these events
 * in a new array. The projection itself only ever gets events that are in the log.
 */
static json_t *
decide_all(struct event_store *store)
{
	json_auto_t *draft = json_deep_copy(store->projection);
	json_t *events = json_array();
	struct operation *op;

	TAILQ_FOREACH (op, &store->waiting, entry) {
		json_t *event = NULL;

		/* NOLINTNEXTLINE(clang-analyzer-unix.Malloc): it does not see that TAILQ_REMOVE unlinks a later one */
		op->reply = op->query != NULL ? op->query(draft) : op->decide(draft, op->command, &event);
		if (event != NULL) {
			store->apply(draft, event);
			json_array_append_new(events, event);
		}
	}
	return events;
}

/* The replies that were noted count for nothing. The commands have not happened, and may be refused for good. */
static void
take_back(struct event_store *store)
{
	int64_t too_old_ms = node_now_ms(store->node) - EVENT_STORE_RETRY_MS;
	struct operation *op, *next;

	TAILQ_FOREACH_SAFE (op, &store->waiting, entry, next) {
		bool has_lost = op->reply != NULL && op->query == NULL;

		json_decref(op->reply);
		op->reply = NULL;
		if (has_lost && op->arrived_ms <= too_old_ms)
			answer(store, op, node_error_body(ERROR_TXN_CONFLICT, "other nodes have appended first"));
	}
}

static void
confirm(struct event_store *store)
{
	int64_t every = store->options.snapshot_every;
	struct operation *op, *next;

	event_store_apply(store, store->appending);
	TAILQ_FOREACH_SAFE (op, &store->waiting, entry, next)
		if (op->reply != NULL)
			answer(store, op, json_incref(op->reply));
	if (every > 0 && store->version % every == 0)
		event_store_take_snapshot(store);
}

static void
appended(struct event_store *store, bool has_succeeded)
{
	if (has_succeeded) {
		confirm(store);
	} else {
		take_back(store);
		store->expected++;
	}
	json_decref(store->appending);
	store->appending = NULL;
	event_store_end_round(store);
}

/* Without an append, nothing proves that the projection was recent enough for those who came during the round. */
static void
refuse_all(struct event_store *store)
{
	struct operation *op, *next;

	TAILQ_FOREACH_SAFE (op, &store->waiting, entry, next)
		if (op->is_in_round) {
			answer(store, op, json_incref(op->reply));
		} else {
			json_decref(op->reply);
			op->reply = NULL;
		}
}

void
event_store_serve(struct event_store *store)
{
	struct operation *op, *next;
	json_auto_t *events = NULL;

	event_store_drop_closed(store);
	TAILQ_FOREACH_SAFE (op, &store->waiting, entry, next)
		if (op->query != NULL && op->is_in_round)
			answer(store, op, op->query(store->projection));
	events = decide_all(store);
	if (json_array_size(events) == 0) {
		refuse_all(store);
		event_store_end_round(store);
		return;
	}
	store->activity = APPENDING;
	store->appending = json_incref(events);
	event_store_append(store, store->version, events, appended);
}
