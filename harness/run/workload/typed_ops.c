/* Holds each typed operation against its schema, and against the operations before it. */
#include "typed_ops.h"

#include <stdlib.h>

#include "array.h"
#include "harness/explain/words.h"
#include "workload.h"

static void
begin(struct typed_ops *t, struct arena *arena, const struct phrase *unique)
{
	t->firsts = value_collection(arena, VALUE_MAP);
	t->patterns = value_collection(arena, VALUE_VECTOR);
	for (; unique != NULL && unique->name != NULL; unique++) {
		const char *at = unique->pattern, *error;

		value_push(arena, t->patterns, edn_read(arena, &at, at + strlen(at), &error));
	}
}

/* Returns the value with nil in place of $_, or NULL if it does not fit the pattern. */
static const struct value *
match(struct arena *arena, const struct value *pattern, const struct value *value)
{
	struct value *matched;

	if (pattern->type == VALUE_SYMBOL)
		return value_is_text(pattern, VALUE_SYMBOL, "$_") ? &value_nil : value;
	if (!value_is_sequence(pattern) || !value_is_sequence(value) || pattern->count != value->count)
		return value_equal(pattern, value) ? value : NULL;
	matched = value_collection(arena, VALUE_VECTOR);
	for (size_t i = 0; i < value->count; i++) {
		const struct value *item = match(arena, pattern->items[i], value->items[i]);

		if (item == NULL)
			return NULL;
		value_push(arena, matched, item);
	}
	return matched;
}

/* Returns whether a part was there before. It may be NULL. */
static bool
is_repeated(struct typed_ops *t, const struct value *part)
{
	const size_t count = t->unique.count;

	return part != NULL && value_table_add(&t->unique, part) < count;
}

/* Returns the value, or that item or member of it, which fits the pattern and was there before. Otherwise NULL. */
static const struct value *
find_repeated(struct typed_ops *t, struct arena *arena, const struct value *pattern, const struct value *value)
{
	const struct value *whole = match(arena, pattern, value);
	const bool is_map = value->type == VALUE_MAP;

	if (whole != NULL || (!is_map && !value_is_sequence(value)))
		return is_repeated(t, whole) ? value : NULL;
	for (size_t i = 0; i < value->count; i += is_map ? 2 : 1) {
		const struct value *item =
		    is_map ? value_pair(arena, value->items[i], value->items[i + 1]) : value->items[i];

		if (is_repeated(t, match(arena, pattern, item)))
			return item;
	}
	return NULL;
}

static const char *
repetition(
    struct typed_ops *t, struct arena *arena, const struct phrase *unique, const char *f, const struct value *value)
{
	for (size_t i = 0; i < t->patterns->count; i++) {
		const struct value *part =
		    strcmp(unique[i].name, f) == 0 ? find_repeated(t, arena, t->patterns->items[i], value) : NULL;

		if (part != NULL)
			return arena_printf(arena,
			    "the run has %s already, and the checker relies on each value being new",
			    op_value_text(arena, part));
	}
	return NULL;
}

static const char *
names_of(struct arena *arena, const struct op_kind *kinds)
{
	const char *names[WORKLOAD_KINDS_MAX];
	size_t count = 0;

	for (; kinds[count].f != NULL; count++)
		names[count] = kinds[count].f;
	return words_list(arena, names, count);
}

bool
typed_ops_can_send(
    struct arena *arena, const struct workload *workload, const struct op_kind *kind, const struct value *value)
{
	if (!workload->maelstrom_lacks)
		return op_kind_has_outline(kind, value);
	return op_kind_refusal(arena, kind, value, value_collection(arena, VALUE_MAP)) == NULL;
}

struct typed_op
typed_ops_add(
    struct typed_ops *t, struct arena *arena, const struct workload *workload, const char *f, const struct value *value)
{
	const struct op_kind *kind = op_kind_find(workload->client.ops, f);
	struct typed_op op = {.is_known = kind != NULL};

	if (kind == NULL) {
		op.refusal = arena_printf(arena, "%s has no operation '%s', only %s", workload->name, f,
		    names_of(arena, workload->client.ops));
		return op;
	}
	if (t->firsts == NULL)
		begin(t, arena, workload->client.unique);
	op.refusal = op_kind_refusal(arena, kind, value, t->firsts);
	op.can_be_sent = op.refusal == NULL || typed_ops_can_send(arena, workload, kind, value);
	if (op.refusal == NULL && workload->client.refuse_after != NULL) {
		ARRAY_GROW(t->ops, t->count, t->capacity);
		t->ops[t->count++] = (struct op){.type = OP_INVOKE, .f = f, .value = value};
		op.refusal = workload->client.refuse_after(t->ops, t->count);
	}
	if (op.refusal != NULL)
		op.refusal = arena_printf(
		    arena, "this %s is not valid: %s. For example: %s %s", f, op.refusal, f, kind->example);
	else
		op.refusal = repetition(t, arena, workload->client.unique, f, value);
	return op;
}

void
typed_ops_free(struct typed_ops *t)
{
	value_table_free(&t->unique);
	free(t->ops);
}
