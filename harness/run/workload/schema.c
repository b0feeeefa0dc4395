/* Holds the value of an operation against its schema, and words the first difference. */
#include "schema.h"

#include <inttypes.h>
#include <math.h>

#include "harness/explain/words.h"
#include "utf8.h"

#define DEPTH_MAX 32 /* of a JSON value. Nodes wrap it in their own messages and records, which have limits */
#define SHOWN_MAX 40 /* characters of a value in a message */

struct walk {
	struct arena *arena;
	struct value *firsts;
	bool only_outline;
};

const char *
op_value_text(struct arena *arena, const struct value *value)
{
	struct buffer text = {0};
	size_t length;

	edn_write(&text, value);
	length = utf8_prefix(buffer_string(&text), SHOWN_MAX);
	if (length < text.length) {
		text.length = length;
		buffer_append_string(&text, "...");
	}
	return words_take(arena, &text);
}

/* Returns the clause for a value that is not what its place needs. */
static const char *
must_be(struct walk *w, const char *name, const char *wanted, const struct value *value)
{
	return arena_printf(w->arena, "%s must be %s, not %s", name, wanted, op_value_text(w->arena, value));
}

/* ---- single values ---------------------------------------------------------------- */

static bool
is_text(const struct value *value)
{
	if (value->type != VALUE_STRING)
		return false;
	for (const char *at = value->text, *end = at + value->length; at < end;)
		if (utf8_next_strictly(&at, end) <= 0)
			return false;
	return true;
}

static const char *
json_refusal(struct walk *w, const char *name, const struct value *value, int depth)
{
	const char *refusal = NULL;

	switch (value->type) {
	case VALUE_NIL:
	case VALUE_BOOL:
	case VALUE_INT:
		return NULL;
	case VALUE_REAL:
		return isfinite(value->real) ? NULL : must_be(w, name, "finite", value);
	case VALUE_BIGINT:
	case VALUE_DECIMAL:
		return must_be(w, name, "a number of 64 bits", value);
	case VALUE_STRING:
		return is_text(value) ? NULL : must_be(w, name, "text in UTF-8 without a NUL", value);
	case VALUE_KEYWORD:
	case VALUE_SYMBOL:
		return must_be(w, name, "a JSON value (strings need double quotes)", value);
	case VALUE_LIST:
	case VALUE_VECTOR:
	case VALUE_MAP:
		break;
	default:
		return must_be(w, name, "a JSON value", value);
	}
	if (depth == DEPTH_MAX)
		return arena_printf(w->arena, "%s is nested more than %d deep", name, DEPTH_MAX);
	for (size_t i = 0; i < value->count && refusal == NULL; i++) {
		if (value->type == VALUE_MAP && i % 2 == 0 && value->items[i]->type != VALUE_STRING)
			return must_be(w, "a key in a map", "a string", value->items[i]);
		refusal = json_refusal(w, name, value->items[i], depth + 1);
	}
	return refusal;
}

static const char *
integer_refusal(struct walk *w, const struct op_schema *schema, const struct value *value)
{
	const char *wanted = "an integer of 64 bits";

	if (value->type == VALUE_INT && value->integer >= schema->min && value->integer <= schema->max)
		return NULL;
	if (schema->min > INT64_MIN)
		wanted = arena_printf(w->arena, "an integer from %" PRId64 " to %" PRId64, schema->min, schema->max);
	return must_be(w, schema->name, wanted, value);
}

static const char *
string_refusal(struct walk *w, const struct op_schema *schema, const struct value *value)
{
	if (value->type != VALUE_STRING)
		return must_be(w, schema->name, "a string in double quotes", value);
	if (value->length < (size_t)schema->min)
		return arena_printf(w->arena, "%s is too short", schema->name);
	if (schema->max > 0 && value->length > (size_t)schema->max)
		return arena_printf(w->arena, "%s has more than %" PRId64 " bytes", schema->name, schema->max);
	return json_refusal(w, schema->name, value, 0);
}

static const char *
ordered_refusal(struct walk *w, const char *name, const struct value *value)
{
	const struct value *first = value_get(w->firsts, name);

	if (value->type != VALUE_INT && !is_text(value))
		return must_be(w, name, "an integer of 64 bits, or a string in double quotes", value);
	if (first == NULL)
		value_put_string(w->arena, w->firsts, name, value);
	if (first == NULL || first->type == value->type)
		return NULL;
	return arena_printf(w->arena, "%s and %s are of different types, so the checker cannot compare them",
	    op_value_text(w->arena, first), op_value_text(w->arena, value));
}

static const char *
single_refusal(struct walk *w, const struct op_schema *schema, const struct value *value)
{
	switch (schema->type) {
	case OP_SCHEMA_NIL:
		return value->type == VALUE_NIL ? NULL : must_be(w, "the place of the result", "nil", value);
	case OP_SCHEMA_BOOL:
		return value->type == VALUE_BOOL ? NULL : must_be(w, schema->name, "true or false", value);
	case OP_SCHEMA_INTEGER:
		return integer_refusal(w, schema, value);
	case OP_SCHEMA_STRING:
		return string_refusal(w, schema, value);
	case OP_SCHEMA_JSON:
		return json_refusal(w, schema->name, value, 0);
	case OP_SCHEMA_ORDERED:
		return ordered_refusal(w, schema->name, value);
	default:
		return NULL;
	}
}

