/*
 * Sweeps over seeds on all processors. Workers finish in any order, but results
 * are handled in the order of their seeds, and those after the last failure that
 * counts are discarded. So the output is what a single worker would give.
 */
#include <errno.h>
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "harness/check/silence.h"
#include "harness/cluster/interrupt.h"
#include "harness/exit.h"
#include "harness/os/os.h"
#include "harness/os/status_line.h"
#include "harness/os/stopwatch.h"
#include "harness/report/junit.h"
#include "harness/report/screen.h"
#include "harness/run/budget.h"
#include "harness/run/run.h"
#include "harness/run/workload.h"
#include "memory.h"
#include "present.h"
#include "rendering.h"
#include "showing.h"
#include "swarm.h"
#include "sweep.h"
#include "worker_pool.h"

#define AHEAD_MAX 1024 /* seeds that may be started before the first one under way is done */
#define TICK_MS   100  /* the longest wait between updates of the progress line */

/* A seed that has failed. */
struct failing_seed {
	struct workers_result result;
	struct buffer report;      /* the output of its worker */
	struct buffer explanation; /* the text that the report has left out, since a shrunk run may replace it */
	bool is_reported;          /* the report has been printed */
};

struct sweep {
	const struct options *options;
	struct worker_pool *pool;
	uint64_t given, taken; /* how many seeds were given to workers, and how many results were handled */
	struct {
		bool done;
		struct workers_result result;
	} ahead[AHEAD_MAX];      /* results that were not handled yet, by the seed's index modulo AHEAD_MAX */
	uint64_t messages, most; /* messages delivered in all runs, and the most in one run */
	struct tried tried;
	uint64_t late;                 /* valid seeds with late replies */
	uint64_t first_late;           /* the first of them */
	uint64_t silent, first_silent; /* the same for time-outs that no fault explains */
	uint64_t warnings;             /* of valid seeds */
	struct buffer warning;         /* the first one */
	struct buffer in_vain;         /* what succeeded in no seed */
	struct buffer unsuccessful;    /* the rows that were shown of it */
	uint64_t failures, first_failing;
	int status;              /* the exit status of the first failing seed; 0: none has failed */
	int signal;              /* the signal that interrupted the sweep; 0: none */
	bool workload_failed;    /* in the last seed that was handled; further seeds would tell nothing of the node */
	uint64_t cut;            /* seeds that a budget has cut short: neither valid nor failures */
	struct buffer first_cut; /* how */
	uint64_t outgrown;       /* of them, by the limit on messages: the node may have a bug that it hides */
	uint64_t first_outgrown;
	double started;
	struct failing_seed first;
	struct junit junit;
};

static uint64_t
runs_judged(const struct sweep *sweep)
{
	return sweep->taken - sweep->cut;
}

/* ---- one run ---------------------------------------------------------------------- */

static struct options
options_of_seed(const struct sweep *sweep, uint64_t seed)
{
	struct options one = *sweep->options;

	one.test.seed = seed;
	one.test.is_short = true;
	return one;
}

/* Takes the checker's first warning, or else one of the protocol. Right nodes also send errors, and talk too early. */
static void
note_warning(struct workers_figures *figures, const struct value *results)
{
	const struct value *breaches = value_get(value_get(results, "protocol"), "warnings");

	if (results_warning(results) != NULL)
		strlcpy(figures->warning, results_warning(results), sizeof(figures->warning));
	for (size_t i = 0; figures->warning[0] == '\0' && breaches != NULL && i < breaches->count; i++) {
		const struct value *breach = breaches->items[i], *rule = value_get(breach, "rule");

		if (!value_is_keyword(rule, "error") && !value_is_keyword(rule, "early"))
			snprintf(figures->warning, sizeof(figures->warning), "%s %s", value_get(breach, "node")->text,
			    value_get(breach, "cause")->text);
	}
	figures->warning[strcspn(figures->warning, "\n")] = '\0';
}

