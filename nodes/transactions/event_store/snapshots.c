/*
 * Rolling snapshots. A snapshot is only a shortcut, since the log stays whole. It has a key of its own beside the log,
 * so it never races with appends, and no client waits for it.
 *
 * It is replaced by compare-and-set, because a plain write that comes late would put an old snapshot back.
 */
#include "event_store_internal.h"
#include "memory.h"

static void compare_with_stored(struct event_store *, int64_t unused, json_t *stored);

/* No snapshot is that of version 0. */
static int64_t
version_of(json_t *snapshot)
{
	return json_integer_value(json_object_get(snapshot, "version"));
}

bool
event_store_restore(struct event_store *store, json_t *snapshot)
{
	if (version_of(snapshot) <= store->version)
		return false;
	json_decref(store->projection);
	store->projection = json_deep_copy(json_object_get(snapshot, "projection"));
	store->version = version_of(snapshot);
	return true;
}

static void
finish_saving(struct event_store *store)
{
	json_decref(store->saving);
	store->saving = NULL;
}

static void
swapped(struct event_store *store, bool has_succeeded)
{
	if (has_succeeded)
		finish_saving(store);
	else
		event_store_read_snapshot(store, compare_with_stored);
}

static void
compare_with_stored(struct event_store *store, int64_t, json_t *stored)
{
	if (version_of(stored) >= version_of(store->saving))
		finish_saving(store);
	else
		event_store_swap_snapshot(store, stored, store->saving, swapped);
}

void
event_store_take_snapshot(struct event_store *store)
{
	if (store->saving != NULL)
		return;
	store->saving = json_pack(
	    "{s:I, s:o}", "version", (json_int_t)store->version, "projection", json_deep_copy(store->projection));
	event_store_read_snapshot(store, compare_with_stored);
}
