/*
 * A set of the values that clients have asked nodes to write, to detect reads of
 * values that nobody ever wrote. It stores a 64-bit hash of each value and its
 * key, if it has one. So an unwritten value may pass for a written one by chance,
 * but a written one is never reported.
 */
#ifndef WRITTEN_H
#define WRITTEN_H

#include "harness/value/number_map.h"
#include "harness/value/value.h"

/* Zero-initialise it before use. */
struct written {
	struct number_map hashes;
};

/* Adds a value. `key` is NULL where values have no keys. */
void written_add(struct written *, const struct value *key, const struct value *);
/* Returns whether the value was added under this key. */
bool written_has(const struct written *, const struct value *key, const struct value *);
void written_free(struct written *);

#endif
