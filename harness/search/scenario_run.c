/* `eddy sim --replay`: runs a scenario, or searches if it has --explore. */
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "brief.h"
#include "experiment.h"
#include "explore.h"
#include "harness/compile/node_source.h"
#include "harness/exit.h"
#include "harness/os/os.h"
#include "harness/os/status_line.h"
#include "harness/report/report.h"
#include "harness/run/budget.h"
#include "harness/run/failure.h"
#include "harness/run/run.h"
#include "harness/shell/shell_words.h"
#include "minimise.h"
#include "observation.h"
#include "scenario.h"
#include "showing.h"
#include "sweep.h"

const char *
scenario_command(struct arena *arena, const char *path, char *const *extra)
{
	struct buffer command = {0};
	const char *text;

	shell_words_quote(&command, os_arguments[0]);
	buffer_append_string(&command, " sim --replay ");
	shell_words_quote(&command, path);
	buffer_append_string(&command, " --transcript");
	for (; extra != NULL && *extra != NULL; extra++) {
		if (strcmp(*extra, "--transcript") == 0)
			continue;
		buffer_append_char(&command, ' ');
		shell_words_quote(&command, *extra);
	}
	text = arena_copy(arena, command.bytes, command.length);
	buffer_free(&command);
	return text;
}

/* A scenario fixes operations and faults, but not what nodes make of them. So a failure may be gone by mere chance. */
static void
compare_with_record(const char *path, const struct scenario *scenario, const struct run *run)
{
	char failure[FAILURE_MAX];
	const char *now;

	if (scenario->comment == NULL || !failure_is_signature(scenario->comment) || run->signal != 0)
		return;
	failure_of_run(failure, run);
	now = failure[0] != '\0' ? failure : verdict_name(run->verdict);
	if (!failure_is_as_recorded(now, scenario->comment, scenario->format < 2))
		fprintf(stderr,
		    "eddy: %s was recorded as '%s', but now ends as '%s'. The node, the flags or eddy have changed. "
		    "Another timing can hide a bug: sweep again to be sure\n",
		    path, scenario->comment, now);
}

/* Says which lines of a scenario were without effect. */
static void
warn_of_rest(const char *path, const struct scenario *scenario, const struct run *run)
{
	const bool has_end = scenario->operations.end >= 0;
	const double end_s = has_end ? (double)scenario->operations.end / (double)S_NS
				     : (double)scenario->options.test.schedule.time_limit_s;

	if (scenario->choices.missed > 0)
		fprintf(stderr, "eddy: %s: %zu of %zu choices could not be made\n", path, scenario->choices.missed,
		    scenario->choices.count);
	if (run->ops_left + run->faults_left > 0)
		fprintf(stderr,
		    "eddy: warning: %s: %zu of %zu operations and %zu of %zu faults never ran; %s ends the main "
		    "phase at %g s\n",
		    path, run->ops_left, scenario->operations.count, run->faults_left, scenario->faults.count,
		    has_end ? "the line 'end'" : "--time-limit", end_s);
}

/* Unless it is to be minimised, a scenario is tried without each of its faults. */
static const struct cause *
find_cause(const struct scenario *scenario, struct run *run)
{
	const struct options *o = &scenario->options;
	char failure[FAILURE_MAX];

	if (o->test.quiet || o->minimise || options_forbid_minimising(o) || run->signal != 0 || run->workload_failed)
		return NULL;
	failure_of_run(failure, run);
	return experiment_cause(&run->history.arena, scenario, failure, o->minimise_s);
}

/* Returns whether it has explained the failure. */
static bool
minimise_again(const struct scenario *scenario, const struct run *run)
{
	const struct options *o = &scenario->options;

	if ((!o->minimise && o->scenario == NULL) || run_exit_status(run) == 0 || run->signal != 0 ||
	    run->workload_failed || run->cut != CUT_NONE)
		return false;
	return minimise_report(o, scenario->choices.count > 0 ? &scenario->choices : NULL, NULL, NULL);
}

/* A linked node that crashes ends this process, so its transcript must come first. */
static void
explain_end(const struct scenario *scenario)
{
	const struct test_options *test = &scenario->options.test;
	const bool was_killed = scenario->comment != NULL && failure_has(scenario->comment, "signal");
	struct screen screen = {0};

	if ((test->transcript || (was_killed && !test->quiet)) && test->cluster.node.program != NULL &&
	    observation_explain_end(&screen, scenario, NULL))
		screen_print(&screen, stdout);
	screen_free(&screen);
}

static int
run_once(const char *path, char *const *extra, const struct scenario *scenario)
{
	const bool may_minimise = scenario->options.minimise || scenario->options.scenario != NULL;
	struct screen footer = {0}, later = {0};
	struct run run;
	int status;

	options_warn_of_unused(&scenario->options, extra);
	if (scenario->options.test.quiet)
		status_mute();
	explain_end(scenario);
	budget_guard_begin();
	run_test(&run, &scenario->options.test);
	budget_guard_end();
	showing_begin(&scenario->options);
	warn_of_rest(path, scenario, &run);
	run.cause = find_cause(scenario, &run);
	run.footer = &footer;
	run.shows_source = !may_minimise && showing_has_source(&scenario->options);
	run.scenario = scenario_text(&run.history.arena, scenario);
	if (!scenario->options.test.transcript)
		screen_add(&footer, SCREEN_REPLAY, scenario_command(&run.history.arena, path, extra));
	if (!brief_is_wanted(&scenario->options)) {
		report_run_deferring(&run, &scenario->options.test, may_minimise ? &later : NULL);
		if (!minimise_again(scenario, &run))
			screen_print_apart(&later);
	} else if (!minimise_again(scenario, &run) && !brief_report(&scenario->options, &run)) {
		report_run(&run, &scenario->options.test);
	}
	compare_with_record(path, scenario, &run);
	status = run_exit_status(&run);
	run_free(&run);
	screen_free(&footer);
	screen_free(&later);
	return status;
}

static int
search(const char *path, const struct scenario *scenario)
{
	if (scenario->choices.count == 0 && scenario->faults.count == 0 && scenario->operations.count > 0)
		return run_explore(&scenario->options);
	fprintf(stderr, "eddy: %s: a search needs operations, and makes choices and faults itself\n", path);
	return EXIT_ARGUMENTS;
}

/* The simulator that is built for a C file reads the scenario again. */
static int
compile(const char *path, const char *source)
{
	struct stat status;

	if (stat(path, &status) == 0 && S_ISREG(status.st_mode))
		return node_source_simulate(source);
	fprintf(stderr, "eddy: %s: a scenario for %s is read twice: put it into a file\n", path, source);
	return EXIT_ARGUMENTS;
}

int
run_scenario(const char *path, char *const *extra)
{
	struct scenario scenario = {0};
	struct buffer error = {0};
	int status = EXIT_ARGUMENTS;
	const bool read = scenario_read(&scenario, path, extra, &error);

	budget_set_time(scenario.options.time_budget_s);
	if (!read)
		fprintf(stderr, "eddy: %s\n", buffer_string(&error));
	else if (scenario.options.source != NULL)
		status = compile(path, scenario.options.source);
	else if ((status = options_build(&scenario.options)) == 0)
		status = scenario.options.explore.wanted ? search(path, &scenario) : run_once(path, extra, &scenario);
	minimise_warn_of_no_file(&scenario.options, status);
	budget_set_time(0);
	scenario_free(&scenario);
	buffer_free(&error);
	return status;
}
