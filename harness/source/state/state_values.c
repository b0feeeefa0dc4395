/* Values are compared as words, since each language writes them in its own way. */
#include "state_values.h"

#include <ctype.h>
#include <inttypes.h>

#include "harness/explain/transcript.h"

#define KEY_FIELD "key"
#define ITEMS_MAX 8 /* a longer collection is no single value */

enum { HAS_KEY = 1, HAS_VALUE = 2 };

static void
add_words(struct arena *arena, struct state_words *words, const struct value *value)
{
	if (value == NULL || words->count == STATE_VALUES_MAX)
		return;
	if (value->type == VALUE_INT)
		words->items[words->count++] = arena_printf(arena, "%" PRId64, value->integer);
	else if (*evidence_name(value) != '\0')
		words->items[words->count++] = evidence_name(value);
	for (size_t i = 0; i < evidence_length(value) && evidence_length(value) <= ITEMS_MAX; i++)
		add_words(arena, words, evidence_item(value, i));
}

static void
add_fields(struct arena *arena, struct state_values *v, const struct trace_message *m)
{
	for (size_t i = 0; m != NULL && i < trace_field_count(m); i++)
		if (!trace_is_envelope(trace_field_name(m, i)->text))
			add_words(arena, &v->fields, trace_field_name(m, i));
}

struct state_values
state_values_of(const struct finding *f)
{
	const struct value *key = NULL;
	struct state_values v = {0};

	for (size_t i = 0; i < f->op_count; i++) {
		const size_t row = finding_row(f, f->transcript, f->ops[i]);
		const struct trace_message *m = row != 0 ? f->transcript->rows[row].message : NULL;

		add_fields(f->arena, &v, m);
		add_fields(f->arena, &v, m != NULL ? transcript_entry(f->transcript, m)->reply : NULL);
		if (m != NULL && key == NULL)
			add_words(f->arena, &v.keys, key = value_get(m->body, KEY_FIELD));
	}
	for (size_t i = 0; i < f->subject_count; i++)
		if (key == NULL || !value_equal(f->subjects[i], key))
			add_words(f->arena, &v.values, f->subjects[i]);
	add_words(f->arena, &v.values, f->followed.value);
	add_words(f->arena, &v.values, f->expected);
	add_words(f->arena, &v.values, f->actual);
	add_words(f->arena, &v.due, f->followed.value != NULL ? f->followed.value : f->expected);
	if (v.due.count == 0)
		v.due = v.values;
	return v;
}

static bool
is_in_word(char c)
{
	return isalnum((unsigned char)c) || c == '_' || c == '-';
}

/* The text may be NULL. */
static bool
has_word(const char *text, const struct state_words *words)
{
	for (size_t i = 0; text != NULL && i < words->count; i++)
		for (const char *at = text; (at = strstr(at, words->items[i])) != NULL; at++)
			if ((at == text || !is_in_word(at[-1])) && !is_in_word(at[strlen(words->items[i])]))
				return true;
	return false;
}

bool
state_values_in_text(const struct state_values *v, const char *text)
{
	return has_word(text, &v->values) || has_word(text, &v->keys);
}

static unsigned
find(const struct state_values *v, const char *key, const struct datum *d)
{
	static const struct state_words key_field = {{KEY_FIELD}, 1};
	const bool is_key_field = v->keys.count > 0 && has_word(key, &key_field);
	unsigned found = has_word(key, &v->keys) ? HAS_KEY : 0;

	if (d == NULL || d->is_unset || d->is_reference)
		return 0;
	if (v->keys.count == 0 && has_word(key, &v->values))
		return HAS_VALUE;
	if (!is_key_field && (key == NULL || found != 0 || has_word(key, &v->fields)) && has_word(d->text, &v->values))
		found |= HAS_VALUE;
	if ((key == NULL || is_key_field) && has_word(d->text, &v->keys))
		found |= HAS_KEY;
	for (size_t i = 0; d->text == NULL && i < d->count && found != (HAS_KEY | HAS_VALUE); i++)
		found |= find(v, d->items[i].key, d->items[i].value);
	return found;
}

bool
state_values_touch(const struct state_values *v, const char *key, const struct datum *d)
{
	return v->values.count > 0 && find(v, key, d) != 0;
}

bool
state_values_hold(const struct state_values *v, const char *key, const struct datum *d)
{
	return v->values.count > 0 && find(v, key, d) == (v->keys.count > 0 ? HAS_KEY | HAS_VALUE : HAS_VALUE);
}
