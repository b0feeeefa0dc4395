/* Chooses the keys that each node must read in the end, and judges those that it still reads as empty. */
#include "visibility.h"

#include <string.h>

#include "harness/check/named_errors.h"
#include "harness/value/value_table.h"
#include "txn.h"

#define NOT_CHECKED ". Maelstrom does not check this; --strict does"

/* ---- transactions --------------------------------------------------------------------- */

static bool
is_read(const struct value *mop)
{
	return value_is_keyword(mop->items[0], "r");
}

static bool
is_empty(const struct value *value)
{
	return value->type == VALUE_NIL || (value_is_sequence(value) && value->count == 0);
}

static bool
is_write(const struct value *mop)
{
	return !is_read(mop) && !is_empty(mop->items[2]);
}

/* Returns the transaction that a client has asked for, if a node has acknowledged it, or else NULL. */
static const struct value *
acknowledged(const struct history *history, const struct op *op)
{
	return op_is_client(op) && op->type == OP_OK ? op_partner(history, op)->value : NULL;
}

/* Returns whether the operation at this place reads something that its transaction has not written itself. */
static bool
reads_stored(const struct value *txn, size_t place)
{
	const struct value *mop = txn->items[place];

	if (!is_read(mop) || is_empty(mop->items[2]))
		return false;
	for (size_t i = 0; i < place; i++)
		if (!is_read(txn->items[i]) && value_equal(txn->items[i]->items[1], mop->items[1]))
			return false;
	return true;
}

/* ---- the reads ------------------------------------------------------------------------ */

/* Under a model that respects real time, a read that misses an acknowledged write is an anomaly. */
static bool
is_needed(const struct check_options *options)
{
	const char *const *models = options->consistency_models;

	if (models == NULL || models[0] == NULL)
		return false;
	return !check_has_model(options, "strict-serializable") && !check_has_model(options, "strong-serializable") &&
	       !check_has_model(options, "strong-snapshot-isolation");
}

/* Adds a read of each key that `writer` has written (NULL: any node), unless the key is among those that are `done`. */
static void
add_reads(
    struct arena *arena, struct value *reads, const struct history *h, const char *writer, struct value_table *done)
{
	for (const struct op *op = h->ops; op < h->ops + h->count; op++) {
		const struct value *txn = acknowledged(h, op);

		if (txn == NULL || (writer != NULL && strcmp(op->node, writer) != 0))
			continue;
		for (size_t i = 0; i < txn->count; i++) {
			size_t known = done->count;

			if (is_write(txn->items[i]) && value_table_add(done, txn->items[i]->items[1]) == known)
				value_push(arena, reads, txn_reading(arena, txn->items[i]->items[1]));
		}
	}
}

/* A node's own writes come first, so that one that stores nothing is not taken for one that does not replicate. */
static const struct value *
reads_of(struct arena *arena, const struct history *h, const char *node)
{
	struct value *reads = value_collection(arena, VALUE_VECTOR);
	struct value_table done = {0};

	for (const struct op *op = h->ops; op < h->ops + h->count; op++)
		for (size_t i = 0; acknowledged(h, op) != NULL && strcmp(op->node, node) == 0 && i < op->value->count;
		     i++)
			if (reads_stored(op->value, i))
				value_table_add(&done, op->value->items[i]->items[1]);
	add_reads(arena, reads, h, node, &done);
	add_reads(arena, reads, h, NULL, &done);
	value_table_free(&done);
	return reads;
}

static bool
misses(const struct op *op)
{
	return op->value->count == 1 && is_read(op->value->items[0]) && is_empty(op->value->items[0]->items[2]);
}

/* ---- the judgement -------------------------------------------------------------------- */

/* A read that found nothing, and a write that it has missed. */
struct miss {
	const struct op *read, *write;
	const struct value *key, *value;
	bool is_own; /* the same node has done both */
};

/* Finds the first write to the key, and prefers one at the node that has read. `write` is NULL if there is none. */
static struct miss
miss_of(const struct history *h, const struct op *read)
{
	struct miss miss = {.read = read, .key = read->value->items[0]->items[1]};

	for (const struct op *op = h->ops; op < h->ops + h->count && !miss.is_own; op++) {
		const struct value *txn = acknowledged(h, op);

		if (txn == NULL || (miss.write != NULL && strcmp(op->node, read->node) != 0))
			continue;
		for (size_t i = 0; i < txn->count; i++) {
			if (!is_write(txn->items[i]) || !value_equal(txn->items[i]->items[1], miss.key))
				continue;
			miss.write = op;
			miss.value = txn->items[i]->items[2];
			miss.is_own = strcmp(op->node, read->node) == 0;
		}
	}
	return miss;
}

