/*
 * What a terminal shows of a pass: what was checked, the figures, what was not tried, and the next command. `eddy sim`,
 * `test`, `check` and `compare` share it. Pipes and -v get the report of report.h instead.
 */
#ifndef SUMMARY_H
#define SUMMARY_H

#include "tried.h"

/* All pointers are borrowed, and only `subject` is required. */
struct summary {
	const char *subject; /* "node.py on the workload kafka" */
	const char *next;    /* commands, as for SCREEN_NEXT */
	const char *explain; /* the commands that explain the warnings, a line for each */
	const char *origin;  /* sentences on how a history was read */

	/* What was checked. */
	const struct workload *workload;
	const char *promise;               /* in one line, if there is no workload */
	const struct check_options *check; /* NULL: it has differed from run to run */
	bool has_doubts;                   /* a warning may contradict the promises, so they are left out */

	/* What was tried. */
	struct tried tried;
	const struct history *history;   /* of a single run */
	const struct value *results;     /* the same */
	const struct run *run;           /* the same, if eddy has just done it */
	const struct test_options *test; /* for the flags that make a run harder */
};

/*
 * Return the summary of a valid history, or run. The workload may be NULL. The caller adds `subject` and `next`. The
 * summary has the warnings of the results.
 */
struct summary summary_of_history(
    const struct history *, const struct value *results, const struct workload *, const struct check_options *);
struct summary summary_of_run(const struct run *, const struct test_options *);

/* Returns the subject for a test. */
const char *summary_subject(struct arena *, const struct test_options *);

/* Return its sentences in the arena: those with all figures, and only that on what the workload measures, or NULL. */
const char *summary_figures(struct arena *, const struct summary *);
const char *summary_measures(struct arena *, const struct summary *);

/* Returns what follows "VALID" in its headline, which may be nothing. */
const char *summary_remark(struct arena *, const struct summary *);

/* Prints it on stdout. */
void summary_print(const struct summary *);

#endif
