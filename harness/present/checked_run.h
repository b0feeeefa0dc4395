/*
 * Tries a simulation of a node in C on its checked build, silently and in a child process. If that shows a fault of
 * the program, the checked run takes the place of the plain one. Otherwise the user sees nothing of it but warnings.
 */
#ifndef CHECKED_RUN_H
#define CHECKED_RUN_H

#include "harness/options/options.h"
#include "harness/run/run.h"

enum checked_extent {
	CHECK_NOTHING,
	CHECK_BRIEFLY, /* the beginning of a long run, and all of any other */
	CHECK_ALL,
};

enum checked_outcome {
	CHECKED_PASSES, /* or there is no checked build */
	CHECKED_PARTLY, /* it has passed as far as it was tried */
	CHECKED_FAILS,
	CHECKED_CANNOT, /* it did not start, or broke off without a report */
};

/* Returns how much of a seed in a sweep is checked before it has failed. */
enum checked_extent checked_run_extent(const struct options *sweep, uint64_t seed);

/*
 * Returns whether the checked build of a long run, with so many messages, has the same failure if the clients stop
 * early, and no error in C. Then the failure needs no later error, so the rest need not be checked. The options may
 * have either build.
 */
bool checked_run_fails_early(const struct options *, const char *failure, uint64_t messages);

/*
 * After CHECKED_FAILS the options are those of the checked run, and must stay in their place. If the checks cannot run,
 * this sets `unchecked` in their test.
 */
enum checked_outcome checked_run_choose(struct options *, enum checked_extent);

/* Tries a run of options that have a checked build already. It fails only with an error in C. */
enum checked_outcome checked_run_try(const struct options *, enum checked_extent);

/* Returns whether a run with --checked has died at its start. Only then the options are of use: they are plain. */
bool checked_run_give_up(struct options *, const struct run *);
/* Returns whether a checked run in real time has proven a fault of the program. Otherwise it counts the run. */
bool checked_run_adds_finding(struct run *checked, const struct run *plain);

/* Call it before all runs of a command. With NULL, they are known to have a checked build. */
void checked_run_begin(const struct options *);
/* Says how many runs a sweep has had. */
void checked_run_set_count(uint64_t runs);
/* Returns a line that says how many runs have passed the checks so far. */
const char *checked_run_count_words(struct arena *);
/*
 * Call it after them, with the exit status. It prints their warnings on stderr, and how much of a pass was checked.
 * Returns the status, which is no longer that of a pass if the build of --checked could not start.
 */
int checked_run_end(const struct options *, int status);
/* Or call this, which only returns the warnings. A failure also gets the compiler's, unless `word` is NULL. */
const char *checked_run_warnings(struct arena *, const char *prefix, const char *word, bool has_failed);

#endif
