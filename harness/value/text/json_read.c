/*
 * Reads JSON by recursive descent. Each function takes the place where its part begins, and returns the place behind
 * it, or NULL. With an arena it also makes the data that Cheshire gives to Clojure, and leaves that in `value`.
 */
#include "json_read.h"

#include <stdlib.h>
#include <string.h>

#include "common/json/plain.h"
#include "harness/value/value_table.h"
#include "text_read.h"
#include "utf8.h"

static const struct string_rules string_rules = {.escapes = "\"\"\\\\//b\bf\fn\nr\rt\t"};

static const char *read_any(struct json_reader *, const char *at);

static const char *
fail(struct json_reader *r, const char *at, const char *error)
{
	r->error = error;
	r->fault = at;
	return NULL;
}

static const char *
exceed(struct json_reader *r, const char *at, const char *error)
{
	r->is_over_limit = true;
	return fail(r, at, error);
}

static inline bool
is_at(const struct json_reader *r, const char *at, char c)
{
	return at < r->end && *at == c;
}

static inline const char *
skip_space(struct json_reader *r, const char *at)
{
	for (; at < r->end && *at <= ' ' && (*at == ' ' || *at == '\t' || *at == '\n' || *at == '\r'); at++)
		r->is_unusual = true;
	return at;
}

/* Returns whether a character comes next, and moves *at over any white space before it. */
static inline bool
comes(struct json_reader *r, const char **at, char c)
{
	return is_at(r, *at, c) || is_at(r, *at = skip_space(r, *at), c);
}

/* ---- strings ------------------------------------------------------------------ */

/* Checks one escape or character that is not plain, and adds its length in UTF-16. */
static const char *
skip_character(struct json_reader *r, const char *at, size_t *units)
{
	int32_t c = 0;

	if (*at != '\\') {
		c = utf8_next_strictly(&at, r->end);
		r->is_dirty |= c < ' '; /* or -1 */
	} else if (++at == r->end) {
		return at;
	} else if (*at++ == 'u') {
		if ((c = unicode_escape(&at, r->end)) < 0)
			return fail(r, at, "a \\u escape without four hexadecimal digits");
		r->is_dirty |= is_surrogate(c);
	} else if (at[-1] == '\0' || strchr("\"\\/bfnrt", at[-1]) == NULL) {
		return fail(r, at - 1, "invalid escape in a string");
	}
	*units += c > 0xffff ? 2 : 1;
	return at;
}

/* Checks a string that is long, or not plain. `max` is in units of UTF-16. */
static const char *
skip_string(struct json_reader *r, const char *quote, size_t max)
{
	size_t units = 0;

	r->is_unusual = true;
	for (const char *at = quote + 1; at != NULL; at = skip_character(r, at, &units)) {
		const char *plain = at;

		at = plain_skip(plain, r->end);
		if ((units += (size_t)(at - plain)) > max)
			return exceed(r, at, max == JSON_NAME_MAX ? "key too long" : "string too long");
		if (at == r->end)
			return fail(r, at, "unfinished string");
		if (*at == '"')
			return at + 1;
	}
	return NULL;
}

static __attribute__((noinline)) const char *
read_any_string(struct json_reader *r, const char *quote, size_t max)
{
	const char *at = skip_string(r, quote, max);

	if (at != NULL && r->arena != NULL)
		r->value = string_read(r->arena, &string_rules, &quote, at, &r->error);
	return at;
}

static inline __attribute__((always_inline)) const char *
read_string(struct json_reader *r, const char *quote, size_t max)
{
	const char *at = plain_skip(quote + 1, r->end);

	if (!is_at(r, at, '"') || (size_t)(at - quote) > max)
		return read_any_string(r, quote, max);
	if (r->arena != NULL)
		r->value = text_copy(r->arena, VALUE_STRING, quote + 1, (size_t)(at - quote - 1));
	return at + 1;
}

/* ---- numbers and words ---------------------------------------------------------- */

static const char *
skip_digits(const struct json_reader *r, const char *at, size_t *count)
{
	for (; at < r->end && *at >= '0' && *at <= '9'; at++)
		++*count;
	return at;
}

static struct value *
real(struct arena *arena, const char *start, size_t length)
{
	char text[JSON_NUMBER_MAX + 8]; /* digits, a zero in front, two signs, a point and an e */

	memcpy(text, start, length);
	text[length] = '\0';
	return value_real(arena, strtod(text, NULL));
}

/* Jackson limits the number of digits, but does not count a single zero in front. */
static __attribute__((noinline)) const char *
read_number(struct json_reader *r, const char *start)
{
	size_t digits = 0;
	const char *first = start + (*start == '-'), *whole = skip_digits(r, first, &digits), *at = whole;

	r->is_unusual = true;
	if (digits == 0)
		return fail(r, at, "invalid number");
	if (*first == '0' && --digits > 0)
		return fail(r, at, "number with a leading zero");
	if (is_at(r, at, '.') && (at = skip_digits(r, at + 1, &digits)) == whole + 1)
		return fail(r, at, "number without a digit behind the point");
	if (is_at(r, at, 'e') || is_at(r, at, 'E')) {
		first = at + 1 + (is_at(r, at + 1, '+') || is_at(r, at + 1, '-'));
		if ((at = skip_digits(r, first, &digits)) == first)
			return fail(r, at, "number without a digit in the exponent");
	}
	if (digits > JSON_NUMBER_MAX)
		return exceed(r, at, "number too long");
	if (r->arena != NULL)
		r->value = (at == whole ? value_integer_text : real)(r->arena, start, (size_t)(at - start));
	return at;
}

