/*
 * Runs commands side by side. One loop waits for blocked signals, including SIGCHLD, with a short time-out. So nothing
 * else is interrupted, and no signal is missed. Each child is waited for by its id, since the process may have others.
 */
#include "process_pool.h"

#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "harness/os/file_read.h"
#include "harness/os/os.h"
#include "harness/os/status_line.h"
#include "harness/os/stopwatch.h"
#include "harness/os/trouble.h"

#define REASON_TAIL 2048 /* bytes at the end of the output of a job that are searched for its trouble */

#define TICK_MS 100

static const int end_signals[] = {SIGINT, SIGTERM, SIGHUP};

int64_t
pool_now_ms(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

/* ---- one child ------------------------------------------------------------ */

static int
open_to(const char *path, int flags, int fd)
{
	int file = open(path, flags, 0644);

	if (file == -1 || dup2(file, fd) == -1)
		return -1;
	if (file != fd)
		close(file);
	return 0;
}

/* Makes stdin empty. A pipe does that in a root without /dev/null, too. */
static int
empty_input(void)
{
	int ends[2];

	if (pipe(ends) == -1 || close(ends[1]) == -1 || dup2(ends[0], 0) == -1)
		return -1;
	return ends[0] != 0 ? close(ends[0]) : 0;
}

/* Runs in the child, and never returns. */
static void
become(const struct job *job, const sigset_t *mask)
{
	setpgid(0, 0);
	signal(SIGPIPE, SIG_DFL);
	status_before_exec(job->is_watched);
	trouble_before_exec();
	sigprocmask(SIG_SETMASK, mask, NULL);
	if (empty_input() == -1 || open_to(job->output, O_WRONLY | O_CREAT | O_TRUNC, 1) == -1 || dup2(1, 2) == -1) {
		trouble_note_shortage(errno, job->output);
		err(127, "%s", job->output);
	}
	if (job->directory != NULL && chdir(job->directory) == -1)
		err(127, "%s", job->directory);
	execvp(job->argv[0], job->argv);
	trouble_note_shortage(errno, job->argv[0]);
	err(127, "%s", job->argv[0]);
}

static void
start(struct job *job, const sigset_t *mask)
{
	fflush(NULL);
	job->started_ms = pool_now_ms();
	job->kill_ms = 0;
	job->timed_out = false;
	job->pid = os_fork(SIGTERM);
	if (job->pid == -1)
		trouble_err("fork");
	if (job->pid == 0)
		become(job, mask);
	setpgid(job->pid, job->pid); /* the child does the same; the group exists whoever is first */
	job->state = JOB_RUNNING;
}

/* Sends SIGTERM to the job's group and, if it is called again after the grace period, SIGKILL. */
static void
terminate(struct job *job)
{
	int64_t now = pool_now_ms();

	if (job->kill_ms == 0) {
		kill(-job->pid, SIGTERM);
		job->kill_ms = now + JOB_GRACE_MS;
	} else if (now >= job->kill_ms) {
		kill(-job->pid, SIGKILL);
	}
}

/* Returns whether the job has ended, and kills what is left of its group. */
static bool
reap(struct job *job)
{
	int status;

	if (waitpid(job->pid, &status, WNOHANG) != job->pid)
		return false;
	kill(-job->pid, SIGKILL);
	trouble_check();
	job->status = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
	job->state = JOB_DONE;
	return true;
}

void
pool_check_job(const struct job *job)
{
	static const char said[] = "eddy: " TROUBLE_WORDS;
	struct buffer output = {0};
	const char *reason;

	if (job->status == 128 + SIGKILL && job->kill_ms == 0)
		trouble_errx(TROUBLE_KILLED);
	if (job->status != TROUBLE_STATUS)
		return;
	file_read_end(&output, job->output, REASON_TAIL);
	if ((reason = strstr(buffer_string(&output), said)) == NULL)
		trouble_errx("a run could not be completed, and %s has no room for the reason", job->output);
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
start_what_fits(struct pool *pool, const sigset_t *mask)
{
	for (size_t i = 0; i < pool->count && !is_pausing(pool); i++) {
		struct job *job = pool->jobs[i];

		if (job->state != JOB_WAITING || !may_start(pool, job))
			continue;
		start(job, mask);
		if (pool->pace != NULL)
			pace_started(pool->pace, job->weight);
	}
}

/* Handles the jobs that have ended. With `ending` none is run again. */
static void
reap_all(struct pool *pool, bool ending)
{
	for (size_t i = 0; i < pool->count; i++) {
		struct job *job = pool->jobs[i];

		if (job->state == JOB_RUNNING && reap(job) && !ending && pool->ended(pool->arg, job))
			job->state = JOB_WAITING;
	}
}

/* Terminates the jobs that have run for too long. */
static void
end_late(struct pool *pool)
{
	for (size_t i = 0; i < pool->count; i++) {
		struct job *job = pool->jobs[i];

		if (job->state == JOB_RUNNING && pool_now_ms() - job->started_ms > job->limit_ms) {
			job->timed_out = true;
			terminate(job);
		}
	}
}

static bool
is_end_signal(int number)
{
	for (size_t i = 0; i < sizeof(end_signals) / sizeof(*end_signals); i++)
		if (number == end_signals[i])
			return true;
	return false;
}

/* Waits for a signal, at most for one tick. Returns it if it is to end the program, otherwise 0. */
static int
wait_signal(struct pool *pool, const sigset_t *set)
{
	const bool measures = pool->pace != NULL && count_in(pool, JOB_WAITING) > 0;
	const double began = stopwatch_seconds();
	struct pollfd room;
	int number = os_wait(&room, 0, set, measures ? PACE_TICK_MS : TICK_MS);

	if (measures)
		pace_waited(pool->pace, (stopwatch_seconds() - began) * 1000);
	return is_end_signal(number) ? number : 0;
}

/* Waits until the first job that runs has ended by SIGINT. A further signal ends the wait. */
static void
pass_sigint(struct pool *pool, const sigset_t *set)
{
	const int64_t began_ms = pool_now_ms();
	struct job *first = NULL;

	for (size_t i = 0; i < pool->count; i++) {
		if (pool->jobs[i]->state != JOB_RUNNING)
			continue;
		if (first == NULL)
			first = pool->jobs[i];
		else
			terminate(pool->jobs[i]);
	}
	if (first == NULL)
		return;
	kill(first->pid, SIGINT);
	while (!reap(first) && pool_now_ms() - began_ms < JOB_REPORT_MS)
		if (wait_signal(pool, set) != 0 &&
		    pool_now_ms() - began_ms > TICK_MS) /* timeout(1) sends each one twice */
			return;
}

static void
end_all(struct pool *pool, const sigset_t *set)
{
	while (count_in(pool, JOB_RUNNING) > 0) {
		for (size_t i = 0; i < pool->count; i++)
			if (pool->jobs[i]->state == JOB_RUNNING)
				terminate(pool->jobs[i]);
		wait_signal(pool, set);
		reap_all(pool, true);
	}
}

int
pool_run(struct pool *pool)
{
	sigset_t set, before;
	int end = 0;

	sigemptyset(&set);
	sigaddset(&set, SIGCHLD);
	for (size_t i = 0; i < sizeof(end_signals) / sizeof(*end_signals); i++)
		sigaddset(&set, end_signals[i]);
	sigprocmask(SIG_BLOCK, &set, &before);
	while (end == 0 && count_in(pool, JOB_DONE) < pool->count) {
		start_what_fits(pool, &before);
		end = wait_signal(pool, &set);
		reap_all(pool, false);
		end_late(pool);
		status_tick();
		if (pool->tick != NULL)
			pool->tick(pool->arg);
	}
	if (end == SIGINT && pool->passes_sigint)
		pass_sigint(pool, &set);
	end_all(pool, &set);
	sigprocmask(SIG_SETMASK, &before, NULL);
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
