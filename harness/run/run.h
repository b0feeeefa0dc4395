/*
 * Runs one test from beginning to end: starts the services and nodes at
 * staggered times, sends init and the workload's set-up, lets the generator do
 * its operations and faults, stops everything, and calls the checkers.
 */
#ifndef RUN_H
#define RUN_H

#include "first_error.h"
#include "harness/check/check.h"
#include "harness/cluster/claims.h"
#include "harness/cluster/ending.h"
#include "harness/cluster/protocol.h"
#include "harness/run/store/remarks.h"
#include "harness/value/history.h"
#include "machine_stalls.h"
#include "node_warnings.h"
#include "test.h"

#define RUN_IN_FLIGHT "was in flight as the run ended: Maelstrom may crash there" /* a part of `in_flight` */

/* The first thing that `report` tells of: why the run crashed, or a node that never answered. */
struct mishap {
	struct ending ending;   /* ENDING_NONE: there is none, and all else is zero */
	const char *node;       /* NULL: none is to blame */
	const char *how;        /* for people: what happened, in one line; further lines give advice */
	int64_t time;           /* on the history's clock */
	bool at_work;           /* the nodes were set up; before that, `time` means nothing */
	struct remains remains; /* of the node */
};

/* The budget that has cut a run short (budget.h). */
enum run_cut { CUT_NONE, CUT_TIME, CUT_MESSAGES, CUT_WORK };

/* The outcome of a run. */
struct run {
	struct history history;
	struct net_stats net;
	struct facts facts;     /* what the checks have found, in the history's arena */
	struct judging judging; /* how these are weighed */
	size_t checked_ops,
	    checked_facts; /* what judge_history() has seen of the history, and the facts that it has added */
	/* judge_conclude() sets the results, the verdict, `never_succeeds` and `undecided` from the facts. */
	const struct value *results;     /* in the history's arena; NULL if the run crashed or was interrupted */
	const struct workload *workload; /* whose checker has judged it; NULL: none has */
	enum verdict verdict;
	bool never_succeeds; /* a short run is invalid, too, since a kind of operation provably never works (proof.h) */
	bool crashed;        /* Maelstrom would exit with status 255 here, without results */
	bool workload_failed; /* it has crashed since the workload broke down: no node is to blame */
	const char
	    *undecided;   /* why eddy's own rules leave the verdict unknown, even after a crash; NULL: they do not */
	const char *leak; /* one line on data that an earlier run has left to this one; NULL: there is none */
	int signal;       /* the signal that interrupted the run; 0: none */
	struct buffer report;           /* text for people: why the run crashed, and which nodes never answered */
	struct node_warnings warnings;  /* in the history's arena */
	struct first_error first_error; /* on the stderr of any node */
	struct mishap mishap;           /* in the history's arena */
	struct protocol protocol;       /* the nodes' violations of the protocol */
	struct claims claims;           /* a broken one has ended the run: the results have nothing else */
	const struct value
	    *storm;       /* NULL, or a message storm. In eddy's way it has ended the run, and the same holds */
	enum run_cut cut; /* the same again, and the verdict is unknown */
	const struct value *flood; /* NULL, or the flood that was the reason for CUT_MESSAGES (flood_result.h) */
	uint64_t late;             /* replies to closed clients that were excused, since faults may stall nodes */
	const char *in_flight;     /* a warning that a request to a service was in flight at the end, or NULL */
	const struct fault_event *faults; /* what the nemesis did, in the history's arena: can be replayed as a list */
	size_t fault_count;
	uint64_t touching[FAULT_ROWS]; /* by kind: the faults that have touched a message, a node or a write */
	size_t ops_left, faults_left;  /* of a scenario: they never happened, although the run came to its end */
	size_t final_from;             /* index in the history where the final phase begins; SIZE_MAX: there was none */
	struct administration administration; /* under the fault `membership` */
	struct disk_use disks;                /* in the end; only of a run with budgets */
	bool threaded;                        /* a traced node has run several threads */
	bool raced;                           /* the seed was allowed to switch between threads */
	bool kept_answers, kept_end;          /* these rules (rules.h) were applied in full, and have found no error */
	uint64_t hash;                        /* of all events of a simulation: the same for the same seed */
	double work;                          /* what a simulation has cost: see budget_work() */
	int64_t duration_ns;                  /* on the run's clock, which is virtual in a simulation */
	struct machine_stalls stalls;         /* only of a run in real time */
	struct remarks remarks;               /* only of a run whose messages are kept */
	struct buffer store_path;             /* the directory with the stored results; empty: nothing was stored */
};

/*
 * Runs the test and fills in the zeroed or uninitialised `run`, which the caller releases with run_free(). A node that
 * fails makes the run crashed. All processes that it started have ended on return. It does not return after trouble
 * of eddy's own (trouble.h), such as a store that cannot be written.
 */
void run_test(struct run *, const struct test_options *);
void run_free(struct run *);
/* Frees a run, and moves another one into its place. A run points into itself, so an assignment would not do. */
void run_replace(struct run *, const struct run *other);

/* Returns 0 (valid), 1 (invalid), 2 (unknown), 255 (crashed), or 128 + the signal that interrupted the run. */
int run_exit_status(const struct run *);

#endif
