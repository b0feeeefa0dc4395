/*
 * How slowly a program reacts to faults. One Raft replaces its leader in a third of a second, another in three seconds.
 * Faults that are made for the first have ended before the second notices them. So a swarm begins with a trial run, and
 * stretches the times of its runs to fit: the same happens in them, only more slowly.
 */
#ifndef TIME_SCALE_H
#define TIME_SCALE_H

#include "harness/run/test.h"
#include "harness/value/history.h"

#define TIME_SCALE_MAX 8

/* The clients of a trial run: so many that some are always free. These flags override the user's. */
#define TIME_SCALE_TRIAL_FLAGS "--concurrency 12n --rate 30 --clients plain --core all"

/*
 * Returns the factor for all times, from 1 to TIME_SCALE_MAX. It follows from the longest outage that the nodes have
 * ended by themselves: the time from the start or from a fault until a new operation succeeds, before the next fault.
 */
int time_scale_of_history(const struct history *);
/*
 * Does a trial run in a child, and returns its time scale; after a crash, 1. In place of the test's own faults and
 * length, the nodes start in peace, and then the first three are cut off in turn. The run is not shown, and its verdict
 * ignored.
 */
int time_scale_measure(const struct test_options *trial);

#endif
