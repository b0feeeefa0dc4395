/*
 * Everything is integer arithmetic of a defined width, so a seed gives the same numbers on every
 * machine and with every compiler.
 */
#include "random.h"

#include <assert.h>

#include "common/toolkit/xoshiro.h"
#include "fnv.h"
#include "memory.h"

/* ---- the generator ------------------------------------------------------- */

/* splitmix64 (Steele, Lea and Flood 2014): turns a seed into a series of well mixed 64-bit numbers. */
static uint64_t
split(uint64_t *x)
{
	uint64_t z = (*x += 0x9e3779b97f4a7c15u);

	z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9u;
	z = (z ^ (z >> 27)) * 0x94d049bb133111ebu;
	return z ^ (z >> 31);
}

void
random_seed(struct random *r, uint64_t seed, const char *name, uint64_t number)
{
	uint64_t x = seed;

	x = split(&x) ^ fnv_text(FNV_BASIS, name);
	x = split(&x) ^ number;
	for (int i = 0; i < 4; i++)
		r->state[i] = split(&x);
}

uint64_t
random_next(struct random *r)
{
	return xoshiro_next(r->state);
}

/* ---- distributions ------------------------------------------------------- */

/* Lemire 2019, "Fast random integer generation in an interval". It divides only if a draw may have to be rejected. */
uint64_t
random_below(struct random *r, uint64_t bound)
{
	unsigned __int128 product;

	assert(bound > 0);
	product = (unsigned __int128)random_next(r) * bound;
	if ((uint64_t)product < bound) {
		uint64_t threshold = -bound % bound;

		while ((uint64_t)product < threshold)
			product = (unsigned __int128)random_next(r) * bound;
	}
	return product >> 64;
}

/*
 * The first 32 binary digits after the point of log2(m / 2^63), for m in [2^63, 2^64). Each
 * squaring gives one digit.
 */
static uint64_t
log2_fraction(uint64_t m)
{
	uint64_t bits = 0;

	for (int i = 0; i < 32; i++) {
		unsigned __int128 square = (unsigned __int128)m * m;
		const unsigned digit = (unsigned)(square >> 127);

		bits = bits << 1 | digit;
		m = (uint64_t)(square >> (63 + digit));
	}
	return bits;
}

/* Inversion: -ln(u) times the mean, with u uniform in (0, 1). The logarithm has 32 binary digits after the point. */
uint64_t
random_exponential(struct random *r, uint64_t mean)
{
	const uint64_t ln2 = 0xb17217f7; /* ln 2 times 2^32 */
	uint64_t u = random_next(r) | 1, negated;
	int zeros = __builtin_clzll(u);
	unsigned __int128 product;

	negated = ((uint64_t)(zeros + 1) << 32) - log2_fraction(u << zeros);
	negated = (uint64_t)((unsigned __int128)negated * ln2 >> 32);
	product = (unsigned __int128)negated * mean >> 32;
	return product > UINT64_MAX ? UINT64_MAX : (uint64_t)product;
}

int *
random_order(struct random *r, int count)
{
	int *items = memory_alloc((size_t)count * sizeof(*items));

	for (int i = 0; i < count; i++)
		items[i] = i;
	for (size_t i = (size_t)count; i > 1; i--) {
		size_t j = random_below(r, i);
		int swapped = items[i - 1];

		items[i - 1] = items[j];
		items[j] = swapped;
	}
	return items;
}
