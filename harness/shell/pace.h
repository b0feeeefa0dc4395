/*
 * Spaces the starts of jobs that run in real time, so that the machine keeps up with them. A count of processors knows
 * nothing of neighbours and quotas. But on any machine that is short of time, timers fire late. So the pause between
 * two starts grows with that lateness, and fewer jobs overlap.
 */
#ifndef PACE_H
#define PACE_H

#define PACE_TICK_MS 10 /* the timer whose lateness is measured */

/* Zero-initialise it. */
struct pace {
	double late_ms; /* a moving average */
	double owed;    /* the weight that has been started, and whose pause is not over */
};

/* Call it after each wait for PACE_TICK_MS, with the time that it really took. A signal may have cut it short. */
void pace_waited(struct pace *, double ms);
/* Returns whether a job may start now. */
bool pace_allows(const struct pace *);
/* Begins the pause after a start. The weight is about the number of the job's processes. */
void pace_started(struct pace *, int weight);

#endif
