/*
 * A map from texts to values that stays within a number of bytes. To make room it evicts
 * the entries that were least recently used (LRU). Each operation takes logarithmic time.
 *
 * The map owns the memory of its values, and you fill it in:
 *
 *	struct lru *lru = lru_new(1 << 20, NULL, NULL);
 *	int64_t *visits = lru_get(lru, "alice");
 *
 *	if (visits == NULL)
 *		visits = lru_put(lru, "alice", sizeof(*visits));
 *	*visits += 1;
 */
#ifndef LRU_H
#define LRU_H

#include <stddef.h>

struct lru;

/* Called with a value just before it is evicted, replaced or freed with the map. It must not use the map. */
typedef void lru_drop_fn(void *value, void *arg);

/* Makes a map whose keys, values and book-keeping take at most `capacity` bytes. `drop` may be NULL. */
struct lru *lru_new(size_t capacity, lru_drop_fn *drop, void *arg);
/* Drops all values, and frees the map. Does nothing with NULL. */
void lru_free(struct lru *);

/* Returns a key's value, or NULL. This counts as a use. Values stay valid until the next lru_put(). */
void *lru_get(struct lru *, const char *key);
/*
 * Gives a key a new value of `size` zero bytes, and returns it. The key is copied.
 * An entry that alone exceeds the capacity evicts all others, and stays until the next call.
 */
void *lru_put(struct lru *, const char *key, size_t size);

/* Called with each entry. It must not use the map. */
typedef void lru_visit_fn(const char *key, const void *value, void *arg);
/*
 * Visits up to `most` entries, the most recently used first. This does not count as a use.
 * Returns the number of entries in the map.
 */
size_t lru_visit(const struct lru *, size_t most, lru_visit_fn *, void *arg);

#endif
