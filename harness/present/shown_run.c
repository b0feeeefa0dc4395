/* Draws the options of a seed, and runs and records it. */
#include "present.h"

#include <err.h>
#include <sys/param.h>
#include <unistd.h>

#include "harness/options/checked_options.h"
#include "harness/os/trouble.h"
#include "harness/run/judge/failure.h"
#include "harness/scenario/scenario.h"

#define BEYOND_CRASH_S 10 /* how much longer than a crashed run its checked run in real time may be */

bool
shown_run_is_drawn(const struct shown_run *shown)
{
	return shown->given->swarm && shown->origin != SHOWN_REPLAY;
}

bool
shown_run_init(struct shown_run *shown, const struct options *given, enum shown_origin origin)
{
	*shown = (struct shown_run){.origin = origin, .given = given, .options = given};
	if (!shown_run_is_drawn(shown))
		return true;
	shown->options = &shown->swarm.options;
	if (!swarm_draw(&shown->swarm, given, given->test.seed)) {
		swarm_free(&shown->swarm);
		return false;
	}
	if (origin == SHOWN_SINGLE && test_conduct(&given->test)->pools_seeds) /* no other seed adds its successes */
		shown->swarm.options.test.is_short = false;
	return true;
}

void
shown_run_do(struct shown_run *shown)
{
	const char *path = shown->given->record;
	FILE *lines = path != NULL ? scenario_record_open(path, shown->options) : shown->recording;
	const struct recorder recorder = scenario_recorder(lines);
	struct test_options test = shown->options->test;

	test.schedule.recorder = lines != NULL ? &recorder : NULL;
	run_test(&shown->run, &test);
	shown->has_run = true;
	if (path != NULL)
		scenario_record_close(path, lines);
}

enum checked_outcome
shown_run_check(struct shown_run *shown, enum checked_extent extent)
{
	enum checked_outcome outcome;

	shown->checked = *shown->options;
	if ((outcome = checked_run_choose(&shown->checked, extent)) == CHECKED_FAILS) {
		shown->options = &shown->checked;
		shown->ends_process = false;
	} else if (shown->checked.test.unchecked != NULL) {
		shown->options = &shown->checked;
	}
	return outcome;
}

/* Returns whether the run that was done must be done with the other build. The options have that one then. */
static bool
change_build(struct shown_run *shown, enum checked_outcome outcome)
{
	struct run *run = &shown->run;

	if (run_exit_status(run) == 0 || run->signal != 0 || run->cut != CUT_NONE || outcome == CHECKED_FAILS)
		return false;
	if (outcome == CHECKED_PARTLY) {
		char failure[FAILURE_MAX];

		failure_of_run(failure, run);
		return !checked_run_fails_early(shown->options, failure, run->net.all.received) &&
		       shown_run_check(shown, CHECK_ALL) == CHECKED_FAILS;
	}
	if (!checked_run_give_up(&shown->checked, run))
		return false;
	shown->options = &shown->checked;
	return true;
}

/*
 * It follows the plain run, so it cannot disturb that or leave files to it. A finding is repeated for the store, but
 * it also counts if it does not recur.
 */
static void
check_in_real_time(struct shown_run *shown)
{
	struct test_options *test = &shown->checked.test, silent;
	struct run run;

	if (checked_options_program(shown->options) == NULL || shown->run.signal != 0 || shown->run.workload_failed)
		return;
	shown->checked = *shown->options;
	checked_options_use(&shown->checked);
	if (!test->quiet)
		warnx("%s has run. Now its checked build gets the same test; " NODE_SOURCE_CHECKED_VARIABLE
		      "=off skips that",
		    shown->options->in_c);
	if (shown->run.crashed)
		test->schedule.time_limit_s =
		    MIN(test->schedule.time_limit_s, shown->run.duration_ns / 1000000000 + BEYOND_CRASH_S);
	silent = *test;
	test_silence(&silent, TEST_NEEDS_REPORT);
	run_test(&run, &silent);
	if (run.signal == 0 && checked_run_adds_finding(&run, &shown->run)) {
		shown->options = &shown->checked;
		run_replace(&shown->run, &run);
		run_test(&run, test);
		if (run.mishap.ending.is_error_in_c) {
			run_replace(&shown->run, &run);
			return;
		}
	}
	run_free(&run);
}

void
shown_run_do_checked(struct shown_run *shown, enum checked_extent extent)
{
	const struct options *named = shown->options;
	enum checked_outcome outcome;

	if (named->command == COMMAND_TEST) {
		if (checked_options_lack_checks(named)) {
			shown->checked = *named;
			shown->checked.test.unchecked = CHECKED_OPTIONS_CANNOT;
			shown->options = &shown->checked;
		}
		shown_run_do(shown);
		check_in_real_time(shown);
		return;
	}
	outcome = shown_run_check(shown, extent);
	shown_run_do(shown);
	if (outcome == CHECKED_FAILS && run_exit_status(&shown->run) == 0) /* only the named program can pass */
		shown->options = named;
	else if (!change_build(shown, outcome))
		return;
	if (shown->recording != NULL &&
	    (fseek(shown->recording, 0, SEEK_SET) == -1 || ftruncate(fileno(shown->recording), 0) == -1))
		trouble_err("a temporary file");
	run_free(&shown->run);
	shown_run_do(shown);
}

/* For a swarm, the user's own options give the shorter command. */
static void
add_seed_command(const struct options *given, struct screen *screen)
{
	struct test_options whole = given->test;
	struct buffer command = {0};

	whole.transcript = true;
	test_repeat(&whole, REPEAT_SHOWN, &command);
	screen_add(screen, given->command == COMMAND_SIM ? SCREEN_REPLAY : SCREEN_AGAIN, buffer_string(&command));
	buffer_free(&command);
}

void
shown_run_add_command(const struct shown_run *shown, struct screen *screen)
{
	if (shown->origin == SHOWN_REPLAY)
		screen_add(screen, SCREEN_REPLAY, shown->replay);
	else if (!shown->has_run || run_exit_status(&shown->run) != 0)
		add_seed_command(shown->given, screen);
}

void
shown_run_free(struct shown_run *shown)
{
	screen_free(&shown->whole);
	screen_free(&shown->offer);
	screen_free(&shown->screen);
	shrunk_free(&shown->shrunk);
	arena_free(&shown->arena);
	run_free(&shown->run);
	swarm_free(&shown->swarm);
}
