/*
 * Checks transactions over registers (elle.rw-register/check, as maelstrom.workload.txn-rw-register
 * uses it).
 *
 * An example that is wrong:
 *
 *	transaction 1  read x, write y 1  ok, x is nil
 *	transaction 2  read y, write x 1  ok, y is nil
 *
 * Each of the two must have come before the other one, since it did not see the other's write.
 *
 * elle.h describes the method. A transaction that read a version depends on the one that wrote it
 * (wr). If one version of a key is known to follow another, the transaction that wrote the later one
 * depends on those that wrote (ww) or read (rw) the earlier one. Some anomalies need no such graph
 * (rw_register_reads.c).
 *
 * What it cannot see: by default, the order of two versions is known only if one of them is the
 * initial one, or if one transaction read the first and wrote the second. So many anomalies are
 * missed, but every reported one is real. As in Elle, the writes of transactions with an unknown
 * outcome count for the order of versions, but not as parts of cycles.
 */
#include "rw_register.h"

#include <stdlib.h>

#include "memory.h"

#define LINKS_MAX ((size_t)1 << 25) /* between transactions */

/* ---- versions and accesses ---------------------------------------------------------------- */

static bool
is_first_value(const struct rw_register *rw, uint32_t version)
{
	return rw->first_value != NULL && value_equal(rw->elle->version_values[version], rw->first_value);
}

uint32_t
rw_version(const struct rw_register *rw, const struct elle_mop *mop)
{
	uint32_t version;

	if (mop->count == 0)
		return rw->initial + mop->key;
	version = rw->elle->elements[mop->first];
	if (rw->elle->version_values[version]->type == VALUE_NIL || is_first_value(rw, version))
		return rw->initial + mop->key;
	return version;
}

const struct value *
rw_version_value(const struct rw_register *rw, uint32_t version)
{
	if (!rw_is_initial(rw, version))
		return rw->elle->version_values[version];
	return rw->first_value != NULL ? rw->first_value : &value_nil;
}

static int
compare_accesses(const void *a, const void *b)
{
	uint32_t key = ((const struct rw_access *)a)->key, other = ((const struct rw_access *)b)->key;

	return (key > other) - (key < other);
}

const struct rw_access *
rw_access_of(const struct rw_register *rw, uint32_t txn, uint32_t key)
{
	const struct rw_access wanted = {.key = key};
	size_t first = rw->access_first[txn];

	return bsearch(
	    &wanted, rw->accesses + first, rw->access_first[txn + 1] - first, sizeof(wanted), compare_accesses);
}

/*
 * Adds a micro-operation to the accesses of its transaction, which are accesses[first] ...
 * accesses[*last - 1]. `known` says whether the outcome is known, and so the results of reads.
 */
static void
note_access(struct rw_register *rw, size_t first, size_t *last, size_t *seen, const struct elle_mop *mop, bool known)
{
	struct rw_access *access;
	bool is_first = seen[mop->key] <= first;

	if (is_first) {
		rw->accesses[*last] = (struct rw_access){mop->key, ELLE_NONE, ELLE_NONE};
		seen[mop->key] = ++*last;
	}
	access = &rw->accesses[seen[mop->key] - 1];
	if (mop->write)
		access->write = rw_version(rw, mop);
	else if (is_first && known)
		access->read = rw_version(rw, mop);
}

static void
note_accesses(struct rw_register *rw)
{
	const struct elle *elle = rw->elle;
	size_t *seen = memory_zero(elle->key_count * sizeof(*seen)); /* the last access to each key, + 1; 0: none */
	const struct elle_txn *txn;
	size_t last = 0;
	uint32_t t, i;

	rw->initial = elle->version_count;
	rw->versions = elle->version_count + elle->key_count;
	rw->accesses = memory_alloc(elle->mop_count * sizeof(*rw->accesses));
	rw->access_first = memory_alloc(((size_t)elle->txn_count + 1) * sizeof(*rw->access_first));
	for (t = 0; t < elle->txn_count; t++) {
		txn = &elle->txns[t];
		rw->access_first[t] = last;
		for (i = 0; i < txn->done.count && elle_is_possible(txn); i++)
			note_access(
			    rw, rw->access_first[t], &last, seen, elle_mop(elle, txn->done, i), txn->type == OP_OK);
	}
	rw->access_first[t] = last;
	for (t = 0; t < elle->txn_count; t++)
		qsort(rw->accesses + rw->access_first[t], rw->access_first[t + 1] - rw->access_first[t],
		    sizeof(*rw->accesses), compare_accesses);
	free(seen);
}

