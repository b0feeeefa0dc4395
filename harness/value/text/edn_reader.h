/* What the files that read EDN share. */
#ifndef EDN_READER_H
#define EDN_READER_H

#include <limits.h>

#include "harness/os/byte_order.h"
#include "harness/value/value_pool.h"

struct edn_reader {
	struct value_pool *pool;
	const char *cursor, *end;
	const char *error;
	int depth;
};

/* Notes the error, unless there is one already, and returns NULL. */
const struct value *edn_fail(struct edn_reader *, const char *error);

enum { EDN_SPACE = 1, EDN_DELIMITER = 2, EDN_BANNED = 4 }; /* BANNED: not allowed in a symbol or a keyword */

/* What characters are. Those that end a symbol or a keyword are delimiters. */
extern const unsigned char edn_kinds[UCHAR_MAX + 1];

static inline bool
edn_is(char c, int kind)
{
	return (edn_kinds[(unsigned char)c] & kind) != 0;
}

#define EDN_SMALL_DIGITS 18 /* so many fit an int64_t in any case */

/* The next 8 bytes of a text, the first one lowest. */
static inline uint64_t
edn_word(const char *text)
{
	uint64_t word;

	memcpy(&word, text, sizeof(word));
	return from_little_endian(word);
}

/* Returns how many digits a word begins with, at most 7, and their value. The first byte must be a digit. */
__attribute__((always_inline)) static inline int
edn_word_digits(uint64_t word, uint64_t *value)
{
	const uint64_t each = UINT64_MAX / 0xff, digits = word ^ each * '0';
	int count = __builtin_ctzll(((digits + each * (0x80 - 10)) | digits | UINT64_C(1) << 63) & each * 0x80) / 8;

	/* Neighbours become numbers of 2, then 4, then 8 digits. */
	word = digits << (64 - 8 * count);
	word = (word * 10 + (word >> 8)) & 0x00ff00ff00ff00ff;
	word = (word * 100 + (word >> 16)) & 0x0000ffff0000ffff;
	*value = (word * 10000 + (word >> 32)) & 0xffffffff;
	return count;
}

/* Reads decimal digits without a leading zero and with a delimiter behind them. Returns false if that is not there. */
__attribute__((always_inline)) static inline bool
edn_small_number(const char **cursor, const char *end, int64_t *number)
{
	const char *first = *cursor, *p = first;
	uint64_t sum = 0;

	if (end - p >= 8 && *p >= '0' && *p <= '9')
		p += edn_word_digits(edn_word(p), &sum);
	if (p - first == 7 && end - p >= 8 && *p >= '0' && *p <= '9') {
		static const uint32_t powers[] = {1, 10, 100, 1000, 10000, 100000, 1000000, 10000000};
		uint64_t more;
		int count = edn_word_digits(edn_word(p), &more);

		sum = sum * powers[count] + more;
		p += count;
	}
	for (; p < end && *p >= '0' && *p <= '9'; p++)
		sum = sum * 10 + (uint64_t)(*p - '0');
	if (p == first || p - first > EDN_SMALL_DIGITS || p == end || !edn_is(*p, EDN_DELIMITER) ||
	    (*first == '0' && sum > 0))
		return false;
	*number = (int64_t)sum;
	*cursor = p;
	return true;
}

/* Each reads what begins at the cursor, and moves behind it. Returns NULL on a fault. */
const struct value *edn_read_token(struct edn_reader *); /* a keyword, a symbol, nil or a boolean */
const struct value *edn_read_string(struct edn_reader *);
const struct value *edn_read_character(struct edn_reader *);
const struct value *edn_read_number(struct edn_reader *); /* of any kind */
/* Whether the text is exactly this word. */
bool edn_is_token(const char *text, size_t length, const char *word);

#endif