/* Returns NULL without an error unless an integer of plain.h comes next. */
static inline const char *
read_plain_integer(struct json_reader *r, const char *at)
{
	int64_t integer;
	const char *behind = plain_integer(at, r->end, &integer);

	if (behind != NULL && r->arena != NULL) {
		r->value = value_shared_int(r->arena, integer);
		if (integer == 0 && *at == '-')
			r->is_unusual = true;
	}
	return behind;
}

static bool
continues_word(char c)
{
	return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' || c == '$' ||
	       (unsigned char)c >= 0x80;
}

static inline const char *
read_word(struct json_reader *r, const char *start, const char *word, const struct value *value)
{
	const char *at = plain_word(start, r->end, word);

	r->value = value;
	return at == NULL || (at < r->end && continues_word(*at)) ? fail(r, start, "unknown word") : at;
}

/* ---- arrays and objects --------------------------------------------------------- */

/* The same as read_any(), but with no call for what most items are. */
static inline __attribute__((always_inline)) const char *
read_item(struct json_reader *r, const char *at)
{
	const char *behind;

	if (is_at(r, at, '"'))
		return read_string(r, at, JSON_STRING_MAX);
	return (behind = read_plain_integer(r, at)) != NULL ? behind : read_any(r, at);
}

static struct json_span
span_of(const char *start, const char *end)
{
	return (struct json_span){start, (size_t)(end - start)};
}

/* The object is NULL if no values are made. */
static inline const char *
read_member(struct json_reader *r, const char *key, struct value *object)
{
	const char *key_end, *value, *at;
	const struct value *name;

	if (!comes(r, &key, '"'))
		return fail(r, key, "expected a key");
	if ((at = key_end = read_string(r, key, JSON_NAME_MAX)) == NULL)
		return NULL;
	name = r->value;
	if (!comes(r, &at, ':'))
		return fail(r, at, "expected a colon");
	if ((at = read_item(r, value = at + 1)) == NULL)
		return NULL;
	if (object != NULL)
		value_put(r->arena, object, name, r->value);
	else if (r->member != NULL && r->depth == 1)
		r->member(r->arg, span_of(key, key_end), span_of(skip_space(r, value), at));
	return at;
}

static const char *
read_object(struct json_reader *r, const char *at)
{
	struct value *object = r->arena != NULL ? value_collection(r->arena, VALUE_MAP) : NULL;

	for (bool more = !is_at(r, at, '}'); more; at += more) {
		if ((at = read_member(r, at, object)) == NULL)
			return NULL;
		more = comes(r, &at, ',');
	}
	if (object != NULL && value_dedupe(object))
		r->is_unusual = true;
	r->value = object;
	return is_at(r, at, '}') ? at + 1 : fail(r, at, "expected a comma or }");
}

static const char *
read_array(struct json_reader *r, const char *at)
{
	struct value *array = r->arena != NULL ? value_collection(r->arena, VALUE_VECTOR) : NULL;

	for (bool more = !is_at(r, at, ']'); more; at += more) {
		if ((at = read_item(r, at)) == NULL)
			return NULL;
		if (array != NULL && array->count < array->capacity)
			array->items[array->count++] = r->value;
		else if (array != NULL)
			value_push(r->arena, array, r->value);
		more = comes(r, &at, ',');
	}
	r->value = array;
	return is_at(r, at, ']') ? at + 1 : fail(r, at, "expected a comma or ]");
}

static const char *
read_nested(struct json_reader *r, const char *bracket)
{
	const char *at = skip_space(r, bracket + 1);

	if (r->depth == JSON_DEPTH_MAX)
		return exceed(r, bracket, "nested too deeply");
	r->depth++;
	at = *bracket == '{' ? read_object(r, at) : read_array(r, at);
	r->depth--;
	return at;
}

static const char *
read_any(struct json_reader *r, const char *at)
{
	const char *behind;

	if ((at = skip_space(r, at)) == r->end)
		return fail(r, at, "unexpected end");
	switch (*at) {
	case '{':
	case '[':
		return read_nested(r, at);
	case '"':
		return read_string(r, at, JSON_STRING_MAX);
	case 't':
		return read_word(r, at, "true", &value_true);
	case 'f':
		return read_word(r, at, "false", &value_false);
	case 'n':
		return read_word(r, at, "null", &value_nil);
	default:
		if (*at != '-' && (*at < '0' || *at > '9'))
			return fail(r, at, "unexpected character");
		return (behind = read_plain_integer(r, at)) != NULL ? behind : read_number(r, at);
	}
}

/* ---- the ways to read ----------------------------------------------------------- */

const struct value *
json_make(struct json_reader *r, struct arena *arena, const char **cursor)
{
	const char *behind;

	r->arena = arena;
	behind = read_any(r, *cursor);
	*cursor = behind != NULL ? behind : r->fault;
	return behind != NULL ? r->value : NULL;
}

const struct value *
json_read(struct arena *arena, const char **cursor, const char *end, const char **error)
{
	struct json_reader r = {.end = end};
	const struct value *value = json_make(&r, arena, cursor);

	*error = r.error;
	return value;
}

const char *
json_skip(struct json_reader *r, const char *at)
{
	return read_any(r, at);
}

/* A token that is cut off takes the rest of the text. */
struct json_span
json_token(const char **cursor, const char *end)
{
	struct json_reader r = {.end = end};
	const char *start = skip_space(&r, *cursor);
	const char *behind =
	    json_is_punctuation((struct json_span){start, start < end}) ? start + 1 : read_item(&r, start);

	*cursor = behind != NULL ? behind : end;
	return span_of(start, *cursor);
}
