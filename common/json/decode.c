/*
 * A recursive-descent parser that works in place: it copies each string only
 * once, into jansson's value. It leaves reals to jansson, which reads them as the
 * same double in every locale.
 */
#include <stdckdint.h>
#include <string.h>

#include "decode_internal.h"

static bool
is_digit(const struct decode *d)
{
	return d->at < d->end && *d->at >= '0' && *d->at <= '9';
}

/* What a legal value becomes that jansson cannot hold. */
static json_t *
replacement(const struct decode *d)
{
	return d->partly ? json_true() : NULL;
}

static json_t *
string(struct decode *d)
{
	struct quoted quoted;

	if (!decode_quoted(d, &quoted))
		return NULL;
	if (!quoted.escaped)
		return json_stringn_nocheck(quoted.start, quoted.length);
	decode_unquote(&d->text, &quoted);
	return json_stringn_nocheck(d->text.bytes, d->text.length);
}

/* jansson overlooks one NUL behind a number or word, and so does this decoder. */
static void
skip_nul(struct decode *d)
{
	if (d->at < d->end && *d->at == '\0')
		d->at++;
}

/* ---- numbers ---------------------------------------------------------------- */

/* Reads one digit or more. */
static bool
digits(struct decode *d)
{
	const char *start = d->at;

	while (is_digit(d))
		d->at++;
	return d->at > start;
}

/* Reads a real number that begins at `start`, from its fraction or exponent on. */
static json_t *
real(struct decode *d, const char *start)
{
	const char *end;
	json_t *real;

	if (*d->at == '.') {
		d->at++;
		if (!digits(d))
			return NULL;
	}
	if (d->at < d->end && (*d->at == 'e' || *d->at == 'E')) {
		d->at++;
		if (d->at < d->end && (*d->at == '+' || *d->at == '-'))
			d->at++;
		if (!digits(d))
			return NULL;
	}
	end = d->at;
	skip_nul(d);
	real = json_loadb(start, (size_t)(end - start), JSON_DECODE_ANY, NULL);
	return real != NULL ? real : replacement(d);
}

/* Returns false if the value does not fit. Counts downwards, because there is one more negative number. */
static bool
value_of_digits(const char *at, const char *end, bool negative, json_int_t *value)
{
	for (*value = 0; at < end; at++)
		if (ckd_mul(value, *value, 10) || ckd_sub(value, *value, *at - '0'))
			return false;
	return negative || !ckd_sub(value, 0, *value);
}

static json_t *
number(struct decode *d)
{
	const char *start = d->at, *first, *end;
	json_int_t value;

	if (*d->at == '-')
		d->at++;
	first = d->at;
	if (!digits(d) || (*first == '0' && d->at > first + 1))
		return NULL;
	if (d->at < d->end && (*d->at == '.' || *d->at == 'e' || *d->at == 'E'))
		return real(d, start);
	end = d->at;
	skip_nul(d);
	return value_of_digits(first, end, first > start, &value) ? json_integer(value) : replacement(d);
}

/* ---- values ----------------------------------------------------------------- */

static json_t *
word(struct decode *d, const char *word, size_t length, json_t *value)
{
	if ((size_t)(d->end - d->at) < length || memcmp(d->at, word, length) != 0)
		return NULL;
	d->at += length;
	skip_nul(d);
	return value;
}

static json_t *
array(struct decode *d)
{
	json_t *array = json_array(), *element;

	decode_enter(d);
	if (decode_take(d, ']'))
		return array;
	do {
		element = decode_value(d);
		json_array_append_new(array, element);
	} while (element != NULL && decode_take(d, ','));
	if (element != NULL && decode_take(d, ']'))
		return array;
	json_decref(array);
	return NULL;
}

bool
decode_unquote_key(struct decode *d, const struct quoted *key)
{
	decode_unquote(&d->text, key);
	return !key->escaped || strlen(d->text.bytes) == d->text.length;
}

json_t *
decode_put_member(struct decode *d, const struct quoted *key, json_t *object)
{
	json_t *put = decode_value(d);

	if (put == NULL)
		return NULL;
	if (!decode_unquote_key(d, key)) {
		json_decref(put);
		return replacement(d);
	}
	json_object_set_new_nocheck(object, d->text.bytes, put);
	return put;
}

static bool
member_of_object(struct decode *d, const struct quoted *key, void *object)
{
	return decode_put_member(d, key, object) != NULL;
}

static json_t *
object(struct decode *d)
{
	json_t *object = json_object();

	if (decode_members(d, member_of_object, object))
		return object;
	json_decref(object);
	return NULL;
}

/* Skips an object or array without recursion, whatever its depth. Checks only its strings and brackets. */
static bool
skip_nested(struct decode *d)
{
	struct quoted quoted;
	size_t open = 0;

	do {
		switch (decode_next(d)) {
		case '\0':
			return false;
		case '"':
			if (!decode_quoted(d, &quoted))
				return false;
			continue;
		case '{':
		case '[':
			open++;
			break;
		case '}':
		case ']':
			open--;
			break;
		}
		d->at++;
	} while (open > 0);
	return true;
}

/* Not inline, so that decode_value() saves no registers for it when it reads a plain integer. */
static __attribute__((noinline)) json_t *
value_at_depth(struct decode *d)
{
	char c = decode_next(d);

	if ((c == '{' || c == '[') && d->depth > JSON_PARSER_MAX_DEPTH)
		return skip_nested(d) ? replacement(d) : NULL;
	switch (c) {
	case '"':
		return string(d);
	case '{':
		return object(d);
	case '[':
		return array(d);
	case 't':
		return word(d, "true", 4, json_true());
	case 'f':
		return word(d, "false", 5, json_false());
	case 'n':
		return word(d, "null", 4, json_null());
	default:
		return is_digit(d) || (d->at < d->end && *d->at == '-') ? number(d) : NULL;
	}
}

json_t *
decode_value(struct decode *d)
{
	const char *behind;
	int64_t integer;
	json_t *json;

	if (d->depth == JSON_PARSER_MAX_DEPTH && !d->partly)
		return NULL;
	if ((behind = plain_integer(d->at, d->end, &integer)) != NULL) {
		d->at = behind;
		return json_integer(integer);
	}
	d->depth++;
	json = value_at_depth(d);
	d->depth--;
	return json;
}

bool
decode_is_done(struct decode *d)
{
	return decode_next(d) == '\0' && d->at == d->end;
}

json_t *
decode_json(const char *text, size_t length)
{
	struct decode d = {.at = text, .end = text + length};
	json_t *json = decode_value(&d);

	if (json != NULL && !decode_is_done(&d)) {
		json_decref(json);
		json = NULL;
	}
	buffer_free(&d.text);
	return json;
}
