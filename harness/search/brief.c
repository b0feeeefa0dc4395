/* Prints the screen that a stored run has left. */
#include "brief.h"

#include <stdio.h>
#include <unistd.h>

#include "harness/report/report.h"
#include "harness/run/budget.h"
#include "harness/run/workload.h"

bool
brief_is_wanted(const struct options *o)
{
	return !o->test.verbose && !o->test.quiet && !o->test.called_maelstrom && isatty(STDOUT_FILENO) == 1;
}

void
brief_print_verdict(const struct test_options *test, enum screen_mood mood, const char *word, const char *rest)
{
	struct buffer subject = {0};

	buffer_printf(&subject, "%s on the workload %s", test->program_name, test->workload->name);
	screen_print_verdict(buffer_string(&subject), mood, word, rest, stdout);
	putchar('\n');
	buffer_free(&subject);
}

static bool
print_stored(const struct run *run, const struct test_options *test)
{
	const char *word = run->crashed ? "CRASHED" : run->verdict == VERDICT_UNKNOWN ? "UNKNOWN" : "INVALID";
	struct screen screen = {0};
	struct arena arena = {0};
	const char *both = results_overlooked(&arena, run->results);
	bool loaded;

	report_explain(run, test, NULL);
	if ((loaded = screen_load(&screen, arena_printf(&arena, "%s/latest", test->store)))) {
		brief_print_verdict(test,
		    !run->crashed && run->verdict == VERDICT_UNKNOWN ? SCREEN_DOUBTFUL : SCREEN_BAD, word,
		    both != NULL
			? arena_printf(&arena, " (%.*s, but this promise is broken)", (int)strcspn(both, ","), both)
			: "");
		screen_print(&screen, stdout);
	}
	screen_free(&screen);
	arena_free(&arena);
	return loaded;
}

static bool
print_repeated(const struct options *options, const struct run *run)
{
	struct options again = *options;
	struct run stored;
	bool printed;

	again.test.store = BRIEF_STORE;
	again.test.store_is_optional = again.test.quiet = true;
	again.test.trace = again.test.log_net_send = again.test.log_net_recv = again.test.cluster.node.log_stderr =
	    false;
	run_test(&stored, &again.test);
	again.test = options->test; /* for the command that repeats it */
	again.test.store = BRIEF_STORE;
	stored.cause = run->cause;
	stored.footer = run->footer;
	stored.shows_source = run->shows_source;
	stored.scenario = run->scenario;
	printed = stored.store_path.length > 0 && stored.hash == run->hash && print_stored(&stored, &again.test);
	run_free(&stored);
	return printed;
}

bool
brief_report(const struct options *options, const struct run *run)
{
	if (run_exit_status(run) == 0 || run->signal != 0 || run->workload_failed)
		return false;
	if (run->store_path.length > 0)
		return print_stored(run, &options->test);
	return options->test.store == NULL && run->cut == CUT_NONE && budget_time_left() > 0 &&
	       print_repeated(options, run);
}
