/*
 * A series is cut into rounds. In a round each job takes the next number from shared memory until one has won. A job
 * does its runs as a series (rerun.h), so that it starts an interpreter only once.
 */
#include "attempts.h"

#include <sys/param.h>
#include <sys/resource.h>
#include <sys/wait.h>

#include <err.h>
#include <errno.h>
#include <math.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "harness/cluster/interrupt.h"
#include "harness/exit.h"
#include "harness/os/os.h"
#include "harness/os/stopwatch.h"
#include "in_child.h"
#include "memory.h"

#define JOBS_MOST     32 /* more would mostly run attempts behind the winner */
#define ROUND_PER_JOB 32 /* attempts; processor time is only known between rounds */
#define ROUND_MAX     (JOBS_MOST * ROUND_PER_JOB)

/* For each second of a budget of work: the work, and the backstops for nodes that cost more than their events say. */
#define WORK_PER_S       2.0
#define PROCESSOR_PER_S  8.0
#define REAL_PER_S       40.0
#define BACKSTOP_LEAST_S 2.0 /* a smaller budget has the backstops of this one */

/* ---- the allowance ----------------------------------------------------------------- */

/* Of all children that have ended. */
static double
processor_seconds(void)
{
	struct rusage usage;

	getrusage(RUSAGE_CHILDREN, &usage);
	return (double)(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
	       (double)(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1e6;
}

static double
spent(const struct attempts *a, enum measure measure)
{
	return measure == MEASURE_WORK ? a->work : measure == MEASURE_PROCESSOR ? a->processor_s : stopwatch_seconds();
}

void
attempts_allow(struct attempts *a, const struct minimise_limits *limits)
{
	const double now = stopwatch_seconds(), backstop = MAX(limits->seconds, BACKSTOP_LEAST_S);

	if (limits->by_clock)
		a->allowance = (struct allowance){{INFINITY, INFINITY, now + limits->seconds}};
	else
		a->allowance = (struct allowance){{a->work + limits->seconds * WORK_PER_S,
		    a->processor_s + backstop * PROCESSOR_PER_S, now + backstop * REAL_PER_S}};
}

enum minimise_limit
attempts_limit(const struct attempts *a)
{
	if (interrupt_signal() != 0)
		return MINIMISE_LIMIT_CLOCK;
	for (int measure = 0; measure < MEASURES; measure++)
		if (spent(a, (enum measure)measure) >= a->allowance.until[measure])
			return measure == MEASURE_WORK ? MINIMISE_LIMIT_WORK : MINIMISE_LIMIT_CLOCK;
	return MINIMISE_LIMIT_NONE;
}

struct allowance
attempts_ration(struct attempts *a, double share)
{
	const struct allowance before = a->allowance;

	for (int measure = 0; measure < MEASURES; measure++) {
		double now = spent(a, (enum measure)measure);

		if (now < before.until[measure])
			a->allowance.until[measure] = now + (before.until[measure] - now) * share;
	}
	return before;
}

/* A run that has ended its process has told nothing of its work. It is charged like the one before. */
static void
charge(struct attempts *a, double work)
{
	if (work > 0)
		a->last_work = work;
	a->work += a->last_work;
}

/* ---- a round, in the jobs ---------------------------------------------------------- */

/* In shared memory. */
struct round {
	atomic_size_t next; /* the place of the next attempt */
	atomic_bool won;
	atomic_ulong work_us; /* of the attempts that have ended */
	struct result {
		enum { UNTRIED, SKIPPED, RUNNING, LOST, WON } state;
		int job;
		bool obstacle; /* it has set the job's */
		double work;
	} results[ROUND_MAX];
	struct result *running[JOBS_MOST]; /* by job; NULL: none */
};

struct job {
	const struct attempts *attempts;
	struct round *round;
	int number;
	size_t first, count; /* the numbers of this round */
	attempt_fn *make;
	void *arg;
};

/* Notes the outcome of the job's run, if one has ended. */
static void
conclude(const struct job *job)
{
	const struct rerun *rerun = job->attempts->reruns[job->number];
	struct round *round = job->round;
	struct result *result = round->running[job->number];

	if (result == NULL)
		return;
	result->state = failure_is_same(job->attempts->wanted, rerun->failure) ? WON : LOST;
	result->obstacle = rerun->obstacle[0] != '\0';
	result->work = rerun->work;
	round->work_us += (unsigned long)(rerun->work * 1e6);
	if (result->state == WON)
		round->won = true;
	round->running[job->number] = NULL;
}

/* All attempts that have ended come before the next one. So that one would not count if their work is too much. */
static bool
goes_on(const struct job *job)
{
	const struct attempts *a = job->attempts;
	struct round *round = job->round;

	return !round->won && interrupt_signal() == 0 && round->next < job->count &&
	       stopwatch_seconds() < a->allowance.until[MEASURE_REAL] &&
	       a->work + (double)round->work_us / 1e6 < a->allowance.until[MEASURE_WORK] + 1e-6;
}

static bool
next_parts(void *arg, struct parts *parts)
{
	const struct job *job = arg;
	struct round *round = job->round;
	size_t place;

	conclude(job);
	while (goes_on(job) && (place = round->next++) < job->count) {
		round->results[place] = (struct result){.state = SKIPPED, .job = job->number};
		if (!job->make(job->arg, job->first + place, parts))
			continue;
		round->results[place].state = RUNNING;
		round->running[job->number] = &round->results[place];
		return true;
	}
	return false;
}

static void
do_job(struct job job, int number)
{
	job.number = number;
	for (size_t before = SIZE_MAX; job.round->next != before && goes_on(&job);) {
		before = job.round->next;
		rerun_series(job.attempts->reruns[number], next_parts, &job);
		conclude(&job);
	}
}

/* ---- a round, in the parent -------------------------------------------------------- */

static void
do_jobs(const struct job *job)
{
	const int count = (int)MIN((size_t)job->attempts->jobs, job->count);
	pid_t pids[JOBS_MOST];
	int started = 1;

	fflush(NULL);
	for (; started < count && goes_on(job); started++) {
		if ((pids[started] = os_fork(SIGKILL)) == -1)
			err(EXIT_CRASH, "fork");
		if (pids[started] == 0) {
			do_job(*job, started);
			_exit(0);
		}
	}
	do_job(*job, 0);
	for (int i = 1; i < started; i++)
		while (waitpid(pids[i], NULL, 0) == -1 && errno == EINTR)
			continue;
}

static void
keep_outcome(struct attempts *a, const struct rerun *rerun)
{
	strlcpy(a->failure, rerun->failure, sizeof(a->failure));
	a->hash = rerun->hash;
}

static void
keep_obstacle(struct attempts *a, const struct rerun *rerun)
{
	if (a->obstacle[0] == '\0')
		strlcpy(a->obstacle, rerun->obstacle, sizeof(a->obstacle));
}

/* Counts the attempts in their order. Returns the place of the winner, or `count`. A job ends with its first winner. */
static size_t
tally(struct attempts *a, const struct round *round, size_t count)
{
	for (size_t i = 0; i < count && a->work < a->allowance.until[MEASURE_WORK]; i++) {
		const struct result *result = &round->results[i];

		if (result->state < LOST)
			continue;
		a->runs++;
		charge(a, result->work);
		if (result->obstacle)
			keep_obstacle(a, a->reruns[result->job]);
		if (result->state == WON) {
			keep_outcome(a, a->reruns[result->job]);
			return i;
		}
	}
	return count;
}

/* Does a round, and returns what tally() does. Of its processor time, only the part of the runs that count is spent. */
static size_t
do_round(struct attempts *a, const struct job *job)
{
	const double began = processor_seconds();
	const size_t before = a->runs;
	size_t place, runs = 0;

	for (int i = 0; i < a->jobs; i++)
		a->reruns[i]->obstacle[0] = '\0';
	do_jobs(job);
	place = tally(a, job->round, job->count);
	for (size_t i = 0; i < job->count; i++)
		runs += job->round->results[i].state >= LOST;
	if (runs > 0)
		a->processor_s += (processor_seconds() - began) * (double)(a->runs - before) / (double)runs;
	return place;
}

size_t
attempts_first(struct attempts *a, size_t count, attempt_fn *make, void *arg)
{
	struct job job = {.attempts = a, .make = make, .arg = arg};

	for (; job.first < count && attempts_limit(a) == MINIMISE_LIMIT_NONE; job.first += job.count) {
		size_t place;

		job.count = MIN(count - job.first, (size_t)a->jobs * ROUND_PER_JOB);
		job.round = in_child_memory(sizeof(*job.round));
		place = do_round(a, &job);
		in_child_free(job.round, sizeof(*job.round));
		if (place < job.count)
			return job.first + place;
	}
	return count;
}

void
attempts_run(struct attempts *a, const struct test_options *test)
{
	struct rerun *rerun = a->reruns[0];

	rerun->obstacle[0] = '\0';
	rerun_test(rerun, test);
	if (a->last_work == 0)
		a->last_work = rerun_work(test, 0, (size_t)test->cluster.node_count);
	charge(a, rerun->work);
	keep_outcome(a, rerun);
	keep_obstacle(a, rerun);
}

/* ---- beginning and end ------------------------------------------------------------- */

bool
attempts_init(struct attempts *a, const struct minimise_limits *limits, struct buffer *error)
{
	*a = (struct attempts){.jobs = MIN(limits->jobs > 0 ? limits->jobs : os_processors(), JOBS_MOST)};
	attempts_allow(a, limits);
	a->reruns = memory_zero((size_t)a->jobs * sizeof(struct rerun *));
	for (int i = 0; i < a->jobs; i++)
		if ((a->reruns[i] = rerun_new(error)) == NULL)
			return false;
	return true;
}

void
attempts_free(struct attempts *a)
{
	for (int i = 0; i < a->jobs; i++)
		rerun_free(a->reruns[i]);
	free(a->reruns);
}
