/*
 * Reads numbers from the command line. The whole word must be a plain decimal number: no spaces, no
 * hexadecimal, no infinity.
 */
#ifndef DECIMAL_H
#define DECIMAL_H

#include <stdint.h>

/*
 * An integer from min to max, with an optional sign. Returns false, with *number undefined, if the
 * text is not one.
 */
bool decimal_integer(const char *text, int64_t min, int64_t max, int64_t *number);
/*
 * A finite number, or a fraction of two integers such as 9/10. Returns false, with *number
 * undefined, if the text is neither.
 */
bool decimal_real(const char *text, double *number);
/*
 * An integer without sign, written in the bytes from text up to end. Returns false, with *number
 * unchanged, if they are not one or it does not fit.
 */
bool decimal_unsigned(const char *text, const char *end, uint64_t *number);

#endif
