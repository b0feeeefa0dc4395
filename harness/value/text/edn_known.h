/*
 * A history repeats its words and its innermost vectors, such as :append and [:r 7 nil]. A pool remembers some of
 * them with their text, so that they need not be read again.
 */
#ifndef EDN_KNOWN_H
#define EDN_KNOWN_H

#include "edn_reader.h"
#include "harness/value/digest.h"

#define EDN_KNOWN_WORDS   64
#define EDN_KNOWN_VECTORS 512
#define EDN_KNOWN_BYTES   112 /* of a vector's text; the functions below may look at so many */

struct edn_known {
	struct edn_known_word {
		const struct value *value; /* NULL: the slot is free */
		size_t length;             /* below 8 */
		uint64_t text;             /* with the delimiter behind it */
	} words[EDN_KNOWN_WORDS];
	struct edn_known_vector {
		const struct value *value;
		uint32_t length, hash; /* hash 0: the slot is free */
		char text[EDN_KNOWN_BYTES];
	} vectors[EDN_KNOWN_VECTORS];
};

/* Like edn_read_token(). */
static inline const struct value *
edn_known_token(struct edn_reader *reader)
{
	const char *text = reader->cursor;
	uint64_t word = edn_word(text);
	struct edn_known_word *known = &reader->pool->known->words[digest_number(0, word & 0xffffff) % EDN_KNOWN_WORDS];
	const struct value *value;
	size_t length;

	if (known->value != NULL && word << (56 - 8 * known->length) == known->text) {
		reader->cursor += known->length;
		return known->value;
	}
	value = edn_read_token(reader);
	if (value != NULL && (length = (size_t)(reader->cursor - text)) < sizeof(word))
		*known = (struct edn_known_word){value, length, word << (56 - 8 * length)};
	return value;
}

/* Returns a hash of a vector's text up to the first closing bracket, or 0 if that is too near or too far. */
static inline uint32_t
edn_known_hash(const char *text)
{
	const char *close = memchr(text, ']', EDN_KNOWN_BYTES);
	uint64_t hash;

	if (close == NULL || close - text < 7)
		return 0;
	hash = digest_number(edn_word(text), edn_word(close - 7) * 3); /* equal words must not cancel each other */
	return digest_number(hash, close - text >= 15 ? edn_word(text + 8) : 0) >> 32;
}

#endif
