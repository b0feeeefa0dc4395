/*
 * Finds transactions that used what aborted or unfinished transactions had appended, and updates
 * that were lost (elle.list-append, elle.txn).
 */
#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "list_append.h"

/* Reports that a read returned a version that the operation at position `writer` had appended. */
static void
report_read(struct elle *elle, enum anomaly anomaly, const struct list_access *read, uint32_t writer, uint32_t version)
{
	struct value *map = value_collection(elle->arena, VALUE_MAP);

	value_put_keyword(elle->arena, map, "op", elle_txn_value(elle, read->txn));
	value_put_keyword(
	    elle->arena, map, "mop", elle_mop_value(elle, read->txn, read->mop - elle->txns[read->txn].done.first));
	value_put_keyword(elle->arena, map, "writer", op_value(elle->arena, &elle->history->ops[writer]));
	value_put_keyword(elle->arena, map, "element", elle->version_values[version]);
	elle_report(elle, anomaly, map);
}

/* ---- :G1a: reads of what an aborted transaction appended ------------------------------------------- */

void
list_find_aborted(struct elle *elle, const struct list_index *index)
{
	uint32_t *failed; /* for each version, the position of the failed operation that appended it */

	if (index->appends[LIST_FAILED].count == 0)
		return;
	failed = elle_array(elle->version_count, sizeof(*failed));
	LIST_EACH (append, index->appends[LIST_FAILED])
		failed[append->version] = elle->txns[append->txn].complete;
	LIST_EACH (read, index->reads[LIST_POSSIBLE]) {
		const struct elle_mop *mop = &elle->mops[read->mop];

		for (uint32_t i = 0; i < mop->count; i++) {
			uint32_t version = elle->elements[mop->first + i];

			if (failed[version] != ELLE_NONE && elle->txns[read->txn].type == OP_OK)
				report_read(elle, ANOMALY_G1A, read, failed[version], version);
		}
	}
	free(failed);
}

/* ---- :G1b: reads of a state between two appends of one transaction ----------------------------------- */

/* Notes, for each version, the position of the last operation that appended it and then more to the same key. */
static void
find_intermediate(const struct elle *elle, const struct list_index *index, enum list_source source, uint32_t *positions)
{
	struct list_access *lasts = elle_array(elle->key_count, sizeof(*lasts)); /* the last append to each key */

	LIST_EACH (append, index->appends[source]) {
		struct list_access *last = &lasts[elle->version_keys[append->version]];

		if (last->txn == append->txn) {
			const struct elle_txn *txn = &elle->txns[append->txn];
			uint32_t at = source == LIST_ASKED ? txn->invoke : txn->complete;

			if (positions[last->version] == ELLE_NONE || positions[last->version] < at)
				positions[last->version] = at;
		}
		*last = *append;
	}
	free(lasts);
}

void
list_find_intermediate(struct elle *elle, const struct list_index *index)
{
	uint32_t *positions = elle_array((size_t)elle->version_count + elle->key_count, sizeof(*positions));

	for (enum list_source source = 0; source < LIST_SOURCES; source++)
		find_intermediate(elle, index, source, positions);
	LIST_EACH (read, index->reads[LIST_POSSIBLE]) {
		const struct elle_txn *txn = &elle->txns[read->txn];
		uint32_t at = positions[read->version];

		if (at != ELLE_NONE && at != txn->complete && txn->type == OP_OK)
			report_read(elle, ANOMALY_G1B, read, at, read->version);
	}
	free(positions);
}

/* ---- :dirty-update: appends behind an element that an aborted transaction had left -------------------- */

/* The last append that counts, on the way through a key's order. */
struct walk {
	uint32_t txn;   /* the transaction that appended it; ELLE_NONE: the list is still empty */
	uint32_t first; /* its place in the order; a report shows the elements from here on */
};

static enum op_type
outcome(const struct elle *elle, uint32_t txn)
{
	return txn != ELLE_NONE ? elle->txns[txn].type : OP_OK;
}

static void
report_dirty(struct elle *elle, const struct list_orders *orders, uint32_t key, const struct walk *walk, uint32_t until,
    uint32_t txn)
{
	struct value *map = value_collection(elle->arena, VALUE_MAP);
	struct value *values = value_collection(elle->arena, VALUE_VECTOR);
	struct value *txns = value_collection(elle->arena, VALUE_VECTOR);

	for (uint32_t i = walk->first; i <= until; i++)
		value_push(elle->arena, values, elle->version_values[orders->order[orders->keys[key].first + i]]);
	value_push(elle->arena, txns, elle_txn_value(elle, walk->txn));
	value_push(elle->arena, txns, value_symbol(elle->arena, "..."));
	value_push(elle->arena, txns, elle_txn_value(elle, txn));
	value_put_keyword(elle->arena, map, "key", elle->keys[key]);
	value_put_keyword(elle->arena, map, "values", values);
	value_put_keyword(elle->arena, map, "txns", txns);
	elle_report(elle, ANOMALY_DIRTY_UPDATE, map);
}

/*
 * Goes through the order of a key, and reports each successful append behind an aborted one. Appends
 * with an unknown outcome are skipped. If several aborted ones follow each other, the first counts.
 */
