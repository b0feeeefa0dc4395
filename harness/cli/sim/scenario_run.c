/* `eddy sim --replay`: runs a scenario, or searches if it has --explore. */
#include <err.h>
#include <inttypes.h>
#include <stdio.h>

#include "harness/exit.h"
#include "harness/options/flags.h"
#include "harness/os/file_read.h"
#include "harness/os/status_line.h"
#include "harness/present/present.h"
#include "harness/run/budget.h"
#include "harness/run/child/in_child.h"
#include "harness/run/judge/failure.h"
#include "harness/shrink/cause/observation.h"
#include "harness/vtime/withheld.h"
#include "wanted.h"

#define FURTHER_SEEDS 20

static int
fails_as_recorded(void *arg)
{
	const struct scenario *scenario = arg;
	struct test_options test = scenario->options.test;
	char failure[FAILURE_MAX], earlier[FAILURE_MAX];
	struct run run;

	test_silence(&test, TEST_NEEDS_VERDICT);
	run_test(&run, &test);
	failure_of_run(failure, &run);
	failure_of_last_words(earlier, &run);
	return failure_is_as_recorded(failure, scenario->comment, scenario->format < 2) ||
	       failure_is_as_recorded(earlier, scenario->comment, false);
}

/* The seed decides what a kill takes from the files. Today's disk draws that in another way. */
static void
find_seed_for_disk(const char *path, struct scenario *scenario)
{
	uint64_t *seed = &scenario->options.test.seed;
	const uint64_t recorded = *seed;
	int tried = 0;

	if (!scenario->had_other_disk || !test_has_crashes(&scenario->options.test) || scenario->comment == NULL ||
	    !failure_is_signature(scenario->comment) || strcmp(scenario->comment, "valid") == 0)
		return;
	while (tried <= FURTHER_SEEDS && in_child_run(fails_as_recorded, scenario, true) == 0)
		*seed = recorded + (uint64_t)++tried;
	if (tried > FURTHER_SEEDS) {
		*seed = recorded;
		warnx("%s was recorded with the disk of an earlier release. Neither its seed nor the next %d show its "
		      "failure now",
		    path, FURTHER_SEEDS);
	} else if (tried > 0) {
		warnx(
		    "%s was recorded with the disk of an earlier release. To see its failure now, use --seed %" PRIu64,
		    path, *seed);
	}
	scenario->options.last_seed = *seed;
}

/* A scenario fixes operations and faults, but not what nodes make of them. So a failure may be gone by mere chance. */
static void
compare_with_record(const char *path, const struct scenario *scenario, const struct run *run)
{
	char failure[FAILURE_MAX], earlier[FAILURE_MAX];
	const char *now;

	if (scenario->comment == NULL || !failure_is_signature(scenario->comment) || run->signal != 0)
		return;
	failure_of_run(failure, run);
	failure_of_last_words(earlier, run);
	now = failure[0] != '\0' ? failure : verdict_name(run->verdict);
	if (!failure_is_as_recorded(now, scenario->comment, scenario->format < 2) &&
	    !failure_is_as_recorded(earlier, scenario->comment, false))
		fprintf(stderr,
		    "eddy: %s was recorded as '%s', but now ends as '%s'. The node, the flags or eddy have changed. "
		    "Different timing can hide a bug: sweep again to be sure\n",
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
run_once(const char *path, char *const *extra, struct scenario *scenario, struct record *record)
{
	const struct options *options = &scenario->options;
	struct shown_run replay;
	int status;

	options_warn_of_unused(options, extra);
	if (options->test.quiet)
		status_mute();
	if (extra == NULL || !flag_is_among("seed", (const char *const *)extra, IN_SIM))
		find_seed_for_disk(path, scenario);
	checked_run_begin(options);
	checked_run_choose(&scenario->options, CHECK_ALL);
	withheld_begin(&options->test.cluster.node, NULL);
	explain_end(scenario);
	scenario->options.test.needs_every_fault = true;
	shown_run_init(&replay, options, SHOWN_REPLAY);
	replay.scenario = scenario;
	replay.replay = options->test.transcript ? NULL : scenario_command(&scenario->arena, path, extra);
	replay.choices = scenario->choices.count > 0 ? &scenario->choices : NULL;

	budget_guard_begin();
	shown_run_do(&replay);
	budget_guard_end();
	warn_of_rest(path, scenario, &replay.run);
	present_run(&replay, record);
	compare_with_record(path, scenario, &replay.run);
	withheld_warn();

	status = checked_run_end(options, run_exit_status(&replay.run));
	shown_run_free(&replay);
	return status;
}

static int
search(const char *path, const struct scenario *scenario, struct record *record)
{
	if (scenario->choices.count == 0 && scenario->faults.count == 0 && scenario->operations.count > 0)
		return run_explore(&scenario->options, record);
	fprintf(stderr, "eddy: %s: a search needs operations, and makes choices and faults itself\n", path);
	return EXIT_ARGUMENTS;
}

/* The simulator that is built for a C file reads the scenario again. */
static int
build(const char *path, struct options *options)
{
	if (options->source == NULL || file_is_regular(path))
		return options_build(options);
	fprintf(stderr, "eddy: %s: a scenario for %s is read twice: put it into a file\n", path, options->source);
	return EXIT_ARGUMENTS;
}

int
run_scenario(const char *path, char *const *extra, struct record *record)
{
	struct scenario scenario = {0};
	struct buffer error = {0};
	int status = EXIT_ARGUMENTS;
	const bool read = scenario_read(&scenario, path, extra, &error);

	budget_set_time(scenario.options.time_budget_s);
	if (!read)
		fprintf(stderr, "eddy: %s\n", buffer_string(&error));
	else if ((status = build(path, &scenario.options)) == 0)
		status = scenario.options.explore.wanted ? search(path, &scenario, record)
							 : run_once(path, extra, &scenario, record);
	present_warn_of_no_file(&scenario.options, status);
	budget_set_time(0);
	scenario_free(&scenario);
	buffer_free(&error);
	return status;
}
