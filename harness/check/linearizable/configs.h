/*
 * Sets of configurations, for the search in register_search.h. A configuration is one possible
 * state of affairs: the register's value, which of the open operations have taken effect, and how
 * many crashed operations of each kind were used for it.
 *
 * A crashed operation may take effect at any later time, or never. So a configuration that still
 * has more crashed operations left can do everything that a similar one with fewer can do.
 * "Similar" means the same value and the same open operations done. The set keeps only
 * configurations that no other one dominates in this way. A crashed operation can replace another
 * of its kind, and a write can replace a compare-and-set to the same value.
 */
#ifndef CONFIGS_H
#define CONFIGS_H

#include <stddef.h>
#include <stdint.h>

/*
 * Kinds of crashed operations are sorted by the value that they set. For each value,
 * compare-and-sets come before writes.
 */
enum config_kind {
	CONFIG_CAS,
	CONFIG_CAS_LAST, /* the last compare-and-set to a value that no crashed write sets */
	CONFIG_WRITE,
};

/*
 * A configuration is a row of 32-bit words: the register's value, a bit for each slot of an open
 * operation, the number of crashed operations used of each kind, and the last operation. The last
 * word is only shown to people: rows that differ in nothing else are the same.
 */
struct configs {
	size_t done_words, kinds;
	const enum config_kind *kind_list; /* what each kind is; borrowed */
	size_t bytes_max;
	uint32_t *rows;
	uint32_t *next;  /* for each row: 1 + the next older row with the same value and bits; 0: none */
	bool *dominated; /* for each row: whether another one dominates it */
	size_t count, capacity;
	struct config_slot *slots;
	size_t slot_count;
	uint32_t generation;
	uint64_t work; /* rows offered and compared so far; a measure of time spent */
	bool full;     /* `bytes_max` was reached, and some row was not added */
};

/* Makes an empty set. `done_words` is the number of words for the bits of open operations. */
void configs_init(struct configs *, size_t done_words, size_t kinds, const enum config_kind *, size_t bytes_max);
void configs_free(struct configs *);
/* Empties the set and keeps its memory. */
void configs_clear(struct configs *);
size_t configs_width(const struct configs *); /* words in a row */
/* Adds a copy of the row, unless another row dominates it or the set is full. Rows that it dominates are marked. */
void configs_add(struct configs *, const uint32_t *row);
/* Removes all dominated rows. Nothing can be added after that until configs_clear(). */
void configs_prune(struct configs *);

static inline uint32_t *
configs_row(const struct configs *set, size_t i)
{
	return set->rows + i * (set->done_words + set->kinds + 2);
}

static inline bool
config_is_done(const uint32_t *row, size_t slot)
{
	return row[1 + slot / 32] >> slot % 32 & 1;
}

static inline void
config_set_done(uint32_t *row, size_t slot)
{
	row[1 + slot / 32] |= (uint32_t)1 << slot % 32;
}

static inline void
config_clear_done(uint32_t *row, size_t slot)
{
	row[1 + slot / 32] &= ~((uint32_t)1 << slot % 32);
}

#endif
