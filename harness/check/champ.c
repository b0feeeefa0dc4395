/* An item that no other shares a place with is an entry of its node. Items that share a place move to a child. */
#include "champ.h"

#include <stdlib.h>
#include <string.h>

#include "memory.h"

uint64_t
champ_rank(int64_t index)
{
	return champ_rank_of_hash(clojure_hash_long((uint64_t)index));
}

uint64_t
champ_rank_of_hash(uint32_t hash)
{
	/* Java widens the hash to 64 bits with its sign, and bifurcan folds it to 32 bits again. */
	if (hash >> 31 != 0)
		hash = ~hash;
	hash ^= hash >> 20 ^ hash >> 12;
	hash ^= hash >> 7 ^ hash >> 4;
	return clojure_trie_rank(hash);
}

static size_t
group_end(const struct clojure_ranked *items, size_t at, size_t count, int shift)
{
	size_t end = at + 1;

	while (end < count && items[end].rank >> shift == items[at].rank >> shift)
		end++;
	return end;
}

/* Puts entries first and children behind them. `spare` has room for all items. */
static void
arrange(struct clojure_ranked *items, size_t count, int level, struct clojure_ranked *spare)
{
	int shift = 5 * (CLOJURE_TRIE_LEVELS - 1 - level);
	size_t at, end, entries = 0, placed;

	if (count < 2 || level == CLOJURE_TRIE_LEVELS)
		return;
	for (at = 0; at < count; at = end)
		if ((end = group_end(items, at, count, shift)) == at + 1)
			spare[entries++] = items[at];
	for (placed = entries, at = 0; at < count; at = end) {
		end = group_end(items, at, count, shift);
		if (end == at + 1)
			continue;
		memcpy(&spare[placed], &items[at], (end - at) * sizeof(*items));
		placed += end - at;
	}
	memcpy(items, spare, count * sizeof(*items));
	for (at = entries; at < count; at = end) {
		end = group_end(items, at, count, shift);
		arrange(&items[at], end - at, level + 1, spare);
	}
}

void
champ_sort(struct clojure_ranked *items, size_t count)
{
	struct clojure_ranked *spare;

	if (count < 2)
		return;
	spare = memory_alloc(count * sizeof(*spare));
	clojure_sort(items, count);
	arrange(items, count, 0, spare);
	free(spare);
}
