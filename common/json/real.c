/* printf(3) finds the digits. The two spellings differ in their number, and in where exponents begin. */
#include "real.h"

#include <math.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr int DIGITS_MAX = 17; /* tell any two doubles apart */

/* The number d.ddd * 10^exponent. */
struct digits {
	char text[DIGITS_MAX + 1];
	int count, exponent;
};

static struct digits
round_to(double magnitude, int count)
{
	struct digits d = {.count = count};
	char text[REAL_TEXT_MAX], *e;

	snprintf(text, sizeof(text), "%.*e", count - 1, magnitude);
	e = strchr(text, 'e');
	d.text[0] = text[0];
	memcpy(d.text + 1, e - (count - 1), (size_t)count - 1);
	d.exponent = (int)strtol(e + 1, NULL, 10);
	return d;
}

static double
read_back(const struct digits *d)
{
	char text[REAL_TEXT_MAX];

	snprintf(text, sizeof(text), "%se%d", d->text, d->exponent - d->count + 1);
	return strtod(text, NULL);
}

/* Numbers with up to `widest` digits before the point have no exponent. */
static size_t
lay_out(char *text, double number, struct digits d, int widest)
{
	const char *sign = signbit(number) ? "-" : "", *zeros = "0000000000000000";
	int whole = d.exponent + 1, length;

	while (d.count > 1 && d.text[d.count - 1] == '0')
		d.text[--d.count] = '\0';
	if (whole < -3 || whole > widest)
		length = snprintf(text, REAL_TEXT_MAX, "%s%c%s%se%d", sign, d.text[0], d.count > 1 ? "." : "",
		    d.text + 1, d.exponent);
	else if (whole <= 0)
		length = snprintf(text, REAL_TEXT_MAX, "%s0.%.*s%s", sign, -whole, zeros, d.text);
	else if (whole >= d.count)
		length = snprintf(text, REAL_TEXT_MAX, "%s%s%.*s.0", sign, d.text, whole - d.count, zeros);
	else
		length = snprintf(text, REAL_TEXT_MAX, "%s%.*s.%s", sign, whole, d.text, d.text + whole);
	return (size_t)length;
}

size_t
real_text(char text[REAL_TEXT_MAX], double number)
{
	return lay_out(text, number, round_to(fabs(number), DIGITS_MAX), DIGITS_MAX);
}

/* Doubles lie twice as close below a power of two as above it. There the next digit may fit if the nearest does not. */
size_t
real_text_shortest(char text[REAL_TEXT_MAX], double number)
{
	double magnitude = fabs(number);

	for (int count = 1;; count++) {
		struct digits d = round_to(magnitude, count);

		if (read_back(&d) < magnitude && d.text[count - 1] != '9')
			d.text[count - 1]++;
		if (read_back(&d) == magnitude || count == DIGITS_MAX)
			return lay_out(text, number, d, DIGITS_MAX - 1);
	}
}
