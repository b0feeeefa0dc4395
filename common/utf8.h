/* Reads UTF-8 as Java does: it refuses nothing, and replaces malformed bytes by U+FFFD. */
#ifndef UTF8_H
#define UTF8_H

#include <stdbool.h>

#include "common/json/unicode.h"

#define UTF8_REPLACEMENT 0xfffd

/*
 * Returns the code point at *cursor, which must be before `end`, and advances the cursor past it. If it is malformed,
 * skips as many bytes as Java replaces with one U+FFFD.
 */
int32_t utf8_next(const char **cursor, const char *end);
/* The same, but returns -1 in place of that U+FFFD. */
int32_t utf8_next_strictly(const char **cursor, const char *end);

/* Returns whether a byte is a continuation byte, rather than the start of a character. */
static inline bool
utf8_continues(char byte)
{
	return ((unsigned char)byte & 0xc0) == 0x80;
}

/* Returns the start of the character that contains the byte at this offset. Text may safely be cut there. */
static inline size_t
utf8_start(const char *text, size_t offset)
{
	while (offset > 0 && utf8_continues(text[offset]))
		offset--;
	return offset;
}

/* Returns the number of characters in the first `length` bytes. */
static inline size_t
utf8_count(const char *text, size_t length)
{
	size_t count = 0;

	for (size_t i = 0; i < length; i++)
		count += !utf8_continues(text[i]);
	return count;
}

/* Returns the length in bytes of the first `count` characters of a string, or of the whole string if it has fewer. */
static inline size_t
utf8_prefix(const char *text, size_t count)
{
	size_t length = 0;

	while (text[length] != '\0' && (utf8_continues(text[length]) || count-- > 0))
		length++;
	return length;
}

/* Returns the surrogate that utf8_put() has written at `bytes`, or -1 if a different code point is there. */
static inline int32_t
utf8_lone_surrogate(const char *bytes, const char *end)
{
	const unsigned char *b = (const unsigned char *)bytes;

	if (end - bytes < 3 || b[0] != 0xed || b[1] < 0xa0)
		return -1;
	return 0xd000 | (b[1] & 0x3f) << 6 | (b[2] & 0x3f);
}

#endif