/* Runs in a worker. */
static int
run_seed(void *arg, uint64_t seed, struct workers_figures *figures)
{
	const struct options one = options_of_seed(arg, seed);
	struct shown_run shown;
	const struct run *run = &shown.run;
	int status;

	if (!shown_run_init(&shown, &one, SHOWN_SWEEP))
		return EXIT_ARGUMENTS;
	shown_run_do(&shown);
	figures->messages = run->net.all.received;
	figures->late = run->late > 0;
	figures->silent = value_get(value_get(run->results, "workload"), SILENCE_KEY) != NULL;
	figures->workload_failed = run->workload_failed;
	figures->tried = tried_of_run(run, &shown.options->test);
	if (run->results != NULL)
		note_warning(figures, run->results);
	status = run_exit_status(run);
	figures->cut = status == verdict_exit_status(VERDICT_UNKNOWN) ? run->cut : CUT_NONE;
	if (figures->cut != CUT_NONE) {
		strlcpy(figures->warning, results_unknown_reason(run->results), sizeof(figures->warning));
		status = 0;
	}
	if (status != 0)
		present_report(&shown, &figures->explanation);
	shown_run_free(&shown);
	return status;
}

/* ---- output ------------------------------------------------------------------------- */

static void
show(const struct sweep *sweep)
{
	status_set(STATUS_STEP, "seed %" PRIu64 ", %" PRIu64 " done", sweep->options->test.seed + sweep->taken,
	    runs_judged(sweep));
}

/* Prints the configuration of a swarm's run that crashed before it could do so itself. */
static void
report_drawn(const struct options *options, uint64_t seed)
{
	struct swarm swarm;

	if (swarm_draw(&swarm, options, seed))
		swarm_print(&swarm);
	swarm_free(&swarm);
}

/* Adds a failing seed to the report of --junit, with the end of its output and the command that repeats it. */
static void
add_failure(struct sweep *sweep, const struct workers_result *result, const char *output)
{
	const struct options *o = sweep->options;
	const size_t most = JUNIT_TEXT_MAX / 2, size = strlen(output);
	struct buffer name = {0}, text = {0};

	buffer_printf(&text, "%sagain with: ", output + (size > most ? size - most : 0));
	options_command(o, result->task, &text);
	buffer_printf(&name, "%s seed %" PRIu64, o->test.program_name, result->task);
	junit_add_run(
	    &sweep->junit, o->test.workload->name, buffer_string(&name), result->status, buffer_string(&text));
	buffer_free(&name);
	buffer_free(&text);
}

/* Saves that report. Without failing seeds the whole sweep is one test. */
static bool
write_junit(struct sweep *sweep, int status)
{
	const struct options *o = sweep->options;
	struct buffer name = {0};

	buffer_printf(&name, "%s seeds %" PRIu64 "..%" PRIu64, o->test.program_name, o->test.seed,
	    o->test.seed + (sweep->taken > 0 ? sweep->taken - 1 : 0));
	buffer_append_string(&sweep->unsuccessful, buffer_string(&sweep->in_vain));
	if (sweep->failures == 0)
		junit_add_run(&sweep->junit, o->test.workload->name, buffer_string(&name), status,
		    buffer_string(&sweep->unsuccessful));
	buffer_free(&name);
	return junit_save(&sweep->junit, "eddy", o->junit);
}

static void
print_failing(const struct sweep *sweep, uint64_t seed)
{
	struct buffer command = {0};

	options_command(sweep->options, seed, &command);
	printf("%sfailing seed %" PRIu64 "; again with: %s\n", seed == sweep->first_failing ? "first " : "", seed,
	    buffer_string(&command));
	fflush(stdout);
	buffer_free(&command);
}