/* ---- values with parts ------------------------------------------------------------ */

static const char *refusal_of(struct walk *, const struct op_schema *, const struct value *);

static size_t
count_parts(const struct op_schema *schema)
{
	size_t count = 0;

	while (schema->parts[count].type != 0)
		count++;
	return count;
}

static bool
is_named(const struct op_schema *schema, const struct value *keyword)
{
	return value_is_keyword(keyword, schema->name + 1);
}

static const char *
vector_refusal(struct walk *w, const struct op_schema *schema, const struct value *value)
{
	const bool is_list = schema->type == OP_SCHEMA_LIST;
	const size_t count = count_parts(schema);
	const char *refusal = NULL;

	if (!value_is_sequence(value))
		return arena_printf(w->arena, "%s is not a vector", op_value_text(w->arena, value));
	if (is_list && schema->max > 0 && value->count > (size_t)schema->max)
		return arena_printf(
		    w->arena, "%s has more than %" PRId64 " items", op_value_text(w->arena, value), schema->max);
	if (!is_list && (value->count < count || (value->count > count && !w->only_outline)))
		return arena_printf(
		    w->arena, "%s must have %zu item%s", op_value_text(w->arena, value), count, count == 1 ? "" : "s");
	for (size_t i = 0; i < (is_list ? value->count : count) && refusal == NULL; i++)
		refusal = refusal_of(w, &schema->parts[is_list ? 0 : i], value->items[i]);
	return refusal;
}

static const char *
record_refusal(struct walk *w, const struct op_schema *schema, const struct value *value)
{
	const char *refusal = NULL;

	if (value->type != VALUE_MAP)
		return arena_printf(w->arena, "%s is not a map", op_value_text(w->arena, value));
	for (size_t i = 0; i < value->count && refusal == NULL; i += 2) {
		const struct op_schema *member = schema->parts;

		while (member->type != 0 && !is_named(member, value->items[i]))
			member++;
		refusal = member->type != 0
			      ? refusal_of(w, member, value->items[i + 1])
			      : arena_printf(w->arena, "it has no member %s", op_value_text(w->arena, value->items[i]));
	}
	for (const struct op_schema *member = schema->parts; member->type != 0 && refusal == NULL; member++)
		if (!member->is_optional && value_get(value, member->name + 1) == NULL)
			refusal = arena_printf(w->arena, "%s is missing", member->name);
	return refusal;
}

static const char *
choice_refusal(struct walk *w, const struct op_schema *schema, const struct value *value)
{
	const struct value *first = value_is_sequence(value) && value->count > 0 ? value->items[0] : NULL;
	struct buffer names = {0};

	for (const struct op_schema *tuple = schema->parts; tuple->type != 0; tuple++)
		if (is_named(&tuple->parts[0], first))
			return refusal_of(w, tuple, value);
	for (const struct op_schema *tuple = schema->parts; tuple->type != 0; tuple++)
		buffer_printf(&names, "%s%s", tuple > schema->parts ? " or " : "", tuple->parts[0].name);
	return arena_printf(w->arena, "%s must be a vector that begins with %s", op_value_text(w->arena, value),
	    words_take(w->arena, &names));
}

static const char *
refusal_of(struct walk *w, const struct op_schema *schema, const struct value *value)
{
	const char *refusal = NULL;

	if (schema->type == OP_SCHEMA_TUPLE || schema->type == OP_SCHEMA_LIST)
		refusal = vector_refusal(w, schema, value);
	else if (schema->type == OP_SCHEMA_RECORD)
		refusal = record_refusal(w, schema, value);
	else if (schema->type == OP_SCHEMA_CHOICE)
		refusal = choice_refusal(w, schema, value);
	else if (schema->type == OP_SCHEMA_KEYWORD && !is_named(schema, value))
		refusal = must_be(w, "the first item", schema->name, value);
	else if (!w->only_outline)
		refusal = single_refusal(w, schema, value);
	return refusal != NULL || w->only_outline || schema->broken_rule == NULL ? refusal : schema->broken_rule(value);
}

/* ---- kinds ------------------------------------------------------------------------ */

const struct op_kind *
op_kind_find(const struct op_kind *kinds, const char *f)
{
	for (; kinds != NULL && kinds->f != NULL; kinds++)
		if (strcmp(kinds->f, f) == 0)
			return kinds;
	return NULL;
}

const char *
op_kind_refusal(struct arena *arena, const struct op_kind *kind, const struct value *value, struct value *firsts)
{
	if (kind->value.is_optional && value->type == VALUE_NIL)
		return NULL;
	return refusal_of(&(struct walk){.arena = arena, .firsts = firsts}, &kind->value, value);
}

bool
op_kind_has_outline(const struct op_kind *kind, const struct value *value)
{
	struct arena scratch = {0};
	const bool fits =
	    refusal_of(&(struct walk){.arena = &scratch, .only_outline = true}, &kind->value, value) == NULL;

	arena_free(&scratch);
	return fits;
}
