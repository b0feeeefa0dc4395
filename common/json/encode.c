/*
 * A node writes mostly small bodies. json_dump_callback(3) makes a call for every
 * comma, which is slow for them. So this file writes the text itself.
 */
#include "encode.h"

#include <assert.h>
#include <string.h>

#include "real.h"

/* A value that is nested deeper must contain itself: jansson's parser stops at 2048. */
constexpr int DEPTH_MAX = 10000;

constexpr int INTEGER_MAX = 20; /* bytes of -9223372036854775808 */

/* The items of an array that has grown over time lie all over the heap. They are fetched so many places ahead. */
constexpr int AHEAD = 16;

/* ---- strings ------------------------------------------------------------- */

/* What follows the backslash in an escape. Other control characters become \u00XX. */
static const char letters[256] = {
    ['"'] = '"', ['\\'] = '\\', ['\b'] = 'b', ['\f'] = 'f', ['\n'] = 'n', ['\r'] = 'r', ['\t'] = 't'};

static bool
needs_escape(unsigned char c)
{
	return letters[c] != '\0' || c < 0x20;
}

/* Appends the escape of a quote, a backslash or a control character. */
static void
append_escape(struct buffer *buffer, unsigned char c)
{
	if (letters[c] == '\0') {
		buffer_printf(buffer, "\\u%04x", c);
		return;
	}
	buffer_append_char(buffer, '\\');
	buffer_append_char(buffer, letters[c]);
}

static __attribute__((noinline)) void
append_escaped(struct buffer *buffer, const char *bytes, size_t length)
{
	size_t done = 0;

	buffer_append_char(buffer, '"');
	for (size_t i = 0; i < length; i++) {
		unsigned char c = (unsigned char)bytes[i];

		if (!needs_escape(c))
			continue;
		buffer_append(buffer, bytes + done, i - done);
		append_escape(buffer, c);
		done = i + 1;
	}
	buffer_append(buffer, bytes + done, length - done);
	buffer_append_char(buffer, '"');
}

/* Copies while it checks, and starts again if a byte needs an escape. */
void
encode_string(struct buffer *buffer, const char *bytes, size_t length)
{
	char *to = buffer_reserve(buffer, length + 2);

	for (size_t i = 0; i < length; i++) {
		if (needs_escape((unsigned char)bytes[i])) {
			append_escaped(buffer, bytes, length);
			return;
		}
		to[i + 1] = bytes[i];
	}
	to[0] = to[length + 1] = '"';
	buffer->length += length + 2;
}

/* ---- numbers -------------------------------------------------------------- */

#define TEN(tens) tens "0" tens "1" tens "2" tens "3" tens "4" tens "5" tens "6" tens "7" tens "8" tens "9"
static const char pairs[] = TEN("0") TEN("1") TEN("2") TEN("3") TEN("4") TEN("5") TEN("6") TEN("7") TEN("8") TEN("9");

/* Counts the digits first, so that it can write them in place, two at a time. */
static __attribute__((noinline)) void
append_any_integer(struct buffer *buffer, int64_t number)
{
	uint64_t rest = number < 0 ? -(uint64_t)number : (uint64_t)number;
	char *to = buffer_reserve(buffer, INTEGER_MAX);
	size_t length = 1 + (number < 0);

	for (uint64_t power = 10; power <= rest; power *= 10)
		length++;
	buffer->length += length;
	to[0] = '-'; /* a digit replaces it, unless the number is negative */
	for (to += length; rest >= 100; rest /= 100)
		memcpy(to -= 2, &pairs[rest % 100 * 2], 2);
	if (rest >= 10)
		memcpy(to - 2, &pairs[rest * 2], 2);
	else
		to[-1] = (char)('0' + rest);
}

/* Most numbers are small. They need no loop. If their length is odd, the first pair begins behind its zero. */
void
encode_integer(struct buffer *buffer, int64_t number)
{
	const size_t small = (uint16_t)number, length = 1u + (small >= 10) + (small >= 100) + (small >= 1000);
	char *to;

	if (number < 0 || number >= 10000 || buffer->capacity - buffer->length < 4) {
		append_any_integer(buffer, number);
		return;
	}
	to = buffer->bytes + buffer->length;
	buffer->length += length;
	if (length > 2) {
		memcpy(to, &pairs[small / 100 * 2 + length % 2], 2);
		memcpy(to + length - 2, &pairs[small % 100 * 2], 2);
	} else {
		memcpy(to, &pairs[small * 2 + length % 2], 2);
	}
}

/* A wide integer is a string: this byte, which UTF-8 never has, and then its text. */
#define WIDE_MARK '\xff'

