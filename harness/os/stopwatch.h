/*
 * The machine's clock in seconds, for time limits and for durations shown to people. Nothing in a
 * simulation may depend on it.
 */
#ifndef STOPWATCH_H
#define STOPWATCH_H

#include <time.h>

static inline double
stopwatch_seconds(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

#define STOPWATCH_LOOK_MAX_S 0.1

/* The time that eddy has waited for a program, without the stalls of the machine. Zero-initialise it. */
struct stopwatch_wait {
	double looked, waited;
};

/* Returns that time since the first call. Call it often: a longer gap counts only as STOPWATCH_LOOK_MAX_S. */
static inline double
stopwatch_waited(struct stopwatch_wait *wait)
{
	const double now = stopwatch_seconds(), gap = wait->looked > 0 ? now - wait->looked : 0;

	wait->looked = now;
	return wait->waited += gap < STOPWATCH_LOOK_MAX_S ? gap : STOPWATCH_LOOK_MAX_S;
}

#endif
