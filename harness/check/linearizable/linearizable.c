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
 * decide.h. Nothing is lost by splitting, since a system is linearizable if each of its
 * objects is (Herlihy and Wing 1990). Values are [key value] pairs, and for a compare-and-set [key
 * [from to]]. A register begins with nil, unless the options say otherwise.
 *
 * Other objects than registers can be judged by key in the same way.
 */
#include <stdlib.h>

#include "array.h"
#include "object.h"

struct key {
	const struct value *key;
	struct object *object;
	const char *error; /* why its operations cannot be judged; NULL: they can */
	const struct value *result, *explanation;
	enum verdict verdict;
};

struct keys {
	struct object_pass *pass;
	struct arena *arena;
	const struct history *history;
	struct value_table table;
	struct key *keys; /* by number in the table */
	size_t capacity;
	const char *error; /* why the history as a whole cannot be judged; NULL: it can */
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
		struct object *object = keys->pass->make(keys->arena, keys->pass->options);

		object->is_keyed = true;
		object->exact = keys->pass->exact;
		keys->keys[number] = (struct key){.key = name, .object = object};
	}
	return &keys->keys[number];
}

static void
add_op(struct keys *keys, size_t at)
{
	struct key *key = find_key(keys, keys->history->ops[at].value->items[0]);
	const struct op *strange = object_add(key->object, keys->history, at);

	if (strange != NULL)
		key->error = arena_printf(keys->arena, "operation %lld (:%s) is not %s", (long long)strange->index,
		    strange->f, key->object->operations);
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
judge_all(struct keys *keys)
{
	for (size_t i = 0; i < keys->table.count; i++) {
		struct key *key = &keys->keys[i];

		if (key->error != NULL)
			key->result = check_failed(keys->arena, "%s", key->error);
		else
			key->result = object_judge(key->object, keys->pass, key->key, &key->explanation);
		key->verdict = verdict_of(key->result);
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
		result = check_failed(keys->arena, "the keys cannot be compared: they are of different types");
	}
	free(sorted);
	return result;
}

static const struct value *
check_history(struct object_pass *pass)
{
	struct keys keys = {.pass = pass, .arena = pass->arena, .history = pass->history};
	const struct value *result;

	result = split(&keys) ? check_keys(&keys) : check_failed(pass->arena, "%s", keys.error);
	for (size_t i = 0; i < keys.table.count; i++)
		object_free(keys.keys[i].object);
	value_table_free(&keys.table);
	free(keys.keys);
	return result;
}

const struct value *
object_check_keys(
    struct arena *arena, const struct history *history, const struct check_options *options, object_fn *make)
{
	struct object_pass pass = {.arena = arena, .history = history, .options = options, .make = make};

	return object_run_passes(&pass, check_history);
}
