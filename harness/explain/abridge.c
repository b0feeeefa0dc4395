/* Writes a value with ever fewer items at the ends of each collection, until it fits. */
#include "abridge.h"

#include <sys/param.h>

#include <ctype.h>
#include <stdlib.h>

#include "harness/value/excerpt.h"
#include "memory.h"

#define ITEM_BYTES    8  /* of a string count as one item */
#define RECORD_FIELDS 10 /* a record keeps all its items, and only shortens them */
#define COPIES_KEPT   2  /* items of one collection that are kept for the same value of the finding */
#define DIFFERENCES   4  /* between the expected and the actual value, and between the two of a cas, each way */
#define KEPT_VALUES   (DIFFERENCES + FINDING_SUBJECTS)
#define NAME_BYTES    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-"

struct abridging {
	struct buffer text;
	const struct value *kept[KEPT_VALUES]; /* any may be NULL */
	size_t ends;                           /* items that stay at each end */
};

static void write_value(struct abridging *, const struct value *, int depth);

/* Returns the first item at which the actual sequence differs from the expected one, or else all of the actual value.
 */
static const struct value *
first_difference(const struct value *actual, const struct value *expected)
{
	for (size_t i = 0; value_is_sequence(actual) && value_is_sequence(expected) && i < actual->count; i++)
		if (i == expected->count || !value_equal(value_at(actual, i), value_at(expected, i)))
			return value_at(actual, i);
	return actual;
}

static bool
is_kept(const struct abridging *a, const struct value *item, int copies[KEPT_VALUES])
{
	bool kept = false;

	for (int i = 0; i < KEPT_VALUES; i++)
		if (a->kept[i] != NULL && (copies[i] < COPIES_KEPT || item == a->kept[i]) &&
		    evidence_contains(item, a->kept[i])) {
			copies[i]++;
			kept = true;
		}
	return kept;
}

/* A key such as "7" keeps its quotes, since it is no number. */
static void
write_key(struct abridging *a, const struct value *key, int depth)
{
	if (key->type == VALUE_STRING && isalpha((unsigned char)key->text[0]) &&
	    key->length <= RECORD_FIELDS * ITEM_BYTES && strspn(key->text, NAME_BYTES) == key->length)
		buffer_append_string(&a->text, key->text);
	else
		write_value(a, key, depth);
	buffer_append_string(&a->text, ": ");
}

/* A short map, or a short list of numbers or names, has a meaning for each place. */
static bool
is_record(const struct value *all, size_t count)
{
	for (size_t i = 0; all->type != VALUE_MAP && i < MIN(count, RECORD_FIELDS); i++)
		if (value_at(all, i)->type != VALUE_INT &&
		    (value_at(all, i)->type != VALUE_STRING || value_at(all, i)->length > ITEM_BYTES))
			return false;
	return count <= RECORD_FIELDS;
}

/* A list also keeps the item before one that is kept, so that a gap or a wrong order shows. */
static void
write_items(struct abridging *a, const struct value *all, int depth)
{
	const bool is_map = all->type == VALUE_MAP;
	const size_t step = is_map ? 2 : 1, count = all->count / step;
	const bool is_whole = count <= 2 * a->ends + 1 || (is_map && depth == 0) || is_record(all, count);
	bool *is_shown = memory_zero(count + 1);
	int copies[KEPT_VALUES] = {0};

	for (size_t i = 0; i < all->count; i++) {
		const bool kept = is_whole || is_kept(a, value_at(all, i), copies);

		is_shown[i / step] |= kept || i / step < a->ends || i / step >= count - a->ends;
		if (kept && !is_map && i > 0 && a->ends > 0)
			is_shown[i - 1] = true;
	}
	buffer_append_char(&a->text, is_map ? '{' : '[');
	for (size_t i = 0; i < count; i++) {
		if (i > 0 && !is_shown[i] && !is_shown[i - 1])
			continue;
		if (i > 0)
			buffer_append_string(&a->text, is_map ? ", " : ",");
		if (is_shown[i] && is_map)
			write_key(a, value_at(all, 2 * i), depth + 1);
		if (is_shown[i])
			write_value(a, value_at(all, step * i + step - 1), depth + 1);
		else
			buffer_append_string(&a->text, "...");
	}
	buffer_append_char(&a->text, is_map ? '}' : ']');
	free(is_shown);
}

static void
write_value(struct abridging *a, const struct value *value, int depth)
{
	if (value->type == VALUE_MAP || value->type == VALUE_SET || value_is_sequence(value))
		write_items(a, value, depth);
	else if (is_kept(a, value, (int[KEPT_VALUES]){0}))
		excerpt_json(&a->text, value, TRACE_EXCERPT_MAX);
	else
		excerpt_json(&a->text, value, (2 * a->ends + 2) * ITEM_BYTES);
}

const char *
abridge_value(const struct finding *finding, const struct value *value, size_t max)
{
	const struct value *from = value_get(value, "from"), *to = value_get(value, "to");
	struct abridging a = {.kept = {first_difference(finding->actual, finding->expected),
				  first_difference(finding->expected, finding->actual), first_difference(from, to),
				  first_difference(to, from)},
	    .ends = max};

	for (size_t i = 0; i < finding->subject_count; i++)
		a.kept[DIFFERENCES + i] = finding->subjects[i];
	/* Collections lose both ends only if the text is still far too long. */
	do {
		a.ends = a.ends * 2 / 3;
		a.text.length = 0;
		write_value(&a, value, 0);
	} while (a.ends > 0 && a.text.length > (a.ends > 1 ? max : 2 * max));
	return words_take(finding->arena, &a.text);
}

const char *
abridge_message(const struct finding *finding, const struct trace_message *m, size_t max)
{
	struct value *fields = value_collection(finding->arena, VALUE_MAP);
	struct buffer text = {0};

	if (m->is_segment) {
		trace_describe_segment(&text, m, m->body, max / 2);
		return words_take(finding->arena, &text);
	}
	if (*m->type == '\0' || strpbrk(m->type, " \t\n") != NULL)
		return abridge_value(finding, m->body, max);
	for (size_t i = 0; i < trace_field_count(m); i++)
		if (!trace_is_envelope(trace_field_name(m, i)->text))
			value_put(finding->arena, fields, trace_field_name(m, i), trace_field(m, i));
	excerpt_text(&text, m->type, strlen(m->type), max);
	if (fields->count > 0)
		buffer_printf(&text, " %s", abridge_value(finding, fields, max));
	return words_take(finding->arena, &text);
}
