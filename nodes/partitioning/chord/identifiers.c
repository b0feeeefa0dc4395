/* The identifier circle: the numbers below 2^m, where 0 follows the greatest. */
#include "chord_internal.h"
#include "ring.h"

uint64_t
chord_hash(const char *text)
{
	return ring_hash(text) % ID_SPACE;
}

uint64_t
chord_distance(uint64_t a, uint64_t b)
{
	return (b - a) % ID_SPACE;
}

bool
chord_between(uint64_t a, uint64_t x, uint64_t b)
{
	return a < b ? a < x && x < b : a < x || x < b;
}

bool
chord_up_to(uint64_t a, uint64_t x, uint64_t b)
{
	return x == b || chord_between(a, x, b);
}
