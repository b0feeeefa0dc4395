/* Strings are checked with tables, nesting is a stack of bits, and every fault is reported in words. */
#include "json_scan.h"

#include <stdint.h>
#include <string.h>

#include "common/json/plain.h"
#include "common/json/utf8.h"
#include "harness/value/value.h"

/* ---- bytes --------------------------------------------------------------- */

/* What a byte means inside a string. All others are plain. */
enum { STRING_PLAIN, STRING_QUOTE, STRING_ESCAPE, STRING_CONTROL, STRING_HIGH };

#define FOUR(x)    x, x, x, x
#define SIXTEEN(x) FOUR(x), FOUR(x), FOUR(x), FOUR(x)
static const unsigned char in_string[256] = {
    SIXTEEN(STRING_CONTROL), SIXTEEN(STRING_CONTROL),                                       /* 0x00 */
    STRING_PLAIN, STRING_PLAIN, STRING_QUOTE, STRING_PLAIN, FOUR(0), FOUR(0), FOUR(0),      /* 0x20 */
    SIXTEEN(0), SIXTEEN(0),                                                                 /* 0x30 */
    FOUR(0), FOUR(0), FOUR(0), STRING_ESCAPE, STRING_PLAIN, STRING_PLAIN, STRING_PLAIN,     /* 0x50 */
    SIXTEEN(0), SIXTEEN(0),                                                                 /* 0x60 */
    SIXTEEN(STRING_HIGH), SIXTEEN(STRING_HIGH), SIXTEEN(STRING_HIGH), SIXTEEN(STRING_HIGH), /* 0x80 */
    SIXTEEN(STRING_HIGH), SIXTEEN(STRING_HIGH), SIXTEEN(STRING_HIGH), SIXTEEN(STRING_HIGH), /* 0xc0 */
};
#undef SIXTEEN
#undef FOUR

bool
scan_fail(struct scan *scan, const char *why)
{
	scan->error = why;
	return false;
}

static bool
is_digit(char c)
{
	return c >= '0' && c <= '9';
}

/* ---- strings ------------------------------------------------------------- */

/* Checks an escape. The scanner is at the backslash. */
static bool
scan_escape(struct scan *scan)
{
	int32_t c;

	if (scan->end - scan->at < 2)
		return scan_fail(scan, "not JSON: a string does not end");
	scan->at += 2;
	if (scan->at[-1] != 'u')
		return (scan->at[-1] != '\0' && strchr("\"\\/bfnrt", scan->at[-1]) != NULL) ||
		       scan_fail(scan, "not JSON: an unknown escape in a string");
	c = unicode_escape(&scan->at, scan->end);
	if (c < 0)
		return scan_fail(scan, "not JSON: \\u without four hexadecimal digits");
	if (is_surrogate(c))
		scan->dirty = true;
	return true;
}

static void
scan_high(struct scan *scan)
{
	const char *start = scan->at;

	if (utf8_next(&scan->at, scan->end) == UTF8_REPLACEMENT &&
	    (scan->at - start != 3 || memcmp(start, "\xef\xbf\xbd", 3) != 0))
		scan->dirty = true;
}

/* The length of a scanned string as Jackson counts it: in UTF-16 units, without the quotes. */
static size_t
count_units(const char *at, const char *end)
{
	size_t units = 0;

	for (; at < end; units++) {
		if (*at == '\\')
			at += at[1] == 'u' ? 6 : 2;
		else if (utf8_next(&at, end) >= 0x10000)
			units++;
	}
	return units;
}

/* The slow part of scan_string(), from `at` on: for strings with more than plain bytes in them, or with too many. */
static __attribute__((noinline)) bool
scan_rest(struct scan *scan, const char *start, const char *at, size_t max)
{
	const char *end = scan->end;

	for (;;) {
		scan->at = at;
		if (at == end)
			return scan_fail(scan, "not JSON: a string does not end");
		switch (in_string[(unsigned char)*at]) {
		case STRING_QUOTE:
			scan->at++;
			return (size_t)(at - start) <= max || count_units(start, at) <= max ||
			       scan_fail(
				   scan, "a key or string over Jackson's limits of 50,000 and 20,000,000 characters");
		case STRING_ESCAPE:
			if (!scan_escape(scan))
				return false;
			break;
		case STRING_CONTROL:
			scan->dirty = true;
			scan->at++;
			break;
		default:
			scan_high(scan);
		}
		at = plain_skip(scan->at, end);
	}
}

