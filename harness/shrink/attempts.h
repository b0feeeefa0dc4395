/*
 * Tries series of scenarios on several processors, and keeps account of what that costs.
 *
 * The outcome is that of trying them one after the other: the first one that fails in the wanted way wins, and those
 * behind it are neither counted nor charged. The cost is counted in work (budget.h), which is the same on every
 * machine. So the result depends neither on the number of processors nor on their load, unless the clock ends it.
 */
#ifndef ATTEMPTS_H
#define ATTEMPTS_H

#include "rerun_workers.h"

/* What is spent: work, seconds of processor time, and seconds of real time. */
enum measure { MEASURE_WORK, MEASURE_PROCESSOR, MEASURE_REAL };
#define MEASURES 3

/* No attempt begins once one of the measures has reached its value here. */
struct allowance {
	double until[MEASURES];
};

struct attempts {
	char wanted[FAILURE_MAX]; /* the caller sets this signature; an attempt wins if it fails in the same way */
	struct allowance allowance;

	size_t runs;
	char failure[FAILURE_MAX];      /* of the last winner, or of the last attempts_run() */
	uint64_t hash;                  /* the same */
	char obstacle[SHRINK_LINE_MAX]; /* as in struct shrunk */

	double work, last_work; /* of all runs that count, and of the last one that could be measured */
	size_t begun;           /* attempts, also those behind a winner */
	struct rerun *rerun;    /* for attempts_run() */
	struct worker_pool workers;
	struct attempt **running; /* by workers: the attempt of each; NULL: none that still counts */
};

/* Returns false, with one line in `error`, if there are no scratch files. Call attempts_free() in either case. */
bool attempts_init(struct attempts *, const struct shrink_limits *, struct buffer *error);
void attempts_free(struct attempts *);

/* Returns the work that a budget of so many seconds stands for. */
double attempts_work_of(double seconds);
/* Sets the allowance to these limits, from now on. It ends before the deadline of budget.h. */
void attempts_allow(struct attempts *, const struct shrink_limits *);
/* Calls rerun_limit() for all attempts. One that is cut short does not win, and is charged. */
void attempts_limit_each(struct attempts *, double failing_work);
/* Returns which limit of the allowance has been reached, if any. */
enum shrink_limit attempts_limit(const struct attempts *);
/* Cuts the allowance down to this share of what is left of it. Returns the old one, which the caller puts back. */
struct allowance attempts_ration(struct attempts *, double share);

/*
 * Makes the scenario with this number, which is freed with parts_free(). Returns false if there is none. It must
 * always make the same one.
 */
typedef bool attempt_fn(void *arg, size_t number, struct parts *);
/* Returns the lowest number below `count` whose scenario wins, or `count` if there is none within the allowance. */
size_t attempts_first(struct attempts *, size_t count, attempt_fn *, void *arg);
/* Runs one test, whatever the allowance. It is charged, but is not one of the `runs`. */
void attempts_run(struct attempts *, const struct test_options *);

#endif
