/*
 * Chooses among a key's longest reads as Elle does (elle.list-append/sorted-values). Elle keeps the distinct lists of a
 * key in one of bifurcan's sets, sorts them by length with a stable sort, and takes the last. A list's place in that
 * set depends on all the other lists, also on the shorter ones. Lists with the same hash stay in the history's order.
 *
 * Elle's source seems to convert the set to one of Clojure's first, but the results in tests/golden/ and
 * tests/corpus/ have bifurcan's order.
 */
#include <stdlib.h>

#include "array.h"
#include "harness/check/champ.h"
#include "list_append.h"
#include "memory.h"

struct ranked_read {
	const struct elle_mop *mop;
	uint64_t rank;
	uint32_t position; /* in the history */
};

struct ranked_reads {
	struct ranked_read *items;
	size_t count, capacity;
};

/* The hash is that of java.util.List. */
static uint64_t
rank_of(const struct elle *elle, const struct elle_mop *mop)
{
	uint32_t hash = 1;

	for (uint32_t i = 0; i < mop->count; i++)
		hash = 31 * hash + clojure_java_hash(elle->version_values[elle->elements[mop->first + i]]);
	return champ_rank_of_hash(hash);
}

static void
gather(struct ranked_reads *reads, const struct list_key *keys, const struct elle *elle, const struct list_index *index,
    enum list_source source)
{
	LIST_EACH (read, index->reads[source]) {
		const struct elle_mop *mop = &elle->mops[read->mop];
		const struct elle_txn *txn = &elle->txns[read->txn];

		if (mop->count == 0 || !keys[mop->key].is_tied)
			continue;
		ARRAY_GROW(reads->items, reads->count, reads->capacity);
		reads->items[reads->count++] = (struct ranked_read){.mop = mop,
		    .rank = rank_of(elle, mop),
		    .position = source == LIST_ASKED ? txn->invoke : txn->complete};
	}
}

static int
by_key_and_rank(const void *a, const void *b)
{
	const struct ranked_read *x = a, *y = b;

	if (x->mop->key != y->mop->key)
		return x->mop->key < y->mop->key ? -1 : 1;
	if (x->rank != y->rank)
		return x->rank < y->rank ? -1 : 1;
	if (x->position != y->position)
		return x->position < y->position ? -1 : 1;
	return (x->mop > y->mop) - (x->mop < y->mop);
}

/* Returns whether an earlier one of a key's sorted reads has the same list as the read at this place. */
static bool
is_repeated(const struct elle *elle, const struct ranked_read *reads, size_t at)
{
	for (size_t i = at; i-- > 0 && reads[i].rank == reads[at].rank;)
		if (reads[i].mop->count == reads[at].mop->count && list_is_prefix(elle, reads[i].mop, reads[at].mop))
			return true;
	return false;
}

static void
choose(struct list_key *key, const struct elle *elle, const struct ranked_read *reads, size_t count)
{
	struct clojure_ranked *set = memory_alloc(count * sizeof(*set));
	size_t size = 0;

	for (size_t i = 0; i < count; i++)
		if (!is_repeated(elle, reads, i))
			set[size++] = (struct clojure_ranked){.rank = reads[i].rank, .item = i};
	champ_sort(set, size);
	for (size_t i = 0; i < size; i++)
		if (reads[set[i].item].mop->count == key->longest->count)
			key->longest = reads[set[i].item].mop;
	free(set);
}

void
list_break_ties(struct list_key *keys, const struct elle *elle, const struct list_index *index, enum list_source last)
{
	struct ranked_reads reads = {0};
	bool has_tie = false;

	for (uint32_t k = 0; k < elle->key_count; k++)
		has_tie |= keys[k].is_tied;
	for (enum list_source source = 0; has_tie && source <= last; source++)
		gather(&reads, keys, elle, index, source);
	if (reads.count > 0)
		qsort(reads.items, reads.count, sizeof(*reads.items), by_key_and_rank);
	for (size_t at = 0, end = 0; at < reads.count; at = end) {
		const uint32_t k = reads.items[at].mop->key;

		while (end < reads.count && reads.items[end].mop->key == k)
			end++;
		choose(&keys[k], elle, &reads.items[at], end - at);
	}
	free(reads.items);
}
