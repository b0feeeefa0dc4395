/*
 * A map of JSON values that remembers its last few states, like the ring of
 * maelstrom.service's sequential store. Each key keeps only the versions that a
 * remembered state still shows. Keys and values are canonical JSON text, so that
 * values which Clojure considers equal are equal bytes.
 */
#ifndef VERSIONED_MAP_H
#define VERSIONED_MAP_H

#include <stddef.h>
#include <stdint.h>
#include <sys/tree.h>

#include "buffer.h"
#include "harness/value/value.h"

struct state_item;
RB_HEAD(state_tree, state_item);

struct versioned_map {
	struct state_tree items;
	int64_t last; /* the number of the newest state; state 0 is empty */
	int window;   /* how many states are remembered */
	/* The item that each remembered state changed, or NULL; by the state's number modulo window. */
	struct state_item **changed;
	size_t bytes; /* memory in use */
};

void versioned_map_init(struct versioned_map *, int window);
void versioned_map_free(struct versioned_map *);

/*
 * Finds the value of a key in a remembered state. The bytes are valid until the next change. Returns false if the key
 * has none.
 */
bool versioned_map_find(
    const struct versioned_map *, int64_t state, const struct buffer *key, const char **value, size_t *length);
/* Makes a new state in which the key has this value. Both are copied. */
void versioned_map_change(struct versioned_map *, const struct buffer *key, const struct buffer *value);
/* Makes a new state that equals the last one. */
void versioned_map_repeat(struct versioned_map *);

/* Appends the canonical text of a value. */
void canonical_write(struct buffer *, const struct value *);

#endif
