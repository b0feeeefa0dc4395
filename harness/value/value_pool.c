/* Numbers, texts and short collections are found by their hashes, and long collections by how they begin. */
#include "value_pool.h"

#include <sys/param.h>

#include <stdlib.h>
#include <string.h>

#include "digest.h"
#include "harness/value/text/text_read.h"
#include "memory.h"

#define SLOTS_FIRST 256
#define RECENT      1024 /* slots for short collections, since an operation soon repeats what it was asked */
#define STACK_FIRST 256
#define LONG_ITEMS  32 /* so many items make a collection long */

static const struct value *share_vector(struct value_pool *, const struct value *const *items, size_t count);

/* ---- caches ------------------------------------------------------------------------- */

/* Where a value with this hash is, if it is there. */
static const struct value **
slot_of(const struct value_cache *cache, uint64_t hash)
{
	return &cache->slots[hash & (cache->slot_count - 1)];
}

static uint64_t
hash_text(enum value_type type, const char *text, size_t length)
{
	return digest_bytes(type, text, length);
}

/* A number is its own hash, so that neighbours are found in neighbouring slots. */
static uint64_t
hash_small(const struct value *value)
{
	return value->type == VALUE_INT ? (uint64_t)value->integer : hash_text(value->type, value->text, value->length);
}

static void
grow(struct value_cache *cache)
{
	struct value_cache old = *cache;

	cache->slot_count = old.slot_count > 0 ? old.slot_count * 2 : SLOTS_FIRST;
	cache->slots = memory_zero(cache->slot_count * sizeof(*cache->slots));
	cache->used = 0;
	for (size_t i = 0; i < old.slot_count; i++)
		if (old.slots[i] != NULL) {
			*slot_of(cache, hash_small(old.slots[i])) = old.slots[i];
			cache->used++;
		}
	free(old.slots);
}

/* Doubles the slots if half of them are in use. */
static inline void
make_room(struct value_cache *cache)
{
	if (cache->used * 2 >= cache->slot_count)
		grow(cache);
}

const struct value *
value_pool_new_number(struct value_pool *pool, int64_t integer)
{
	const struct value **slot;

	if (pool->forgets)
		return value_int(pool->arena, integer);
	make_room(&pool->numbers);
	slot = slot_of(&pool->numbers, (uint64_t)integer);
	pool->numbers.used += *slot == NULL;
	return *slot = value_int(pool->arena, integer);
}

const struct value *
value_pool_text(struct value_pool *pool, enum value_type type, const char *text, size_t length)
{
	const struct value **slot;

	if (pool->forgets)
		return text_value(pool->arena, type, text, length);
	make_room(&pool->texts);
	slot = slot_of(&pool->texts, hash_text(type, text, length));
	if (*slot != NULL && (*slot)->type == type && (*slot)->length == length &&
	    memcmp((*slot)->text, text, length) == 0)
		return *slot;
	pool->texts.used += *slot == NULL;
	return *slot = text_value(pool->arena, type, text, length);
}

/* ---- long collections ------------------------------------------------------------------ */

static bool
begins_alike(const struct value_pool_list *list, const struct value *const *items, size_t count)
{
	size_t both = count < list->count ? count : list->count;

	return both > 0 && list->items[0] == items[0] && list->items[both - 1] == items[both - 1] &&
	       memcmp(list->items, items, both * sizeof(*items)) == 0;
}

/* Moves the list to the front, and returns it. */
static struct value_pool_list *
use(struct value_pool *pool, size_t i)
{
	struct value_pool_list list = pool->lists[i];

	memmove(pool->lists + 1, pool->lists, i * sizeof(list));
	pool->lists[0] = list;
	return &pool->lists[0];
}

/*
 * Finds a list that begins with these items, or that they continue. The latter is extended: values that share it have
 * counts of their own. If it has no room for that, it moves, and gets more room the next time.
 */
static const struct value **
share_items(struct value_pool *pool, const struct value *const *items, size_t count)
{
	struct value_pool_list *list;
	bool grows;
	size_t i;

	for (i = 0; i < VALUE_POOL_LISTS && !begins_alike(&pool->lists[i], items, count); i++)
		;
	grows = i < VALUE_POOL_LISTS;
	list = use(pool, grows ? i : VALUE_POOL_LISTS - 1);
	if (grows && count <= list->count)
		return list->items;
	if (!grows || count > list->capacity) {
		list->capacity = grows ? count + count / 2 : count;
		list->items = arena_alloc(pool->arena, list->capacity * sizeof(*items));
		list->count = 0;
	}
	memcpy(list->items + list->count, items + list->count, (count - list->count) * sizeof(*items));
	list->count = count;
	return list->items;
}

/* ---- collections ----------------------------------------------------------------------- */

void
value_pool_grow(struct value_pool *pool)
{
	if (pool->stack == NULL && !pool->forgets)
		pool->recent = memory_zero(RECENT * sizeof(*pool->recent));
	pool->stack_capacity = pool->stack_capacity > 0 ? pool->stack_capacity * 2 : STACK_FIRST;
	pool->stack = memory_resize(pool->stack, pool->stack_capacity, sizeof(*pool->stack));
}

static struct value *
collection_of(struct value_pool *pool, enum value_type type, const struct value **items, size_t count)
{
	struct value *collection = arena_alloc(pool->arena, sizeof(*collection));

	*collection = (struct value){.type = type, .items = items, .count = count};
	return collection;
}

static const struct value **
copy_items(struct value_pool *pool, const struct value *const *items, size_t count)
{
	const struct value **copy = arena_alloc(pool->arena, count * sizeof(*items));

	for (size_t i = 0; i < count; i++) /* they are few, and were only just written: memcpy(3) would wait for that */
		copy[i] = items[i];
	return copy;
}

