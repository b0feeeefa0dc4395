/* Sweeps over seeds: keeps their results in a journal, reports the failures, and explains the first one. */
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "harness/cluster/interrupt.h"
#include "harness/exit.h"
#include "harness/os/status_line.h"
#include "harness/os/stopwatch.h"
#include "harness/os/trouble.h"
#include "harness/report/summary.h"
#include "harness/run/budget.h"
#include "harness/run/store/store.h"
#include "harness/screen/closing.h"
#include "harness/search/series/series.h"
#include "memory.h"
#include "sweep.h"
#include "sweep_journal.h"

struct sweep {
	const struct options *options;
	pid_t process;
	struct journal journal;
	struct series series;
	uint64_t finished;     /* seeds from the first one on, up to one that real time has cut short */
	uint64_t new_messages; /* of the runs that were not in the journal */
	double started;
};

static struct sweep *running; /* for on_early_exit() */

/* Returns whether the user has given --part. */
static bool
is_part(const struct options *o)
{
	return o->part != NULL && !o->part_is_cached;
}

/* ---- one run ---------------------------------------------------------------------- */

static void
run_seed(void *arg, struct shown_run *shown, struct record *record)
{
	const struct sweep *sweep = arg;

	shown_run_do_checked(shown, checked_run_extent(sweep->options, shown->given->test.seed));
	record_of_run(record, &shown->run, &shown->options->test);
	if (record->status == 0 || record->cut != CUT_NONE || record->is_unchecked)
		return;
	record->is_plain = shown->options != &shown->checked && shown->run.cut == CUT_NONE;
	present_report(shown, &record->explanation);
}

/* ---- output ------------------------------------------------------------------------- */

/* Prints the configuration of a swarm's run that crashed before it could do so itself. */
static void
report_drawn(const struct options *options, uint64_t seed)
{
	struct swarm swarm;

	if (swarm_draw(&swarm, options, seed))
		swarm_print(&swarm);
	swarm_free(&swarm);
}

/* Prints the report of a seed, and the command that repeats it. */
static void
print_seed(const struct sweep *sweep, struct record *record, bool explains)
{
	fwrite(buffer_string(&record->report), 1, record->report.length, stdout);
	if (explains)
		fputs(buffer_string(&record->explanation), stdout);
	if (record->status == EXIT_ARGUMENTS)
		return;
	if (record->status == RECORD_DIED && sweep->options->swarm)
		report_drawn(sweep->options, record->seed);
	totals_print_failing(&sweep->series.totals, record->seed);
}

static bool
is_reported_at_once(const struct sweep *sweep, const struct record *record)
{
	return !present_is_only_screen(sweep->options) || record->status == EXIT_ARGUMENTS || record->workload_failed;
}

/* The explanation of the first failure waits for the end of the sweep. A terminal gets nothing else. */
static void
report_seed(const struct sweep *sweep, struct record *record)
{
	status_erase();
	if (is_reported_at_once(sweep, record))
		print_seed(sweep, record, totals_failures(&sweep->series.totals) > 0);
	else if (sweep->options->failures > 1)
		totals_print_failing(&sweep->series.totals, record->seed);
}

static void
summarize(const struct sweep *sweep)
{
	const double elapsed = stopwatch_seconds() - sweep->started;
	struct buffer speed = {0};

	buffer_printf(
	    &speed, ", %.1f s (%.0f messages/s)", elapsed, (double)sweep->new_messages / (elapsed > 0 ? elapsed : 1));
	totals_print(&sweep->series.totals, buffer_string(&speed));
	buffer_free(&speed);
}

/* Saves what an interrupted sweep has finished, and says how to go on. */
static void
break_off(struct sweep *sweep)
{
	const struct options *o = sweep->options;
	const uint64_t reached = o->test.seed + sweep->finished - 1;

	journal_save(&sweep->journal);
	if (sweep->finished == 0) {
		printf("The sweep stopped in its first seed, %" PRIu64 ".\n", o->test.seed);
		return;
	}
	printf("The sweep has finished seeds %" PRIu64 "..%" PRIu64 ".", o->test.seed, reached);
	if (sweep->journal.keeps)
		printf(" Run the same command to continue from there.");
	else if (reached < o->last_seed)
		printf(" For the rest: --seeds %" PRIu64 "..%" PRIu64 "%s", reached + 1, o->last_seed,
		    !is_part(o) ? ". With --part FILE, the same command would resume there." : "");
	putchar('\n');
}

/* Trouble (trouble.h) ends the process wherever it is found. */
static void
on_early_exit(void)
{
	if (running != NULL && running->process == getpid())
		break_off(running);
}

/* ---- the sweep -------------------------------------------------------------------------- */

static bool
recall(void *arg, uint64_t seed, struct record *record)
{
	struct sweep *sweep = arg;

	return journal_get(&sweep->journal, seed, record);
}

