/*
 * Random numbers from a seed. Each use has a stream of its own, so that one more draw in a node
 * does not change which faults happen. All arithmetic is on integers, which makes the draws the
 * same on every machine and at every optimisation level.
 */
#ifndef RANDOM_H
#define RANDOM_H

#include <stddef.h>
#include <stdint.h>

struct random {
	uint64_t state[4]; /* xoshiro256** (Blackman and Vigna 2018), seeded by splitmix64 */
};

/* Starts a stream. Different combinations of seed, name and number give independent streams. */
void random_seed(struct random *, uint64_t seed, const char *name, uint64_t number);
/* 64 uniformly distributed bits. */
uint64_t random_next(struct random *);
uint64_t random_below(struct random *, uint64_t bound); /* uniform from 0 to bound - 1, without bias; bound > 0 */
/* Exponentially distributed, in the unit of the mean. It needs no floating point, and so no libm. */
uint64_t random_exponential(struct random *, uint64_t mean);
/* Draws one of the integers that are listed. One that is listed more often is more likely. */
#define ONE_OF(random, ...) \
	((const int64_t[]){__VA_ARGS__}[random_below(random, sizeof((const int64_t[]){__VA_ARGS__}) / sizeof(int64_t))])
/* Returns the numbers from 0 to count - 1 in a random order (Fisher and Yates' method). The caller frees them. */
int *random_order(struct random *, int count);

#endif
