/*
 * The projection follows the log. lin-kv has no scans, so a node reads a window of keys at once, and applies the
 * commits up to the first one that does not exist. Later keys of the window may have been read later; they do not
 * count.
 */
#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>

#include "event_store_internal.h"
#include "fingerprint.h"
#include "memory.h"

static void read_window(struct event_store *, int size);

static int
window_max(const struct event_store *store)
{
	return (int)node_limit(store->node, "commits read at once", WINDOW_MAX, 4);
}

/* The projection of a version is the same at every node, whichever snapshot it has begun with. */
static void
check_projection(const struct event_store *store)
{
	uint64_t own;

	if (!node_claims(store->node))
		return;
	own = (uint64_t)fingerprint(store->projection);
	if (node_claim(store->node, "projection of version", store->version, 0, own) != own)
		node_broken("projection of version (%" PRId64 ") differs between %s and another node", store->version,
		    node_id(store->node));
}

void
event_store_apply(struct event_store *store, json_t *events)
{
	json_t *event;
	size_t i;

	json_array_foreach (events, i, event)
		store->apply(store->projection, event);
	store->version++;
	store->round_events += (int64_t)json_array_size(events);
	check_projection(store);
}

/* Whoever should have taken the last snapshot may have died first. Then a node that had to replay more takes one. */
static void
finish_rebuild(struct event_store *store)
{
	int64_t every = store->options.snapshot_every;
	char origin[64] = "the start of the log";

	if (store->round_version > 0)
		snprintf(origin, sizeof(origin), "the snapshot of version %" PRId64, store->round_version);
	node_log(store->node, LOG_LEVEL_INFO, "rebuilt version %" PRId64 " from %s; events replayed: %" PRId64,
	    store->version, origin, store->round_events);
	if (every > 0 && store->version - store->round_version >= every)
		event_store_take_snapshot(store);
	store->is_rebuilt = true;
}

static void
reach_end_of_log(struct event_store *store)
{
	if (!store->is_rebuilt)
		finish_rebuild(store);
	store->expected = (int)MIN(store->version - store->round_version, WINDOW_MAX);
	event_store_serve(store);
}

/* A projection that lags by more than the largest window may do better with the snapshot. */
static void
apply_window(struct event_store *store)
{
	struct window *window = &store->window;
	int found = 0;

	while (found < window->size && window->events[found] != NULL)
		event_store_apply(store, window->events[found++]);
	for (int i = 0; i < window->size; i++) {
		json_decref(window->events[i]);
		window->events[i] = NULL;
	}
	if (found < window->size)
		reach_end_of_log(store);
	else if (found < window_max(store))
		read_window(store, 2 * found);
	else
		event_store_rebuild(store);
}

static void
found_commit(struct event_store *store, int64_t version, json_t *commit)
{
	struct window *window = &store->window;
	int64_t place = version - store->version - 1;

	assert(place >= 0 && place < window->size);
	window->events[place] = json_incref(json_object_get(commit, "events"));
	window->pending--;
	if (window->pending == 0)
		apply_window(store);
}

static void
read_window(struct event_store *store, int size)
{
	struct window *window = &store->window;

	store->activity = READING_COMMITS;
	window->size = MIN(size, window_max(store));
	window->pending = window->size;
	for (int i = 1; i <= window->size; i++)
		event_store_read_commit(store, store->version + i, found_commit);
}

void
event_store_catch_up(struct event_store *store)
{
	store->round_version = store->version;
	store->round_events = 0;
	read_window(store, store->expected + 1);
}

static void
found_snapshot(struct event_store *store, int64_t, json_t *snapshot)
{
	if (event_store_restore(store, snapshot)) {
		check_projection(store);
		store->round_version = store->version;
		store->round_events = 0;
	}
	read_window(store, store->version > 0 ? WINDOW_MAX : 1);
}

void
event_store_rebuild(struct event_store *store)
{
	store->activity = READING_SNAPSHOT;
	event_store_read_snapshot(store, found_snapshot);
}