/* The version that a transaction wrote, or read, if it is known to have succeeded. */
static uint32_t
known_version(const struct rw_register *rw, uint32_t txn, size_t access, bool written)
{
	if (rw->elle->txns[txn].type != OP_OK)
		return ELLE_NONE;
	return written ? rw->accesses[access].write : rw->accesses[access].read;
}

static void
index_txns(struct rw_index *index, const struct rw_register *rw, bool written)
{
	size_t *first = memory_zero(((size_t)rw->versions + 2) * sizeof(*first)), i;
	uint32_t t, version;

	*index = (struct rw_index){first, memory_alloc(rw->access_first[rw->elle->txn_count] * sizeof(*index->txns))};
	for (t = 0; t < rw->elle->txn_count; t++)
		for (i = rw->access_first[t]; i < rw->access_first[t + 1]; i++)
			if ((version = known_version(rw, t, i, written)) != ELLE_NONE)
				first[version + 2]++;
	for (i = 2; i < (size_t)rw->versions + 2; i++)
		first[i] += first[i - 1];
	for (t = 0; t < rw->elle->txn_count; t++)
		for (i = rw->access_first[t]; i < rw->access_first[t + 1]; i++)
			if ((version = known_version(rw, t, i, written)) != ELLE_NONE)
				index->txns[first[version + 1]++] = t;
}

static size_t
index_count(const struct rw_index *index, uint32_t version)
{
	return index->first[version + 1] - index->first[version];
}

/* ---- histories that Elle refuses ---------------------------------------------------------------- */

/* As elle.txn/assert-type-sanity wants it. */
static bool
keys_are_alike(const struct rw_register *rw)
{
	const struct elle *elle = rw->elle;

	for (uint32_t key = 1; key < elle->key_count; key++)
		if (elle->keys[key]->type != elle->keys[0]->type)
			return elle_fail(rw->elle, "keys are of different types");
	return true;
}

/* A read of such a value would not tell which version it saw. */
static bool
first_value_is_not_written(const struct rw_register *rw)
{
	const struct elle *elle = rw->elle;

	for (uint32_t i = 0; rw->first_value != NULL && i < elle->mop_count; i++)
		if (elle->mops[i].write && elle->mops[i].count > 0 &&
		    is_first_value(rw, elle->elements[elle->mops[i].first]))
			return elle_fail(
			    rw->elle, "the value of --initial is written again, so reads of it imply no order");
	return true;
}

/* For every version that was read, it must be clear which transaction wrote it. */
static bool
writes_are_unique(const struct rw_register *rw)
{
	struct buffer text = {0};

	for (uint32_t version = 0; version < rw->versions; version++) {
		if (index_count(&rw->readers, version) == 0 || index_count(&rw->writers, version) < 2)
			continue;
		edn_write(&text, rw_version_value(rw, version));
		elle_fail(rw->elle, "a key had value %s written by more than one operation", buffer_string(&text));
		buffer_free(&text);
		return false;
	}
	return true;
}

/* ---- dependencies ----------------------------------------------------------------------------------- */

/* Links all transactions of one version to all of another one. */
static void
link_all(const struct rw_register *rw, const struct rw_index *from, uint32_t version, const struct rw_index *to,
    uint32_t other, enum elle_type type)
{
	size_t i, j;

	rw->elle->has_dependencies |= index_count(from, version) > 0 && index_count(to, other) > 0;
	for (i = from->first[version]; i < from->first[version + 1]; i++)
		for (j = to->first[other]; j < to->first[other + 1]; j++)
			if (from->txns[i] == to->txns[j] && type == ELLE_WR)
				elle_link_loop(rw->elle, from->txns[i], type);
			else
				elle_link(rw->elle, from->txns[i], to->txns[j], type);
}

/* How many links between transactions follow from the order of versions. */
static size_t
count_links(const struct rw_register *rw)
{
	size_t count = 0, others, e;

	for (uint32_t version = 0; version < rw->versions; version++) {
		others = index_count(&rw->writers, version) + index_count(&rw->readers, version);
		for (e = rw->order.first[version]; e < rw->order.first[version + 1] && count <= LINKS_MAX; e++)
			count += others * index_count(&rw->writers, rw->order.to[e]);
	}
	return count;
}

