/* What the phases of a run share. run.c puts them in order. */
#ifndef RUN_INTERNAL_H
#define RUN_INTERNAL_H

#include "harness/cluster/cluster.h"
#include "harness/run/questions/inspection.h"
#include "harness/run/questions/rechecks.h"
#include "harness/run/questions/reminders.h"
#include "harness/run/store/state_log.h"
#include "judged_messages.h"
#include "run.h"

struct test {
	struct run *run;
	const struct test_options *options;
	struct loop *loop;
	struct net *net;
	struct store *store;
	struct cluster *cluster;
	struct generator *generator;
	struct progress *progress;
	struct jepsen_log *log;      /* only of a run that is stored */
	struct placement *placement; /* for processes, once they are set up */
	struct stall_meter meter;    /* only in real time */
	struct clients clients;
	struct state_log states;
	struct cluster_options cluster_options;
	struct inspection inspection;
	struct reminders reminders;
	struct rechecks rechecks;
	struct judged_messages messages;
	size_t restarts, faults_counted; /* see run_work_so_far() */
	struct run *aside;     /* gets what happens in an inspection that is off the record; NULL: there is none */
	const char *why_cut;   /* how a budget has cut it short */
	const char *warning;   /* of a storm in real time, or a crash off the record; NULL: there is none */
	const char *full_disk; /* see find_full_disk(); it is looked for before the files of the nodes are removed */
	uint64_t storm_limit;  /* the messages at which a storm cuts the run short; 0: there is no storm */
	bool ended;            /* early: by a crash, a broken claim, a storm, a budget or a signal */
	bool is_refuted;       /* give_up_on_operations() has ended the run */
	bool probing;          /* the history is complete, and storm_probe() is at work */
	bool abandoned;        /* by the scheduler or the spectator: there is no verdict */
};

/* ---- run_store.c ------------------------------------------------------------------- */

/* Opens the store, if the test has one. Returns false if that fails, and then nothing runs. */
bool run_open_store(struct test *);
/* Writes the results, and closes the store. */
void run_finish_store(struct test *);

/* ---- run_start.c ------------------------------------------------------------------- */

/* Starts the nodes. Once they are set up, the loop starts the clients and the faults. */
void run_start(struct test *);
/* Runs the loop until a phase stops it. A simulation runs under the watchdog. */
void run_loop(struct test *);

/* ---- run_events.c ------------------------------------------------------------------ */

/* Returns the time since the operations began, which is the history's clock. */
int64_t run_elapsed(const struct test *);
/* Notes that the test itself cannot continue. */
void run_give_up(struct test *, const char *why);
/* Stop the loop for good. A run that has crashed gets no results. */
void run_end_early(struct test *);
void run_crash(struct test *);
/* The callbacks of the nodes, of the cluster and of the protocol. Their argument is the test. */
struct server_events run_server_events(struct test *);
void run_on_failed(void *test, int node, const char *why);
void run_on_notice(void *test, struct protocol_entry *);
/* Ends the run if its workload has broken down. */
void run_note_workload_failure(struct test *);
/* Reports the nodes that never answered a client, although no fault stopped them. */
void run_report_silence(struct test *);

/* ---- run_limits.c ------------------------------------------------------------------ */

/* Begins to watch for storms and floods. */
void run_watch_limits(struct test *);
/* Cuts a simulation short if it has reached a limit. The loop calls it regularly. */
void run_poll_limits(void *test);
/* Returns the limit for `repeat_limit` in struct server_events. */
uint64_t run_repeat_limit(void *test, uint64_t usual);
/* Returns what the run has cost so far (budget_work()). */
double run_work_so_far(struct test *);
/* After a run in real time: looks for a storm. */
void run_probe_for_storm(struct test *);
/* Returns the result of a run that was cut short. */
const struct value *run_result_of_cut(const struct test *);

/* ---- run_questions.c --------------------------------------------------------------- */

/* Asks the questions that may change the verdict. */
void run_ask_questions(struct test *);
/* Inspects the nodes if that has not been done. Nothing that happens then is a part of the run. */
void run_inspect_off_record(struct test *);

/* ---- run_verdict.c ----------------------------------------------------------------- */

/* Calls the checkers, unless that has been done. */
void run_check_test(struct test *);
/* Completes the facts, and sets the results and the verdict, once the nodes have stopped. */
void run_judge(struct test *);

#endif
