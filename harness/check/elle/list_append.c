/*
 * Checks transactions over lists (elle.list-append/check).
 *
 * An example that is wrong:
 *
 *	transaction 1  read x, append y 1  ok, x is []
 *	transaction 2  read y, append x 1  ok, y is []
 *
 * The first one did not see the append to x, so it came before the second one. But in the same way,
 * the second one came before the first one. That is a cycle: no order of the two explains both reads.
 *
 * elle.h describes the method, and list_append.h says what a list tells about its appends. What it
 * cannot see is the order of appends that no read returned.
 */
#include "list_append.h"

#include <stdlib.h>
#include <string.h>

#include "memory.h"

/* ---- indices ------------------------------------------------------------------------------------------ */

static void
index_writers(struct list_state *state, const struct elle *elle)
{
	state->writer = elle_array((size_t)elle->version_count + elle->key_count, sizeof(*state->writer));
	LIST_EACH (append, state->index.appends[LIST_POSSIBLE])
		state->writer[append->version] = append->txn;
}

static void
index_readers(struct list_state *state, const struct elle *elle)
{
	const struct list_accesses reads = state->index.reads[LIST_POSSIBLE];
	size_t versions = (size_t)elle->version_count + elle->key_count;
	uint32_t *first = memory_zero((versions + 1) * sizeof(*first));

	/* Each version's readers are filled in from their end. */
	LIST_EACH (read, reads)
		first[read->version]++;
	for (size_t v = 0; v < versions; v++)
		first[v + 1] += first[v];
	state->readers = memory_alloc(reads.count * sizeof(*state->readers));
	LIST_EACH (read, reads)
		state->readers[--first[read->version]] = read->txn;
	state->first_reader = first;
}

/* ---- dependencies ------------------------------------------------------------------------------------------ */

/* Links an append to the transactions that wrote or read the version before. */
static void
link_append(struct elle *elle, const struct list_state *state, uint32_t txn, uint32_t version)
{
	uint32_t previous = list_previous(&state->orders, elle, version), reader = ELLE_NONE;
	size_t read = previous != ELLE_NONE ? previous : (size_t)elle->version_count + elle->version_keys[version], i;

	if (state->writer[read] != ELLE_NONE)
		elle_link(elle, state->writer[read], txn, ELLE_WW);
	for (i = state->first_reader[read]; i < state->first_reader[read + 1]; i++) {
		if (state->readers[i] != reader)
			elle_link(elle, state->readers[i], txn, ELLE_RW);
		reader = state->readers[i];
	}
}

/* A read depends on the transaction that appended the last element it returned. */
static void
link_all(struct elle *elle, const struct list_state *state)
{
	LIST_EACH (append, state->index.appends[LIST_POSSIBLE])
		link_append(elle, state, append->txn, append->version);
	LIST_EACH (read, state->index.reads[LIST_POSSIBLE])
		if (state->writer[read->version] != ELLE_NONE)
			elle_link(elle, state->writer[read->version], read->txn, ELLE_WR);
}

/* ---- explanations -------------------------------------------------------------------------------------------- */

/*
 * Finds the first micro-operation of a transaction that appended a version, or read a list ending
 * with it. If `version` is ELLE_NONE, that is the key's empty list. Returns ELLE_NONE if there is none.
 */
static uint32_t
find_mop(const struct elle *elle, uint32_t txn, uint32_t key, uint32_t version, bool write)
{
	const struct elle_mop *mop;
	size_t state = version != ELLE_NONE ? version : (size_t)elle->version_count + key;

	for (uint32_t m = 0; m < elle->txns[txn].done.count; m++) {
		mop = elle_mop(elle, elle->txns[txn].done, m);
		if (mop->write == write && mop->key == key && list_version(elle, mop) == state)
			return m;
	}
	return ELLE_NONE;
}

static void
put_index(struct elle *elle, struct value *map, const char *name, uint32_t index)
{
	value_put_int(elle->arena, map, name, index != ELLE_NONE ? (int64_t)index : -1);
}

/* A version's element as Elle shows it. */
static const struct value *
element(struct elle *elle, uint32_t version)
{
	return version != ELLE_NONE ? elle->version_values[version]
				    : value_keyword(elle->arena, "elle.list-append/init");
}

/* Explains a ww or rw edge by the append that is number `m` in `to`. NULL: that append is not the reason. */
static const struct value *
explain_append(struct elle *elle, uint32_t from, uint32_t to, uint32_t m, bool rw)
{
	const struct list_state *state = elle->state;
	const struct elle_mop *mop = elle_mop(elle, elle->txns[to].done, m);
	uint32_t version = elle->elements[mop->first], previous = list_previous(&state->orders, elle, version);
	uint32_t from_mop = find_mop(elle, from, mop->key, previous, !rw);
	struct value *map;

	if (from_mop == ELLE_NONE || (!rw && (previous == ELLE_NONE || state->writer[previous] != from)))
		return NULL;
	map = value_collection(elle->arena, VALUE_MAP);
	value_put_keyword(elle->arena, map, "type", value_keyword(elle->arena, rw ? "rw" : "ww"));
	value_put_keyword(elle->arena, map, "key", elle->keys[mop->key]);
	value_put_keyword(elle->arena, map, "value", element(elle, previous));
	value_put_keyword(elle->arena, map, "value'", element(elle, version));
	put_index(elle, map, "a-mop-index", from_mop);
	put_index(elle, map, "b-mop-index", m);
	return map;
}

