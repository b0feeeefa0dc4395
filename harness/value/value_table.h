/* Numbers values 0, 1, 2, ... in the order in which they first appear. Equal values get the same number. */
#ifndef VALUE_TABLE_H
#define VALUE_TABLE_H

#include <stddef.h>
#include <stdint.h>

#include "value.h"

#define VALUE_TABLE_NONE SIZE_MAX

/* Zero-initialise before use. The values are borrowed, and must outlive the table. */
struct value_table {
	const struct value **values;
	uint64_t *hashes;
	size_t count, capacity;
	uint32_t *slots;    /* a hash table of number + 1; 0: free */
	size_t slot_count;  /* twice the capacity */
	uint32_t *small;    /* the same for integers from 0 to small_count - 1, which need no hashes */
	size_t small_count; /* grows with the table */
};

/* The number of a value, or VALUE_TABLE_NONE if it has none. */
size_t value_table_find(const struct value_table *, const struct value *);
/* The number of a value. A new value gets the next number. */
size_t value_table_add(struct value_table *, const struct value *);
void value_table_free(struct value_table *);

/*
 * Removes duplicate keys from a map, or duplicate items from a set. The first one keeps its place,
 * but a map keeps the last value. Returns whether there were any.
 */
bool value_dedupe(struct value *);

#endif
