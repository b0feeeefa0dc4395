/* Open addressing with linear probing, in a table that is at most half full (Knuth, TAOCP 6.4, algorithm L). */
#include "number_map.h"

#include <stdlib.h>

#include "memory.h"

#define SLOTS_FIRST  64
#define GOLDEN_RATIO UINT64_C(0x9e3779b97f4a7c15) /* 2^64 / phi: its multiples spread neighbouring keys evenly */

struct number_map_slot {
	uint64_t key; /* 0: the slot is free */
	int64_t value;
};

/* Returns the slot of a key, or the free one where it belongs. */
static struct number_map_slot *
find_slot(const struct number_map *map, uint64_t key)
{
	size_t mask = map->slot_count - 1, i = (key * GOLDEN_RATIO >> 32) & mask;

	while (map->slots[i].key != 0 && map->slots[i].key != key)
		i = (i + 1) & mask;
	return &map->slots[i];
}

static void
grow(struct number_map *map)
{
	struct number_map_slot *old = map->slots;
	size_t old_count = map->slot_count;

	map->slot_count = old_count > 0 ? 2 * old_count : SLOTS_FIRST;
	map->slots = memory_zero(map->slot_count * sizeof(*map->slots));
	for (size_t i = 0; i < old_count; i++)
		if (old[i].key != 0)
			*find_slot(map, old[i].key) = old[i];
	free(old);
}

static int64_t *
add_zero(struct number_map *map, int64_t initial)
{
	if (!map->has_zero) {
		map->has_zero = true;
		map->of_zero = initial;
		map->count++;
	}
	return &map->of_zero;
}

int64_t *
number_map_add(struct number_map *map, uint64_t key, int64_t initial)
{
	struct number_map_slot *slot;

	if (key == 0)
		return add_zero(map, initial);
	if (2 * map->count >= map->slot_count)
		grow(map);
	slot = find_slot(map, key);
	if (slot->key == 0) {
		*slot = (struct number_map_slot){.key = key, .value = initial};
		map->count++;
	}
	return &slot->value;
}

bool
number_map_has(const struct number_map *map, uint64_t key)
{
	if (key == 0)
		return map->has_zero;
	return map->slot_count > 0 && find_slot(map, key)->key == key;
}

void
number_map_free(struct number_map *map)
{
	free(map->slots);
	*map = (struct number_map){0};
}
