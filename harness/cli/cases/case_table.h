/*
 * Prints the results of test cases as a table, a line for each case that has
 * ended. On a terminal the runs under way are shown below it.
 */
#ifndef CASE_TABLE_H
#define CASE_TABLE_H

#include "case_run.h"

#define ROW_RUNS 2 /* the most runs of one case */

/* A case with its runs: one, or one under each of two engines. */
struct row {
	const struct test_case *test;
	struct case_run *runs[ROW_RUNS];
	size_t count;
};

/* Returns whether each run of a row has ended as its case expects. */
bool case_row_passed(const struct row *);

/* Zero-initialise it, and set the first members, before use. */
struct case_table {
	struct row *rows;
	size_t count;
	size_t first_group;    /* an empty line sets off so many rows from the others; 0: there is no such line */
	bool compare;          /* the runs of a case are under two harnesses, which must agree */
	bool prefers_overview; /* a terminal gets case_overview.h in place of the rows */

	/* Private. */
	bool terminal, overview;
	int workload_width, node_width, faults_width;
	size_t printed;        /* rows that were printed for good, in order: each waits for those before it */
	int live;              /* lines below them, which are redrawn */
	double started, shown; /* on the clock of stopwatch_seconds() */
};

void case_table_begin(struct case_table *);  /* prints the header */
void case_table_update(struct case_table *); /* prints new rows; call it when a run has ended */
void case_table_tick(struct case_table *);   /* redraws the runs under way; call it a few times per second */
void case_table_wipe(struct case_table *);   /* erases the runs under way; call it before you print something else */
/* Returns whether a run that has ended counts as passed. */
bool case_table_passed(const struct case_table *, const struct row *, const struct case_run *);
/* Ends the overview, if any. Prints each failure with its command and last lines. Returns whether none has failed. */
bool case_table_end(struct case_table *);
void case_table_interrupted(struct case_table *);
/* Prints "N passed, N failed". That is the last line, unless an overview adds what to type next. */
void case_table_summary(const struct case_table *);

#endif