/* Checks a string and moves behind its closing quote. The scanner is at the opening one. `max` is in UTF-16 units. */
static inline bool
scan_string(struct scan *scan, size_t max)
{
	const char *start = scan->at + 1, *at = plain_skip(start, scan->end);

	if (at == scan->end || *at != '"' || (size_t)(at - start) > max)
		return scan_rest(scan, start, at, max);
	scan->at = at + 1;
	return true;
}

/* ---- other scalars ------------------------------------------------------- */

/* Moves behind the digits that begin at `start`, and returns how many there are. */
static size_t
scan_digits(struct scan *scan, const char *start)
{
	const char *at = start, *end = scan->end;

	while (at < end && is_digit(*at))
		at++;
	scan->at = at;
	return (size_t)(at - start);
}

/* Jackson limits the number of digits, but does not count a single zero in front. */
static bool
scan_number(struct scan *scan)
{
	static const char bad[] = "not JSON: a malformed number";
	const char *start = scan->at + (*scan->at == '-');
	size_t count = scan_digits(scan, start), more;

	if (count == 0 || (count > 1 && *start == '0'))
		return scan_fail(scan, bad);
	if (*start == '0')
		count = 0;
	if (scan->at < scan->end && *scan->at == '.') {
		count += more = scan_digits(scan, scan->at + 1);
		if (more == 0)
			return scan_fail(scan, bad);
	}
	if (scan->at < scan->end && (*scan->at | 0x20) == 'e') {
		const char *sign = scan->at + 1;

		count += more = scan_digits(scan, sign + (sign < scan->end && (*sign == '+' || *sign == '-')));
		if (more == 0)
			return scan_fail(scan, bad);
	}
	return count <= JSON_NUMBER_MAX || scan_fail(scan, "a number over Jackson's limit of 1000 digits");
}

static bool
scan_word(struct scan *scan, const char *word, size_t length)
{
	if ((size_t)(scan->end - scan->at) < length || memcmp(scan->at, word, length) != 0)
		return scan_fail(scan, "not JSON: an unknown word");
	scan->at += length;
	return true;
}

/* Checks a value that is neither an object nor an array. `c` is its first byte. */
static bool
scan_scalar(struct scan *scan, char c)
{
	switch (c) {
	case '"':
		return scan_string(scan, JSON_STRING_MAX);
	case 't':
		return scan_word(scan, "true", 4);
	case 'f':
		return scan_word(scan, "false", 5);
	case 'n':
		return scan_word(scan, "null", 4);
	case '-':
		return scan_number(scan);
	case '\0':
		return scan_fail(scan, scan->at == scan->end ? "not JSON: it ends too soon" : "not JSON: a NUL byte");
	}
	return is_digit(c) ? scan_number(scan) : scan_fail(scan, "not JSON: a value was expected");
}

/* ---- values -------------------------------------------------------------- */

/* The open arrays and objects, innermost last, with one bit each: 1 for an object. */
struct nesting {
	int depth, base; /* base: the depth of the value being scanned */
	uint64_t objects[JSON_DEPTH_MAX / 64 + 1];
};

static bool
in_object(const struct nesting *nesting)
{
	return nesting->objects[nesting->depth / 64] >> nesting->depth % 64 & 1;
}

/* Checks a key and its colon. */
bool
scan_key(struct scan *scan, struct span *key)
{
	if (scan_next(scan) != '"')
		return scan_fail(scan, "not JSON: a key in quotes was expected");
	key->start = scan->at;
	if (!scan_string(scan, JSON_NAME_MAX))
		return false;
	key->length = (size_t)(scan->at - key->start);
	if (scan_next(scan) != ':')
		return scan_fail(scan, "not JSON: a colon was expected");
	scan->at++;
	return true;
}

/*
 * Enters the object or array that begins here. Afterwards the scanner is at its first value, or the
 * object or array was empty and is closed again: then *complete is true.
 */