static void
tick(void *arg, const struct record *record)
{
	struct sweep *sweep = arg;

	if (record != NULL) {
		sweep->new_messages += record->messages;
		journal_put(&sweep->journal, record);
	}
	journal_tick(&sweep->journal);
}

static void
take(void *arg, struct record *record)
{
	struct sweep *sweep = arg;
	const struct totals *totals = &sweep->series.totals;

	if (sweep->finished == totals->taken && record->cut != CUT_TIME)
		sweep->finished++;
	if (record->status != 0 && !record_is_unknown(record))
		report_seed(sweep, record);
	status_set(STATUS_STEP, "seed %" PRIu64 ", %" PRIu64 " done", record->seed + 1,
	    totals->runs + (record->cut == CUT_NONE));
}

/* From here on a signal may end eddy at once. */
static void
ended(void *arg)
{
	struct sweep *sweep = arg;

	if (sweep->journal.file != NULL || sweep->series.totals.signal != 0)
		journal_save(&sweep->journal);
}

static void
run_all(struct sweep *sweep)
{
	struct totals *totals = &sweep->series.totals;

	status_set(STATUS_STEP, "seed %" PRIu64 ", 0 done", totals->first_seed);
	/* A sanitizer finds leaks when a worker ends. No seed has that failure, so a merge of them would pass. */
	if (!series_run(&sweep->series) && totals->status == 0) {
		totals->status = EXIT_CRASH;
		journal_discard(&sweep->journal);
	}
	trouble_check();
}

/* ---- its end ---------------------------------------------------------------------------- */

/* Does present_run() for the first failing seed, unless no more runs can be made. */
static enum presented
present_first(const struct sweep *sweep, struct record *again)
{
	const struct totals *totals = &sweep->series.totals;
	struct series_seed one;
	enum presented presented;

	if (totals->status == EXIT_ARGUMENTS || totals->signal != 0 || totals->workload_failed ||
	    !series_open(&sweep->series, totals->failed.first, SHOWN_SWEEP, &one))
		return PRESENTED_NOTHING;
	one.shown.ends_process = totals->first_failure.status == RECORD_DIED;
	one.shown.is_empty = totals->first_failure.status == EXIT_CRASH && totals->first_failure.messages == 0;
	if (!totals->first_failure.is_plain)
		shown_run_check(&one.shown, CHECK_ALL);
	presented = present_run(&one.shown, again);
	shown_run_free(&one.shown);
	return presented;
}

/* Other workers may have begun later seeds, whose folders are incomplete. */
static void
link_first(const struct sweep *sweep)
{
	const char *name = sweep->series.totals.first_failure.stored;
	struct buffer error = {0};

	if (name != NULL && !store_point_at(&sweep->options->test, name, &error))
		fprintf(stderr, "eddy: %s\n", buffer_string(&error));
	buffer_free(&error);
}

/* Explains the first failing seed, if need be with what its worker has left. */
static void
explain_first(struct sweep *sweep)
{
	struct record *first = &sweep->series.totals.first_failure;
	const bool is_reported = is_reported_at_once(sweep, first);
	struct record again = {0};
	enum presented presented;

	if (is_reported && record_is_unknown(first)) /* only now is it clear that no seed fails */
		print_seed(sweep, first, false);
	presented = present_first(sweep, &again);
	if (presented == PRESENTED_SHRUNK) {
		buffer_append_string(&sweep->series.totals.screen, buffer_string(&again.explanation));
	} else if (presented == PRESENTED_NOTHING && is_reported) {
		fputs(buffer_string(&first->explanation), stdout);
	} else if (presented == PRESENTED_NOTHING) {
		print_seed(sweep, first, true);
		fputs(buffer_string(&again.explanation), stdout);
	}
	if (!is_reported && presented == PRESENTED_NOTHING)
		putchar('\n');
	record_free(&again);
}

/* Renders the operations that failed in a seed which counts as valid, or the messages of one that had too many. */
static struct screen
render_unsuccessful(struct sweep *sweep, uint64_t seed)
{
	struct totals *totals = &sweep->series.totals;
	struct screen screen = {0};
	struct series_seed one;

	if (sweep->options->test.quiet || (totals->failed.count > 0 && totals->in_vain.length == 0) ||
	    (totals->cut.count > 0 && totals->outgrown.count == 0) ||
	    !series_open(&sweep->series, seed, SHOWN_SWEEP, &one))
		return screen;
	present_add_unsuccessful(&screen, &one.shown.options->test, present_has_source(&one.given));
	shown_run_add_command(&one.shown, &screen);
	if (seed == totals_shown_seed(totals))
		screen_write(&totals->screen, &screen);
	shown_run_free(&one.shown);
	return screen;
}

