/* Moving averages of round-trip times and of their deviation, in whole numbers. */
#include "rtt.h"

/* The first sample becomes the mean, and a quarter of it the deviation. */
void
rtt_sample(struct rtt *trips, int64_t ms)
{
	int64_t error;

	if (ms < 0)
		return;
	if (!trips->known) {
		*trips = (struct rtt){.mean16 = ms * 16, .deviation8 = ms * 2, .known = true};
		return;
	}
	error = ms - trips->mean16 / 16;
	trips->mean16 += error;
	trips->deviation8 += (error < 0 ? -error : error) - trips->deviation8 / 8;
}

int64_t
rtt_mean(const struct rtt *trips)
{
	return trips->mean16 / 16;
}

int64_t
rtt_deviation(const struct rtt *trips)
{
	return trips->deviation8 / 8;
}

int64_t
rtt_bound(const struct rtt *trips)
{
	return trips->mean16 / 16 + trips->deviation8 / 2;
}
