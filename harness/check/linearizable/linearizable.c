/*
 * Looks for reads of old or impossible values. There is one register for each key, with reads,
 * writes and compare-and-sets, and each operation must seem to happen at one moment between its
 * invocation and its completion.
 *
 * An example that is wrong:
 *
 *	process 0  write 1  ok
 *	process 0  write 2  ok
 *	process 1  read     ok, 1
 *
 * The read began after 2 had been written, so it must not return 1.
 *
 * The method is that of jepsen.tests.linearizable-register: jepsen.independent/checker splits the
 * history by key, and knossos looks for a valid order of each key's operations, here with
 * register_search.h. Nothing is lost by splitting, since a system is linearizable if each of its
 * objects is (Herlihy and Wing 1990). Values are [key value] pairs, and for a compare-and-set [key
 * [from to]]. A register begins with nil.
 *
 * To knossos a read of nil may have read anything, and an error tells nothing. But nil and error 20 say
 * that the key has no value, and error 22 that it has another than the expected one. A second, exact
 * search takes them at their word. What it finds is a warning, or with --strict the result.
 *
 * Where the limited work does not suffice, mostly because of many crashed writes, the verdict is unknown.
 */
#include <stdlib.h>
#include <string.h>

#include "common/toolkit/array.h"
#include "harness/check/check.h"
#include "harness/value/value_table.h"
#include "object.h"
#include "register_report.h"
#include "register_search.h"

/* Limits in units of register_search_work(): for all keys together, and for each key before any key gets more. */
#define WORK_MAX   ((uint64_t)100000000)
#define WORK_FIRST ((uint64_t)100000)

struct key {
	const struct value *key;
	struct register_op *ops;
	size_t count, capacity;
	struct value_table values;
	const char *error; /* why its operations cannot be judged; NULL: they can */
	const struct value *result, *explanation;
	enum verdict verdict;
};

struct keys {
	struct arena *arena;
	const struct history *history;
	struct value_table table;
	struct key *keys; /* by number in the table */
	size_t capacity;
	const char *error; /* why the history as a whole cannot be judged; NULL: it can */
	bool exact;
	uint64_t work; /* done so far */
};

/* ---- splitting the history by key -------------------------------------------------------- */

static bool
is_pair(const struct value *value)
{
	return value_is_sequence(value) && value->count == 2;
}

static struct key *
find_key(struct keys *keys, const struct value *name)
{
	size_t known = keys->table.count, number = value_table_add(&keys->table, name);

	ARRAY_GROW(keys->keys, number, keys->capacity);
	if (number == known) {
		keys->keys[number] = (struct key){.key = name};
		value_table_add(&keys->keys[number].values, &value_nil); /* REGISTER_INITIAL */
	}
	return &keys->keys[number];
}

/* Returns whether an operation has failed because of what it found. */
static bool
has_looked(const struct op *end)
{
	if (end->type != OP_FAIL)
		return false;
	return op_error_is(end, "key-does-not-exist") ||
	       (strcmp(end->f, "cas") == 0 && op_error_is(end, "precondition-failed"));
}

static void
add_op(struct keys *keys, size_t at)
{
	const struct op *invocation = &keys->history->ops[at], *source = invocation, *end = NULL;
	struct key *key = find_key(keys, invocation->value->items[0]);
	struct register_op op = {0};

	if (invocation->pair >= 0)
		end = &keys->history->ops[invocation->pair];
	if (end != NULL && end->type == OP_FAIL && !(keys->exact && has_looked(end)))
		return;
	if (end != NULL && end->type == OP_OK)
		source = end;
	if (!register_translate(&key->values, source->f, source->value->items[1], keys->exact, &op)) {
		key->error = arena_printf(keys->arena, "operation %lld (:%s) is not a read, a write or a cas",
		    (long long)source->index, source->f);
		return;
	}
	if (end != NULL && end->type == OP_FAIL) {
		op.differs = op_error_is(end, "precondition-failed");
		op.from = op.differs ? op.from : REGISTER_INITIAL;
		op.to = REGISTER_ANY;
	}
	op.invoked = at;
	op.completed = end != NULL && end->type != OP_INFO ? (size_t)invocation->pair : REGISTER_NEVER;
	ARRAY_GROW(key->ops, key->count, key->capacity);
	key->ops[key->count++] = op;
}

/* Whether an invocation and its completion have the same key. */
static bool
is_sound(struct keys *keys, const struct op *op)
{
	const struct history *history = keys->history;
	const struct op *other = op->pair >= 0 ? &history->ops[op->pair] : NULL;

	if (is_pair(op->value) &&
	    (other == NULL || (is_pair(other->value) && value_equal(op->value->items[0], other->value->items[0]))))
		return true;
	keys->error = arena_printf(
	    keys->arena, "operation %lld: its value is not a pair of a key and a value", (long long)op->index);
	return false;
}

static bool
split(struct keys *keys)
{
	const struct history *history = keys->history;

	keys->error = history->fault;
	for (size_t i = 0; i < history->count && keys->error == NULL; i++) {
		const struct op *op = &history->ops[i];

		if (!op_is_client(op) || !is_sound(keys, op))
			continue;
		if (op->type == OP_INVOKE)
			add_op(keys, i);
		else
			find_key(keys, op->value->items[0]);
	}
	return keys->error == NULL;
}

