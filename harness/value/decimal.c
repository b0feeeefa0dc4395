/* strtoll(3) and strtod(3) also accept leading spaces, hexadecimal digits and infinities. These functions do not. */
#include "decimal.h"

#include <ctype.h>
#include <errno.h>
#include <math.h>
#include <stdckdint.h>
#include <stdlib.h>
#include <string.h>

bool
decimal_integer(const char *text, int64_t min, int64_t max, int64_t *number)
{
	char *end;

	if (!isdigit((unsigned char)text[text[0] == '-' || text[0] == '+']))
		return false;
	errno = 0;
	*number = strtoll(text, &end, 10);
	return *end == '\0' && errno == 0 && *number >= min && *number <= max;
}

bool
decimal_real(const char *text, double *number)
{
	int64_t divisor;
	char *end;

	if (text[0] == '\0' || text[strspn(text, "0123456789.eE+-/")] != '\0')
		return false;
	*number = strtod(text, &end);
	if (*end == '/' && text + strspn(text, "+-0123456789") == end && isdigit((unsigned char)end[1]) &&
	    decimal_integer(end + 1, 1, INT64_MAX, &divisor))
		*number /= (double)divisor;
	else if (*end != '\0')
		return false;
	return end > text && isfinite(*number);
}

bool
decimal_unsigned(const char *text, const char *end, uint64_t *number)
{
	uint64_t sum = 0;

	if (text == end)
		return false;
	for (; text < end; text++)
		if (!isdigit((unsigned char)*text) || ckd_mul(&sum, sum, 10) || ckd_add(&sum, sum, *text - '0'))
			return false;
	*number = sum;
	return true;
}
