/* Gives the scenarios of a series to idle workers, and takes their outcomes in the order of their numbers. */
#include "attempts.h"

#include <sys/param.h>

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "harness/cluster/interrupt.h"
#include "harness/os/os.h"
#include "harness/os/stopwatch.h"
#include "harness/run/budget.h"
#include "memory.h"

#define JOBS_MOST     32 /* more would mostly run attempts behind the winner */
#define AHEAD_PER_JOB 8  /* attempts that may end before the first one under way does */

/* For each second of a budget of work: the work, and the backstops for nodes that cost more than their events say. */
#define WORK_PER_S       2.0
#define PROCESSOR_PER_S  8.0
#define REAL_PER_S       40.0
#define BACKSTOP_LEAST_S 2.0 /* a smaller budget has the backstops of this one */

/* Of the time until the deadline (budget.h). The rest lets the last attempts end, and is there for later steps. */
#define DEADLINE_SHARE 0.9

/* A budget stands for two processors. So a run that costs more than this counts twice if the other one has to wait. */
#define LONE_WORK 0.5

struct attempt {
	enum { SKIPPED, RUNNING, ENDED } state;
	struct rerun outcome;
};

/* ---- the allowance ----------------------------------------------------------------- */

/* Only the share of the attempts that count is spent. */
static double
processor_seconds(const struct attempts *a)
{
	return a->begun > 0 ? a->workers.processor_s * (double)a->runs / (double)a->begun : 0;
}

static double
spent(const struct attempts *a, enum measure measure)
{
	return measure == MEASURE_WORK        ? a->work
	       : measure == MEASURE_PROCESSOR ? processor_seconds(a)
					      : stopwatch_seconds();
}

double
attempts_work_of(double seconds)
{
	return seconds * WORK_PER_S;
}

void
attempts_allow(struct attempts *a, const struct shrink_limits *limits)
{
	const double now = stopwatch_seconds(), backstop = MAX(limits->seconds, BACKSTOP_LEAST_S);

	if (limits->by_clock)
		a->allowance = (struct allowance){{INFINITY, INFINITY, now + limits->seconds}};
	else
		a->allowance = (struct allowance){{a->work + attempts_work_of(limits->seconds),
		    processor_seconds(a) + backstop * PROCESSOR_PER_S, now + backstop * REAL_PER_S}};
	a->allowance.until[MEASURE_REAL] =
	    MIN(a->allowance.until[MEASURE_REAL], now + budget_time_left() * DEADLINE_SHARE);
}

void
attempts_limit_each(struct attempts *a, double failing_work)
{
	rerun_limit(a->rerun, failing_work);
	for (int i = 0; i < a->workers.count; i++)
		rerun_limit(a->workers.all[i].arg, failing_work);
}