/* `word` is the verdict for the last lines. */
static void
explain_unsuccessful(struct sweep *sweep, uint64_t seed, enum screen_mood mood, const char *word)
{
	struct screen screen = render_unsuccessful(sweep, seed);

	if (screen.lines.length > 0) {
		closing_set_verdict(&(struct screen_verdict){
		    summary_subject(&sweep->series.totals.arena, &sweep->options->test), mood, word, ""});
		putchar('\n');
		closing_show(&screen);
	}
	screen_free(&screen);
}

/* A sweep that has passed also shows its first time-out that no fault explains. */
static void
print_passed(struct sweep *sweep)
{
	const struct options *o = sweep->options;
	struct totals *totals = &sweep->series.totals;
	struct screen screen = {0};

	if (totals->silent.count > 0)
		screen = render_unsuccessful(sweep, totals->silent.first);
	screen_print_apart(&screen);
	if (present_is_only_screen(o))
		present_passed_sweep(o, &totals->tried, totals->warned.count > 0);
	else
		tried_print(&totals->tried, &o->test);
	screen_free(&screen);
}

/* Other parts may try in vain what this one has not tried at all. Their merge then shows the first seed. */
static void
render_for_merge(struct sweep *sweep)
{
	const struct totals *totals = &sweep->series.totals;
	struct screen screen = {0};
	int kind = 0;

	while (totals->subject->kinds[kind] != NULL && totals->tried.kinds[kind].operations > 0)
		kind++;
	if (totals->subject->kinds[kind] != NULL && totals->screen.length == 0)
		screen = render_unsuccessful(sweep, totals->first_seed);
	screen_free(&screen);
}

static void
judge_all(struct sweep *sweep)
{
	const struct options *o = sweep->options;
	struct totals *totals = &sweep->series.totals;

	totals_judge(totals, o->test.quiet ? stderr : stdout);
	if (totals->signal != 0) {
		break_off(sweep);
	} else if (totals->in_vain.length > 0) {
		const bool is_invalid = totals->status == verdict_exit_status(VERDICT_INVALID);

		explain_unsuccessful(
		    sweep, o->test.seed, is_invalid ? SCREEN_BAD : SCREEN_DOUBTFUL, is_invalid ? "INVALID" : "UNKNOWN");
		closing_printf("%s\n", buffer_string(&totals->in_vain));
		if (is_part(o))
			closing_printf("That applies to this part only. `eddy merge` judges all parts together.\n");
	} else if (totals->status == 0 && !o->test.quiet) {
		print_passed(sweep);
		if (is_part(o))
			render_for_merge(sweep);
	}
}

/* Explains the seed that keeps the sweep from passing, if there is one. */
static void
explain_seed(struct sweep *sweep)
{
	const struct totals *totals = &sweep->series.totals;

	if (totals->failed.count > 0) {
		link_first(sweep);
		explain_first(sweep);
	} else if (totals->outgrown.count > 0 && totals->signal == 0 && budget_time_left() > 0) {
		explain_unsuccessful(sweep, totals->outgrown.first, SCREEN_DOUBTFUL, "UNKNOWN");
	}
}

static int
conclude(struct sweep *sweep)
{
	struct totals *totals = &sweep->series.totals;

	if (!totals_fail_together(totals))
		explain_seed(sweep);
	budget_set_time(0);
	if (totals->signal == 0)
		totals->signal = interrupt_signal();
	judge_all(sweep);
	journal_put_screen(&sweep->journal, totals_shown_seed(totals), &totals->screen);
	summarize(sweep);
	checked_run_set_count(totals->runs);
	return totals_save(totals, sweep->options->summary, sweep->options->junit);
}

int
run_sweep(const struct options *options)
{
	static bool is_registered;
	struct sweep *sweep = memory_zero(sizeof(*sweep));
	int status = EXIT_ARGUMENTS;

	sweep->options = options;
	sweep->process = getpid();
	sweep->started = stopwatch_seconds();
	sweep->series = (struct series){.options = options,
	    .last_seed = options->last_seed,
	    .jobs = (int)options->jobs,
	    .run = run_seed,
	    .recall = recall,
	    .take = take,
	    .tick = tick,
	    .ended = ended,
	    .arg = sweep,
	    .totals = {.subject = &sweep->journal.head.subject,
		.first_seed = options->test.seed,
		.failures_max = (uint64_t)options->failures}};
	if (!is_registered)
		is_registered = atexit(on_early_exit) == 0;
	if (journal_open(&sweep->journal, options)) {
		if (isinf(budget_time_left()))
			budget_set_time(options->time_budget_s);
		running = sweep;
		run_all(sweep);
		status = conclude(sweep);
		running = NULL;
	}
	journal_close(&sweep->journal, sweep->series.totals.signal == 0);
	totals_free(&sweep->series.totals);
	free(sweep);
	return status;
}
