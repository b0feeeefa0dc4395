/* Runs a simulation once more, silently and in a child process, to see how it ends. Crashes are outcomes, too. */
#ifndef RERUN_H
#define RERUN_H

#include "harness/explain/trace.h"
#include "shrink_internal.h"

#define RERUN_OUTPUT_MAX 32767 /* bytes at the end of stderr that are searched for the reason of a crash */

#define RERUN_WORK_FACTOR 3   /* a run may cost so many times as much as the failing one, ... */
#define RERUN_WORK_LEAST  4.0 /* ... or else so much, since a failure may have ended that one early */

/* The outcome of the last run, in memory that is shared with the child. */
struct rerun {
	char failure[FAILURE_MAX];    /* its signature; empty: it has none, or there is an obstacle */
	char last_words[FAILURE_MAX]; /* see failure_of_last_words() */
	bool valid;
	bool has_late_reply;            /* see failure_has_late_reply() */
	bool is_cut;                    /* by a budget (budget.h) or by `work_limit`, so it tells nothing */
	double work;                    /* see budget_work(); 0: it has ended its process */
	uint64_t hash;                  /* of its events; 0: it has ended its process */
	char obstacle[SHRINK_LINE_MAX]; /* as in struct shrunk: it stays for later runs */
	struct witnesses witnesses;     /* only of a run with a recorder */

	double work_limit;             /* see rerun_limit() */
	enum watchdog_finding finding; /* of a child that has ended with EXIT_CRASH */
	FILE *output;                  /* the child's stderr */
};

/* Returns NULL, with one line in `error`, if there is no scratch file. */
struct rerun *rerun_new(struct buffer *error);
void rerun_free(struct rerun *); /* NULL is allowed */
/* Cuts all later runs short that cost far more than a failing run with this work. 0 means unknown, and no limit. */
void rerun_limit(struct rerun *, double failing_work);

/* Runs a test, for at most SHRINK_RUN_S. It stores and prints nothing, whatever the options say. */
void rerun_test(struct rerun *, const struct test_options *);
/* The same for the parts of a scenario. */
void rerun_parts(struct rerun *, const struct parts *);
/* The same, and reads the run's messages into a brief trace. That stays empty if the run ends its process. */
void rerun_traced(struct rerun *, const struct parts *, struct trace *);

/* ---- for rerun_workers.c ------------------------------------------------------------ */

/* Forgets the outcome of the last run, but for its obstacle. */
void rerun_forget(struct rerun *);
/*
 * Does what rerun_parts() does, but in this process, unless the nodes are linked in and could damage its memory.
 * Returns false if there was an obstacle.
 */
bool rerun_in_worker(struct rerun *, const struct parts *);
/* Completes the outcome after the run's process has ended with this status of in_child_run(), and these last words. */
void rerun_note_end(struct rerun *, int status, const char *output);

#endif
