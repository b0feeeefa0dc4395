/*
 * Does the runs of one line `run` as a series, which stores nothing. The first one that fails is then done once more,
 * to be stored and explained. The runs are numbered from 1 on, and without a secret these numbers are their seeds.
 */
#include <err.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "attempt.h"
#include "c_review.h"
#include "harness/exit.h"
#include "harness/lab/folder.h"
#include "harness/search/series/series.h"
#include "harness/value/random.h"

#define SECRET_SEEDS UINT64_C(1000000000000) /* secret seeds are below this */

struct runs {
	const struct submission *submission;
	const struct stage *stage;
	const struct run_line *line;
	struct options options;
	struct series series;
};

static uint64_t
draw(void *arg, uint64_t number)
{
	const struct runs *runs = arg;
	struct random random;

	if (runs->submission->has_seed)
		return runs->submission->seed;
	if (runs->submission->secret == NULL)
		return number;
	random_seed(&random, (uint64_t)runs->stage->number, runs->submission->secret,
	    (uint64_t)(runs->line - runs->stage->lines) * LAB_SEEDS_MAX + number - 1);
	return random_below(&random, SECRET_SEEDS);
}

static void
try_run(void *, struct shown_run *shown, struct record *record)
{
	attempt_try(shown->options->test, record);
}

/* Only --rates goes on after a failure. */
static struct runs *
plan(const struct submission *s, const struct stage *stage, const struct run_line *line,
    const struct shell_words *program)
{
	struct runs *runs = arena_alloc(s->arena, sizeof(*runs));
	struct shell_words *words = shell_words_new(s->arena);

	*runs = (struct runs){.submission = s,
	    .stage = stage,
	    .line = line,
	    .series = {.options = &runs->options,
		.last_seed = (uint64_t)(s->rates > 0  ? s->rates
					: s->has_seed ? 1
						      : line->seeds),
		.jobs = s->jobs,
		.run = try_run,
		.draw = draw,
		.arg = runs,
		.totals = {.first_seed = 1, .failures_max = s->rates > 0 ? UINT64_MAX : 1, .unknown_fails = true}}};
	shell_words_add_flag(words, "--date", s->date);
	attempt_add_flags(words, line->run);
	shell_words_add_flag(words, "--seed", arena_printf(s->arena, "%" PRIu64, draw(runs, 1)));
	shell_words_add_list(words, program->items);
	shell_words_add_list(words, line->run->node_args);
	shell_words_add_flag(words, "--data-dir", "disk");
	attempt_options(&runs->options, COMMAND_SIM, words);
	if (runs->options.swarm)
		runs->options.time_scale = swarm_time_scale(&runs->options);
	return runs;
}

/* Returns a copy of the options of one run. */
static struct options
options_of(const struct runs *runs, uint64_t number)
{
	struct series_seed *one = arena_alloc(runs->submission->arena, sizeof(*one));

	if (!series_open(&runs->series, number, SHOWN_FOUND, one))
		exit(EXIT_ARGUMENTS);
	return *one->shown.options;
}

static struct totals *
run_all(struct runs *runs)
{
	struct totals *totals = &runs->series.totals;

	series_run(&runs->series);
	if (totals->signal != 0)
		exit(128 + totals->signal);
	if (totals->workload_failed)
		errx(EXIT_ARGUMENTS, "%s", totals->reason);
	return totals;
}

/* Stores a run, and explains it if it fails. */
static const char *
show_run(struct runs *runs, uint64_t number)
{
	struct options options = options_of(runs, number);
	struct stage_run *failed = &runs->submission->shared->failed;
	struct buffer again = {0};
	enum verdict verdict;
	const char *why;

	options_command(&options, options.test.seed, &again);
	why = attempt_run(runs->submission, runs->stage, &options, &verdict);
	if (why != NULL && verdict != VERDICT_VALID && failed->stage == NULL)
		*failed = (struct stage_run){runs->stage, runs->line, number, draw(runs, number)};
	if (why == NULL && runs->series.totals.failed.count > 0)
		why = "a run failed, and passed when it was repeated: the program depends on something outside the "
		      "simulation, such as a file, the real time or unseeded randomness";
	if (why != NULL && runs->submission->confine == NULL)
		printf("The run was: %s\n", buffer_string(&again));
	buffer_free(&again);
	return why;
}

/*
 * One short run of a swarm may have no success of some kind. All of them together must, or nothing was tested. Then
 * this prints the operations that failed in the first run.
 */
static const char *
show_in_vain(const struct runs *runs)
{
	struct buffer text = {0};
	struct screen screen = {0};
	struct options first;

	if (!runs->options.swarm ||
	    !tried_in_vain(&runs->series.totals.tried, runs->options.test.workload, "any run", &text))
		return NULL;
	first = options_of(runs, 1);
	present_add_unsuccessful(&screen, &first.test, false);
	screen_print(&screen, stdout);
	return arena_copy(runs->submission->arena, buffer_string(&text), strcspn(buffer_string(&text), "\n"));
}

const char *
attempt_series(const struct submission *s, const struct stage *stage, const struct run_line *line,
    const struct shell_words *program)
{
	struct runs *runs = plan(s, stage, line, program);
	struct totals *totals = run_all(runs);
	const char *why;

	if (totals->failed.count > 0)
		return show_run(runs, totals->failed.first);
	strlcat(s->shared->warnings, totals_warnings(totals, false), sizeof(s->shared->warnings));
	if (!s->has_seed && (why = show_in_vain(runs)) != NULL)
		return why;
	/* A student who asks for one stage gets a run to look at. */
	return s->only > 0 && (s->has_seed || line == &stage->lines[stage->line_count - 1])
		   ? show_run(runs, totals->taken)
		   : NULL;
}

void
attempt_minimise(const struct submission *s, const struct shell_words *program)
{
	const struct stage_run *failed = &s->shared->failed;
	struct options options = options_of(plan(s, failed->stage, failed->line, program), failed->number);
	struct shown_run found;

	options.minimise_s = s->minimise_s;
	options.minimise_by_clock = s->minimise_by_clock;
	options.jobs = s->jobs;
	options.test.store = folder_path(s->arena, s->out, ATTEMPT_RUNS);
	if (!shown_run_init(&found, &options, SHOWN_FOUND))
		exit(EXIT_ARGUMENTS);
	present_run(&found, NULL);
	shown_run_free(&found);
}

enum checked_outcome
attempt_review_series(const struct submission *s, const struct stage *stage, const struct run_line *line,
    const struct shell_words *checked)
{
	const uint64_t number = s->shared->failed.line == line ? s->shared->failed.number : 1;
	struct runs *runs = plan(s, stage, line, checked);
	const struct options options = options_of(runs, number);
	const enum checked_outcome outcome =
	    c_review_run(s, &options, CHECK_ALL, folder_path(s->arena, s->out, ATTEMPT_CHECKED));

	if (outcome == CHECKED_FAILS)
		s->shared->checked = (struct stage_run){stage, line, number, draw(runs, number)};
	return outcome;
}

void
attempt_rate(const struct submission *s, const struct stage *stage, const struct run_line *line,
    const struct shell_words *program)
{
	struct runs *runs = plan(s, stage, line, program);
	const struct seed_count *failed = &run_all(runs)->failed;

	printf("stage %d, run %d, seeds %d: %" PRIu64 " of %d failed", stage->number, (int)(line - stage->lines) + 1,
	    line->seeds, failed->count, s->rates);
	if (failed->count > 0)
		printf(
		    "; the first was number %" PRIu64 ", with seed %" PRIu64, failed->first, draw(runs, failed->first));
	putchar('\n');
	fflush(stdout);
}