/* ---- results --------------------------------------------------------------------------- */

static void
judge(struct keys *keys, struct key *key, uint64_t work_max)
{
	struct register_search search;
	struct register_report r = {keys->arena, keys->history, key->values.values, &search, NULL};

	if (key->error != NULL) {
		key->verdict = VERDICT_UNKNOWN;
		key->result = check_failed(keys->arena, "%s", key->error);
		return;
	}
	key->verdict = register_search(&search, key->ops, key->count, work_max);
	keys->work += register_search_work(&search);
	if (key->verdict == VERDICT_VALID)
		search.at = REGISTER_NEVER;
	key->result = register_report(&r, key->verdict);
	if (key->verdict == VERDICT_INVALID)
		key->explanation = register_explain(&r, key->key);
	register_search_free(&search);
}

/* Gives every key a little work first, so that a hard key cannot take it all away from easy ones. */
static void
judge_all(struct keys *keys)
{
	for (size_t i = 0; i < keys->table.count; i++)
		judge(keys, &keys->keys[i], WORK_FIRST);
	for (size_t i = 0; i < keys->table.count; i++) {
		struct key *key = &keys->keys[i];

		if (key->verdict == VERDICT_UNKNOWN && key->error == NULL && keys->work < WORK_MAX)
			judge(keys, key, WORK_MAX - keys->work);
	}
}

struct sorted {
	const struct key *key;
	bool *comparable; /* shared by all */
};

static int
by_name(const void *a, const void *b)
{
	const struct sorted *x = a, *y = b;

	return value_compare(x->key->key, y->key->key, x->comparable);
}

static const struct value *
compose(struct keys *keys, const struct sorted *sorted, size_t count)
{
	struct arena *arena = keys->arena;
	struct value *results = value_collection(arena, VALUE_MAP), *failures = value_collection(arena, VALUE_VECTOR);
	struct value *result = value_collection(arena, VALUE_MAP), *lines = value_collection(arena, VALUE_VECTOR), *one;
	enum verdict worst = VERDICT_VALID;

	for (size_t i = 0; i < count; i++) {
		const struct key *key = sorted[i].key;

		one = value_collection(arena, VALUE_MAP);
		value_put_keyword(arena, one, "linearizable", key->result);
		value_put_keyword(arena, one, "valid?", verdict_value(key->verdict));
		value_put(arena, results, key->key, one);
		if (key->verdict == VERDICT_INVALID) {
			value_push(arena, failures, key->key);
			for (size_t k = 0; k < key->explanation->count; k++)
				value_push(arena, lines, key->explanation->items[k]);
		}
		worst = verdict_worse(worst, key->verdict);
	}
	value_put_keyword(arena, result, "valid?", verdict_value(worst));
	value_put_keyword(arena, result, "results", results);
	value_put_keyword(arena, result, "failures", failures);
	value_put_keyword(arena, result, "eddy/explanation", lines);
	return result;
}

static const struct value *
check_keys(struct keys *keys)
{
	size_t count = keys->table.count;
	struct sorted *sorted = memory_alloc(count * sizeof(*sorted));
	const struct value *result;
	bool comparable = true;

	for (size_t i = 0; i < count; i++)
		sorted[i] = (struct sorted){&keys->keys[i], &comparable};
	if (count > 1)
		qsort(sorted, count, sizeof(*sorted), by_name);
	if (comparable) {
		judge_all(keys);
		result = compose(keys, sorted, count);
	} else {
		result = check_failed(keys->arena, "the keys cannot be compared: they are not of one kind");
	}
	free(sorted);
	return result;
}

static const struct value *
check_history(struct arena *arena, const struct history *history, bool exact)
{
	struct keys keys = {.arena = arena, .history = history, .exact = exact};
	const struct value *result;

	result = split(&keys) ? check_keys(&keys) : check_failed(arena, "%s", keys.error);
	for (size_t i = 0; i < keys.table.count; i++) {
		free(keys.keys[i].ops);
		value_table_free(&keys.keys[i].values);
	}
	value_table_free(&keys.table);
	free(keys.keys);
	return result;
}

/* ---- beyond Jepsen ----------------------------------------------------------------------- */

static bool
tells_more(const struct history *history)
{
	for (size_t i = 0; i < history->count; i++) {
		const struct op *op = &history->ops[i];

		if (has_looked(op) ||
		    (op->type == OP_OK && is_pair(op->value) && op->value->items[1]->type == VALUE_NIL))
			return true;
	}
	return false;
}

const struct value *
check_linearizable(struct arena *arena, const struct history *history, const struct check_options *options)
{
	const struct value *result = check_history(arena, history, history->exact), *exact;
	struct value *warned;

	if (history->exact || verdict_of(result) == VERDICT_INVALID || !tells_more(history))
		return result;
	exact = check_history(arena, history, true);
	if (options->strict)
		return exact;
	if (verdict_of(exact) != VERDICT_INVALID)
		return result;
	warned = value_collection(arena, VALUE_MAP);
	for (size_t i = 0; i < result->count; i += 2)
		value_put(arena, warned, result->items[i], result->items[i + 1]);
	value_put_keyword(arena, warned, "eddy/warning",
	    value_printf(arena,
		"%s, if reads of null and errors 20 and 22 are true. Jepsen ignores these; --strict does not",
		value_get(exact, "eddy/explanation")->items[0]->text));
	return warned;
}
