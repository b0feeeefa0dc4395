/* Gives seeds to idle workers, and keeps their records in a ring until it is their turn. */
#include "series.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/param.h>

#include "harness/exit.h"
#include "harness/os/os.h"
#include "harness/os/status_line.h"
#include "harness/os/trouble.h"
#include "harness/run/budget.h"
#include "memory.h"
#include "worker_pool.h"

#define AHEAD_MAX 1024 /* seeds that may be started before the first one in flight is done */
#define TICK_MS   100  /* the longest wait */

bool
series_open(const struct series *s, uint64_t seed, enum shown_origin origin, struct series_seed *one)
{
	one->given = *s->options;
	one->given.test.seed = s->draw != NULL ? s->draw(s->arg, seed) : seed;
	if (s->options->sweep && !s->options->test.as_maelstrom) /* Maelstrom asks each run for every kind of success */
		one->given.test.is_short = true;
	return shown_run_init(&one->shown, &one->given, origin);
}

/* A run that a budget has cut short is no failure. */
static void
run_seed(void *arg, uint64_t seed, struct record *record)
{
	const struct series *s = arg;
	struct series_seed one;

	record->status = EXIT_ARGUMENTS;
	if (series_open(s, seed, SHOWN_SWEEP, &one)) {
		s->run(s->arg, &one.shown, record);
		shown_run_free(&one.shown);
	}
	record->seed = seed;
	record->results = NULL;
	if (record->cut != CUT_NONE)
		record->status = 0;
}

/* Moves a record into the ring. */
static void
keep(struct series *s, const struct record *record)
{
	struct record **slot = &s->ahead[(record->seed - s->totals.first_seed) % AHEAD_MAX];

	*slot = memory_alloc(sizeof(**slot));
	**slot = *record;
}

static bool
may_give(const struct series *s)
{
	if (s->signal != 0 || s->given - s->taken == AHEAD_MAX || !workers_is_idle(s->pool))
		return false;
	return s->given == 0 || (s->given <= s->last_seed - s->totals.first_seed && budget_time_left() > 0);
}

static void
give(struct series *s)
{
	const uint64_t seed = s->totals.first_seed + s->given++;
	struct record record = {0};

	if (s->recall != NULL && s->recall(s->arg, seed, &record))
		keep(s, &record);
	else
		workers_give(s->pool, seed);
}

/* Gives up the seeds in flight. Later ones may have finished, and failed. */
static void
give_up(struct series *s, const char *why)
{
	for (uint64_t i = s->taken; i < s->given; i++)
		if (s->ahead[i % AHEAD_MAX] == NULL)
			keep(s, &(struct record){.seed = s->totals.first_seed + i, .cut = CUT_TIME, .reason = why});
}

static void
await(struct series *s)
{
	struct record record;
	const enum workers_event event = workers_wait(s->pool, TICK_MS, &record);

	if (event == WORKERS_RESULT) {
		keep(s, &record);
	} else if (event == WORKERS_SIGNAL) {
		give_up(s, "it was interrupted");
		s->signal = record.status;
	} else if (budget_time_left() < -BUDGET_GRACE_S) {
		give_up(s, "--time-budget ended " BUDGET_COMPUTING);
	}
	if (s->tick != NULL)
		s->tick(s->arg, event == WORKERS_RESULT ? &record : NULL);
	trouble_check();
}

/* Empties the next slot. Its record counts only while the totals are not final. */
static void
take(struct series *s)
{
	struct record **slot = &s->ahead[s->taken++ % AHEAD_MAX];

	if (*slot == NULL)
		return;
	if (!totals_are_final(&s->totals)) {
		if (s->take != NULL)
			s->take(s->arg, *slot);
		totals_add(&s->totals, *slot);
	}
	record_free(*slot);
	free(*slot);
	*slot = NULL;
}

bool
series_run(struct series *s)
{
	const uint64_t span = s->last_seed - s->totals.first_seed;
	const int jobs = MIN(s->jobs > 0 ? s->jobs : os_processors(), WORKERS_MAX);

	s->ahead = memory_zero(AHEAD_MAX * sizeof(struct record *));
	s->pool = workers_start(span < (uint64_t)jobs ? (int)span + 1 : jobs, run_seed, s);
	while (!totals_are_final(&s->totals) && (s->taken < s->given || may_give(s))) {
		if (s->tick == NULL)
			status_set(STATUS_STEP, "run %" PRIu64 " of %" PRIu64, s->taken + 1, span + 1);
		if (s->ahead[s->taken % AHEAD_MAX] != NULL)
			take(s);
		else if (may_give(s))
			give(s);
		else
			await(s);
	}
	while (s->taken < s->given)
		take(s);
	free(s->ahead);
	s->totals.signal = s->signal;
	status_erase();
	status_clear(STATUS_STEP);
	if (s->ended != NULL)
		s->ended(s->arg);
	return workers_stop(s->pool);
}
