/*
 * The set of states that a search has visited. It stores a digest of 64 bits
 * for each. Two states with the same digest are taken for one; for a million
 * states the probability of that is about 10^-7.
 */
#ifndef VISITED_H
#define VISITED_H

#include <stdint.h>

#include "harness/value/number_map.h"

/* Zero-initialise it before use. */
struct visited {
	struct number_map states; /* by digest */
};

/*
 * Adds a state. Returns false if it was already visited with at least as many choices and departures from the usual
 * order left. Then the search has nothing new to find behind it.
 */
bool visited_add(struct visited *, uint64_t digest, int choices_left, int delays_left);
void visited_free(struct visited *);

#endif
