/* Checks that the runs of a command can begin, and chooses their kind. */
#include "wanted.h"

#include <stdio.h>
#include <stdlib.h>

#include "harness/cluster/interrupt.h"
#include "harness/cluster/process/program_file.h"
#include "harness/exit.h"
#include "harness/present/present.h"
#include "harness/run/budget.h"
#include "harness/run/workload/workload.h"
#include "harness/screen/closing.h"
#include "harness/search/sweep/sweep.h"
#include "harness/swarm/least_size.h"
#include "harness/swarm/swarm.h"
#include "harness/vtime/vtime.h"
#include "harness/vtime/withheld.h"

bool
run_refused(const struct options *options)
{
	struct arena arena = {0};
	struct buffer disk = {0};
	const char *why = workload_refusal(&arena, &options->test);

	if (why == NULL && server_refuses_disk(&options->test.cluster.node, &disk))
		why = buffer_string(&disk);
	if (why != NULL)
		fprintf(stderr, "eddy: %s\n", why);
	buffer_free(&disk);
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

/* Without this check, a sweep would report a missing program as the failure of its first seed. */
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

int
run_single(const struct options *options, struct record *record)
{
	struct options one = *options;
	struct shown_run single;
	int status;

	if (one.command == COMMAND_TEST && !one.seed_given)
		arc4random_buf(&one.test.seed, sizeof(one.test.seed));
	if (!shown_run_init(&single, &one, SHOWN_SINGLE))
		return EXIT_ARGUMENTS;
	if (present_may_shrink(&single) && one.record == NULL)
		single.recording = tmpfile();

	budget_guard_begin();
	shown_run_do_checked(&single, CHECK_ALL);
	budget_guard_end();
	present_run(&single, record);

	status = run_exit_status(&single.run);
	if (single.recording != NULL)
		fclose(single.recording);
	shown_run_free(&single);
	return status;
}

static int
run_seeds(const struct options *options, struct record *record)
{
	int status = 0;

	if (options->sweep && options->test.cluster.node.simulator != NULL && !options->test.quiet)
		twice_warn(options);
	if (options->sweep)
		return run_sweep(options);
	for (int64_t i = 0; status == 0 && i < options->test_count; i++)
		status = run_single(options, record);
	return status;
}

static int
run_swarm(const struct options *options, struct record *record)
{
	struct options paced = *options;
	struct buffer advice = {0};
	int status;

	if (!can_draw(options))
		return EXIT_ARGUMENTS;
	swarm_explain(options);
	paced.time_scale = swarm_time_scale(options);
	if ((status = run_seeds(&paced, record)) != EXIT_CRASH || interrupt_signal() != 0)
		return status;
	least_size_advise(options, &advice);
	if (advice.length > 0)
		closing_printf("%s", buffer_string(&advice));
	buffer_free(&advice);
	return status;
}

/* A search has too many runs for the checked build, so that gets one usual run before it. */
static int
run_search(const struct options *options, struct record *record)
{
	struct options usual = *options;

	usual.explore.wanted = false;
	if (checked_run_choose(&usual, CHECK_BRIEFLY) == CHECKED_FAILS &&
	    checked_run_try(&usual, CHECK_ALL) == CHECKED_FAILS)
		return run_single(&usual, record);
	return run_explore(options, record);
}

static int
run_kind(const struct options *options, struct record *record)
{
	if (options->test.cluster.node.simulator != NULL && !run_can_simulate(&options->test.cluster.node))
		return EXIT_CRASH;
	if (options->explore.wanted)
		return run_search(options, record);
	if (options->swarm)
		return run_swarm(options, record);
	if (!options->test.called_maelstrom && run_refused(options)) /* Maelstrom finds that out later, and crashes */
		return EXIT_ARGUMENTS;
	return run_seeds(options, record);
}

int
run_wanted(const struct options *options, struct record *record)
{
	int status;

	budget_set_time(options->time_budget_s);
	checked_run_begin(options);
	withheld_begin(&options->test.cluster.node, NULL);
	status = checked_run_end(options, run_kind(options, record));
	withheld_warn();
	present_warn_of_no_file(options, status);
	budget_set_time(0);
	return status;
}
