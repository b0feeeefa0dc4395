/*
 * The order in which Clojure lists its hash maps and sets. Jepsen's results depend on it: which of
 * several values counts as the first, and which of equally bad errors are shown.
 */
#ifndef CLOJURE_ORDER_H
#define CLOJURE_ORDER_H

#include <stddef.h>
#include <stdint.h>

#include "harness/value/value.h"

/* A map with at most this many pairs keeps the order of insertion. */
#define CLOJURE_SMALL_MAP 8

/* A trie over a hash of 32 bits has at most this many levels, with five bits each. */
#define CLOJURE_TRIE_LEVELS 7

/* An item to sort: its number in the caller's own list, and its rank. */
struct clojure_ranked {
	uint64_t rank;
	size_t item;
};

/*
 * The rank of a map's key or a set's item; Clojure lists the lowest rank first. It is exact for
 * nil, booleans, integers that fit 64 bits, strings, and sequences of these. All other values get
 * an order of our own.
 */
uint64_t clojure_rank(const struct value *);
/* The rank of a hash in a trie that uses its lowest five bits first, then the next five, and so on. */
uint64_t clojure_trie_rank(uint32_t hash);
/* The Murmur3 hash that Clojure gives to a long. */
uint32_t clojure_hash_long(uint64_t);
/* Java's hashCode() of a value. It is exact for nil, booleans, integers that fit 64 bits, and strings. */
uint32_t clojure_java_hash(const struct value *);
/* Sorts by rank, and items of equal rank by number. */
void clojure_sort(struct clojure_ranked *, size_t count);

#endif
