/* The order of a key's versions is that of the longest list that was read from it (elle.list-append/append-index). */
#include <stdlib.h>
#include <string.h>

#include "list_append.h"
#include "memory.h"

static const struct value *
list_value(const struct elle *elle, const struct elle_mop *mop, struct arena *arena)
{
	struct value *list = value_collection(arena, VALUE_VECTOR);

	for (uint32_t i = 0; i < mop->count; i++)
		value_push(arena, list, elle->version_values[elle->elements[mop->first + i]]);
	return list;
}

bool
list_is_prefix(const struct elle *elle, const struct elle_mop *a, const struct elle_mop *b)
{
	return a->count <= b->count &&
	       (a->first == b->first || memcmp(&elle->elements[a->first], &elle->elements[b->first],
					    a->count * sizeof(*elle->elements)) == 0);
}

/* ---- longest reads ---------------------------------------------------------------------------------- */

static void
note_read(const struct elle *elle, struct list_key *key, const struct elle_mop *mop)
{
	const struct elle_mop *longest = key->longest;

	if (mop->count == 0 || (longest != NULL && mop->count < longest->count))
		return;
	if (longest != NULL && mop->count == longest->count) {
		key->is_tied |= !list_is_prefix(elle, mop, longest);
		return;
	}
	key->longest = mop;
	key->is_tied = false;
}

static void
note_source(struct list_key *keys, const struct elle *elle, const struct list_index *index, enum list_source source)
{
	LIST_EACH (append, index->appends[source]) {
		keys[elle->version_keys[append->version]].appends++;
		keys[elle->version_keys[append->version]].single = append->version;
	}
	/* Backwards, since later lists are mostly longer. */
	for (size_t i = index->reads[source].count; i-- > 0;) {
		const struct elle_mop *mop = &elle->mops[index->reads[source].items[i].mop];

		note_read(elle, &keys[mop->key], mop);
	}
}

/* ---- orders --------------------------------------------------------------------------------------------- */

/* Puts a version at the end of its key's order, unless it is already in it. Returns the next free place. */
static size_t
place(struct list_orders *orders, struct list_key *key, size_t at, uint32_t version)
{
	if (orders->position[version] != ELLE_NONE)
		return at;
	orders->position[version] = key->count++;
	orders->order[at] = version;
	return at + 1;
}

static void
place_all(struct list_orders *orders, const struct elle *elle)
{
	size_t at = 0;

	orders->order = memory_alloc(elle->version_count * sizeof(*orders->order));
	orders->position = elle_array(elle->version_count, sizeof(*orders->position));
	for (uint32_t k = 0; k < elle->key_count; k++) {
		struct list_key *key = &orders->keys[k];

		key->first = at;
		key->count = 0;
		if (key->longest != NULL)
			for (uint32_t i = 0; i < key->longest->count; i++)
				at = place(orders, key, at, elle->elements[key->longest->first + i]);
		else if (key->appends == 1)
			at = place(orders, key, at, key->single);
	}
}

void
list_orders_find(struct list_orders *orders, const struct elle *elle, const struct list_index *index)
{
	orders->keys = memory_zero(elle->key_count * sizeof(*orders->keys));
	note_source(orders->keys, elle, index, LIST_POSSIBLE);
	list_break_ties(orders->keys, elle, index, LIST_POSSIBLE);
	place_all(orders, elle);
}

void
list_orders_widen(struct list_orders *orders, const struct elle *elle, const struct list_index *index,
    const struct list_orders *possible)
{
	size_t size = elle->key_count * sizeof(*orders->keys);

	orders->keys = memcpy(memory_alloc(size), possible->keys, size);
	note_source(orders->keys, elle, index, LIST_FAILED);
	note_source(orders->keys, elle, index, LIST_ASKED);
	list_break_ties(orders->keys, elle, index, LIST_ASKED);
	place_all(orders, elle);
}

void
list_orders_free(struct list_orders *orders)
{
	free(orders->keys);
	free(orders->order);
	free(orders->position);
}

uint32_t
list_previous(const struct list_orders *orders, const struct elle *elle, uint32_t version)
{
	const struct list_key *key = &orders->keys[elle->version_keys[version]];
	uint32_t position = orders->position[version];

	if (position == ELLE_NONE)
		position = key->count;
	return position > 0 ? orders->order[key->first + position - 1] : ELLE_NONE;
}

/* ---- different orders ------------------------------------------------------------------------------------ */

static void
report_orders(struct elle *elle, const struct elle_mop *a, const struct elle_mop *b)
{
	struct value *map = value_collection(elle->arena, VALUE_MAP);
	struct value *values = value_collection(elle->arena, VALUE_VECTOR);

	value_push(elle->arena, values, list_value(elle, a, elle->arena));
	value_push(elle->arena, values, list_value(elle, b, elle->arena));
	value_put_keyword(elle->arena, map, "key", elle->keys[a->key]);
	value_put_keyword(elle->arena, map, "values", values);
	elle_report(elle, ANOMALY_INCOMPATIBLE_ORDER, map);
}

/*
 * The reads of a key agree if each of them is a beginning of the longest one. For each key on which
 * they do not agree, this reports the longest read together with the shortest one that is not its
 * beginning.
 */
bool
list_find_incompatible_orders(struct elle *elle, const struct list_index *index, const struct list_orders *orders)
{
	const struct elle_mop **shortest = memory_zero(elle->key_count * sizeof(*shortest));
	bool in_order = true;

	LIST_EACH (read, index->reads[LIST_POSSIBLE]) {
		const struct elle_mop *mop = &elle->mops[read->mop];

		if (mop->count == 0 || list_is_prefix(elle, mop, orders->keys[mop->key].longest))
			continue;
		if (shortest[mop->key] == NULL || mop->count < shortest[mop->key]->count)
			shortest[mop->key] = mop;
	}
	for (uint32_t k = 0; k < elle->key_count; k++) {
		const struct list_key *key = &orders->keys[k];

		if (shortest[k] != NULL)
			report_orders(elle, shortest[k], key->longest);
		in_order &= shortest[k] == NULL && (key->longest == NULL || key->longest->count == key->count);
	}
	free(shortest);
	return in_order;
}
