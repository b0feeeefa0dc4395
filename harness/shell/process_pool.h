/*
 * Runs commands, several at a time. Each has its own process group, a file for
 * its output, and a time limit, so that a batch neither hangs nor leaves
 * processes behind. They show no progress; the caller's status line goes on.
 */
#ifndef PROCESS_POOL_H
#define PROCESS_POOL_H

#include <stddef.h>
#include <stdint.h>

#include "harness/os/child.h"
#include "pace.h"

#define JOB_REPORT_S 20 /* the time to report between SIGINT and SIGTERM: see `passes_sigint` */

enum job_state { JOB_WAITING, JOB_RUNNING, JOB_DONE };

struct job {
	/* Set by the caller. Strings are borrowed. */
	char *const *argv;
	const char *directory; /* the working directory; NULL: the current one */
	const char *output;    /* the file for stdout and stderr */
	int weight;            /* its share of the pool's capacity */
	bool is_alone;         /* it waits until no job runs, and none starts until it has ended */
	int64_t limit_ms;      /* it is terminated after this time */
	/* It is an eddy whose progress appears on the status line. After a signal pool_run_one() prints its output. */
	bool is_watched;
	void *arg;

	/* Set by the pool. */
	enum job_state state;
	struct child child;
	bool timed_out;
	int status; /* the exit status, or 128 + the signal, as in shells */
};

struct pool {
	struct job **jobs; /* started in this order, as capacity allows; at least one runs */
	size_t count;
	int capacity;
	struct pace *pace;  /* jobs start only as fast as it allows; NULL: at once */
	bool passes_sigint; /* the first job that runs gets SIGINT as it is, in place of SIGTERM */
	/* Called when a job has ended. Returns true to run it again; it may have changed the job. */
	bool (*ended)(void *arg, struct job *);
	void (*tick)(void *arg); /* called a few times per second; may be NULL */
	void *arg;

	struct children children; /* private */
};

/*
 * Runs all jobs. SIGINT, SIGTERM or SIGHUP terminates those that run. Returns that signal, or 0 when all jobs are done.
 * The calling process must have only one thread.
 */
int pool_run(struct pool *);
/* Runs one job. After such a signal it exits, with 128 + the signal. */
void pool_run_one(struct job *);
/* Exits in that way, after it has printed the output of a job. The job may be NULL. */
_Noreturn void pool_exit(const struct job *, int signal);

/* Call it before you judge a job that has run eddy. If that could not go on (trouble.h), this eddy ends, too. */
void pool_check_job(const struct job *);

#endif
