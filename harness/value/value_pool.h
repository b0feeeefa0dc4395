/*
 * Makes values in an arena, and shares those that it has made before. A history repeats itself: the
 * names of functions, the keys, and above all the reads, each of which often returns what an earlier
 * one did and a little more.
 *
 * Sharing is only an economy. The pool remembers all small values, but only the last few
 * whole collections, so its work and its own memory are bounded.
 */
#ifndef VALUE_POOL_H
#define VALUE_POOL_H

#include "number_map.h"
#include "value.h"

#define VALUE_POOL_LISTS 16 /* long collections that the pool remembers */

/* A table from hashes to values; of two in the same slot, the older one is forgotten. */
struct value_cache {
	const struct value **slots;
	size_t slot_count, used;
};

/* Zero-initialise, and set `arena`, before use. The arena must live as long as the values. */
struct value_pool {
	struct arena *arena;
	bool forgets;      /* shares nothing: for values that do not live long, and for those that will change */
	bool makes_pieces; /* value_pool_collect() treats a vector as value_pool_share() does */
	struct value_cache numbers, texts;
	struct value_pool_recent {
		uint64_t hash;
		const struct value *value;
	} * recent;              /* short collections, by their hashes */
	struct edn_known *known; /* short values, by their text in EDN (text/edn_known.h); may be NULL */
	/* The last one used comes first. Its items can be part of several values, all of which begin alike. */
	struct value_pool_list {
		const struct value **items;
		size_t count, capacity;
	} lists[VALUE_POOL_LISTS];
	struct number_map pieces;   /* of value_pool_share(): their addresses, by their hashes */
	const struct value **stack; /* the items of collections that are being made */
	size_t depth, stack_capacity;
};

const struct value *value_pool_new_number(struct value_pool *, int64_t); /* only for value_pool_number() */
/* An integer. */
static inline const struct value *
value_pool_number(struct value_pool *pool, int64_t integer)
{
	const struct value_cache *cache = &pool->numbers;
	const struct value *known =
	    cache->slot_count > 0 ? cache->slots[(uint64_t)integer & (cache->slot_count - 1)] : NULL;

	return known != NULL && known->integer == integer ? known : value_pool_new_number(pool, integer);
}
/* A string, keyword or symbol. */
const struct value *value_pool_text(struct value_pool *, enum value_type, const char *, size_t length);
void value_pool_grow(struct value_pool *); /* only for value_pool_push() */
/* Adds an item to the collection that is being made, which began at some depth. */
static inline void
value_pool_push(struct value_pool *pool, const struct value *item)
{
	if (pool->depth == pool->stack_capacity)
		value_pool_grow(pool);
	pool->stack[pool->depth++] = item;
}
/* Makes a collection of all items since that depth, and goes back to it. */
const struct value *value_pool_collect(struct value_pool *, enum value_type, size_t depth);

/* A deep copy in the pool's arena, which is equal, and also prints and sorts like the value. */
const struct value *value_pool_copy(struct value_pool *, const struct value *);
/*
 * The same, but a long vector of integers comes in pieces (value_at()). The pool remembers all pieces. So a vector that
 * differs from an earlier one only near its end takes little memory, however long it is.
 */
const struct value *value_pool_share(struct value_pool *, const struct value *);
/* The same as edn_read(), with values of the pool. */
const struct value *edn_read_shared(struct value_pool *, const char **cursor, const char *end, const char **error);
/*
 * Moves to the beginning of the next value, or to the end of the text. Returns false on a fault,
 * which can only be in what #_ discards.
 */
bool edn_skip(struct value_pool *, const char **cursor, const char *end, const char **error);
/* Frees what the pool remembers. The copies stay. */
void value_pool_free(struct value_pool *);

#endif
