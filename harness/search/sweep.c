/*
 * Sweeps over seeds on all processors. Workers finish in any order, but results
 * are handled in the order of their seeds, and those after the last failure that
 * counts are discarded. So the output is what a single worker would give.
 */
#include <sys/param.h>

#include <errno.h>
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "brief.h"
#include "explore.h"
#include "harness/check/silence.h"
#include "harness/child/in_child.h"
#include "harness/cluster/interrupt.h"
#include "harness/cluster/process/program_file.h"
#include "harness/exit.h"
#include "harness/os/os.h"
#include "harness/os/status_line.h"
#include "harness/os/stopwatch.h"
#include "harness/report/junit.h"
#include "harness/report/report.h"
#include "harness/report/screen.h"
#include "harness/run/budget.h"
#include "harness/run/run.h"
#include "harness/run/workload.h"
#include "harness/vtime/vtime.h"
#include "memory.h"
#include "minimise.h"
#include "scenario_record.h"
#include "showing.h"
#include "swarm.h"
#include "sweep.h"
#include "twice.h"
#include "worker_pool.h"

#define AHEAD_MAX 1024 /* seeds that may be started before the first one under way is done */
#define UNASKED_S 8    /* the budget for minimising a single run without --minimise */
#define TICK_MS   100  /* the longest wait between updates of the progress line */

/* The first failing seed, and what is known of it. */
struct first_failure {
	struct workers_result result;
	struct buffer output; /* of its worker: the report, and then the explanation */
	size_t report_length;
	bool is_reported; /* that report has been printed */
	struct options options;
	struct screen footer; /* from minimise_report() */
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
	bool outgrown; /* the limit on messages has cut one of them, so the node may have a bug that it hides */
	double started;
	bool brief; /* brief_is_wanted() */
	struct first_failure first;
	struct junit junit;
};

static uint64_t
runs_judged(const struct sweep *sweep)
{
	return sweep->taken - sweep->cut;
}

/* ---- one run ---------------------------------------------------------------------- */

/* A test that has ended, with the configuration that its seed has drawn if it is of a swarm. */
struct finished {
	struct swarm swarm;
	const struct options *options;
	struct run run;
};

/*
 * Returns false if the swarm cannot draw the seed. Otherwise call finished_free(). The run is recorded in `lines`,
 * unless that is NULL, or else in the file of --record.
 */
static bool
finish(struct finished *f, struct options *options, FILE *lines)
{
	struct recorder recorder;
	struct test_options *test = options->swarm ? &f->swarm.options.test : &options->test;

	f->swarm = (struct swarm){0};
	f->options = options->swarm ? &f->swarm.options : options;
	if (options->swarm && !swarm_draw(&f->swarm, options, options->test.seed))
		return false;
	if (options->record != NULL)
		lines = scenario_record_open(options->record, f->options);
	recorder = scenario_recorder(lines);
	test->schedule.recorder = lines != NULL ? &recorder : NULL;
	run_test(&f->run, test);
	test->schedule.recorder = NULL;
	if (options->record != NULL)
		scenario_record_close(options->record, lines);
	return true;
}

static void
finished_free(struct finished *f)
{
	run_free(&f->run);
	swarm_free(&f->swarm);
}

/* Returns whether the user has asked for the scenario of a failure. Then not even -q prevents it. */
static bool
wants_scenario(const struct options *o)
{
	return o->minimise || o->scenario != NULL;
}

/* Returns whether the first failure of a sweep is minimised. */
static bool
minimises_first(const struct options *o)
{
	return wants_scenario(o) || (!o->test.quiet && !o->test.transcript && !options_forbid_minimising(o));
}

/* Adds the command that repeats the run, with all rows. For a swarm, that of the user's own options is the shorter one.
 */
static void
add_replay(struct screen *footer, const struct options *given)
{
	struct options whole = *given;
	struct buffer command = {0};

	whole.test.transcript = true;
	test_repeat(&whole.test, false, &command);
	screen_add(footer, given->command == COMMAND_SIM ? SCREEN_REPLAY : SCREEN_AGAIN, buffer_string(&command));
	buffer_free(&command);
}

/* `later` gets the explanation of a failure that can be minimised, unless it is NULL. */
static void
report_in_full(struct finished *f, const struct options *given, struct screen *later)
{
	char failure[FAILURE_MAX];
	struct screen footer = {0};

	failure_of_run(failure, &f->run);
	if (run_exit_status(&f->run) != 0)
		add_replay(&footer, given);
	f->run.footer = &footer;
	report_run_deferring(&f->run, &f->options->test, failure[0] != '\0' ? later : NULL);
	f->run.footer = NULL;
	if (f->options == &f->swarm.options)
		swarm_print(&f->swarm);
	fflush(stdout);
	screen_free(&footer);
}

