/* Sorts the micro-operations of all transactions into appends and reads. */
#include <stdlib.h>

#include "list_append.h"
#include "memory.h"

static enum list_source
source_of_result(const struct elle_txn *txn)
{
	return elle_is_possible(txn) ? LIST_POSSIBLE : LIST_FAILED;
}

/* Makes room as if all were appends, and as if all were reads. The system provides only what is used. */
static void
make_room(struct list_index *index, const struct elle *elle)
{
	size_t counts[LIST_SOURCES] = {0};

	for (uint32_t t = 0; t < elle->txn_count; t++) {
		counts[LIST_ASKED] += elle->txns[t].asked.count;
		counts[source_of_result(&elle->txns[t])] += elle->txns[t].done.count;
	}
	*index = (struct list_index){.revisits = memory_alloc(elle->txn_count * sizeof(*index->revisits))};
	for (int source = 0; source < LIST_SOURCES; source++) {
		index->appends[source].items = memory_alloc(counts[source] * sizeof(struct list_access));
		index->reads[source].items = memory_alloc(counts[source] * sizeof(struct list_access));
	}
}

/* Writes each one behind both lists, and counts it in one: no processor could predict a branch between the two. */
static inline void
add(struct list_index *index, const struct elle *elle, uint32_t txn, enum list_source source, struct elle_mops mops)
{
	struct list_accesses *appends = &index->appends[source], *reads = &index->reads[source];
	bool nil_counts = source == LIST_POSSIBLE && elle->txns[txn].type == OP_OK;

	for (uint32_t m = mops.first; m < mops.first + mops.count; m++) {
		const struct elle_mop *mop = &elle->mops[m];
		const struct list_access access = {txn, m, list_version(elle, mop)};

		appends->items[appends->count] = reads->items[reads->count] = access;
		appends->count += mop->write;
		reads->count += (size_t)!mop->write & (size_t)(nil_counts || !mop->nil);
	}
}

/* `users` has the last transaction that used each key. */
static bool
revisits_key(const struct elle *elle, uint32_t txn, uint32_t *users)
{
	bool again = false;

	for (uint32_t m = 0; m < elle->txns[txn].done.count; m++) {
		uint32_t key = elle_mop(elle, elle->txns[txn].done, m)->key;

		again |= users[key] == txn;
		users[key] = txn;
	}
	return again;
}

void
list_index_make(struct list_index *index, const struct elle *elle)
{
	uint32_t *users = elle_array(elle->key_count, sizeof(*users));

	make_room(index, elle);
	for (uint32_t t = 0; t < elle->txn_count; t++) {
		const struct elle_txn *txn = &elle->txns[t];

		add(index, elle, t, LIST_ASKED, txn->asked);
		add(index, elle, t, source_of_result(txn), txn->done);
		if (txn->type == OP_OK && revisits_key(elle, t, users))
			index->revisits[index->revisit_count++] = t;
	}
	free(users);
}

void
list_index_free(struct list_index *index)
{
	for (int source = 0; source < LIST_SOURCES; source++) {
		free(index->appends[source].items);
		free(index->reads[source].items);
	}
	free(index->revisits);
}
