/*
 * Makes a failing run smaller: fewer nodes, workers, faults, operations and
 * choices, and perhaps another seed, while its failure signature (failure.h) stays the same. Each attempt
 * is a simulation in a child process, so that crashes can be minimised, too.
 *
 * The result is fair: a correct node passes the scenario that a broken one
 * fails. So shrinking keeps what a fair verdict needs: the recovery, the final
 * operations of every worker that is left, and the liveness phase if that is
 * what fails. Some operations depend on answers (kafka's polls, and attempts
 * until a node recovers), or are missing since the run crashed. A correct node
 * would have others there, so the scenario leaves them to the workload.
 * Requirements for a whole run, liveness and availability, mean little for a
 * part of it. They are dropped if the run met them. If availability was too
 * low, all operations stay. Of the budgets only the missed one stays, and budgets.h says what it needs.
 */
#ifndef SHRINK_H
#define SHRINK_H

#include "harness/run/judge/failure.h"
#include "harness/scenario/scenario.h"
#include "harness/screen/screen.h"

struct run;

#define SHRINK_RUN_S    20   /* seconds of processor time for one attempt; one that needs more is discarded */
#define SHRINK_FLOOD_S  1.5  /* the budget for a flood or a storm, unless the user gives one: each attempt is costly */
#define SHRINK_LINE_MAX 1024 /* bytes, with the NUL */
#define SHRUNK_NO_TIME  "There was no time to shrink this run."
#define SHRUNK_PASSES   "the recording of this run did not fail in the same way, so there is no scenario"

/* What shrinking may cost. */
struct shrink_limits {
	/*
	 * By default this is work: as many runs as two processors do in about this time (budget_work()). Then the
	 * result is the same on every machine, however busy. The clock is only a backstop.
	 */
	double seconds;
	bool is_given; /* by the user */
	bool by_clock; /* they are seconds of real time instead */
	int jobs;      /* attempts at a time, which does not change the result; 0: one for each processor */
	bool gives_up; /* on a run that costs about as much as the budget, unless a short one fails in the same way */
	bool only_records; /* the scenario is the whole run */
};

/* A run that has ended, and what scenario_recorder() has written of it. It saves shrink() from repeating the run. */
struct recorded_run {
	const struct run *run;
	FILE *lines;
};

/* Returns the limits that the user's options set. */
struct shrink_limits shrink_limits_of(const struct options *);

enum shrink_limit { SHRINK_LIMIT_NONE, SHRINK_LIMIT_WORK, SHRINK_LIMIT_CLOCK };

/* The size of a scenario. A fault counts once, with its stop. */
struct shrunk_size {
	size_t nodes, operations, faults, choices;
};

/* The outcome. */
struct shrunk {
	char failure[FAILURE_MAX]; /* the signature that a run of the scenario has had; empty: none has failed */
	struct scenario scenario; /* the smallest that still fails; the recorded run if there was no time to minimise */
	size_t runs;              /* the attempts */
	bool ended;               /* a limit ended it, so that an even smaller scenario may exist */
	bool gave_up;             /* see `gives_up` of the limits; also if there was no time to record the run */
	enum shrink_limit limit;  /* which one; none: no single operation or fault can be left out */
	struct shrunk_size before, after;
	/*
	 * The point of no return of a run that has stayed large: it fails although no fault begins after this time, but
	 * not if the faults end before the one that begins then. In nanoseconds, as the times of the scenario.
	 */
	bool damage_known;
	int64_t damage_time;
	/* Why the first attempt that does not count told nothing of the node: the workload broke down, or data leaked.
	 */
	char obstacle[SHRINK_LINE_MAX];
};

/*
 * Minimises a run within the limits. The choices are those of a search; NULL: none. Without a recorded run (NULL) it
 * repeats the run to record it. Returns false, with one line in `error`, if that fails. Call shrunk_free() in either
 * case.
 */
bool shrink(struct shrunk *, const struct options *, const struct choice_list *, const struct recorded_run *,
    struct shrink_limits, struct buffer *error);
void shrunk_free(struct shrunk *);
/* Returns whether a scenario of this size is more than a reader can follow. */
bool shrunk_is_large(struct shrunk_size);
/* Adds the size of a shrunk run to a screen. */
void shrunk_describe(const struct shrunk *, struct screen *);
/* Prints the sizes before and after, in one line for scripts. */
void shrunk_print_sizes(const struct shrunk *);

#endif