static const struct value *
pair_of(struct arena *arena, const struct value *key, const struct value *value)
{
	struct value *pair = value_collection(arena, VALUE_VECTOR);

	value_push(arena, pair, key);
	value_push(arena, pair, value);
	return pair;
}

/* Returns whether a read has returned one of the writes, which are pairs of a key and a value. */
static bool
has_one_of(struct arena *arena, const struct value *mop, const struct value_table *writes)
{
	const struct value *found = mop->items[2];
	const struct value *const *values = value_is_sequence(found) ? found->items : &found;

	for (size_t i = 0; i < (value_is_sequence(found) ? found->count : 1); i++)
		if (value_table_find(writes, pair_of(arena, mop->items[1], values[i])) != VALUE_TABLE_NONE)
			return true;
	return false;
}

/* Returns whether a transaction at `reader` has read what another one wrote at `writer`. NULL stands for any node. */
static bool
has_ever_read(const struct history *h, const char *reader, const char *writer)
{
	struct value_table writes = {0};
	struct arena arena = {0};
	bool found = false;

	for (const struct op *op = h->ops; op < h->ops + h->count && !found; op++) {
		bool writes_count =
		    op_is_client(op) && op->type == OP_INVOKE && (writer == NULL || strcmp(op->node, writer) == 0);
		bool reads_count = acknowledged(h, op) != NULL && (reader == NULL || strcmp(op->node, reader) == 0);

		for (size_t i = 0; (writes_count || reads_count) && i < op->value->count; i++) {
			const struct value *mop = op->value->items[i];

			if (writes_count && is_write(mop))
				value_table_add(&writes, pair_of(&arena, mop->items[1], mop->items[2]));
			else if (reads_count && reads_stored(op->value, i))
				found |= has_one_of(&arena, mop, &writes);
		}
	}
	value_table_free(&writes);
	arena_free(&arena);
	return found;
}

static const char *
warning_of(struct run *run, const struct test_options *test, const struct miss *miss, int64_t waited_ns)
{
	struct arena *arena = &run->history.arena;
	const char *reader = miss->read->node, *writer = miss->write->node;
	const char *mute = test->cluster.node_count > 1 && run->net.servers.sent == 0
			       ? ", and the nodes never exchanged a message"
			       : "";

	if (miss->is_own && !has_ever_read(&run->history, NULL, NULL))
		return arena_printf(arena, "no read ever saw a write of another transaction%s" NOT_CHECKED, mute);
	if (!miss->is_own && !has_ever_read(&run->history, reader, writer))
		return arena_printf(arena, "no write at %s was ever read at %s%s" NOT_CHECKED, writer, reader, mute);
	return arena_printf(arena,
	    "%s acknowledged a write to key %s, but %s still read that key as empty %lld s after the test" NOT_CHECKED,
	    writer, check_text(arena, miss->key), reader, (long long)(waited_ns / S_NS));
}

static const struct value *
error_of(struct history *history, const struct miss *miss, int64_t waited_ns)
{
	struct arena *arena = &history->arena;
	struct value *result = value_collection(arena, VALUE_MAP), *example = value_collection(arena, VALUE_MAP);
	struct named_error error = {.name = miss->is_own ? FORGOTTEN_WRITE : UNREPLICATED_WRITE};

	value_put_keyword(arena, example, "key", miss->key);
	value_put_keyword(arena, example, "value", miss->value);
	value_put_int(arena, example, "write", miss->write->index);
	value_put_int(arena, example, "read", miss->read->index);
	value_put_int(arena, example, "waited-s", waited_ns / S_NS);
	if (!has_ever_read(history, NULL, NULL))
		value_put_keyword(arena, example, "never-read?", &value_true);
	named_error_add(arena, &error, example);
	named_errors_put(arena, result, &error, 1, NULL);
	return result;
}

/* An anomaly is the graver failure, and may be why the write is missing. So it stays the result. */
static const struct value *
judge(struct run *run, const struct test_options *test, const struct misses *all)
{
	const struct value *result = value_get(run->results, "workload");
	struct arena *arena = &run->history.arena;
	struct miss gravest = {0};

	for (size_t i = 0; i < all->count && !gravest.is_own; i++) {
		const struct miss miss = miss_of(&run->history, &all->reads[i]);

		if (miss.write != NULL && (gravest.write == NULL || miss.is_own))
			gravest = miss;
	}
	if (gravest.write == NULL ||
	    (verdict_of(result) == VERDICT_INVALID && !results_lack_transactions(run->results)))
		return result;
	if (test->check.strict)
		return error_of(&run->history, &gravest, all->waited_ns);
	return check_warn(arena, result, warning_of(run, test, &gravest, all->waited_ns));
}

const struct inspector txn_inspector = {
    .is_needed = is_needed, .f = "txn", .reads = reads_of, .misses = misses, .judge = judge};