/* Moves the output and the explanation out of a result. */
static struct failing_seed
failing_seed_of(struct workers_result *result)
{
	struct screen *explanation = &result->figures.explanation;
	struct failing_seed seed = {0};

	workers_read(&seed.report, result->output);
	if (explanation->lines.length > 0) {
		buffer_append_char(&seed.explanation, '\n');
		screen_write(&seed.explanation, explanation);
		buffer_append_char(&seed.explanation, '\n');
	}
	screen_free(explanation);
	seed.result = *result;
	return seed;
}

static void
failing_seed_free(struct failing_seed *seed)
{
	buffer_free(&seed->report);
	buffer_free(&seed->explanation);
}

/* Puts the explanation at the end of the report, once it is clear that no shrunk run replaces it. */
static void
join_explanation(struct failing_seed *seed)
{
	buffer_append_string(&seed->report, buffer_string(&seed->explanation));
}

/* Prints the report of a seed, and the command that repeats it. */
static void
print_seed(const struct sweep *sweep, struct failing_seed *seed)
{
	const struct workers_result *result = &seed->result;

	fwrite(buffer_string(&seed->report), 1, seed->report.length, stdout);
	if (result->status == EXIT_ARGUMENTS)
		return;
	if (result->status == WORKERS_CRASHED && sweep->options->swarm)
		report_drawn(sweep->options, result->task);
	print_failing(sweep, result->task);
}

/* The explanation of the first failure waits for the end of the sweep. A terminal gets nothing else. */
static void
report_seed(struct sweep *sweep, struct workers_result *result)
{
	const bool is_first = sweep->failures == 1;
	struct failing_seed seed = failing_seed_of(result);

	status_erase();
	seed.is_reported = !showing_is_only_screen(sweep->options) || result->status == EXIT_ARGUMENTS ||
			   result->figures.workload_failed;
	if (!is_first)
		join_explanation(&seed);
	if (seed.is_reported)
		print_seed(sweep, &seed);
	else if (sweep->options->failures > 1)
		print_failing(sweep, result->task);
	if (is_first) {
		sweep->first = seed;
		return;
	}
	add_failure(sweep, result, buffer_string(&seed.report));
	failing_seed_free(&seed);
}

static void
summarize(const struct sweep *sweep)
{
	double elapsed = stopwatch_seconds() - sweep->started;
	uint64_t first = sweep->options->test.seed;

	printf("seeds %" PRIu64 "..%" PRIu64 ": %" PRIu64 " runs, %" PRIu64 " messages (at most %" PRIu64
	       " a run), %.1f s (%.0f messages/s): ",
	    first, first + (sweep->taken > 0 ? sweep->taken - 1 : 0), runs_judged(sweep), sweep->messages, sweep->most,
	    elapsed, (double)sweep->messages / (elapsed > 0 ? elapsed : 1));
	if (sweep->signal != 0)
		printf("interrupted\n");
	else if (sweep->workload_failed)
		printf("the workload failed\n");
	else if (sweep->status == EXIT_ARGUMENTS)
		printf("the last one could not be drawn\n");
	else if (runs_judged(sweep) == 0)
		printf("unknown, since no run has finished\n");
	else if (sweep->failures == 0 && sweep->outgrown > 0)
		printf("unknown, since runs had too many messages to finish\n");
	else if (sweep->failures > 1)
		printf("%" PRIu64 " not valid\n", sweep->failures);
	else
		printf("%s\n", sweep->status == 0 ? "all valid" : "not valid");
	fflush(stdout);
}