/* Explains a wr edge by the read that is number `m` in `to`. NULL: that read is not the reason. */
static const struct value *
explain_read(struct elle *elle, uint32_t from, uint32_t to, uint32_t m)
{
	const struct list_state *state = elle->state;
	const struct elle_mop *mop = elle_mop(elle, elle->txns[to].done, m);
	uint32_t version = mop->count > 0 ? elle->elements[mop->first + mop->count - 1] : ELLE_NONE;
	struct value *map;

	if (version == ELLE_NONE || state->writer[version] != from)
		return NULL;
	map = value_collection(elle->arena, VALUE_MAP);
	value_put_keyword(elle->arena, map, "type", value_keyword(elle->arena, "wr"));
	value_put_keyword(elle->arena, map, "key", elle->keys[mop->key]);
	value_put_keyword(elle->arena, map, "value", element(elle, version));
	put_index(elle, map, "a-mop-index", find_mop(elle, from, mop->key, version, true));
	put_index(elle, map, "b-mop-index", m);
	return map;
}

static const struct value *
explain(struct elle *elle, uint32_t from, uint32_t to, enum elle_type type)
{
	const struct elle_txn *txn = &elle->txns[to];
	const struct value *step = NULL;

	for (uint32_t m = 0; m < txn->done.count && step == NULL; m++) {
		if (elle_mop(elle, txn->done, m)->write != (type != ELLE_WR))
			continue;
		step = type == ELLE_WR ? explain_read(elle, from, to, m)
				       : explain_append(elle, from, to, m, type == ELLE_RW);
	}
	return step;
}

static void
render(struct buffer *text, const struct value *step, const char *from, const char *to)
{
	const struct value *type = value_get(step, "type"), *value = value_get(step, "value");

	if (value_is_keyword(type, "ww"))
		buffer_printf(text, "%s appended ", from);
	else if (value_is_keyword(type, "wr"))
		buffer_printf(text, "%s read %s's append of ", to, from);
	else
		buffer_printf(text, "%s did not read %s's append of ", from, to);
	edn_write(text, value_is_keyword(type, "rw") ? value_get(step, "value'") : value);
	buffer_append_string(text, " to key ");
	edn_write(text, value_get(step, "key"));
	if (value_is_keyword(type, "ww")) {
		buffer_printf(text, " before %s appended ", to);
		edn_write(text, value_get(step, "value'"));
	} else if (value->type == VALUE_KEYWORD) {
		buffer_append_string(text, ", which was empty then");
	}
}

static const struct elle_workload workload = {
    .write = "append",
    .lists = true,
    .priority = {ELLE_WW, ELLE_WR, ELLE_RW},
    .explain = explain,
    .render = render,
};

/* ---- the checker ------------------------------------------------------------------------------------------------ */

const char *
list_describe(const struct elle *elle, uint32_t version)
{
	struct buffer text = {0};
	const char *copy;

	edn_write(&text, elle->version_values[version]);
	buffer_append_string(&text, " of key ");
	edn_write(&text, elle->keys[elle->version_keys[version]]);
	copy = arena_copy(elle->arena, text.bytes, text.length);
	buffer_free(&text);
	return copy;
}

/* If an element was appended to a key twice, nothing can be inferred. Elle refuses such a history. */
static bool
appends_are_unique(struct elle *elle, const struct list_index *index)
{
	bool *appended = memory_zero(elle->version_count), good = true;

	LIST_EACH (append, index->appends[LIST_ASKED]) {
		if (appended[append->version] && good)
			good = elle_fail(elle, "appended twice: %s", list_describe(elle, append->version));
		appended[append->version] = true;
	}
	free(appended);
	return good;
}

/* Reports the anomalies that need no graph, and adds all dependencies. */
static void
find_all(struct elle *elle, struct list_state *state)
{
	struct list_index *index = &state->index;

	list_index_make(index, elle);
	list_orders_find(&state->orders, elle, index);
	if (!appends_are_unique(elle, index) || !list_find_dirty_updates(elle, index, &state->orders))
		return;
	list_find_internal(elle, index);
	list_find_aborted(elle, index);
	list_find_intermediate(elle, index);
	list_find_lost_updates(elle, index);
	if (!list_find_incompatible_orders(elle, index, &state->orders))
		list_find_duplicates(elle, index);
	index_writers(state, elle);
	index_readers(state, elle);
	link_all(elle, state);
}

const struct value *
check_list_append(struct arena *arena, const struct history *history, const struct check_options *options)
{
	struct list_state state = {0};
	const struct value *result;
	struct elle elle;
	bool was_read;

	elle_init(&elle, arena, history, options, &workload, &state);
	if ((was_read = elle_read(&elle)))
		find_all(&elle, &state);
	list_index_free(&state.index);
	free(state.first_reader);
	free(state.readers);
	if (elle.error == NULL)
		elle_search(&elle);
	result = elle_result(&elle);
	if (was_read)
		result = elle_find_unwritten(&elle, result, options);
	list_orders_free(&state.orders);
	free(state.writer);
	elle_free(&elle);
	return result;
}