static bool
walk_key(struct elle *elle, const struct list_orders *orders, const uint32_t *writer, uint32_t k)
{
	const struct list_key *key = &orders->keys[k];
	struct walk walk = {ELLE_NONE, 0};
	uint32_t i, txn;

	for (i = 0; i < key->count; i++) {
		txn = writer[orders->order[key->first + i]];
		if (txn == ELLE_NONE)
			return elle_fail(elle, "appended by no completed transaction: %s",
			    list_describe(elle, orders->order[key->first + i]));
		if (elle->txns[txn].type == OP_INFO ||
		    (elle->txns[txn].type == OP_FAIL && outcome(elle, walk.txn) == OP_FAIL))
			continue;
		if (elle->txns[txn].type == OP_OK && outcome(elle, walk.txn) == OP_FAIL)
			report_dirty(elle, orders, k, &walk, i, txn);
		walk = (struct walk){txn, i};
	}
	return true;
}

bool
list_find_dirty_updates(struct elle *elle, const struct list_index *index, const struct list_orders *possible)
{
	uint32_t *writer = elle_array(elle->version_count, sizeof(*writer)), k;
	struct list_orders orders;
	bool good = true;

	for (enum list_source source = 0; source <= LIST_FAILED; source++)
		LIST_EACH (append, index->appends[source])
			if (writer[append->version] == ELLE_NONE || writer[append->version] < append->txn)
				writer[append->version] = append->txn;
	list_orders_widen(&orders, elle, index, possible);
	for (k = 0; k < elle->key_count && good; k++)
		good = walk_key(elle, &orders, writer, k);
	list_orders_free(&orders);
	free(writer);
	return good;
}

/* ---- :lost-update: two transactions that read the same list and both appended to it ---------------------- */

/* The first read of a key by a transaction that later appends to this key. */
struct update {
	const struct elle_mop *read;
	uint32_t txn;
};

struct updates {
	const struct elle *elle;
	struct update *items;
	size_t count, capacity;
};

struct first_read {
	uint32_t txn; /* the last transaction that read this key */
	uint32_t mop; /* its first read; ELLE_NONE: it has appended to the key since, so this read is done with */
};

static void
gather_updates(struct updates *updates, uint32_t txn, struct first_read *reads)
{
	const struct elle *elle = updates->elle;
	struct elle_mops mops = elle->txns[txn].done;
	const struct elle_mop *mop;

	for (uint32_t m = 0; m < mops.count; m++) {
		mop = elle_mop(elle, mops, m);
		if (!mop->write && reads[mop->key].txn != txn) {
			reads[mop->key] = (struct first_read){txn, m};
		} else if (mop->write && reads[mop->key].txn == txn && reads[mop->key].mop != ELLE_NONE) {
			ARRAY_GROW(updates->items, updates->count, updates->capacity);
			updates->items[updates->count++] =
			    (struct update){elle_mop(elle, mops, reads[mop->key].mop), txn};
			reads[mop->key].mop = ELLE_NONE;
		}
	}
}

/* Orders reads so that those of the same list of the same key are next to each other. */
static int
compare_reads(const struct elle *elle, const struct elle_mop *a, const struct elle_mop *b)
{
	if (a->key != b->key)
		return a->key < b->key ? -1 : 1;
	if (a->nil != b->nil)
		return a->nil ? -1 : 1;
	if (a->count != b->count)
		return a->count < b->count ? -1 : 1;
	return a->count == 0
		   ? 0
		   : memcmp(&elle->elements[a->first], &elle->elements[b->first], a->count * sizeof(*elle->elements));
}

static int
by_read(const void *a, const void *b, void *elle)
{
	const struct update *x = a, *y = b;
	int order = compare_reads(elle, x->read, y->read);

	return order != 0 ? order : (x->txn > y->txn) - (x->txn < y->txn);
}

static void
report_lost(struct elle *elle, const struct update *updates, size_t count)
{
	struct value *map = value_collection(elle->arena, VALUE_MAP);
	struct value *txns = value_collection(elle->arena, VALUE_VECTOR);
	const struct elle_mop *read = updates[0].read;
	uint32_t m = (uint32_t)(read - elle->mops) - elle->txns[updates[0].txn].done.first;
	const struct value *mop = elle_mop_value(elle, updates[0].txn, m);

	for (size_t i = 0; i < count; i++)
		value_push(elle->arena, txns, elle_txn_value(elle, updates[i].txn));
	value_put_keyword(elle->arena, map, "key", elle->keys[read->key]);
	value_put_keyword(elle->arena, map, "value", mop->count > 2 ? mop->items[2] : &value_nil);
	value_put_keyword(elle->arena, map, "txns", txns);
	elle_report(elle, ANOMALY_LOST_UPDATE, map);
}

void
list_find_lost_updates(struct elle *elle, const struct list_index *index)
{
	struct first_read *reads = elle_array(elle->key_count, sizeof(*reads));
	struct updates updates = {.elle = elle};
	size_t at, end;

	for (uint32_t i = 0; i < index->revisit_count; i++)
		gather_updates(&updates, index->revisits[i], reads);
	if (updates.count > 0)
		qsort_r(updates.items, updates.count, sizeof(*updates.items), by_read, elle);
	for (at = 0; at < updates.count; at = end) {
		for (end = at + 1; end < updates.count; end++)
			if (compare_reads(elle, updates.items[at].read, updates.items[end].read) != 0)
				break;
		if (end - at > 1)
			report_lost(elle, &updates.items[at], end - at);
	}
	free(updates.items);
	free(reads);
}
