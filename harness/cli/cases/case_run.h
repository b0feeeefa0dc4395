/*
 * Runs a test case under one engine: builds the command, reads its exit status
 * and results, and decides whether a further run is needed.
 *
 * In a simulation the figures of a case decide, like its verdict. In real time
 * they also depend on how busy the machine is, so only the verdict decides. A run
 * that lacks only progress while the machine stalls is repeated once, alone.
 */
#ifndef CASE_RUN_H
#define CASE_RUN_H

#include "casefile.h"
#include "harness/report/record.h"

enum engine {
	ENGINE_TEST,      /* eddy test: real processes */
	ENGINE_SIM,       /* eddy sim: one seed, for the whole time limit */
	ENGINE_SWEEP,     /* eddy sim: many seeds, with a message budget */
	ENGINE_MAELSTROM, /* the real Maelstrom */
};

#define SWEEP_SEEDS          10   /* the seeds of a sweep if all must pass */
#define SWEEP_SEEDS_PLANTED  1000 /* the most seeds that are searched for a failure if the node has a planted bug */
#define SWEEP_MESSAGE_BUDGET 5000 /* delivered messages in the main phase of each run of a sweep */
#define CASE_TIME_LIMIT_S    10   /* the time limit of a case without --time-limit */
#define REAL_TIME_RUNS       3    /* attempts in real time to show a planted bug, which needs some luck */

/*
 * The most weight of runs in real time that overlap, about one for each process: see case_command.c. It bounds
 * processes and memory. Below it, pace.h finds out how many the machine can carry.
 */
#define REAL_TIME_CAPACITY 1000
#define MAELSTROM_WEIGHT   333 /* a JVM */

/* What the runs of all cases share. Strings are borrowed; paths are absolute, except for `eddy`. */
struct case_run_options {
	const char *eddy, *bin_dir, *broken_dir, *maelstrom;
	const char *recovery; /* --recovery of ENGINE_TEST, in seconds; NULL: its default */
	uint64_t seeds;       /* the seeds of a sweep; 0: the numbers above */
	double sweep_s;       /* how long a sweep continues after these seeds, in seconds */
	bool compares;        /* eddy's checkers judge each run of Maelstrom, too */
};

struct case_run {
	const struct case_run_options *options;
	const struct test_case *test;
	enum engine engine;
	struct arena *arena;
	const char *directory; /* the run's own, for its output and results */
	const char *data;      /* what CASE_DATA stands for */
	struct job job;

	/* A sweep runs its first seeds, then more if there is time for them. A failing seed is run again for its
	 * results. */
	enum { STEP_FIRST, STEP_REST, STEP_REPLAY } step;
	uint64_t seeds_run;
	uint64_t seed_found; /* the failing seed; 0: none, since the test could not even start */
	uint64_t seed_late;  /* the first valid seed with late replies; 0: none */

	int attempts;         /* how often the job has ended */
	const char *repeated; /* why the run was repeated alone, in one line; NULL: it was not */
	enum outcome outcome;
	struct record record; /* of the job's last end */
	bool passed;
	const char *why;    /* if it has not passed: the reason, in one line */
	const char *missed; /* the figures that a run in real time has missed, in one line; NULL: none */
	/* Lines on the fields in which eddy's checkers disagree with Maelstrom's about this run; NULL: there are none.
	 */
	const char *disagreement;
};

/* Prepares a run, whose job the caller starts. `directory` must exist. The run is in the arena. */
struct case_run *case_run_new(
    struct arena *, const struct case_run_options *, const struct test_case *, enum engine, const char *directory);

/* Call it when the job has ended. Returns true if the job must run again; otherwise the run has been judged. */
bool case_run_ended(struct case_run *);

/* Appends the last lines that the run printed, or only the very last one. */
void case_run_tail(const struct case_run *, struct buffer *);
void case_run_last_line(const struct case_run *, struct buffer *);

/* ---- case_command.c ----------------------------------------------------------- */

/* Sets the job's command for the current step, and its time limit. */
void case_run_build(struct case_run *);
/* Returns the share of the machine that the run takes, in the unit of REAL_TIME_CAPACITY; 1 for a simulation. */
int case_run_weight(const struct case_run *);
/* Appends the command, quoted for a shell, so that people can repeat the run. */
void case_run_command(const struct case_run *, struct buffer *);

#endif
