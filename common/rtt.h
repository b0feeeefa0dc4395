/*
 * Estimates round-trip times from measurements, so that time-outs adapt to the
 * network and need no option.
 */
#ifndef RTT_H
#define RTT_H

#include <stdbool.h>
#include <stdint.h>

/* Jacobson's estimator (Congestion Avoidance and Control, 1988). Zero-initialise before use. */
struct rtt {
	int64_t mean16, deviation8; /* 16 times the mean and 8 times the mean deviation, in ms */
	bool known;                 /* whether there has been a sample; until then all results are 0 */
};

/* Adds a measured round trip. Ignores negative ones. */
void rtt_sample(struct rtt *, int64_t ms);
int64_t rtt_bound(const struct rtt *);     /* a time that a round trip rarely exceeds, in ms */
int64_t rtt_mean(const struct rtt *);      /* the mean, in ms */
int64_t rtt_deviation(const struct rtt *); /* the mean deviation from it, in ms */

#endif
