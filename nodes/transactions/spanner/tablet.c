/*
 * A tablet maps a key and a timestamp to a value (Spanner §2.1). This one keeps each key's newest list, and for each
 * recent write how long the list was before. A read in the past takes back the writes above its timestamp.
 */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "array.h"
#include "capacity.h"
#include "spanner_internal.h"

void
tablet_free(struct tablet *tablet)
{
	for (size_t i = 0; i < tablet->count; i++)
		free(tablet->versions[i].key);
	free(tablet->versions);
	json_decref(tablet->lists);
}

/* Transactions on different keys may be applied out of the order of their timestamps, but not those on one key. */
static void
add_version(struct tablet *tablet, struct version version)
{
	size_t at;

	ARRAY_GROW(tablet->versions, tablet->count, tablet->capacity);
	for (at = tablet->count++; at > 0 && tablet->versions[at - 1].timestamp > version.timestamp; at--) {
		if (strcmp(tablet->versions[at - 1].key, version.key) == 0)
			node_broken("the timestamps of a key fall (key %s)", version.key);
		tablet->versions[at] = tablet->versions[at - 1];
	}
	tablet->versions[at] = version;
}

void
tablet_append(struct tablet *tablet, const char *key, json_t *elements, int64_t timestamp)
{
	json_t *old = json_object_get(tablet->lists, key), *list = old != NULL ? json_copy(old) : json_array();

	add_version(
	    tablet, (struct version){
			.timestamp = timestamp, .key = memory_copy(key, strlen(key)), .length = json_array_size(old)});
	json_array_extend(list, elements);
	tablet->bytes += capacity_growth(tablet->lists, key, list);
	json_object_set_new(tablet->lists, key, list);
}

static size_t
length_at(const struct tablet *tablet, const char *key, int64_t timestamp)
{
	size_t length = json_array_size(json_object_get(tablet->lists, key));

	for (size_t i = tablet->count; i > 0 && tablet->versions[i - 1].timestamp > timestamp; i--)
		if (strcmp(tablet->versions[i - 1].key, key) == 0)
			length = tablet->versions[i - 1].length;
	return length;
}

/* Returns the first elements of a list (a new reference). */
static json_t *
prefix(json_t *list, size_t length)
{
	json_t *shorter;

	if (length >= json_array_size(list))
		return json_incref(list);
	shorter = json_array();
	for (size_t i = 0; i < length; i++)
		json_array_append(shorter, json_array_get(list, i));
	return shorter;
}

json_t *
tablet_read(const struct tablet *tablet, json_t *keys, int64_t timestamp)
{
	json_t *values = json_object(), *unused;
	const char *key;

	json_object_foreach (keys, key, unused) {
		size_t length = length_at(tablet, key, timestamp);

		if (length > 0)
			json_object_set_new(values, key, prefix(json_object_get(tablet->lists, key), length));
	}
	return values;
}

void
tablet_collect(struct tablet *tablet, int64_t horizon, size_t most)
{
	size_t dropped = 0;

	if (tablet->count > most)
		horizon = MAX(horizon, tablet->versions[tablet->count - most - 1].timestamp);
	tablet->horizon = MAX(tablet->horizon, horizon);
	while (dropped < tablet->count && tablet->versions[dropped].timestamp <= tablet->horizon)
		free(tablet->versions[dropped++].key);
	if (dropped == 0)
		return;
	tablet->count -= dropped;
	memmove(tablet->versions, tablet->versions + dropped, tablet->count * sizeof(*tablet->versions));
}
