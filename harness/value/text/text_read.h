/* Reads parts of a text: strings with escapes, for both EDN and JSON, and numbers of EDN. */
#ifndef TEXT_READ_H
#define TEXT_READ_H

#include "harness/value/value.h"

/* A value of the given type from bytes that need no decoding. */
static inline struct value *
text_copy(struct arena *arena, enum value_type type, const char *bytes, size_t length)
{
	struct value *value = arena_alloc(arena, sizeof(*value));

	*value = (struct value){.type = type, .text = arena_copy(arena, bytes, length), .length = length};
	return value;
}

/* A value of the given type from raw bytes. Malformed UTF-8 becomes U+FFFD, as when Java reads it. */
struct value *text_value(struct arena *, enum value_type, const char *bytes, size_t length);

/*
 * How a language writes strings. Bare control characters are allowed in both languages, because
 * Cheshire sets Jackson to allow them.
 */
struct string_rules {
	/*
	 * Pairs of the letter behind the backslash and the character it stands for. Both languages also
	 * have \u.
	 */
	const char *escapes;
	bool octal; /* also allows \0 to \377 */
};

/*
 * Reads the string whose opening quote is at *cursor, and moves *cursor behind the closing quote.
 * On an error returns NULL, with *error set and *cursor at the fault.
 */
struct value *string_read(
    struct arena *, const struct string_rules *, const char **cursor, const char *end, const char **error);

/*
 * Reads a token of EDN that must be a number from beginning to end: an integer in any base, a real
 * or a decimal. A ratio such as 1/3 becomes a symbol with the same text. Otherwise returns NULL,
 * with *error set.
 */
const struct value *edn_number(struct arena *, const char *token, size_t length, const char **error);

#endif
