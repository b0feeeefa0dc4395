/*
 * The record of a run: its verdict, its failure, and all else that was found. Sweeps, labs, challenges, tables of cases
 * and the playground sum up runs only by their records, so they cannot disagree about a run, or lose a warning.
 */
#ifndef RECORD_H
#define RECORD_H

#include "harness/check/ranks.h"
#include "harness/shell/process_pool.h"
#include "tried.h"

#define RECORD_DIED    (-1)           /* a status: the run has ended the process that did it */
#define RECORD_SUMMARY "summary.json" /* in a store: where record_of_job() looks for the file of --summary */

/* Zero-initialise it before use. */
struct record {
	struct arena arena; /* has its texts */
	uint64_t seed;

	/* The verdict. */
	int status;           /* as an exit status */
	enum run_cut cut;     /* the budget that has ended the run without a verdict */
	bool workload_failed; /* as in struct run */
	const char *reason;   /* one line on either of these two; otherwise NULL */
	bool is_unchecked;    /* it would be valid if all its checks could have run; a series goes on after it */
	bool timed_out;       /* the command that did the run was ended, so it has no results */

	/* What was found. */
	const char *signature;       /* see failure.h; NULL: it has none, or is that of a job */
	struct ranked failure;       /* a crash, a stall and a checker's own failure have only a severity */
	struct ranked_list findings; /* beside the failure; of a valid run, all findings and warnings */
	bool late;                   /* the run had late replies that its faults excuse */
	bool silent;                 /* it had time-outs that no fault explains */

	/* What was tried. The record of a job lacks this. */
	uint64_t messages;
	uint64_t flood_cost; /* see budget_flood_cost(); 0: the run had no flood */
	struct tried tried;

	/* These are borrowed, and only the process that has made the record has them. Each may be NULL. */
	const struct value *results;
	const struct value *crash, *summary; /* of a job: STORE_CRASH, and RECORD_SUMMARY */
	const char *output;                  /* of a job: the end of all that it has printed */

	/* What the user gets of a failure. Whoever does the run fills these in. */
	struct buffer report;      /* what the process has printed, and how it has died */
	struct buffer explanation; /* the screen, as a pipe gets it */
	const char *stored;        /* the name of the run's folder in the store; NULL: it has none */
	bool is_plain;             /* no checked build has taken the place of the program */
};

/* Replaces a record with that of a run. Only `results` points into the run. */
void record_of_run(struct record *, const struct run *, const struct test_options *);
/*
 * Returns the record of a job that has run `eddy sim`, `eddy test` or Maelstrom with this store. Of a sweep it is that
 * of the first failure. Each warning that eddy has printed about the command becomes a note among the findings. The
 * job's output loses the values of variables (variables.h). All of the record is in the arena, so it need not be freed.
 */
struct record record_of_job(struct arena *, const struct job *, const char *store);
/* Returns whether its verdict is unknown. */
bool record_is_unknown(const struct record *);
/* Returns whether STORE_CRASH has this key, with the value true. */
bool record_crash_is(const struct record *, const char *key);
/* Leaves it empty. */
void record_free(struct record *);

/* Returns whether a finding deserves a warning. Correct nodes also send errors, and talk too early. */
bool record_warns_of(const struct ranked *);
/* Returns a line for each such finding, or NULL. */
const char *record_warnings(struct arena *, const struct ranked_list *);
/* The same for the record that a valid run with these results has. They may be NULL, or from a file. */
const char *record_warnings_of(struct arena *, const struct value *results);

#endif
