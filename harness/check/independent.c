/* Splits a history by key, and makes one result of those of all keys. */
#include "independent.h"

#include <stdlib.h>

#include "array.h"
#include "harness/value/value_table.h"

/* The operations of one key, without the key. */
struct part {
	struct op *ops;
	size_t count, capacity;
	bool succeeded;
};

struct parts {
	struct value_table keys;
	struct part *items; /* by number in the table */
	size_t capacity;
};

static void
split(struct parts *parts, const struct history *history)
{
	for (const struct op *op = history->ops; op < history->ops + history->count; op++) {
		size_t known = parts->keys.count, number;
		struct part *part;

		if (!op_is_client(op))
			continue;
		number = value_table_add(&parts->keys, op->value->items[0]);
		ARRAY_GROW(parts->items, number, parts->capacity);
		part = &parts->items[number];
		if (number == known)
			*part = (struct part){0};
		ARRAY_GROW(part->ops, part->count, part->capacity);
		part->ops[part->count] = *op;
		part->ops[part->count++].value = op->value->items[1];
		part->succeeded |= op->type == OP_OK;
	}
}

/* The result of all keys so far. */
struct composed {
	enum verdict verdict;
	struct value *results, *failures, *lines;
	const char *error, *warning; /* of the first key that has one */
};

static void
add_result(struct arena *arena, struct composed *all, const struct value *key, const struct value *results)
{
	const struct value *result = value_get(results, "workload"), *lines = value_get(result, "eddy/explanation");
	const char *name = check_text(arena, key);

	value_put(arena, all->results, key, result);
	all->verdict = verdict_worse(all->verdict, verdict_of(result));
	if (verdict_of(result) == VERDICT_INVALID)
		value_push(arena, all->failures, key);
	for (size_t i = 0; verdict_of(result) == VERDICT_INVALID && lines != NULL && i < lines->count; i++)
		check_say(arena, all->lines, "key %s: %s", name, lines->items[i]->text);
	if (all->error == NULL && verdict_of(result) == VERDICT_UNKNOWN)
		all->error = arena_printf(arena, "key %s: %s", name, results_unknown_reason(results));
	if (all->warning == NULL && results_warning(results) != NULL)
		all->warning = arena_printf(arena, "key %s: %s", name, results_warning(results));
}

static const struct value *
result_of(struct arena *arena, const struct composed *all)
{
	struct value *result = value_collection(arena, VALUE_MAP);

	value_put_keyword(arena, result, "valid?", verdict_value(all->verdict));
	value_put_keyword(arena, result, "results", all->results);
	value_put_keyword(arena, result, "failures", all->failures);
	if (all->verdict == VERDICT_UNKNOWN)
		value_put_keyword(arena, result, "error", value_string(arena, all->error));
	if (all->lines->count > 0)
		value_put_keyword(arena, result, "eddy/explanation", all->lines);
	return all->warning != NULL ? check_warn(arena, result, all->warning) : result;
}

/* 1 and "1" may be one key that was written in two ways. */
static bool
keys_are_alike(const struct value_table *keys)
{
	for (size_t i = 1; i < keys->count; i++)
		if (keys->values[i]->type != keys->values[0]->type)
			return false;
	return true;
}

const struct value *
check_independent(struct arena *arena, const struct history *history, const struct check_options *options)
{
	const struct independent *one = options->context;
	struct composed all = {
	    .results = value_collection(arena, VALUE_MAP),
	    .failures = value_collection(arena, VALUE_VECTOR),
	    .lines = value_collection(arena, VALUE_VECTOR),
	};
	struct parts parts = {0};
	bool alike;

	split(&parts, history);
	alike = keys_are_alike(&parts.keys);
	for (size_t i = 0; i < parts.keys.count; i++) {
		struct part *part = &parts.items[i];

		if (alike && part->succeeded)
			add_result(arena, &all, parts.keys.values[i],
			    check_one(arena, history_derive(arena, history, part->ops, part->count), options,
				one->check, one->meanings));
		free(part->ops);
	}
	free(parts.items);
	value_table_free(&parts.keys);
	return alike ? result_of(arena, &all)
		     : check_failed(arena, "the keys cannot be compared: they are of different types");
}
