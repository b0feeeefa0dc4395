/* An array keeps the values in order, and an open-addressed hash table finds their numbers. */
#include "value_table.h"

#include <stdlib.h>

#include "memory.h"

#define SLOTS_FIRST  32
#define SMALL_SPARSE 8 /* small integers: at most so many times the number of values */
#define FEW_ITEMS    8 /* for so few items a linear search is faster than a table */

static bool
is_small(const struct value_table *table, const struct value *value)
{
	return value->type == VALUE_INT && (uint64_t)value->integer < table->small_count;
}

static uint32_t *
find_slot(const struct value_table *table, const struct value *value, uint64_t hash)
{
	size_t mask = table->slot_count - 1, i = hash & mask;
	uint32_t number;

	while ((number = table->slots[i]) != 0) {
		if (table->values[number - 1] == value ||
		    (table->hashes[number - 1] == hash && value_equal(table->values[number - 1], value)))
			break;
		i = (i + 1) & mask;
	}
	return &table->slots[i];
}

/* Makes room for so many values, or for twice as many as there are. */
static void
grow(struct value_table *table, size_t count)
{
	size_t i, at;

	do
		table->slot_count = table->slot_count > 0 ? table->slot_count * 2 : SLOTS_FIRST;
	while (table->slot_count / 2 < count);
	table->capacity = table->slot_count / 2;
	if (table->capacity > UINT32_MAX)
		memory_exhausted();
	table->values = memory_resize(table->values, table->capacity, sizeof(*table->values));
	table->hashes = memory_resize(table->hashes, table->capacity, sizeof(*table->hashes));
	free(table->slots);
	free(table->small);
	table->slots = memory_zero(table->slot_count * sizeof(*table->slots));
	table->small_count = table->capacity * SMALL_SPARSE;
	table->small = memory_zero(table->small_count * sizeof(*table->small));
	for (i = 0; i < table->count; i++) {
		if (is_small(table, table->values[i])) {
			table->small[table->values[i]->integer] = (uint32_t)i + 1;
			continue;
		}
		at = table->hashes[i] & (table->slot_count - 1);
		while (table->slots[at] != 0)
			at = (at + 1) & (table->slot_count - 1);
		table->slots[at] = (uint32_t)i + 1;
	}
}

/* Where the number of a value is, or 0 if it has none. Small integers have no hash. */
static inline uint32_t *
find(const struct value_table *table, const struct value *value, uint64_t *hash)
{
	if (is_small(table, value))
		return &table->small[value->integer];
	*hash = value_hash(value);
	return find_slot(table, value, *hash);
}

size_t
value_table_find(const struct value_table *table, const struct value *value)
{
	uint64_t hash;

	return table->count == 0 ? VALUE_TABLE_NONE : (size_t)*find(table, value, &hash) - 1;
}

size_t
value_table_add(struct value_table *table, const struct value *value)
{
	uint64_t hash = 0;
	uint32_t *slot;

	if (table->count == table->capacity)
		grow(table, 0);
	slot = find(table, value, &hash);
	if (*slot != 0)
		return (size_t)*slot - 1;
	table->values[table->count] = value;
	table->hashes[table->count] = hash;
	*slot = (uint32_t)++table->count;
	return table->count - 1;
}

void
value_table_free(struct value_table *table)
{
	free(table->values);
	free(table->hashes);
	free(table->slots);
	free(table->small);
	*table = (struct value_table){0};
}

/* ---- duplicates --------------------------------------------------------------- */

static bool
differ_in_length(const struct value *a, const struct value *b)
{
	return a->type == VALUE_STRING && b->type == VALUE_STRING && a->length != b->length;
}

/* Where an item equal to items[i] is among the first `count`; `count` if there is none. */
static size_t
place_of(const struct value *collection, size_t stride, size_t count, size_t i)
{
	size_t j;

	for (j = 0; j < count; j += stride)
		if (!differ_in_length(collection->items[j], collection->items[i]) &&
		    value_equal(collection->items[j], collection->items[i]))
			return j;
	return count;
}

bool
value_dedupe(struct value *collection)
{
	size_t stride = collection->type == VALUE_MAP ? 2 : 1, count = collection->count, kept = 0, i, place;
	bool many = count > FEW_ITEMS * stride;
	struct value_table table = {0};

	if (many)
		grow(&table, count / stride);
	for (i = 0; i < count; i += stride) {
		if (many)
			place = value_table_add(&table, collection->items[i]) * stride;
		else
			place = place_of(collection, stride, kept, i);
		if (place == kept) {
			collection->items[place] = collection->items[i];
			kept += stride;
		}
		if (stride == 2)
			collection->items[place + 1] = collection->items[i + 1];
	}
	if (many)
		value_table_free(&table);
	collection->count = kept;
	return kept < count;
}
