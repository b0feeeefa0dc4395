/*
 * A map from a number or a string to a struct of yours, in the order of its keys. Each lookup, addition and removal
 * takes logarithmic time. It is a tree of <sys/tree.h> with typed links, so eddy shows each change of its items.
 *
 * The struct holds its key and a link. One line then defines the map's type and functions:
 *
 *	struct account {
 *		int number;
 *		int64_t balance;
 *		MAP_LINK(account);
 *	};
 *
 *	MAP_BY_NUMBER(accounts, account, number);
 *
 * A zeroed `struct accounts` is empty. The map allocates and frees its items, and an item never moves.
 *
 *	accounts_get(map, key)         returns the item with this key, or NULL
 *	accounts_add(map, key)         returns a new item, which is zeroed except for its key; the key must be new
 *	accounts_remove(map, item)     frees an item
 *	accounts_clear(map, drop)      frees all items, after drop(item) unless `drop` is NULL
 *	accounts_describe(map, row)    returns a new description (shapes.h): under "accounts", row(item) for the items
 *	                               with the greatest keys
 *	MAP_FOREACH (item, accounts, map)    visits all items, the smallest key first; do not remove them meanwhile
 *
 * MAP_BY_STRING() defines the same for a key that is a `char *`. The map keeps its own copy of each string.
 */
#ifndef MAP_H
#define MAP_H

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include <sys/tree.h>

#include "memory.h"
#include "shapes.h"

#define MAP_LINK(type)                 RB_ENTRY(type) map_link
#define MAP_BY_NUMBER(name, type, key) MAP_DEFINE(name, type, key, __typeof__(((struct type *)0)->key), MAP_NUMBER)
#define MAP_BY_STRING(name, type, key) MAP_DEFINE(name, type, key, const char *, MAP_STRING)
#define MAP_FOREACH(item, name, map)   RB_FOREACH (item, name, map)

/* ---- the rest is private ------------------------------------------------------ */

#define MAP_NUMBER_ORDER(a, b) (((a) > (b)) - ((a) < (b)))
#define MAP_NUMBER_COPY(key)   (key)
#define MAP_NUMBER_FREE(key)   (void)(key)

#define MAP_STRING_ORDER(a, b) strcmp(a, b)
#define MAP_STRING_COPY(key)   memory_copy(key, strlen(key))
#define MAP_STRING_FREE(key)   free(key)

#define MAP_STATIC static __attribute__((unused))

/* clang-format off */
#define MAP_DEFINE(name, type, key, key_type, KIND)                                                  \
	RB_HEAD(name, type);                                                                         \
	                                                                                             \
	MAP_STATIC int                                                                               \
	name##_compare(const struct type *a, const struct type *b)                                   \
	{                                                                                            \
		return KIND##_ORDER(a->key, b->key);                                                 \
	}                                                                                            \
	                                                                                             \
	RB_GENERATE_INTERNAL(name, type, map_link, name##_compare, MAP_STATIC)                       \
	                                                                                             \
	MAP_STATIC struct type *                                                                     \
	name##_get(const struct name *map, key_type wanted)                                          \
	{                                                                                            \
		struct type *item = RB_ROOT(map);                                                    \
		int order;                                                                           \
	                                                                                             \
		while (item != NULL && (order = KIND##_ORDER(wanted, item->key)) != 0)               \
			item = order < 0 ? RB_LEFT(item, map_link) : RB_RIGHT(item, map_link);       \
		return item;                                                                         \
	}                                                                                            \
	                                                                                             \
	MAP_STATIC struct type *                                                                     \
	name##_add(struct name *map, key_type new_key)                                               \
	{                                                                                            \
		struct type *item = memory_zero(sizeof(*item));                                      \
	                                                                                             \
		assert(name##_get(map, new_key) == NULL && "the key must be new");                   \
		item->key = KIND##_COPY(new_key);                                                    \
		RB_INSERT(name, map, item);                                                          \
		return item;                                                                         \
	}                                                                                            \
	                                                                                             \
	MAP_STATIC void                                                                              \
	name##_remove(struct name *map, struct type *item)                                           \
	{                                                                                            \
		RB_REMOVE(name, map, item);                                                          \
		KIND##_FREE(item->key);                                                              \
		free(item);                                                                          \
	}                                                                                            \
	                                                                                             \
	MAP_STATIC void                                                                              \
	name##_clear(struct name *map, void (*drop)(struct type *))                                  \
	{                                                                                            \
		struct type *item, *next;                                                            \
	                                                                                             \
		RB_FOREACH_SAFE (item, name, map, next) {                                            \
			if (drop != NULL)                                                            \
				drop(item);                                                          \
			name##_remove(map, item);                                                    \
		}                                                                                    \
	}                                                                                            \
	                                                                                             \
	MAP_STATIC json_t *                                                                          \
	name##_describe(struct name *map, json_t *(*row)(const struct type *))                       \
	{                                                                                            \
		json_t *rows = json_array();                                                         \
		size_t total = 0, seen = 0;                                                          \
		struct type *item;                                                                   \
	                                                                                             \
		RB_FOREACH (item, name, map)                                                         \
			total++;                                                                     \
		RB_FOREACH (item, name, map)                                                         \
			if (total - seen++ <= SHAPE_ROWS)                                            \
				json_array_append_new(rows, row(item));                              \
		return shape_add_some(json_object(), #name, rows, total);                            \
	}                                                                                            \
	                                                                                             \
	struct name
/* clang-format on */

#endif
