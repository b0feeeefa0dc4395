/*
 * Looks for transactions that saw the same writes in different orders. Each key is written once, and
 * transactions read all keys of a group.
 *
 * An example that is wrong:
 *
 *	read  ok, x is 1, y is nil
 *	read  ok, x is nil, y is 1
 *
 * For the first transaction x was written before y, and for the second one after it. Snapshot
 * isolation forbids this long fork; parallel snapshot isolation allows it.
 *
 * The method is that of jepsen.tests.long-fork: of two reads of a group, one must have seen
 * everything that the other one saw. Here the reads are sorted by how much they saw, so only
 * neighbours need to be compared. It cannot see wrong orders between groups.
 */
#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "check.h"
#include "harness/value/sentence.h"
#include "harness/value/value_table.h"

struct group_read {
	const struct op *op;
	size_t group;
	size_t seen; /* how many keys had a value */
};

struct long_fork {
	struct arena *arena;
	const struct history *history;
	size_t group_size; /* 0: any */
	struct value_table groups, written;
	struct value_table writes; /* pairs of a key and a value */
	struct group_read *reads;
	size_t count, capacity;
	const char *error;
};

/* ---- reading the history ------------------------------------------------------------- */

static bool
is_mop(const struct value *mop, const char *f)
{
	return value_is_sequence(mop) && mop->count >= 2 && value_is_keyword(mop->items[0], f);
}

static bool
only_reads(const struct value *txn)
{
	for (size_t i = 0; value_is_sequence(txn) && i < txn->count; i++)
		if (!is_mop(txn->items[i], "r"))
			return false;
	return value_is_sequence(txn);
}

static bool
is_transaction(const struct value *txn)
{
	for (size_t i = 0; value_is_sequence(txn) && i < txn->count; i++)
		if (!is_mop(txn->items[i], "r") && !is_mop(txn->items[i], "w"))
			return false;
	return value_is_sequence(txn);
}

static const struct value *
value_of(const struct value *mop)
{
	return mop->count > 2 ? mop->items[2] : &value_nil;
}

static void
add_read(struct long_fork *fork, const struct op *op)
{
	struct value *keys = value_collection(fork->arena, VALUE_SET);
	struct group_read read = {.op = op};

	for (size_t i = 0; i < op->value->count; i++) {
		value_push(fork->arena, keys, op->value->items[i]->items[1]);
		read.seen += value_of(op->value->items[i])->type != VALUE_NIL;
	}
	if (value_dedupe(keys) || (fork->group_size != 0 && keys->count != fork->group_size)) {
		fork->error = arena_printf(
		    fork->arena, "operation %lld does not read each key of a group once", (long long)op->index);
		return;
	}
	read.group = value_table_add(&fork->groups, keys);
	ARRAY_GROW(fork->reads, fork->count, fork->capacity);
	fork->reads[fork->count++] = read;
}

static void
add_write(struct long_fork *fork, const struct op *op)
{
	const struct value *mop = op->value->items[0];
	size_t before = fork->written.count;

	if (value_table_add(&fork->written, mop->items[1]) < before)
		fork->error = arena_printf(
		    fork->arena, "key %s is written more than once", check_text(fork->arena, mop->items[1]));
}

static void
note_writes(struct long_fork *fork, const struct value *txn)
{
	for (size_t i = 0; value_is_sequence(txn) && i < txn->count; i++)
		if (is_mop(txn->items[i], "w"))
			value_table_add(
			    &fork->writes, value_pair(fork->arena, txn->items[i]->items[1], value_of(txn->items[i])));
}

static void
scan(struct long_fork *fork)
{
	for (size_t i = 0; i < fork->history->count && fork->error == NULL; i++) {
		const struct op *op = &fork->history->ops[i];

		if (!op_is_client(op))
			continue;
		note_writes(fork, op->value);
		if (op->type == OP_OK && !is_transaction(op->value))
			fork->error = arena_printf(
			    fork->arena, "operation %lld is not a list of reads and writes", (long long)op->index);
		else if (op->type == OP_OK && only_reads(op->value))
			add_read(fork, op);
		else if (op->type == OP_INVOKE && value_is_sequence(op->value) && op->value->count == 1 &&
			 is_mop(op->value->items[0], "w"))
			add_write(fork, op);
	}
}

/* ---- comparing reads -------------------------------------------------------------------- */

