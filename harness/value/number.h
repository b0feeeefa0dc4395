/*
 * Numbers as text: the digits that Java prints for a double, and decimal numbers of any size
 * compared digit by digit.
 */
#ifndef NUMBER_H
#define NUMBER_H

#include <stddef.h>
#include <stdint.h>

#define NUMBER_TEXT_MAX 32

/*
 * Writes the shortest digits that read back as the same number, in the form of Java's
 * Double.toString: "1.0", "1.0E10". With `single` they need only read back as the same float, as
 * with Float.toString. The number must be finite. Returns the length.
 */
size_t number_text(char to[NUMBER_TEXT_MAX], double, bool single);

/*
 * A decimal number of any length: an optional minus, digits, and optionally a point and an
 * exponent. Its value is 0.DIGITS times ten to the power of `scale`. The text is borrowed.
 */
struct decimal {
	bool negative;
	const char *digits; /* the first digit that is not zero; there may be a point among the following ones */
	size_t length;      /* up to and including the last digit that is not zero; 0: the number is zero */
	int64_t scale;
};

struct decimal decimal_parse(const char *text, size_t length);
/* Negative, zero or positive, as the first number is less than, equal to or greater than the second. */
int decimal_compare(const struct decimal *, const struct decimal *);
/* Equal numbers have equal hashes, however they are written. */
uint64_t decimal_hash(const struct decimal *);

#endif