json_t *
encode_wide_integer(__int128 number)
{
	unsigned __int128 rest = number < 0 ? -(unsigned __int128)number : (unsigned __int128)number;
	char text[2 * INTEGER_MAX + 2], *const end = text + sizeof(text), *at = end;

	if (number >= INT64_MIN && number <= INT64_MAX)
		return json_integer((json_int_t)number);
	for (; rest > 0; rest /= 10)
		*--at = (char)('0' + rest % 10);
	if (number < 0)
		*--at = '-';
	*--at = WIDE_MARK;
	return json_stringn_nocheck(at, (size_t)(end - at));
}

static void
encode_string_or_wide(struct buffer *buffer, const char *bytes, size_t length)
{
	if (bytes[0] == WIDE_MARK && length > 1 && strspn(bytes + 1, "-0123456789") == length - 1)
		buffer_append(buffer, bytes + 1, length - 1);
	else
		encode_string(buffer, bytes, length);
}

static void
encode_real(struct buffer *buffer, const json_t *real)
{
	size_t length = real_text(buffer_reserve(buffer, REAL_TEXT_MAX), json_real_value(real));

	buffer->length += length;
}

/* ---- values --------------------------------------------------------------- */

static void encode(struct buffer *, json_t *, int depth);

static void
members(struct buffer *buffer, json_t *object, const char *skip, bool first, int depth)
{
	const char *key;
	json_t *value;

	json_object_foreach (object, key, value) {
		if (skip != NULL && strcmp(key, skip) == 0)
			continue;
		if (!first)
			buffer_append_char(buffer, ',');
		first = false;
		encode_string(buffer, key, strlen(key));
		buffer_append_char(buffer, ':');
		encode(buffer, value, depth);
	}
}

static void
elements(struct buffer *buffer, const json_t *array, int depth)
{
	size_t count = json_array_size(array);

	for (size_t i = 0; count > AHEAD && i < AHEAD; i++)
		__builtin_prefetch(json_array_get(array, i));
	for (size_t i = 0; i < count; i++) {
		json_t *item = json_array_get(array, i);

		if (i > 0)
			buffer_append_char(buffer, ',');
		if (i + AHEAD < count)
			__builtin_prefetch(json_array_get(array, i + AHEAD));
		if (json_typeof(item) == JSON_INTEGER)
			encode_integer(buffer, json_integer_value(item));
		else
			encode(buffer, item, depth);
	}
}

static void
encode(struct buffer *buffer, json_t *json, int depth)
{
	assert(depth < DEPTH_MAX);
	switch (json_typeof(json)) {
	case JSON_OBJECT:
		buffer_append_char(buffer, '{');
		members(buffer, json, NULL, true, depth + 1);
		buffer_append_char(buffer, '}');
		break;
	case JSON_ARRAY:
		buffer_append_char(buffer, '[');
		elements(buffer, json, depth + 1);
		buffer_append_char(buffer, ']');
		break;
	case JSON_STRING:
		encode_string_or_wide(buffer, json_string_value(json), json_string_length(json));
		break;
	case JSON_INTEGER:
		encode_integer(buffer, json_integer_value(json));
		break;
	case JSON_REAL:
		encode_real(buffer, json);
		break;
	case JSON_TRUE:
		buffer_append(buffer, "true", 4);
		break;
	case JSON_FALSE:
		buffer_append(buffer, "false", 5);
		break;
	case JSON_NULL:
		buffer_append(buffer, "null", 4);
		break;
	}
}

void
encode_value(struct buffer *buffer, json_t *json)
{
	encode(buffer, json, 0);
}

void
encode_members(struct buffer *buffer, json_t *object, const char *skip)
{
	bool first = buffer->length == 0 || buffer->bytes[buffer->length - 1] == '{';

	members(buffer, object, skip, first, 0);
}

/* ---- lengths -------------------------------------------------------------- */

static size_t
string_length(const char *bytes, size_t length)
{
	size_t total = length + 2;

	for (size_t i = 0; i < length; i++) {
		unsigned char c = (unsigned char)bytes[i];

		if (needs_escape(c))
			total += letters[c] != '\0' ? 1 : 5;
	}
	return total;
}

size_t
encode_member_length(const char *key, json_t *value)
{
	return string_length(key, strlen(key)) + encode_length(value) + 2;
}

size_t
encode_length(json_t *json)
{
	char text[REAL_TEXT_MAX];
	size_t length = 1, i;
	json_int_t number;
	const char *key;
	json_t *value;

	switch (json_typeof(json)) {
	case JSON_OBJECT:
		json_object_foreach (json, key, value)
			length += encode_member_length(key, value);
		return length + (length == 1);
	case JSON_ARRAY:
		json_array_foreach (json, i, value)
			length += encode_length(value) + 1;
		return length + (length == 1);
	case JSON_STRING:
		return string_length(json_string_value(json), json_string_length(json));
	case JSON_INTEGER:
		number = json_integer_value(json);
		for (length += number < 0; (number /= 10) != 0;)
			length++;
		return length;
	case JSON_REAL:
		return real_text(text, json_real_value(json));
	default:
		return json_is_false(json) ? 5 : 4;
	}
}