static int
by_group_and_seen(const void *a, const void *b)
{
	const struct group_read *x = a, *y = b;

	if (x->group != y->group)
		return x->group < y->group ? -1 : 1;
	if (x->seen != y->seen)
		return x->seen < y->seen ? -1 : 1;
	return (x->op->index > y->op->index) - (x->op->index < y->op->index);
}

/* What a read returned for a key of its group. */
static const struct value *
find(const struct op *op, const struct value *key)
{
	for (size_t i = 0; i < op->value->count; i++)
		if (value_equal(op->value->items[i]->items[1], key))
			return value_of(op->value->items[i]);
	return &value_nil;
}

/* The key that the first read saw and the second one did not, or NULL. */
static const struct value *
missing(struct long_fork *fork, const struct op *less, const struct op *more)
{
	for (size_t i = 0; i < less->value->count; i++) {
		const struct value *mop = less->value->items[i], *other;

		if (value_of(mop)->type == VALUE_NIL)
			continue;
		other = find(more, mop->items[1]);
		if (other->type == VALUE_NIL)
			return mop->items[1];
		if (!value_equal(other, value_of(mop)))
			fork->error = arena_printf(
			    fork->arena, "key %s has several values", check_text(fork->arena, mop->items[1]));
	}
	return NULL;
}

static const struct value *
judge(struct long_fork *fork)
{
	struct value *result = value_collection(fork->arena, VALUE_MAP);
	struct value *forks = value_collection(fork->arena, VALUE_LIST),
		     *lines = value_collection(fork->arena, VALUE_VECTOR);

	if (fork->count > 1)
		qsort(fork->reads, fork->count, sizeof(*fork->reads), by_group_and_seen);
	for (size_t i = 1; i < fork->count; i++) {
		const struct op *less = fork->reads[i - 1].op, *more = fork->reads[i].op;
		const struct value *key;
		struct value *pair;

		if (fork->reads[i - 1].group != fork->reads[i].group || (key = missing(fork, less, more)) == NULL)
			continue;
		pair = value_collection(fork->arena, VALUE_VECTOR);
		value_push(fork->arena, pair, op_value(fork->arena, less));
		value_push(fork->arena, pair, op_value(fork->arena, more));
		value_push(fork->arena, forks, pair);
		check_say(fork->arena, lines,
		    "operation %lld saw key %s and operation %lld did not, but each saw something "
		    "that the other one missed",
		    (long long)less->index, check_text(fork->arena, key), (long long)more->index);
	}
	value_put_keyword(fork->arena, result, "valid?", value_bool(forks->count == 0));
	value_put_int(fork->arena, result, "reads-count", (int64_t)fork->count);
	value_put_keyword(fork->arena, result, "forks", forks);
	if (lines->count > 0)
		value_put_keyword(fork->arena, result, "eddy/explanation", lines);
	return result;
}

/* Says that a read returned a value that is not the one written to its key; NULL: none did. */
static const char *
unwritten(const struct long_fork *fork)
{
	for (size_t r = 0; r < fork->count; r++) {
		const struct group_read *read = &fork->reads[r];

		for (size_t i = 0; i < read->op->value->count; i++) {
			const struct value *mop = read->op->value->items[i];
			const struct value *write = value_pair(fork->arena, mop->items[1], value_of(mop));

			if (value_of(mop)->type != VALUE_NIL &&
			    value_table_find(&fork->writes, write) == VALUE_TABLE_NONE)
				return arena_printf(fork->arena,
				    SENTENCE("long-fork-unwritten operation value key",
					"operation %lld read %s from key %s, which nobody wrote"),
				    (long long)read->op->index, check_text(fork->arena, value_of(mop)),
				    check_text(fork->arena, mop->items[1]));
		}
	}
	return NULL;
}

const struct value *
check_long_fork(struct arena *arena, const struct history *history, const struct check_options *options)
{
	struct long_fork fork = {.arena = arena, .history = history, .group_size = (size_t)options->group_size};
	const struct value *result = NULL;
	const char *wrong;

	scan(&fork);
	if (fork.error == NULL)
		result = judge(&fork);
	if (fork.error != NULL)
		result = check_failed(arena, "%s", fork.error);
	else if ((wrong = unwritten(&fork)) != NULL)
		result = check_overlooked(arena, result, options, "wrong-answer", wrong);
	value_table_free(&fork.writes);
	value_table_free(&fork.groups);
	value_table_free(&fork.written);
	free(fork.reads);
	return result;
}
