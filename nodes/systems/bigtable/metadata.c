/* METADATA (section 5.1): the range, the commit log and the server of each tablet. */
#include <string.h>

#include "bigtable_internal.h"
#include "wire.h"

static const struct wire_member location_members[] = {
    {WIRE_TEXT(struct location, start)},
    {WIRE_TEXT(struct location, end), .optional = true},
    {WIRE_TEXT(struct location, log)},
    {WIRE_NODE(struct location, server)},
    {WIRE_INTEGER(struct location, session)},
    {WIRE_NUMBER(struct location, version)},
    {},
};

/* Compares keys as strcmp(3) does, but shorter ones come first, so that 9 is before 10. */
int
bigtable_compare(const char *a, const char *b)
{
	if (strlen(a) != strlen(b))
		return strlen(a) < strlen(b) ? -1 : 1;
	return strcmp(a, b);
}

/* Returns whether a key is in a tablet's range. */
bool
bigtable_covers(const struct location *tablet, const char *key)
{
	return bigtable_compare(tablet->start, key) <= 0 &&
	       (tablet->end == NULL || bigtable_compare(key, tablet->end) < 0);
}

void
bigtable_metadata_init(struct kv_cell *metadata)
{
	kv_cell_init(metadata, LIN_KV, json_string("METADATA"));
}

/* Returns the number of tablets, as last seen. */
int
bigtable_metadata_count(const struct kv_cell *metadata)
{
	return (int)json_array_size(kv_cell_value(metadata));
}

/* Decodes one location. Returns false after the last one. */
bool
bigtable_metadata_get(struct node *n, const struct kv_cell *metadata, int index, struct location *tablet)
{
	return wire_decode(n, location_members, json_array_get(kv_cell_value(metadata), (size_t)index), tablet);
}

/* Finds the tablet of a key. Returns its index, or -1. */
int
bigtable_metadata_find(struct node *n, const struct kv_cell *metadata, const char *key, struct location *tablet)
{
	for (int i = 0; bigtable_metadata_get(n, metadata, i, tablet); i++)
		if (bigtable_covers(tablet, key))
			return i;
	return -1;
}

/* Returns METADATA with the change of bigtable_metadata_replace(), or NULL if that does not apply. */
static json_t *
replaced(struct node *n, const struct kv_cell *metadata, const struct location *parts, int count)
{
	struct location old;
	int index = bigtable_metadata_find(n, metadata, parts[0].start, &old);
	json_t *all;

	if (parts[0].version == 0 && bigtable_metadata_count(metadata) == 0)
		return json_pack("[o]", wire_encode(n, location_members, &parts[0]));
	if (index < 0 || old.version + 1 != parts[0].version)
		return NULL;
	if (bigtable_metadata_count(metadata) - 1 + count > TABLETS_MAX)
		return NULL;
	all = json_copy(kv_cell_value(metadata));
	json_array_remove(all, (size_t)index);
	for (int i = count - 1; i >= 0; i--)
		json_array_insert_new(all, (size_t)index, wire_encode(n, location_members, &parts[i]));
	return all;
}

/*
 * Replaces a tablet by one or two parts, if theirs is its next version, and asks their servers to load them. Version 0
 * creates the first tablet. A result of false does not prove that nothing has changed, since all tasks of a node share
 * its tag in the cell. But nothing will change later.
 */
bool
bigtable_metadata_replace(struct node *n, const struct location *parts, int count)
{
	struct kv_cell metadata;
	int outcome = ERROR_PRECONDITION_FAILED;
	json_t *all;

	bigtable_metadata_init(&metadata);
	kv_cell_read(n, &metadata);
	while (outcome == ERROR_PRECONDITION_FAILED && (all = replaced(n, &metadata, parts, count)) != NULL)
		outcome = kv_cell_change(n, &metadata, all);
	kv_cell_free(&metadata);
	if (outcome != TASK_OK)
		return false;
	for (int i = 0; i < count; i++)
		node_send(n, node_peer(n, parts[i].server),
		    json_pack("{s:s, s:s}", "type", "load", "tablet", parts[i].start));
	return true;
}
