/* Decides which command starts when. child.h runs them. */
#include "process_pool.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "harness/os/file_read.h"
#include "harness/os/status_line.h"
#include "harness/os/stopwatch.h"
#include "harness/os/trouble.h"

#define REASON_TAIL 2048 /* bytes at the end of the output of a job that are searched for its trouble */

/* ---- one job -------------------------------------------------------------- */

static void
start(struct pool *pool, struct job *job)
{
	job->child = (struct child){.arg = job,
	    .argv = job->argv,
	    .directory = job->directory,
	    .is_watched = job->is_watched,
	    .output = job->output,
	    .deadline = stopwatch_seconds() + (double)job->limit_ms / 1000};
	job->timed_out = false;
	job->state = JOB_RUNNING;
	child_start(&job->child, &pool->children);
}

void
pool_check_job(const struct job *job)
{
	static const char said[] = "eddy: " TROUBLE_WORDS;
	struct buffer output = {0};
	const char *reason;

	if (job->status == 128 + SIGKILL && job->child.stopped <= 0)
		trouble_errx(TROUBLE_KILLED);
	if (job->status != TROUBLE_STATUS)
		return;
	file_read_end(&output, job->output, REASON_TAIL);
	if ((reason = strstr(buffer_string(&output), said)) == NULL)
		trouble_errx("a run could not be completed, and %s has no room to store the reason", job->output);
	reason += strlen(said);
	trouble_errx("%.*s", (int)strcspn(reason, "\n"), reason);
}

/* ---- all jobs -------------------------------------------------------------- */

static size_t
count_in(const struct pool *pool, enum job_state state)
{
	size_t count = 0;

	for (size_t i = 0; i < pool->count; i++)
		count += pool->jobs[i]->state == state;
	return count;
}

static int
load(const struct pool *pool)
{
	int sum = 0;

	for (size_t i = 0; i < pool->count; i++)
		sum += pool->jobs[i]->state == JOB_RUNNING ? pool->jobs[i]->weight : 0;
	return sum;
}

/* Returns the first job that wants to be alone and has not ended, or NULL. */
static const struct job *
find_alone(const struct pool *pool)
{
	for (size_t i = 0; i < pool->count; i++)
		if (pool->jobs[i]->is_alone && pool->jobs[i]->state != JOB_DONE)
			return pool->jobs[i];
	return NULL;
}

static bool
may_start(const struct pool *pool, const struct job *job)
{
	const struct job *alone = find_alone(pool);

	if (count_in(pool, JOB_RUNNING) == 0)
		return alone == NULL || alone == job;
	return alone == NULL && load(pool) + job->weight <= pool->capacity;
}

static bool
is_pausing(const struct pool *pool)
{
	return pool->pace != NULL && !pace_allows(pool->pace) && count_in(pool, JOB_RUNNING) > 0;
}

static void
start_what_fits(struct pool *pool)
{
	for (size_t i = 0; i < pool->count && !is_pausing(pool); i++) {
		struct job *job = pool->jobs[i];

		if (job->state != JOB_WAITING || !may_start(pool, job))
			continue;
		start(pool, job);
		if (pool->pace != NULL)
			pace_started(pool->pace, job->weight);
	}
}

/* Waits at most for one tick. Returns a job that has ended, or NULL. */
static struct job *
await_any(struct pool *pool)
{
	const bool measures = pool->pace != NULL && count_in(pool, JOB_WAITING) > 0;
	const double began = stopwatch_seconds();
	const struct child *child = children_wait(&pool->children, measures ? PACE_TICK_MS : CHILD_TICK_MS);
	struct job *job = child != NULL ? child->arg : NULL;

	if (measures)
		pace_waited(pool->pace, (stopwatch_seconds() - began) * 1000);
	if (job != NULL) {
		job->status = child->status;
		job->timed_out = child->is_late;
		job->state = JOB_DONE;
	}
	return job;
}

static void
stop_all(const struct pool *pool, const struct job *spared)
{
	for (size_t i = 0; i < pool->count; i++)
		if (pool->jobs[i]->state == JOB_RUNNING && pool->jobs[i] != spared)
			child_stop(&pool->jobs[i]->child);
}

/* Waits until the first job that runs has ended by SIGINT. A further signal ends the wait. */
static void
pass_sigint(struct pool *pool)
{
	const double began = stopwatch_seconds();
	struct job *first = NULL;

	for (size_t i = 0; i < pool->count && first == NULL; i++)
		if (pool->jobs[i]->state == JOB_RUNNING)
			first = pool->jobs[i];
	if (first == NULL)
		return;
	stop_all(pool, first);
	first->child.deadline = began + JOB_REPORT_S;
	kill(first->child.pid, SIGINT);
	do /* timeout(1) sends each signal twice */
		await_any(pool);
	while (first->state == JOB_RUNNING &&
	       (pool->children.signal == 0 || stopwatch_seconds() - began <= CHILD_TICK_MS / 1000.0));
}

int
pool_run(struct pool *pool)
{
	int end = 0;

	children_take_signals(&pool->children, true);
	while (end == 0 && count_in(pool, JOB_DONE) < pool->count) {
		struct job *job;

		start_what_fits(pool);
		if ((job = await_any(pool)) != NULL && pool->ended(pool->arg, job))
			job->state = JOB_WAITING;
		end = pool->children.signal;
		status_tick();
		if (pool->tick != NULL)
			pool->tick(pool->arg);
	}
	if (end == SIGINT && pool->passes_sigint)
		pass_sigint(pool);
	stop_all(pool, NULL);
	while (count_in(pool, JOB_RUNNING) > 0)
		await_any(pool);
	children_take_signals(&pool->children, false);
	return end;
}

static bool
only_once(void *arg, struct job *job)
{
	(void)arg, (void)job;
	return false;
}

void
pool_exit(const struct job *job, int signal)
{
	FILE *file = job != NULL ? fopen(job->output, "re") : NULL;

	status_erase();
	for (int c; file != NULL && (c = getc(file)) != EOF;)
		putchar(c);
	fflush(stdout);
	if (file != NULL)
		fclose(file);
	status_interrupted();
	exit(128 + signal);
}

void
pool_run_one(struct job *job)
{
	struct pool pool = {.jobs = &job, .count = 1, .ended = only_once};
	int interrupt = pool_run(&pool);

	if (interrupt != 0)
		pool_exit(job->is_watched ? job : NULL, interrupt);
}
