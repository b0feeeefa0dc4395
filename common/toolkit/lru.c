/* Each entry is in a tree by its key, and in a list by its last use. */
#include "lru.h"

#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>
#include <sys/tree.h>

#include "memory.h"

/* One allocation holds the entry, then its value, then its key. */
struct entry {
	RB_ENTRY(entry) by_key;
	TAILQ_ENTRY(entry) by_use;
	size_t bytes; /* that it takes of the capacity */
	const char *key;
	max_align_t value[];
};

/* An entry counts the same on every machine, so that a simulation evicts the same keys everywhere. */
constexpr int ENTRY_BYTES = 64;
static_assert(sizeof(struct entry) <= ENTRY_BYTES, "an entry takes no more than it counts for");

RB_HEAD(entry_tree, entry);
TAILQ_HEAD(entry_list, entry);

struct lru {
	struct entry_tree by_key;
	struct entry_list by_use; /* the least recently used one first */
	size_t bytes, capacity;
	lru_drop_fn *drop;
	void *arg;
};

static int
compare(const struct entry *a, const struct entry *b)
{
	return strcmp(a->key, b->key);
}

RB_GENERATE_INTERNAL(entry_tree, entry, by_key, compare, static __attribute__((unused)))

struct lru *
lru_new(size_t capacity, lru_drop_fn *drop, void *arg)
{
	struct lru *lru = memory_alloc(sizeof(*lru));

	*lru = (struct lru){.capacity = capacity, .drop = drop, .arg = arg};
	TAILQ_INIT(&lru->by_use);
	return lru;
}

static void
evict(struct lru *lru, struct entry *entry)
{
	if (lru->drop != NULL)
		lru->drop(entry->value, lru->arg);
	RB_REMOVE(entry_tree, &lru->by_key, entry);
	TAILQ_REMOVE(&lru->by_use, entry, by_use);
	lru->bytes -= entry->bytes;
	free(entry);
}

/* Evicts the least recently used entries until at most so many bytes are left. */
static void
shrink(struct lru *lru, size_t bytes)
{
	struct entry *entry, *next;

	TAILQ_FOREACH_SAFE (entry, &lru->by_use, by_use, next) {
		if (lru->bytes <= bytes)
			break;
		evict(lru, entry);
	}
	assert(lru->bytes <= bytes);
}

void
lru_free(struct lru *lru)
{
	if (lru == NULL)
		return;
	shrink(lru, 0);
	free(lru);
}

static struct entry *
find(struct lru *lru, const char *key)
{
	struct entry wanted = {.key = key};

	return RB_FIND(entry_tree, &lru->by_key, &wanted);
}

void *
lru_get(struct lru *lru, const char *key)
{
	struct entry *entry = find(lru, key);

	if (entry == NULL)
		return NULL;
	TAILQ_REMOVE(&lru->by_use, entry, by_use);
	TAILQ_INSERT_TAIL(&lru->by_use, entry, by_use);
	return entry->value;
}

static struct entry *
make_entry(const char *key, size_t value_size)
{
	size_t key_size = strlen(key) + 1;
	struct entry *entry = memory_zero(sizeof(*entry) + value_size + key_size);
	char *own_key = (char *)entry->value + value_size;

	memcpy(own_key, key, key_size);
	entry->key = own_key;
	entry->bytes = ENTRY_BYTES + value_size + key_size;
	return entry;
}

void *
lru_put(struct lru *lru, const char *key, size_t size)
{
	struct entry *entry = make_entry(key, size);
	struct entry *old = find(lru, key);

	if (old != NULL)
		evict(lru, old);
	shrink(lru, entry->bytes < lru->capacity ? lru->capacity - entry->bytes : 0);
	RB_INSERT(entry_tree, &lru->by_key, entry);
	TAILQ_INSERT_TAIL(&lru->by_use, entry, by_use);
	lru->bytes += entry->bytes;
	return entry->value;
}

size_t
lru_visit(const struct lru *lru, size_t most, lru_visit_fn *visit, void *arg)
{
	const struct entry *entry;
	size_t count = 0;

	TAILQ_FOREACH_REVERSE (entry, &lru->by_use, entry_list, by_use)
		if (count++ < most)
			visit(entry->key, entry->value, arg);
	return count;
}
