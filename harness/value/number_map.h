/*
 * A hash table from numbers to numbers: from a process to its open operation, or from the digest of a state to what is
 * known of it. Keys cannot be removed or listed, so no order ever depends on the hash. For keys that are values, see
 * value_table.h.
 */
#ifndef NUMBER_MAP_H
#define NUMBER_MAP_H

#include <stddef.h>
#include <stdint.h>

/* Zero-initialise before use. */
struct number_map {
	struct number_map_slot *slots;
	size_t slot_count; /* 0, or a power of two */
	size_t count;      /* of keys */
	bool has_zero;     /* the key 0 marks free slots, so it is kept here ... */
	int64_t of_zero;   /* ... with its value */
};

/* Returns where the value of a key is. A new key gets the value `initial`. The pointer is valid until the next call. */
int64_t *number_map_add(struct number_map *, uint64_t key, int64_t initial);
/* Returns whether the key was added. */
bool number_map_has(const struct number_map *, uint64_t key);
/* Frees the memory and leaves an empty map, which may be used again. */
void number_map_free(struct number_map *);

#endif