static bool
has_items(const struct value *collection, const struct value *const *items, size_t count)
{
	size_t i = 0;

	while (i < count && collection->items[i] == items[i])
		i++;
	return i == count;
}

static bool
fits_pieces(enum value_type type, const struct value *const *items, size_t count)
{
	if (type != VALUE_VECTOR || items == NULL || count <= VALUE_PIECE_ITEMS)
		return false;
	for (size_t i = 0; i < count; i++)
		if (items[i]->type != VALUE_INT)
			return false;
	return true;
}

/* The items are mostly the same if they are equal, since they come from the pool, too. */
const struct value *
value_pool_collect(struct value_pool *pool, enum value_type type, size_t depth)
{
	size_t count = pool->depth - depth;
	const struct value *const *items;
	struct value_pool_recent *recent;
	uint64_t hash = type;

	if (count == 0)
		return value_collection(pool->arena, type);
	items = pool->stack + depth;
	pool->depth = depth;
	if (pool->forgets)
		return collection_of(pool, type, copy_items(pool, items, count), count);
	if (pool->makes_pieces && fits_pieces(type, items, count))
		return share_vector(pool, items, count);
	if (count >= LONG_ITEMS)
		return collection_of(pool, type, share_items(pool, items, count), count);
	for (size_t i = 0; i < count; i++)
		hash = hash * 31 + (uintptr_t)items[i];
	hash = digest_number(0, hash);
	recent = &pool->recent[hash % RECENT];
	if (recent->hash == hash && recent->value != NULL && recent->value->type == type &&
	    recent->value->count == count && has_items(recent->value, items, count))
		return recent->value;
	*recent = (struct value_pool_recent){hash, collection_of(pool, type, copy_items(pool, items, count), count)};
	return recent->value;
}

const struct value *
value_pool_copy(struct value_pool *pool, const struct value *value)
{
	size_t depth = pool->depth;

	switch (value->type) {
	case VALUE_NIL:
		return &value_nil;
	case VALUE_BOOL:
		return value_bool(value->boolean);
	case VALUE_INT:
		return value_pool_number(pool, value->integer);
	case VALUE_STRING:
	case VALUE_KEYWORD:
	case VALUE_SYMBOL:
		return value_pool_text(pool, value->type, value->text, value->length);
	case VALUE_LIST:
	case VALUE_VECTOR:
	case VALUE_SET:
	case VALUE_MAP:
		for (size_t i = 0; i < value->count; i++)
			value_pool_push(pool, value_pool_copy(pool, value_at(value, i)));
		return value_pool_collect(pool, value->type, depth);
	default:
		return value_copy(pool->arena, value);
	}
}

/* ---- vectors in pieces ------------------------------------------------------------------ */

/* The items of a piece are integers, or else pieces. Each piece is made only once, so its address identifies it. */
static uint64_t
identity_of(const struct value *item)
{
	return item->type == VALUE_INT ? (uint64_t)item->integer : (uintptr_t)item;
}

static bool
is_piece_of(const struct value *piece, const struct value *const *items, size_t count)
{
	if (piece == NULL || piece->count != count || piece->items[0]->type != items[0]->type)
		return false;
	for (size_t i = 0; i < count; i++)
		if (identity_of(piece->items[i]) != identity_of(items[i]))
			return false;
	return true;
}

static const struct value *
share_piece(struct value_pool *pool, const struct value *const *items, size_t count)
{
	const struct value *known, **copy;
	uint64_t hash = count;
	int64_t *address;

	for (size_t i = 0; i < count; i++)
		hash = digest_number(hash, identity_of(items[i]));
	address = number_map_add(&pool->pieces, hash, 0);
	known = (const struct value *)(intptr_t)*address;
	if (is_piece_of(known, items, count))
		return known;
	copy = arena_alloc(pool->arena, count * sizeof(*items));
	for (size_t i = 0; i < count; i++)
		copy[i] = items[i]->type == VALUE_INT ? value_pool_number(pool, items[i]->integer) : items[i];
	known = collection_of(pool, VALUE_VECTOR, copy, count);
	*address = (intptr_t)known;
	return known;
}

static const struct value *
share_vector(struct value_pool *pool, const struct value *const *items, size_t count)
{
	struct value_in_pieces *shared;
	const struct value **pieces;
	size_t made = 0;

	if (count <= VALUE_PIECE_ITEMS)
		return share_piece(pool, items, count);
	pieces = memory_resize(NULL, count / VALUE_PIECE_ITEMS + 1, sizeof(*pieces));
	for (size_t i = 0; i < count; i += VALUE_PIECE_ITEMS)
		pieces[made++] = share_piece(pool, items + i, MIN(count - i, VALUE_PIECE_ITEMS));
	shared = arena_alloc(pool->arena, sizeof(*shared));
	shared->vector = (struct value){.type = VALUE_VECTOR, .count = count};
	shared->pieces = share_vector(pool, pieces, made);
	free(pieces);
	return &shared->vector;
}

const struct value *
value_pool_share(struct value_pool *pool, const struct value *value)
{
	if (value->type == VALUE_VECTOR && fits_pieces(value->type, value->items, value->count))
		return share_vector(pool, value->items, value->count);
	return value_pool_copy(pool, value);
}

void
value_pool_free(struct value_pool *pool)
{
	number_map_free(&pool->pieces);
	free(pool->numbers.slots);
	free(pool->texts.slots);
	free(pool->recent);
	free(pool->known);
	free(pool->stack);
	*pool = (struct value_pool){.arena = pool->arena};
}
