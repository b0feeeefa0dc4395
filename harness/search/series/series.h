/*
 * The runner of a series: many runs with the same flags, and a seed each. It serves sweeps, and with them tables of
 * cases and challenges; the stages of labs; and the playground. Workers finish in any order, but the totals get the
 * records in the order of their seeds. So the outcome is what a single worker would give.
 */
#ifndef SERIES_H
#define SERIES_H

#include "harness/os/workers.h"
#include "harness/present/present.h"
#include "totals.h"

struct series {
	/* The caller sets these and the first members of the totals, and zeroes the rest. */
	const struct options *options; /* borrowed; the seed is replaced */
	uint64_t last_seed;
	int jobs; /* 0: one for each processor */
	/* Does a run in a worker, and replaces the record. What it prints becomes the report of a failure. */
	void (*run)(void *arg, struct shown_run *, struct record *);
	void *arg;
	struct totals totals;

	/* These may be NULL. Without `tick` the series counts its runs on the status line. */
	uint64_t (*draw)(void *arg, uint64_t seed); /* returns the seed that really runs in place of this one */
	bool (*recall)(void *arg, uint64_t seed, struct record *); /* returns true if the seed needs no run */
	void (*take)(void *arg, struct record *);                  /* borrows each record before the totals get it */
	void (*tick)(void *arg, const struct record *); /* follows each wait, with the record that came, or NULL */
	void (*ended)(void *arg);                       /* follows the last record, while signals are still blocked */

	/* Private. */
	uint64_t given, taken; /* numbers of seeds */
	int signal;
	struct worker_pool workers;
	struct record **ahead;
	struct series_folders *folders; /* the workers share it */
};

/*
 * Runs until all seeds are done, the totals are final, the time of budget.h is used up, or a signal comes. Seeds that
 * are given up then have a record with CUT_TIME. Their folders in the store are marked as cancelled, and so are those
 * of seeds that came after the last one that counts. Returns what workers_close() does. The caller frees the totals.
 */
bool series_run(struct series *);

/* One run of a series. It points into itself, so do not move it. */
struct series_seed {
	struct options given;
	struct shown_run shown;
};

/* Prepares the run of a seed as shown_run_init() does, for a caller that wants to look at it again. */
bool series_open(const struct series *, uint64_t seed, enum shown_origin, struct series_seed *);

#endif
