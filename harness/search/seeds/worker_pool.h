/*
 * A pool of worker processes, each of which runs one numbered task at a time.
 * If a task crashes, a new worker replaces the one that died. Workers end with
 * their parent, however that ends. SIGINT, SIGTERM and SIGHUP only reach the
 * parent, from workers_wait().
 */
#ifndef WORKER_POOL_H
#define WORKER_POOL_H

#include <stdbool.h>
#include <stdint.h>

#include "harness/report/tried.h"

#define WORKERS_MAX 1024

struct worker_pool;

/* What a task tells of its run. */
struct workers_figures {
	uint64_t messages;
	struct tried tried;
	bool workload_failed; /* as in struct run */
	bool late;            /* the run had late replies that its faults excuse */
	bool silent;          /* it had time-outs that no fault explains */
	bool in_flight;       /* it ended with a request to a service in flight */
	enum run_cut cut;     /* a budget has cut the run short, so it tells nothing; `warning` says how */
	char warning[256];    /* the beginning of its first warning; empty: there is none */
	bool is_rejected;     /* by a lab's stage. That is no status, since the worker need not be replaced */
	bool is_plain;        /* no checked build has taken the place of the program. Parts do not keep it */
	char stored[48];      /* the name of its folder in the store; empty: it has none. Parts do not keep it */
};

/* The outcome of a task. */
struct seed_result {
	uint64_t seed;
	int status;                     /* what the task returned, or WORKERS_CRASHED */
	struct workers_figures figures; /* all zero if it crashed */
	struct buffer report;           /* unless the status is 0: its output, and how it crashed */
	struct buffer explanation;      /* the text that the report has left out, since a shrunk run may replace it */
};
#define WORKERS_CRASHED (-1)

/* Runs a seed in a worker, and fills in its figures and explanation. Its output is discarded if it returns 0. */
typedef int workers_fn(void *arg, struct seed_result *);

/* Starts `count` workers, each a copy of this process, which must have only one thread. */
struct worker_pool *workers_start(int count, workers_fn *, void *arg);
/* Returns whether a worker is free. */
bool workers_is_idle(const struct worker_pool *);
/* Gives a task to a free worker. */
void workers_give(struct worker_pool *, uint64_t task);

enum workers_event { WORKERS_RESULT, WORKERS_TIMEOUT, WORKERS_SIGNAL };
/*
 * Waits for the result of a task, for one of the signals above, whose number becomes result->status, or until the
 * time-out.
 */
enum workers_event workers_wait(struct worker_pool *, int timeout_ms, struct seed_result *);

/*
 * Kills the busy workers, lets the others exit, and frees the pool. Returns false if one of the others failed as it
 * exited, as it does if a sanitizer finds leaks; its output is then copied to stdout.
 */
bool workers_stop(struct worker_pool *);

#endif
