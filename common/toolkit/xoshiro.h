/* xoshiro256** (Blackman and Vigna 2018): the random numbers of eddy, which the checked build of a node repeats. */
#ifndef XOSHIRO_H
#define XOSHIRO_H

#include <stdint.h>

static inline uint64_t
xoshiro_rotate(uint64_t x, int by)
{
	return x << by | x >> (64 - by);
}

/* Advances a state, which must not be all zero, and returns 64 random bits. */
static inline uint64_t
xoshiro_next(uint64_t s[4])
{
	const uint64_t result = xoshiro_rotate(s[1] * 5, 7) * 9, t = s[1] << 17;

	s[2] ^= s[0];
	s[3] ^= s[1];
	s[1] ^= s[2];
	s[0] ^= s[3];
	s[2] ^= t;
	s[3] = xoshiro_rotate(s[3], 45);
	return result;
}

#endif