static bool
link_txns(const struct rw_register *rw)
{
	uint32_t version;
	size_t e;

	if (count_links(rw) > LINKS_MAX)
		return elle_fail(rw->elle, "more than %zu dependencies between transactions", LINKS_MAX);
	for (version = 0; version < rw->versions; version++) {
		link_all(rw, &rw->writers, version, &rw->readers, version, ELLE_WR);
		for (e = rw->order.first[version]; e < rw->order.first[version + 1]; e++) {
			link_all(rw, &rw->writers, version, &rw->writers, rw->order.to[e], ELLE_WW);
			link_all(rw, &rw->readers, version, &rw->writers, rw->order.to[e], ELLE_RW);
		}
	}
	return true;
}

/* ---- the check ------------------------------------------------------------------------------------------ */

bool
rw_read(struct rw_register *rw)
{
	if (!elle_read(rw->elle))
		return false;
	note_accesses(rw);
	index_txns(&rw->readers, rw, false);
	index_txns(&rw->writers, rw, true);
	return keys_are_alike(rw) && first_value_is_not_written(rw) && writes_are_unique(rw);
}

static bool
find_anomalies(struct rw_register *rw)
{
	if (!rw_read(rw))
		return false;
	rw_find_internal(rw);
	rw_find_dirty_reads(rw);
	rw_find_lost_updates(rw);
	rw_order_versions(rw);
	if (!link_txns(rw))
		return false;
	elle_search(rw->elle);
	return true;
}

void
rw_free(struct rw_register *rw)
{
	free(rw->accesses);
	free(rw->access_first);
	free(rw->readers.first);
	free(rw->readers.txns);
	free(rw->writers.first);
	free(rw->writers.txns);
	graph_free(&rw->order);
}

/*
 * Maelstrom expects that some searches have to be given up, so it ignores :cycle-search-timeout. If
 * anything else was reported, even an empty graph, the result is invalid.
 */
static const struct value *
without_timeouts(const struct elle *elle, const struct value *elles)
{
	struct arena *arena = elle->arena;
	struct value *result = value_collection(arena, VALUE_MAP), *types = value_collection(arena, VALUE_LIST);
	struct value *anomalies = value_collection(arena, VALUE_MAP);
	const struct value *all = value_get(elles, "anomalies");
	size_t i;

	for (i = 0; all != NULL && i < all->count; i += 2)
		if (!value_is_keyword(all->items[i], "cycle-search-timeout")) {
			value_push(arena, types, all->items[i]);
			value_put(arena, anomalies, all->items[i], all->items[i + 1]);
		}
	value_put_keyword(arena, result, "valid?", value_bool(types->count == 0));
	value_put_keyword(arena, result, "anomaly-types", types);
	value_put_keyword(arena, result, "anomalies", all != NULL ? anomalies : &value_nil);
	for (i = 0; i < elles->count; i += 2)
		if (value_is_keyword(elles->items[i], "not") || value_is_keyword(elles->items[i], "also-not"))
			value_put(arena, result, elles->items[i], elles->items[i + 1]);
	if (types->count > 0)
		value_put_keyword(arena, result, "eddy/explanation", elle_explanation(elle, anomalies));
	return result;
}

static const struct value *
check(struct arena *arena, const struct history *history, const struct check_options *options, bool timeouts_count)
{
	struct elle elle;
	struct rw_register rw = {
	    .elle = &elle,
	    .sequential_keys = options->sequential_keys,
	    .linearizable_keys = options->linearizable_keys,
	    .first_value = options->initial,
	};
	const struct value *result;

	elle_init(&elle, arena, history, options, &rw_register_workload, &rw);
	if (!find_anomalies(&rw))
		result = elle_failed(&elle);
	else if (timeouts_count)
		result = elle_result(&elle);
	else
		result = without_timeouts(&elle, elle_result(&elle));
	if (elle.error == NULL)
		result = elle_find_unwritten(&elle, result, options);
	rw_free(&rw);
	elle_free(&elle);
	return result;
}

const struct value *
check_rw_register(struct arena *arena, const struct history *history, const struct check_options *options)
{
	return check(arena, history, options, false);
}

const struct value *
check_elle_rw_register(struct arena *arena, const struct history *history, const struct check_options *options)
{
	return check(arena, history, options, true);
}
