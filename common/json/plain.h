/*
 * Quick readers for what most JSON consists of: ASCII strings without escapes, and integers of 64 bits. Each takes the
 * place where the token begins and the end of the text, and returns the place behind the token. It returns NULL for
 * anything else, valid or not. The caller then reads the same place with its complete parser.
 */
#ifndef PLAIN_H
#define PLAIN_H

#include <stddef.h>
#include <stdint.h>
#include <string.h>

constexpr int PLAIN_DIGITS_MAX = 19; /* an integer with so many always fits into a uint64_t */
#define PLAIN_EACH(byte) (~(uint64_t)0 / 0xff * (byte))

/* Returns the first quote, backslash, control character or byte beyond ASCII from `at` on, or `end`. */
static inline const char *
plain_skip(const char *at, const char *end)
{
#if __BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__
	/* Eight bytes at once. Bytes behind a marked one may be marked by mistake, so only the first mark counts. */
	for (uint64_t bytes, marks; end - at >= (ptrdiff_t)sizeof(bytes); at += sizeof(bytes)) {
		memcpy(&bytes, at, sizeof(bytes));
		marks = bytes | ((bytes ^ PLAIN_EACH('"')) - PLAIN_EACH(1)) |
			((bytes ^ PLAIN_EACH('\\')) - PLAIN_EACH(1)) | (bytes - PLAIN_EACH(0x20));
		if ((marks &= PLAIN_EACH(0x80)) != 0)
			return at + (unsigned)__builtin_ctzll(marks) / 8;
	}
#endif
	while (at < end && (signed char)*at >= 0x20 && *at != '"' && *at != '\\')
		at++;
	return at;
}

/* Reads a string with its quotes. */
static inline const char *
plain_string(const char *at, const char *end)
{
	if (at == end || *at != '"')
		return NULL;
	at = plain_skip(at + 1, end);
	return at < end && *at == '"' ? at + 1 : NULL;
}

/* Reads an integer that a comma or a closing bracket follows. */
static inline const char *
plain_integer(const char *at, const char *end, int64_t *value)
{
	const bool negative = at < end && *at == '-';
	const char *first = at + negative;
	uint64_t sum = 0;

	for (at = first; at < end && *at >= '0' && *at <= '9'; at++)
		sum = sum * 10 + (uint64_t)(*at - '0');
	if (at == first || at == end || at - first > PLAIN_DIGITS_MAX || sum > INT64_MAX ||
	    (*first == '0' && at > first + 1) || (*at != ',' && *at != '}' && *at != ']'))
		return NULL;
	*value = negative ? -(int64_t)sum : (int64_t)sum;
	return at;
}

/* Reads exactly this text. `at` may be NULL. */
static inline const char *
plain_word(const char *at, const char *end, const char *word)
{
	const size_t length = strlen(word);

	return at != NULL && (size_t)(end - at) >= length && memcmp(at, word, length) == 0 ? at + length : NULL;
}

#endif