enum shrink_limit
attempts_limit(const struct attempts *a)
{
	if (interrupt_signal() != 0)
		return SHRINK_LIMIT_CLOCK;
	for (int measure = 0; measure < MEASURES; measure++)
		if (spent(a, (enum measure)measure) >= a->allowance.until[measure])
			return measure == MEASURE_WORK ? SHRINK_LIMIT_WORK : SHRINK_LIMIT_CLOCK;
	return SHRINK_LIMIT_NONE;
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

/* ---- a series ---------------------------------------------------------------------- */

struct series {
	struct attempts *attempts;
	attempt_fn *make;
	void *arg;
	size_t count, given, taken;
	struct attempt *ahead; /* those from `taken` to `given`, by their number modulo `room` */
	size_t room;
	bool has_winner; /* among those that have ended */
};

static bool
wins(const struct attempts *a, const struct rerun *outcome)
{
	return !outcome->is_cut && failure_is_same(a->wanted, outcome->failure);
}

static bool
may_give(const struct series *s)
{
	return s->given < s->count && s->given < s->taken + s->room && !s->has_winner &&
	       attempts_limit(s->attempts) == SHRINK_LIMIT_NONE;
}

static void
give(struct series *s)
{
	struct attempts *a = s->attempts;

	for (struct worker *worker; (worker = workers_idle(&a->workers)) != NULL && may_give(s);) {
		struct attempt *attempt = &s->ahead[s->given % s->room];
		struct parts parts;

		attempt->state = s->make(s->arg, s->given++, &parts) ? RUNNING : SKIPPED;
		if (attempt->state == SKIPPED)
			continue;
		rerun_workers_give(worker, &parts);
		parts_free(&parts);
		a->running[worker - a->workers.all] = attempt;
		a->begun++;
	}
}

/* Waits until a run has ended, or at most for one tick. */
static void
await_any(struct series *s)
{
	struct attempts *a = s->attempts;
	const struct worker *worker = rerun_workers_wait(&a->workers);
	struct attempt *attempt = worker != NULL ? a->running[worker - a->workers.all] : NULL;

	if (attempt == NULL)
		return;
	*attempt = (struct attempt){ENDED, *(const struct rerun *)worker->arg};
	s->has_winner |= wins(a, &attempt->outcome);
}

static void
keep_outcome(struct attempts *a, const struct rerun *outcome)
{
	strlcpy(a->failure, outcome->failure, sizeof(a->failure));
	a->hash = outcome->hash;
}

static void
account(struct attempts *a, const struct rerun *outcome)
{
	charge(a, outcome->work);
	if (a->obstacle[0] == '\0')
		strlcpy(a->obstacle, outcome->obstacle, sizeof(a->obstacle));
}

/* Returns the number of the winner, or `count`. */
static size_t
find_winner(struct series *s)
{
	struct attempts *a = s->attempts;

	while (a->work < a->allowance.until[MEASURE_WORK] && (s->taken < s->given || may_give(s))) {
		const struct attempt *next = &s->ahead[s->taken % s->room];

		give(s);
		if (s->taken < s->given ? next->state == RUNNING : may_give(s)) {
			await_any(s);
		} else if (s->taken < s->given) {
			s->taken++;
			if (next->state == SKIPPED)
				continue;
			a->runs++;
			account(a, &next->outcome);
			if (wins(a, &next->outcome)) {
				keep_outcome(a, &next->outcome);
				return s->taken - 1;
			}
		}
	}
	return s->count;
}

size_t
attempts_first(struct attempts *a, size_t count, attempt_fn *make, void *arg)
{
	struct series s = {.attempts = a, .make = make, .arg = arg, .count = count};
	const size_t before = a->runs;
	size_t winner;

	s.room = (size_t)a->workers.count * AHEAD_PER_JOB;
	s.ahead = memory_zero(s.room * sizeof(*s.ahead));
	winner = find_winner(&s);
	for (int i = 0; i < a->workers.count; i++)
		a->running[i] = NULL;
	free(s.ahead);
	if (a->runs == before + 1 && a->last_work > LONE_WORK)
		a->work += a->last_work;
	return winner;
}

void
attempts_run(struct attempts *a, const struct test_options *test)
{
	a->rerun->obstacle[0] = '\0';
	rerun_test(a->rerun, test);
	if (a->last_work == 0)
		a->last_work = budget_work(test, 0, (size_t)test->cluster.node_count);
	account(a, a->rerun);
	keep_outcome(a, a->rerun);
}

/* ---- beginning and end ------------------------------------------------------------- */

bool
attempts_init(struct attempts *a, const struct shrink_limits *limits, struct buffer *error)
{
	const int jobs = MIN(limits->jobs > 0 ? limits->jobs : os_processors(), JOBS_MOST);
	bool made;

	*a = (struct attempts){.running = memory_zero((size_t)jobs * sizeof(struct attempt *))};
	made = rerun_workers_open(&a->workers, jobs, error) && (a->rerun = rerun_new(error)) != NULL;
	attempts_allow(a, limits);
	return made;
}

void
attempts_free(struct attempts *a)
{
	rerun_workers_close(&a->workers);
	free(a->running);
	rerun_free(a->rerun);
}
