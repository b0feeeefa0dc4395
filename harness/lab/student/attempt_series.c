/*
 * Does the runs of one line `run` in worker processes, which store nothing. The first one that fails is then done once
 * more, to be stored and explained.
 */
#include <err.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "attempt.h"
#include "c_review.h"
#include "harness/exit.h"
#include "harness/lab/folder.h"
#include "harness/present/present.h"
#include "harness/search/seeds/seed_loop.h"
#include "harness/value/random.h"

#define SECRET_SEEDS UINT64_C(1000000000000) /* secret seeds are below this */

struct runs {
	const struct submission *submission;
	const struct stage *stage;
	const struct series *series;
	const struct shell_words *program;
	int place;      /* of the series in its stage, from 0 on */
	int count;      /* of the runs; they are numbered from 0 on */
	bool swarm;     /* the line has --swarm ... */
	int time_scale; /* ... and this is the program's (time_scale.h) */
	const struct workload *workload;

	int failures;
	int first_failure; /* `count` if there is none */
	struct tried tried;
};

/* The options of one run. */
struct setup {
	struct arena arena;
	struct options given;
	struct swarm drawn;
};

/* ---- one run ---------------------------------------------------------------------- */

static uint64_t
seed_of(const struct runs *runs, int number)
{
	struct random random;

	if (runs->submission->secret == NULL)
		return (uint64_t)number + 1;
	random_seed(&random, (uint64_t)runs->stage->number, runs->submission->secret,
	    (uint64_t)runs->place * LAB_SEEDS_MAX + (uint64_t)number);
	return random_below(&random, SECRET_SEEDS);
}

static void
parse_given(struct setup *setup, const struct runs *runs, int number)
{
	struct shell_words *words;

	*setup = (struct setup){0};
	words = shell_words_new(&setup->arena);
	shell_words_add(words, "--strict");
	shell_words_add_flag(words, "--date", runs->submission->date);
	shell_words_add_list(words, runs->series->run->flags);
	shell_words_add_flag(words, "--seed", arena_printf(&setup->arena, "%" PRIu64, seed_of(runs, number)));
	shell_words_add_list(words, runs->program->items);
	shell_words_add_list(words, runs->series->run->node_args);
	shell_words_add_flag(words, "--data-dir", "disk");
	attempt_options(&setup->given, COMMAND_SIM, words);
}

/* Returns the options of a run, which last until setup_free(). */
static struct options *
setup_run(struct setup *setup, const struct runs *runs, int number)
{
	parse_given(setup, runs, number);
	if (!runs->swarm)
		return &setup->given;
	setup->given.time_scale = runs->time_scale;
	if (!swarm_draw(&setup->drawn, &setup->given, setup->given.test.seed))
		exit(EXIT_ARGUMENTS);
	return &setup->drawn.options;
}

static void
setup_free(struct setup *setup)
{
	swarm_free(&setup->drawn);
	options_free(&setup->given);
	arena_free(&setup->arena);
}

/* Runs in a worker. */
static int
try_run(void *arg, struct seed_result *result)
{
	struct workers_figures *figures = &result->figures;
	const struct runs *runs = arg;
	struct setup setup;
	struct options *options = setup_run(&setup, runs, (int)result->seed);
	const char *failure;

	figures->is_rejected = !attempt_passes(runs->series->run, options, &figures->tried);
	if ((failure = workload_failure(options->test.workload)) != NULL) {
		figures->workload_failed = true;
		strlcpy(figures->warning, failure, sizeof(figures->warning));
	}
	setup_free(&setup);
	return 0;
}

/* Stores a run, and explains it if it fails. */
static const char *
show_run(const struct runs *runs, int number)
{
	struct setup setup;
	struct options *options = setup_run(&setup, runs, number);
	struct failed_run *failed = runs->submission->failed;
	struct buffer again = {0};
	enum verdict verdict;
	const char *why;

	options_command(options, options->test.seed, &again);
	why = attempt_run(runs->submission, runs->stage, runs->series->run, options, &verdict);
	if (why != NULL && verdict != VERDICT_VALID && failed != NULL && failed->stage == NULL)
		*failed = (struct failed_run){runs->stage, runs->series, number};
	if (why == NULL && number == runs->first_failure)
		why = "a run failed, and passed when it was repeated: the program depends on something outside the "
		      "simulation, such as a file, the real time or unseeded randomness";
	if (why != NULL)
		printf("The run was: %s\n", buffer_string(&again));
	buffer_free(&again);
	setup_free(&setup);
	return why;
}

/* ---- all runs --------------------------------------------------------------------- */