static bool
scan_open(struct scan *scan, struct nesting *nesting, bool object, bool *complete)
{
	struct span key;

	if (nesting->depth == JSON_DEPTH_MAX)
		return scan_fail(scan, "nested over Jackson's limit of 1000");
	nesting->depth++;
	if (object)
		nesting->objects[nesting->depth / 64] |= (uint64_t)1 << nesting->depth % 64;
	else
		nesting->objects[nesting->depth / 64] &= ~((uint64_t)1 << nesting->depth % 64);
	scan->at++;
	*complete = scan_next(scan) == (object ? '}' : ']');
	if (*complete) {
		scan->at++;
		nesting->depth--;
		return true;
	}
	return !object || scan_key(scan, &key);
}

/*
 * Continues after a complete value. Closes all arrays and objects that end here. *more tells
 * whether another value follows; otherwise everything is closed.
 */
static bool
scan_close(struct scan *scan, struct nesting *nesting, bool *more)
{
	struct span key;

	*more = false;
	while (nesting->depth > nesting->base) {
		bool object = in_object(nesting);
		char c = scan_next(scan);

		if (c == ',') {
			scan->at++;
			*more = true;
			return !object || scan_key(scan, &key);
		}
		if (c != (object ? '}' : ']'))
			return scan_fail(scan, "not JSON: a comma or the end of an object or array was expected");
		scan->at++;
		nesting->depth--;
	}
	return true;
}

/* Checks any value, without recursion. `depth` is how many arrays and objects it is in. */
bool
scan_value(struct scan *scan, int depth)
{
	struct nesting nesting;
	bool more = true;

	nesting.depth = nesting.base = depth;
	while (more) {
		char c = scan_next(scan);
		bool complete = true;

		if (c == '{' || c == '[') {
			if (!scan_open(scan, &nesting, c == '{', &complete))
				return false;
		} else if (!scan_scalar(scan, c))
			return false;
		if (complete && !scan_close(scan, &nesting, &more))
			return false;
	}
	return true;
}

/* ---- using scanned text -------------------------------------------------- */

/* Decodes a string. A NUL would end it early, so it becomes U+FFFD, which occurs in no id. */
void
span_decode(struct buffer *to, struct span text)
{
	static const char escaped[] = "bfnrt", meant[] = "\b\f\n\r\t";
	const char *at = text.start + 1, *end = text.start + text.length - 1;

	to->length = 0;
	while (at < end) {
		const char *plain = memchr(at, '\\', (size_t)(end - at)), *letter;
		int32_t c;

		buffer_append(to, at, (size_t)((plain != NULL ? plain : end) - at));
		if (plain == NULL)
			break;
		at = plain + 2;
		if (at[-1] == 'u') {
			c = unicode_escape(&at, end);
			to->length += utf8_put(buffer_reserve(to, 4), c != 0 ? c : UTF8_REPLACEMENT);
		} else {
			letter = strchr(escaped, at[-1]);
			buffer_append_char(to, letter != NULL ? meant[letter - escaped] : at[-1]);
		}
	}
	buffer_string(to);
}

bool
span_is_integer(struct span number)
{
	if (*number.start != '-' && !is_digit(*number.start))
		return false;
	for (size_t i = 0; i < number.length; i++)
		if (number.start[i] == '.' || (number.start[i] | 0x20) == 'e')
			return false;
	return true;
}

/* ---- for printing -------------------------------------------------------- */

/* Copies one byte, escape or UTF-8 sequence from inside a string. */
static void
clean_next(struct buffer *to, const char **at, const char *end)
{
	const char *start = *at;
	int32_t c;

	switch (in_string[(unsigned char)*start]) {
	case STRING_CONTROL:
		buffer_printf(to, "\\u%04x", (unsigned char)*start);
		++*at;
		return;
	case STRING_HIGH:
		c = utf8_next(at, end);
		to->length += utf8_put(buffer_reserve(to, 4), c);
		return;
	case STRING_ESCAPE:
		*at += 2;
		if (start[1] == 'u' && is_surrogate(unicode_escape(at, end))) {
			buffer_append_char(to, '?');
			return;
		}
		break;
	default:
		++*at;
	}
	buffer_append(to, start, (size_t)(*at - start));
}

/* Copies a scanned object, corrected so that it can be printed again. */
void
scan_clean(struct buffer *to, const char *at, const char *end)
{
	bool string = false;

	to->length = 0;
	while (at < end) {
		if (*at == '"')
			string = !string;
		if (string && *at != '"')
			clean_next(to, &at, end);
		else
			buffer_append_char(to, *at++);
	}
}