/* Writes the totals as JSON. Returns false, after one line on stderr, if that fails. */
static bool
write_summary(const struct sweep *sweep)
{
	const char *path = sweep->options->summary;
	FILE *file = path != NULL ? fopen(path, "w") : NULL;
	bool written = file != NULL;

	if (path == NULL)
		return true;
	if (written) {
		fprintf(file,
		    "{\"first_seed\": %" PRIu64 ", \"runs\": %" PRIu64 ", \"messages\": %" PRIu64
		    ", \"failures\": %" PRIu64,
		    sweep->options->test.seed, runs_judged(sweep), sweep->messages, sweep->failures);
		if (sweep->cut > 0)
			fprintf(file, ", \"cut_short\": %" PRIu64, sweep->cut);
		if (sweep->outgrown > 0)
			fprintf(file, ", \"too_many_messages\": %" PRIu64, sweep->outgrown);
		if (sweep->failures > 0)
			fprintf(file, ", \"first_failing_seed\": %" PRIu64, sweep->first_failing);
		if (sweep->late > 0)
			fprintf(file, ", \"first_late_seed\": %" PRIu64, sweep->first_late);
		if (sweep->warnings > 0)
			fprintf(file, ", \"warnings\": %" PRIu64, sweep->warnings);
		if (sweep->in_vain.length > 0)
			fputs(", \"never_succeeded\": true", file);
		fputs("}\n", file);
		written = fclose(file) == 0;
	}
	if (!written)
		fprintf(stderr, "eddy: %s: %s\n", path, strerror(errno));
	return written;
}

/* ---- the sweep -------------------------------------------------------------------------- */

static bool
is_over(const struct sweep *sweep)
{
	return sweep->signal != 0 || sweep->workload_failed || sweep->failures >= (uint64_t)sweep->options->failures;
}

static bool
may_give(const struct sweep *sweep)
{
	const struct options *o = sweep->options;

	if (is_over(sweep) || sweep->given - sweep->taken == AHEAD_MAX || !workers_is_idle(sweep->pool))
		return false;
	if (sweep->given > 0 && sweep->given - 1 == o->last_seed - o->test.seed)
		return false;
	return sweep->given == 0 || budget_time_left() > 0;
}

/* Handles the results that are next in the order of seeds. */
static void
take(struct sweep *sweep)
{
	while (sweep->taken < sweep->given && sweep->ahead[sweep->taken % AHEAD_MAX].done && !is_over(sweep)) {
		struct workers_result *result = &sweep->ahead[sweep->taken % AHEAD_MAX].result;

		sweep->ahead[sweep->taken++ % AHEAD_MAX].done = false;
		sweep->messages += result->figures.messages;
		if (sweep->most < result->figures.messages)
			sweep->most = result->figures.messages;
		if (result->figures.cut == CUT_MESSAGES && sweep->outgrown++ == 0)
			sweep->first_outgrown = result->task;
		if (result->figures.cut != CUT_NONE && sweep->cut++ == 0)
			buffer_printf(&sweep->first_cut, "seed %" PRIu64 ": %s", result->task, result->figures.warning);
		if (result->figures.cut != CUT_NONE)
			continue;
		tried_add(&sweep->tried, &result->figures.tried);
		if (result->status == 0 && result->figures.warning[0] != '\0' && sweep->warnings++ == 0)
			buffer_printf(&sweep->warning, "seed %" PRIu64 ": %s", result->task, result->figures.warning);
		if (result->status == 0 && result->figures.late && sweep->late++ == 0)
			sweep->first_late = result->task;
		if (result->status == 0 && result->figures.silent && sweep->silent++ == 0)
			sweep->first_silent = result->task;
		if (result->status == 0)
			continue;
		sweep->workload_failed = result->figures.workload_failed;
		if (sweep->failures++ == 0)
			sweep->first_failing = result->task;
		if (sweep->status == 0)
			sweep->status = result->status == WORKERS_CRASHED ? EXIT_CRASH : result->status;
		report_seed(sweep, result);
	}
}

/* Gives up the seeds that are under way. Later ones may have finished, and failed. */
static void
give_up(struct sweep *sweep, const char *why)
{
	for (uint64_t i = sweep->taken; i < sweep->given; i++) {
		struct workers_result *result = &sweep->ahead[i % AHEAD_MAX].result;

		if (sweep->ahead[i % AHEAD_MAX].done)
			continue;
		sweep->ahead[i % AHEAD_MAX].done = true;
		*result = (struct workers_result){
		    .task = sweep->options->test.seed + i, .figures.cut = CUT_TIME, .output = -1};
		strlcpy(result->figures.warning, why, sizeof(result->figures.warning));
	}
	take(sweep);
}