static struct runs
plan(const struct submission *s, const struct stage *stage, const struct series *series,
    const struct shell_words *program)
{
	struct runs runs = {.submission = s, .stage = stage, .series = series, .program = program};
	struct setup setup;

	runs.place = (int)(series - stage->series);
	runs.first_failure = runs.count = s->rates > 0 ? s->rates : series->seeds;
	parse_given(&setup, &runs, 0);
	runs.workload = setup.given.test.workload;
	runs.swarm = setup.given.swarm;
	if (runs.swarm)
		runs.time_scale = swarm_time_scale(&setup.given);
	setup_free(&setup);
	return runs;
}

/* A worker that dies has failed its run. Only --rates goes on after a failure. */
static bool
take_run(void *arg, struct seed_result *result)
{
	struct runs *runs = arg;
	const int number = (int)result->seed;

	if (result->figures.workload_failed)
		errx(EXIT_ARGUMENTS, "%s", result->figures.warning);
	tried_add(&runs->tried, &result->figures.tried);
	if ((result->status != 0 || result->figures.is_rejected) && runs->failures++ == 0)
		runs->first_failure = number;
	return runs->failures == 0 || runs->submission->rates > 0;
}

static void
run_all(struct runs *runs)
{
	struct seed_loop loop = {.last = (uint64_t)runs->count - 1,
	    .jobs = MIN(runs->submission->jobs, runs->count),
	    .run = try_run,
	    .take = take_run,
	    .arg = runs};

	seed_loop_run(&loop);
	seed_loop_end(&loop);
	if (loop.signal != 0)
		exit(128 + loop.signal);
}

/* One short run of a swarm may have no success of some kind. All of them together must, or nothing was tested. */
static const char *
in_vain(const struct runs *runs)
{
	struct arena *arena = runs->submission->arena;
	struct buffer text = {0};
	const char *why = NULL;

	if (runs->swarm && tried_in_vain(&runs->tried, runs->workload, "any run", &text))
		why = arena_copy(arena, buffer_string(&text), strcspn(buffer_string(&text), "\n"));
	buffer_free(&text);
	return why;
}

/* Prints the operations that failed in the first run. */
static void
show_unsuccessful(const struct runs *runs)
{
	struct setup setup;
	struct test_options *test = &setup_run(&setup, runs, 0)->test;
	struct screen screen = {0};

	test->schedule.inspects = INSPECTS_NOTHING;
	present_add_unsuccessful(&screen, test, false);
	screen_print(&screen, stdout);
	screen_free(&screen);
	setup_free(&setup);
}

const char *
attempt_series(const struct submission *s, const struct stage *stage, const struct series *series,
    const struct shell_words *program)
{
	struct runs runs = plan(s, stage, series, program);
	const char *why;

	run_all(&runs);
	if (runs.failures > 0)
		return show_run(&runs, runs.first_failure);
	if ((why = in_vain(&runs)) != NULL) {
		show_unsuccessful(&runs);
		return why;
	}
	/* A student who asks for one stage gets a run to look at. */
	return s->only > 0 && runs.place == stage->series_count - 1 ? show_run(&runs, runs.count - 1) : NULL;
}

void
attempt_minimise(const struct submission *s, const struct shell_words *program)
{
	const struct runs runs = plan(s, s->failed->stage, s->failed->series, program);
	struct setup setup;
	struct options *options = setup_run(&setup, &runs, s->failed->number);
	struct shown_run found;

	options->minimise_s = s->minimise_s;
	options->minimise_by_clock = s->minimise_by_clock;
	options->jobs = s->jobs;
	options->test.store = folder_path(s->arena, s->out, ATTEMPT_RUNS);
	if (!shown_run_init(&found, options, SHOWN_FOUND))
		exit(EXIT_ARGUMENTS);
	present_run(&found, NULL);
	shown_run_free(&found);
	setup_free(&setup);
}

bool
attempt_review_series(const struct submission *s, const struct stage *stage, const struct series *series,
    const struct shell_words *checked)
{
	const bool has_failed = s->failed->series == series;
	const struct runs runs = plan(s, stage, series, checked);
	struct setup setup;
	const bool found = c_review_run(s, setup_run(&setup, &runs, has_failed ? s->failed->number : 0),
	    has_failed ? CHECK_ALL : CHECK_BRIEFLY, folder_path(s->arena, s->out, ATTEMPT_CHECKED));

	setup_free(&setup);
	return found;
}

void
attempt_rate(const struct submission *s, const struct stage *stage, const struct series *series,
    const struct shell_words *program)
{
	struct runs runs = plan(s, stage, series, program);

	run_all(&runs);
	printf("stage %d, run %d, seeds %d: %d of %d failed", stage->number, runs.place + 1, series->seeds,
	    runs.failures, runs.count);
	if (runs.failures > 0)
		printf("; the first was number %d, with seed %" PRIu64, runs.first_failure + 1,
		    seed_of(&runs, runs.first_failure));
	putchar('\n');
	fflush(stdout);
}
