/* Writes the minimised scenario to a file, and prints the outcome and the story of its run. */
#include <inttypes.h>
#include <stdio.h>

#include "experiment.h"
#include "harness/explain/story.h"
#include "harness/os/os.h"
#include "harness/report/report.h"
#include "harness/run/workload.h"
#include "harness/shell/shell_words.h"
#include "in_child.h"
#include "minimise.h"
#include "swarm.h"

/* Appends the path of the scenario's file: --scenario, or "scenario-broadcast-7" in the store or here. */
static void
name_file(const struct options *options, struct buffer *path)
{
	if (options->scenario != NULL) {
		buffer_append_string(path, options->scenario);
		return;
	}
	if (options->test.store != NULL)
		buffer_printf(path, "%s/", options->test.store);
	buffer_printf(path, "scenario-%s-%" PRIu64, options->test.workload->name, options->test.seed);
}

static void
print_sizes(const struct minimised *minimised)
{
	const struct minimised_size *before = &minimised->before, *after = &minimised->after;

	printf("minimised in %zu runs: %zu of %zu nodes, %zu of %zu operations, %zu of %zu faults", minimised->runs,
	    after->nodes, before->nodes, after->operations, before->operations, after->faults, before->faults);
	if (before->choices > 0)
		printf(", %zu of %zu choices", after->choices, before->choices);
	printf(": still %s%s\n", minimised->failure, minimised->ended ? " (out of time: it may be smaller)" : "");
}

static void
save(const struct options *options, const struct minimised *minimised)
{
	struct buffer path = {0}, command = {0}, error = {0};
	bool saved;

	name_file(options, &path);
	saved = scenario_save(buffer_string(&path), &minimised->scenario, minimised->failure, &error);
	shell_words_quote(&command, os_arguments[0]);
	buffer_append_string(&command, " sim --replay ");
	shell_words_quote(&command, buffer_string(&path));
	if (saved)
		printf("scenario %s; again with: %s --trace\n", buffer_string(&path), buffer_string(&command));
	else
		fprintf(stderr, "eddy: %s\n", buffer_string(&error));
	buffer_free(&path);
	buffer_free(&command);
	buffer_free(&error);
}

struct retelling {
	struct scenario *scenario;
	const char *cause;
};

/* Runs in a child process. */
static int
retell_in_child(void *arg)
{
	const struct retelling *r = arg;
	struct test_options *test = &r->scenario->options.test;
	struct run run;

	test->quiet = true;
	test->repeat = NULL; /* only the scenario repeats it */
	run_test(&run, test);
	run.cause = r->cause;
	report_failure(&run, test, stdout);
	if (run.store_path.length > 0 && run.results != NULL)
		printf("the minimised run in pictures: %s/latest/report.html\n", test->store);
	run_free(&run);
	return 0;
}

/* Tells the story of the minimised run. A run that ends its process has told its own. */
static void
retell(const struct options *options, struct minimised *minimised)
{
	struct scenario *scenario = &minimised->scenario;
	struct retelling r = {
	    scenario, experiment_cause(&scenario->arena, scenario, minimised->failure, options->minimise_s)};

	if (r.cause == NULL) {
		printf("no cause: the run does not fail in the same way each time, so no experiment can be made\n");
		return;
	}
	if (options->test.store != NULL)
		scenario->options.test.store =
		    arena_printf(&scenario->arena, "%s/" MINIMISE_STORE, options->test.store);
	if (failure_has(minimised->failure, "signal") || failure_has(minimised->failure, "crash"))
		story_print(&(struct story){.cause = r.cause}, NULL, stdout);
	else
		in_child_run(retell_in_child, &r, false);
	scenario->options.test.store = NULL;
}

void
minimise_report(const struct options *options, const struct choice_list *choices)
{
	const bool asked = options->minimise || options->sweep || options->explore.wanted || options->scenario != NULL;
	struct minimised minimised;
	struct swarm swarm = {0};
	struct buffer error = {0};
	bool recorded;

	if (options->swarm && !swarm_draw(&swarm, options, options->test.seed))
		return;
	recorded =
	    minimise(&minimised, options->swarm ? &swarm.options : options, choices, options->minimise_s, &error);
	if (minimised.obstacle[0] != '\0')
		printf("while minimising, %s\n", minimised.obstacle);
	if (!recorded) {
		fprintf(stderr, "eddy: the run could not be recorded: %s\n", buffer_string(&error));
	} else if (minimised.failure[0] != '\0') {
		print_sizes(&minimised);
		retell(options, &minimised);
		if (asked || options->test.store != NULL)
			save(options, &minimised);
		else
			printf("--minimise writes such a run to a scenario file\n");
	} else if (asked && minimised.obstacle[0] == '\0') {
		printf("nothing to minimise: no checker but :stats complains, or there is too little to judge\n");
	}
	fflush(stdout);
	minimised_free(&minimised);
	swarm_free(&swarm);
	buffer_free(&error);
}
