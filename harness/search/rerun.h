/* Runs a simulation once more, silently and in a child process, to see how it ends. Crashes are outcomes, too. */
#ifndef RERUN_H
#define RERUN_H

#include "minimise_internal.h"

/* The outcome of the last run, in memory that is shared with the child. */
struct rerun {
	char failure[FAILURE_MAX]; /* its signature; empty: it has none, or there is an obstacle */
	bool valid;
	double seconds;                   /* of real time */
	uint64_t hash;                    /* of its events; 0: it has ended its process */
	char obstacle[MINIMISE_LINE_MAX]; /* as in struct minimised: it stays for later runs */

	const struct test_options *test;
	enum watchdog_finding finding; /* of a child that has ended with EXIT_CRASH */
	FILE *output;                  /* the child's stderr */
};

/* Returns NULL, with one line in `error`, if there is no scratch file. */
struct rerun *rerun_new(struct buffer *error);
void rerun_free(struct rerun *); /* NULL is allowed */

/* Runs a test, for at most MINIMISE_RUN_S. It stores and prints nothing, whatever the options say. */
void rerun_test(struct rerun *, const struct test_options *);
/* The same for the parts of a scenario. */
void rerun_parts(struct rerun *, const struct parts *);

#endif
