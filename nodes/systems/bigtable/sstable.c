/* SSTables (section 5.3): files of sorted rows that never change, each with a Bloom filter (section 6). */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "bigtable_internal.h"
#include "bloom.h"
#include "memory.h"

constexpr int FILTER_DIGITS = 3; /* for each row: 12 bits */

/* ---- rows ------------------------------------------------------------------- */

const char *
bigtable_row_key(json_t *rows, size_t index)
{
	return json_string_value(json_array_get(json_array_get(rows, index), 0));
}

static json_t *
row_value(json_t *rows, size_t index)
{
	return json_array_get(json_array_get(rows, index), 1);
}

/* Returns whether a value is an array of rows. */
bool
bigtable_are_rows(json_t *rows)
{
	for (size_t i = 0; i < json_array_size(rows); i++)
		if (bigtable_row_key(rows, i) == NULL || row_value(rows, i) == NULL)
			return false;
	return json_is_array(rows);
}

/* Writes rows into an object {key: value}. Later ones replace earlier ones. */
void
bigtable_rows_apply(json_t *rows, json_t *values)
{
	for (size_t i = 0; i < json_array_size(rows); i++)
		json_object_set(values, bigtable_row_key(rows, i), row_value(rows, i));
}

/* Returns how many of the sorted rows are before a key, by binary search. */
static size_t
rows_before(json_t *rows, const char *key)
{
	size_t low = 0, high = json_array_size(rows);

	while (low < high) {
		size_t middle = (low + high) / 2;

		if (bigtable_compare(bigtable_row_key(rows, middle), key) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

/* Returns the part of an object {key: value} that is in a tablet's range, as a new array of sorted rows. */
json_t *
bigtable_rows_sorted(json_t *values, const struct location *tablet)
{
	json_t *rows = json_array(), *value;
	const char *key;

	json_object_foreach (values, key, value)
		if (bigtable_covers(tablet, key))
			json_array_insert_new(rows, rows_before(rows, key), json_pack("[s, O]", key, value));
	return rows;
}

/* ---- files ------------------------------------------------------------------ */

/* Returns a name that no file has had. The caller frees it. */
char *
bigtable_file_name(struct node *n, const char *kind)
{
	char name[64];

	snprintf(name, sizeof(name), "gfs/%s-%016llx", kind, (unsigned long long)node_random(n, 0));
	return memory_copy(name, strlen(name));
}

/* Returns a new Bloom filter with the keys of the rows. */
static char *
filter_of(json_t *rows)
{
	size_t digits = 1 + FILTER_DIGITS * json_array_size(rows);
	char *filter = memory_zero(digits + 1);

	memset(filter, '0', digits);
	for (size_t i = 0; i < json_array_size(rows); i++)
		bloom_add(filter, bigtable_row_key(rows, i));
	return filter;
}

/* Writes sorted rows to a new file. The caller frees *sstable, whatever the result. */
bool
bigtable_sstable_write(struct node *n, struct sstable *sstable, json_t *rows)
{
	char *name = bigtable_file_name(n, "sstable");
	json_auto_t *key = json_string(name);
	const struct kv_question question = {.service = LIN_KV, .key = key, .write = rows};
	json_t *none;

	*sstable = (struct sstable){.name = name, .filter = filter_of(rows), .row_count = (int)json_array_size(rows)};
	return task_kv_insist(n, &question, KV_CELL_PATIENCE_MS, &none) == KV_OK;
}

/* Brings the rows into memory, unless they are there. Fails if another server has deleted the file. */
bool
bigtable_sstable_read(struct node *n, struct sstable *sstable)
{
	json_auto_t *key = json_string(sstable->name);
	json_auto_t *rows = NULL;
	const struct kv_question question = {.service = LIN_KV, .key = key};

	if (sstable->rows != NULL)
		return true;
	if (task_kv_insist(n, &question, KV_CELL_PATIENCE_MS, &rows) != KV_OK || !bigtable_are_rows(rows))
		return false;
	sstable->rows = json_incref(rows);
	return true;
}

/* Returns the value of a key (borrowed) in an SSTable that has been read, or NULL. */
json_t *
bigtable_sstable_find(const struct sstable *sstable, const char *key)
{
	size_t index = rows_before(sstable->rows, key);
	const char *found = bigtable_row_key(sstable->rows, index);

	return found != NULL && strcmp(found, key) == 0 ? row_value(sstable->rows, index) : NULL;
}

static void
ignore_reply(struct node *, const struct message *, void *)
{
}

/* Overwrites the file, since the service cannot delete a key. It does not wait: a failure only wastes space. */
void
bigtable_sstable_delete(struct node *n, const struct sstable *sstable)
{
	json_t *body = json_pack("{s:s, s:s, s:s}", "type", "write", "key", sstable->name, "value", "deleted");

	node_rpc(n, LIN_KV, body, KV_CELL_PATIENCE_MS, ignore_reply, NULL, NULL);
}

/* Frees the memory. The file stays. */
void
bigtable_sstable_free(struct sstable *sstable)
{
	free(sstable->name);
	free(sstable->filter);
	json_decref(sstable->rows);
}