static void
await(struct sweep *sweep)
{
	struct workers_result result;
	uint64_t place;

	switch (workers_wait(sweep->pool, TICK_MS, &result)) {
	case WORKERS_RESULT:
		place = (result.task - sweep->options->test.seed) % AHEAD_MAX;
		sweep->ahead[place].result = result;
		sweep->ahead[place].done = true;
		take(sweep);
		break;
	case WORKERS_SIGNAL:
		give_up(sweep, "it was interrupted");
		sweep->signal = result.status;
		break;
	case WORKERS_TIMEOUT:
		if (budget_time_left() < -BUDGET_GRACE_S)
			give_up(sweep, "--time-budget ended " BUDGET_COMPUTING);
		break;
	}
}

/* Discards the results of seeds after the last one that counts. */
static void
discard_rest(struct sweep *sweep)
{
	for (uint64_t i = sweep->taken; i < sweep->given; i++) {
		struct workers_result *result = &sweep->ahead[i % AHEAD_MAX].result;

		if (sweep->ahead[i % AHEAD_MAX].done && result->output != -1) {
			close(result->output);
			screen_free(&result->figures.explanation);
		}
	}
}

/* Does present_run() for the first failing seed, unless no more runs can be made. */
static enum presented
present_first(const struct sweep *sweep, struct screen *screen)
{
	const struct options one = options_of_seed(sweep, sweep->first_failing);
	struct shown_run shown;
	enum presented presented;

	if (sweep->status == EXIT_ARGUMENTS || sweep->signal != 0 || sweep->workload_failed ||
	    !shown_run_init(&shown, &one, SHOWN_SWEEP))
		return PRESENTED_NOTHING;
	shown.ends_process = sweep->first.result.status == WORKERS_CRASHED;
	presented = present_run(&shown, screen);
	shown_run_free(&shown);
	return presented;
}

/* Explains the first failing seed, if need be with what its worker has left. It comes first in JUnit's report, too. */
static void
explain_first(struct sweep *sweep)
{
	struct failing_seed *first = &sweep->first;
	struct buffer later_cases = sweep->junit.cases;
	struct screen screen = {0};
	const enum presented presented = present_first(sweep, &screen);

	if (presented == PRESENTED_SHRUNK)
		screen_write(&first->report, &screen);
	else
		join_explanation(first);
	if (presented == PRESENTED_NOTHING && first->is_reported) {
		fputs(buffer_string(&first->explanation), stdout);
	} else if (presented == PRESENTED_NOTHING) {
		print_seed(sweep, first);
		screen_print(&screen, stdout);
	}
	if (!first->is_reported)
		putchar('\n');
	sweep->junit.cases = (struct buffer){0};
	add_failure(sweep, &first->result, buffer_string(&first->report));
	buffer_append_string(&sweep->junit.cases, buffer_string(&later_cases));
	buffer_free(&later_cases);
	screen_free(&screen);
	failing_seed_free(first);
}

/* Prints the operations that failed in a seed which counts as valid, or the messages of one that had too many. */
static void
explain_unsuccessful(struct sweep *sweep, uint64_t seed)
{
	const struct options one = options_of_seed(sweep, seed);
	struct screen screen = {0};
	struct shown_run shown;

	if (one.test.quiet || sweep->failures > 0 || (sweep->cut > 0 && sweep->outgrown == 0) ||
	    !shown_run_init(&shown, &one, SHOWN_SWEEP))
		return;
	rendering_add_unsuccessful(&screen, &shown.options->test, showing_has_source(&one));
	shown_run_add_command(&shown, &screen);
	screen_print_apart(&screen);
	screen_write(&sweep->unsuccessful, &screen);
	screen_free(&screen);
	shown_run_free(&shown);
}

