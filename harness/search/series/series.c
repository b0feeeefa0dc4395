/* Gives seeds to idle workers, and keeps their records in a ring until it is their turn. */
#include "series.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "harness/cluster/interrupt.h"
#include "harness/exit.h"
#include "harness/os/os.h"
#include "harness/os/status_line.h"
#include "harness/os/trouble.h"
#include "harness/report/pages.h"
#include "harness/report/record_json.h"
#include "harness/report/store_index.h"
#include "harness/run/budget.h"
#include "harness/run/child/in_child.h"
#include "harness/run/store/store.h"
#include "memory.h"

#define AHEAD_MAX    1024 /* seeds that may be started before the first one in flight is done */
#define FLOOD_WORK_S 2    /* a series ends once its runs with too many messages have cost so much (budget_work()) */

/* A ring with the folders of the runs that have begun, and do not count yet. An empty name stands for none. */
struct series_folders {
	char names[AHEAD_MAX][STORE_NAME_MAX];
};

static char *
folder_of(const struct series *s, uint64_t seed)
{
	return s->folders->names[(seed - s->totals.first_seed) % AHEAD_MAX];
}

bool
series_open(const struct series *s, uint64_t seed, enum shown_origin origin, struct series_seed *one)
{
	one->given = *s->options;
	one->given.test.seed = s->draw != NULL ? s->draw(s->arg, seed) : seed;
	if (s->options->sweep && test_conduct(&s->options->test)->pools_seeds)
		one->given.test.is_short = true;
	return shown_run_init(&one->shown, &one->given, origin);
}

static uint64_t
seed_of(const struct buffer *task)
{
	uint64_t seed;

	memcpy(&seed, task->bytes, sizeof(seed));
	return seed;
}

/* A run that a budget has cut short is no failure. After a failure the worker ends, so that its output is kept. */
static bool
run_seed(void *arg, const struct buffer *task, struct buffer *answer)
{
	const struct series *s = arg;
	struct record record = {.status = EXIT_ARGUMENTS};
	struct series_seed one;
	bool has_passed;

	status_mute();
	store_note_names(folder_of(s, seed_of(task)));
	if (series_open(s, seed_of(task), SHOWN_SWEEP, &one)) {
		s->run(s->arg, &one.shown, &record);
		shown_run_free(&one.shown);
	}
	store_note_names(NULL);
	record.seed = seed_of(task);
	record.results = NULL;
	if (record.cut != CUT_NONE || record.is_unchecked)
		record.status = 0;
	record_json_put(answer, &record);
	has_passed = record.status == 0;
	record_free(&record);
	return has_passed;
}

static struct record
record_of_worker(const struct worker *worker)
{
	json_auto_t *answer = worker->has_answered ? record_json_parse(&worker->answer) : NULL;
	struct record record;

	if (!record_json_get(answer, &record))
		record = (struct record){.seed = seed_of(&worker->task), .status = RECORD_DIED};
	if (record.status != 0)
		worker_tell_end(worker, &record.report);
	return record;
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
	if (s->signal != 0 || s->given - s->taken == AHEAD_MAX || workers_idle(&s->workers) == NULL)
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
		worker_give(workers_idle(&s->workers), &seed, sizeof(seed));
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
	const struct worker *worker = workers_wait(&s->workers, CHILD_TICK_MS);
	struct record record;

	status_tick();
	if (worker != NULL) {
		record = record_of_worker(worker);
		keep(s, &record);
	} else if ((s->signal = s->workers.children.signal) != 0) {
		interrupt_note(s->signal);
		give_up(s, "it was interrupted");
	} else if (budget_time_left() < -BUDGET_GRACE_S) {
		give_up(s, "--time-budget ended " BUDGET_COMPUTING);
	}
	if (s->tick != NULL)
		s->tick(s->arg, worker != NULL ? &record : NULL);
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
		if ((*slot)->cut != CUT_TIME || (*slot)->stored != NULL) /* it was not given up */
			*folder_of(s, (*slot)->seed) = '\0';
		if (s->take != NULL)
			s->take(s->arg, *slot);
		totals_add(&s->totals, *slot);
	}
	record_free(*slot);
	free(*slot);
	*slot = NULL;
}

/* Call it once the workers have ended. */
static void
cancel_folders(const struct series *s)
{
	const struct test_options *test = &s->options->test;
	struct buffer error = {0};
	struct arena arena = {};
	bool has_any = false;

	for (size_t i = 0; i < AHEAD_MAX && test->store != NULL && error.length == 0; i++) {
		const char *name = s->folders->names[i];

		if (*name != '\0' && store_cancel(test, name, &error))
			has_any |= pages_cancel(
			    arena_printf(&arena, "%s/%s/%s", test->store, test->workload->name, name), &error);
	}
	if (error.length > 0 || (has_any && !index_write(test->store, &error)))
		fprintf(stderr, "eddy: %s\n", buffer_string(&error));
	buffer_free(&error);
	arena_free(&arena);
}

bool
series_run(struct series *s)
{
	const uint64_t span = s->last_seed - s->totals.first_seed;
	const int jobs = MIN(s->jobs > 0 ? s->jobs : os_processors(), WORKERS_MAX);
	struct buffer complaints = {0};
	bool is_clean;

	s->totals.outgrown_messages_max = budget_messages_for(&s->options->test, FLOOD_WORK_S);
	s->ahead = memory_zero(AHEAD_MAX * sizeof(struct record *));
	s->folders = in_child_memory(sizeof(*s->folders));
	/* Unlike _exit(), exit() lets a sanitizer look for leaks. */
	s->workers =
	    (struct worker_pool){.run = run_seed, .end = exit, .count = span < (uint64_t)jobs ? (int)span + 1 : jobs};
	workers_open(&s->workers);
	for (int i = 0; i < s->workers.count; i++)
		s->workers.all[i].arg = s;
	children_take_signals(&s->workers.children, true);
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
	is_clean = workers_close(&s->workers, &complaints);
	fputs(buffer_string(&complaints), stdout);
	buffer_free(&complaints);
	cancel_folders(s);
	in_child_free(s->folders, sizeof(*s->folders));
	status_clear(STATUS_RUN);
	children_take_signals(&s->workers.children, false);
	return is_clean;
}