static bool
report_briefly(struct finished *f, const struct options *given, struct screen *footer)
{
	bool printed;

	add_replay(footer, given);
	f->run.footer = footer;
	printed = brief_report(f->options, &f->run);
	f->run.footer = NULL;
	return printed;
}

/* For a failure that gets no screen: the footer is only worth printing if it says how to shrink it. */
static void
print_footer(const struct screen *footer)
{
	if (screen_has(footer, SCREEN_SHRINK))
		screen_print(footer, stdout);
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
	const struct sweep *sweep = arg;
	struct options one = *sweep->options;
	struct finished f;
	int status;

	one.test.seed = seed;
	one.test.is_short = true;
	if (!finish(&f, &one, NULL))
		return EXIT_ARGUMENTS;
	figures->messages = f.run.net.all.received;
	figures->late = f.run.late > 0;
	figures->silent = value_get(value_get(f.run.results, "workload"), SILENCE_KEY) != NULL;
	figures->workload_failed = f.run.workload_failed;
	figures->tried = tried_of_run(&f.run, &f.options->test);
	if (f.run.results != NULL)
		note_warning(figures, f.run.results);
	status = run_exit_status(&f.run);
	figures->cut = status == verdict_exit_status(VERDICT_UNKNOWN) ? f.run.cut : CUT_NONE;
	if (figures->cut != CUT_NONE) {
		strlcpy(figures->warning, results_unknown_reason(f.run.results), sizeof(figures->warning));
		status = 0;
	}
	if (status != 0) {
		struct screen later = {0};

		report_in_full(&f, &one, minimises_first(&one) ? &later : NULL);
		figures->explanation = lseek(STDOUT_FILENO, 0, SEEK_CUR);
		screen_print_apart(&later);
		screen_free(&later);
	}
	finished_free(&f);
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

/* Prints so much of a seed's output. */
static void
print_seed(const struct sweep *sweep, const struct workers_result *result, struct buffer *output, size_t length)
{
	fwrite(buffer_string(output), 1, length, stdout);
	if (result->status == EXIT_ARGUMENTS)
		return;
	if (result->status == WORKERS_CRASHED && sweep->options->swarm)
		report_drawn(sweep->options, result->task);
	print_failing(sweep, result->task);
}

/* The explanation of the first failure waits for the minimiser. A terminal gets nothing else. */
static void
report_seed(struct sweep *sweep, const struct workers_result *result)
{
	const bool is_first = sweep->failures == 1;
	const bool in_full = !sweep->brief || result->status == EXIT_ARGUMENTS || result->figures.workload_failed;
	struct buffer output = {0};
	size_t length;

	status_erase();
	workers_read(&output, result->output);
	length = output.length;
	if (is_first && result->figures.explanation > 0)
		length = MIN(length, (size_t)result->figures.explanation);
	if (in_full)
		print_seed(sweep, result, &output, length);
	else if (sweep->options->failures > 1)
		print_failing(sweep, result->task);
	if (is_first) {
		sweep->first = (struct first_failure){
		    .result = *result, .output = output, .report_length = length, .is_reported = in_full};
		return;
	}
	add_failure(sweep, result, buffer_string(&output));
	buffer_free(&output);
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
	else if (sweep->failures == 0 && sweep->outgrown)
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
		const struct workers_result *result = &sweep->ahead[sweep->taken % AHEAD_MAX].result;

		sweep->ahead[sweep->taken++ % AHEAD_MAX].done = false;
		sweep->messages += result->figures.messages;
		if (sweep->most < result->figures.messages)
			sweep->most = result->figures.messages;
		sweep->outgrown |= result->figures.cut == CUT_MESSAGES;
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

/* Closes the output of seeds after the last one that counts. */
static void
discard_rest(struct sweep *sweep)
{
	for (uint64_t i = sweep->taken; i < sweep->given; i++)
		if (sweep->ahead[i % AHEAD_MAX].done && sweep->ahead[i % AHEAD_MAX].result.output != -1)
			close(sweep->ahead[i % AHEAD_MAX].result.output);
}

/* Runs in a child process. Returns 0 if it has printed a screen. */
static int
show_again(void *arg)
{
	struct first_failure *first = arg;
	struct finished f;
	bool printed;

	if (!finish(&f, &first->options, NULL))
		return 1;
	printed = f.run.cut != CUT_TIME && report_briefly(&f, &first->options, &first->footer);
	finished_free(&f);
	return printed ? 0 : 1;
}

/* Minimises the first failing seed if that is wanted, and prints what is still due of it. */
static void
explain_first(struct sweep *sweep)
{
	const struct options *o = sweep->options;
	struct first_failure *first = &sweep->first;
	struct buffer later_cases = sweep->junit.cases;

	first->options = *o;
	first->options.test.seed = sweep->first_failing;
	first->options.test.is_short = true;
	showing_begin(o);
	if (sweep->status != EXIT_ARGUMENTS && sweep->signal == 0 && !sweep->workload_failed && minimises_first(o) &&
	    minimise_report(&first->options, NULL, NULL, &first->footer)) {
		first->output.length = first->report_length;
		screen_write(&first->output, screen_shown());
	} else if (first->is_reported) {
		fputs(buffer_string(&first->output) + first->report_length, stdout);
	} else if (sweep->signal != 0 || first->result.status == WORKERS_CRASHED || budget_time_left() <= 0 ||
		   in_child_run(show_again, first, false) != 0) {
		print_seed(sweep, &first->result, &first->output, first->output.length);
		print_footer(&first->footer);
	}
	if (!first->is_reported)
		putchar('\n');
	sweep->junit.cases = (struct buffer){0};
	add_failure(sweep, &first->result, buffer_string(&first->output));
	buffer_append_string(&sweep->junit.cases, buffer_string(&later_cases));
	buffer_free(&later_cases);
	screen_free(&first->footer);
	buffer_free(&first->output);
}

/* Prints the operations that failed in a seed which counts as valid. */
static void
explain_unsuccessful(struct sweep *sweep, uint64_t seed)
{
	struct options one = *sweep->options;
	struct screen screen = {0};
	struct finished f;

	one.test.seed = seed;
	one.test.quiet = one.test.is_short = true;
	one.test.store = NULL;
	if (sweep->options->test.quiet || sweep->failures > 0 || sweep->cut > 0 || !finish(&f, &one, NULL))
		return;
	f.run.shows_source = showing_has_source(sweep->options);
	report_explain_unsuccessful(&f.run, &f.options->test, &screen);
	add_replay(&screen, &one);
	screen_print_apart(&screen);
	screen_write(&sweep->unsuccessful, &screen);
	screen_free(&screen);
	finished_free(&f);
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
	if (sweep->status == 0 && (runs_judged(sweep) == 0 || sweep->outgrown))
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
	sweep->brief = brief_is_wanted(options);
	sweep->pool = workers_start(jobs < WORKERS_MAX ? jobs : WORKERS_MAX, run_seed, sweep);
	run_all(sweep);
	status_erase();
	discard_rest(sweep);
	if (!workers_stop(sweep->pool) && sweep->status == 0)
		sweep->status = EXIT_CRASH;
	status_clear(STATUS_STEP);
	if (sweep->failures > 0)
		explain_first(sweep);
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

/* ---- all kinds of command lines ------------------------------------------------------- */

bool
run_refused(const struct options *options)
{
	struct arena arena = {0};
	const char *why = workload_refusal(&arena, &options->test);

	if (why != NULL)
		fprintf(stderr, "eddy: %s\n", why);
	arena_free(&arena);
	return why != NULL;
}

/* Returns whether the user's flags go with what a swarm draws. The first seed shows most conflicts. */
static bool
can_draw(const struct options *options)
{
	struct swarm swarm;
	bool drawn = swarm_draw(&swarm, options, options->test.seed);

	swarm_free(&swarm);
	return drawn;
}

/* If it cannot, no seed is to blame. */
bool
run_can_simulate(const struct node_options *node)
{
	struct buffer error = {0};
	char *path = program_find(node->bin, &error);
	bool can = path != NULL && (node->cooperative || vtime_can_trace(&error));

	if (!can)
		fprintf(stderr, "eddy: %s\n", buffer_string(&error));
	free(path);
	buffer_free(&error);
	return can;
}

/*
 * Returns whether a single simulation is recorded, for its failure. One that breaks a promise is also minimised
 * unasked, for the sake of its cause, unless that is in the way of whoever reads a trace.
 */
static bool
may_minimise(const struct options *o)
{
	return wants_scenario(o) || (o->command == COMMAND_SIM && !o->test.quiet && !o->test.trace &&
					!o->test.transcript && !options_forbid_minimising(o));
}

static bool
will_minimise(const struct options *options, const struct run *run)
{
	const int status = run_exit_status(run);

	return status != 0 && !run->workload_failed && run->mishap.ending.kind != ENDING_NO_NODE &&
	       run->cut == CUT_NONE && interrupt_signal() == 0 && may_minimise(options) &&
	       (wants_scenario(options) || status == verdict_exit_status(VERDICT_INVALID));
}

/* Returns whether it has explained the failure. */
static bool
minimise_one(const struct options *options, const struct run *run, FILE *lines, struct screen *screen)
{
	struct options one = *options;

	if (!one.minimise && !one.minimise_s_given)
		one.minimise_s = UNASKED_S;
	return minimise_report(&one, NULL, lines != NULL ? &(struct recorded_run){run, lines} : NULL, screen);
}

/* The screen of a stored run is for another process to print. */
static void
store_footer(struct run *run, const struct screen *footer)
{
	struct buffer error = {0};

	if (run->store_path.length > 0 && !screen_amend(footer, buffer_string(&run->store_path), &error))
		fprintf(stderr, "eddy: %s\n", buffer_string(&error));
	buffer_free(&error);
}

/* The screen has no source lines yet, since a minimised run was expected to replace it. */
static void
explain_again(struct finished *f, const struct options *given, struct screen *screen)
{
	struct screen footer = {0};

	if (budget_time_left() <= 0)
		return;
	add_replay(&footer, given);
	f->run.footer = &footer;
	screen_free(screen);
	report_explain(&f->run, &f->options->test, screen);
	f->run.footer = NULL;
	screen_free(&footer);
}

/* There is one explanation: that of the minimised run, if there is one. */
static int
run_one(const struct options *options)
{
	const bool brief = brief_is_wanted(options);
	FILE *lines = may_minimise(options) && options->record == NULL ? tmpfile() : NULL;
	struct options one = *options;
	struct screen footer = {0}, later = {0};
	char failure[FAILURE_MAX];
	struct finished f;
	bool told;
	int status;

	if (one.command == COMMAND_TEST && !one.seed_given)
		arc4random_buf(&one.test.seed, sizeof(one.test.seed));
	budget_guard_begin();
	if (!finish(&f, &one, lines))
		exit(EXIT_ARGUMENTS);
	budget_guard_end();
	status = run_exit_status(&f.run);
	if (status != 0 && one.command == COMMAND_SIM)
		showing_begin(&one);
	failure_of_run(failure, &f.run);
	f.run.shows_source = (!will_minimise(&one, &f.run) || failure[0] == '\0') && showing_has_source(&one);
	if (!brief)
		report_in_full(&f, &one, will_minimise(&one, &f.run) ? &later : NULL);
	told = will_minimise(&one, &f.run) && minimise_one(&one, &f.run, lines, &footer);
	if (lines != NULL)
		fclose(lines);
	f.run.shows_source = !told && showing_has_source(&one);
	if (told) {
		if (brief)
			report_explain(&f.run, &f.options->test, NULL);
	} else if (!brief) {
		if (later.lines.length > 0 && f.run.shows_source)
			explain_again(&f, &one, &later);
		screen_print_apart(&later);
		store_footer(&f.run, &footer);
	} else if (!report_briefly(&f, &one, &footer)) {
		report_in_full(&f, &one, NULL);
		print_footer(&footer);
	}
	screen_free(&later);
	screen_free(&footer);
	finished_free(&f);
	return status;
}

static int
run_seeds(const struct options *options)
{
	int status = 0;

	if (options->sweep && options->test.cluster.node.simulator != NULL && !options->test.quiet)
		twice_warn(options);
	if (options->sweep)
		return run_sweep(options);
	for (int64_t i = 0; status == 0 && i < options->test_count; i++)
		status = run_one(options);
	return status;
}

static int
run_swarm(const struct options *options)
{
	struct options paced = *options;

	if (!can_draw(options))
		return EXIT_ARGUMENTS;
	swarm_explain(options);
	paced.tempo = swarm_tempo(options);
	return run_seeds(&paced);
}

static int
run_kind(const struct options *options)
{
	if (options->test.cluster.node.simulator != NULL && !run_can_simulate(&options->test.cluster.node))
		return EXIT_CRASH;
	if (options->explore.wanted)
		return run_explore(options);
	if (options->swarm)
		return run_swarm(options);
	if ((options->sweep || options->minimise) && run_refused(options))
		return EXIT_CRASH;
	return run_seeds(options);
}

int
run_wanted(const struct options *options)
{
	int status;

	budget_set_time(options->time_budget_s);
	status = run_kind(options);
	minimise_warn_of_no_file(options, status);
	budget_set_time(0);
	return status;
}