/* One short run may have no success of some kind. All of them together must, or nothing was put to the test. */
static void
judge_all(struct sweep *sweep)
{
	const struct options *o = sweep->options;
	const bool is_undecided = sweep->status == verdict_exit_status(VERDICT_UNKNOWN); /* by a seed */

	if (sweep->warnings > 0)
		fprintf(o->test.quiet ? stderr : stdout, "warning in %" PRIu64 " of %" PRIu64 " runs, first in %s\n",
		    sweep->warnings, runs_judged(sweep), buffer_string(&sweep->warning));
	if (sweep->cut > 0)
		fprintf(o->test.quiet ? stderr : stdout, "%" PRIu64 " run%s no verdict; %s%s\n", sweep->cut,
		    sweep->cut == 1 ? " has" : "s have", sweep->cut == 1 ? "" : "the first is ",
		    buffer_string(&sweep->first_cut));
	if (sweep->status == 0 && (runs_judged(sweep) == 0 || sweep->outgrown > 0))
		sweep->status = verdict_exit_status(VERDICT_UNKNOWN);
	if ((sweep->status != 0 && !is_undecided) || sweep->signal != 0)
		return;
	if (tried_in_vain(&sweep->tried, o->test.workload, "any seed", &sweep->in_vain)) {
		sweep->status = verdict_exit_status(VERDICT_INVALID);
		explain_unsuccessful(sweep, o->test.seed);
		buffer_append_string(&sweep->in_vain, "to see one run: ");
		options_command(o, o->test.seed, &sweep->in_vain);
		puts(buffer_string(&sweep->in_vain));
	} else if (!o->test.quiet && !is_undecided) {
		if (sweep->silent > 0)
			explain_unsuccessful(sweep, sweep->first_silent);
		tried_print(&sweep->tried, &o->test);
	}
}

static void
run_all(struct sweep *sweep)
{
	do {
		while (may_give(sweep))
			workers_give(sweep->pool, sweep->options->test.seed + sweep->given++);
		await(sweep);
		show(sweep);
	} while (!is_over(sweep) && (sweep->taken < sweep->given || may_give(sweep)));
}

int
run_sweep(const struct options *options)
{
	struct sweep *sweep = memory_zero(sizeof(*sweep));
	int jobs = options->jobs > 0 ? (int)options->jobs : os_processors(), status;

	sweep->options = options;
	sweep->started = stopwatch_seconds();
	if (isinf(budget_time_left()))
		budget_set_time(options->time_budget_s);
	sweep->pool = workers_start(jobs < WORKERS_MAX ? jobs : WORKERS_MAX, run_seed, sweep);
	run_all(sweep);
	status_erase();
	discard_rest(sweep);
	if (!workers_stop(sweep->pool) && sweep->status == 0)
		sweep->status = EXIT_CRASH;
	status_clear(STATUS_STEP);
	if (sweep->failures > 0)
		explain_first(sweep);
	else if (sweep->outgrown > 0 && sweep->signal == 0 && budget_time_left() > 0)
		explain_unsuccessful(sweep, sweep->first_outgrown);
	budget_set_time(0);
	if (sweep->signal == 0)
		sweep->signal = interrupt_signal();
	judge_all(sweep);
	summarize(sweep);
	if (!write_summary(sweep) && sweep->status == 0)
		sweep->status = EXIT_CRASH;
	status = sweep->signal != 0 ? 128 + sweep->signal : sweep->status;
	if (!write_junit(sweep, status) && status == 0)
		status = EXIT_CRASH;
	buffer_free(&sweep->warning);
	buffer_free(&sweep->first_cut);
	buffer_free(&sweep->in_vain);
	buffer_free(&sweep->unsuccessful);
	free(sweep);
	return status;
}
