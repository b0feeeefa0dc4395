/* Tries the smallest size first, since that usually starts. Then it goes down from the largest one. */
#include "least_size.h"

#include <sys/param.h>

#include "harness/options/flags.h"
#include "harness/os/status_line.h"
#include "harness/run/child/in_child.h"
#include "harness/run/run.h"
#include "harness/run/workload/promise.h"
#include "swarm.h"

enum start { START_UNKNOWN, START_WORKS, START_CRASHES };

struct trial {
	const struct options *options;
	int size;
};

/* Runs in a child, which frees nothing. */
static int
run_idle(void *arg)
{
	const struct trial *trial = arg;
	struct options sized = *trial->options;
	struct test_options *test;
	struct swarm swarm;
	struct run run;

	sized.least_nodes = sized.most_nodes = trial->size;
	if (!swarm_draw(&swarm, &sized, sized.test.seed))
		return START_UNKNOWN;
	test = &swarm.options.test;
	test->nemesis = (struct nemesis_plan){0};
	test->schedule = (struct schedule){.time_limit_s = 1};
	test_silence(test, TEST_NEEDS_VERDICT);
	run_test(&run, test);
	if (run.crashed)
		return run.mishap.node != NULL ? START_CRASHES : START_UNKNOWN;
	return run.cut == CUT_NONE ? START_WORKS : START_UNKNOWN;
}

static int
start(const struct options *options, int size)
{
	return in_child_run(run_idle, &(struct trial){options, size}, true);
}

/* Returns the least size from which on all start, or 0 if there is no need for one, or no such size. */
static int
find_least(const struct options *o, int least, int most)
{
	int size = most, outcome = START_CRASHES;

	if (start(o, least) != START_CRASHES)
		return 0;
	while (size > least && (outcome = start(o, size)) == START_WORKS)
		size--;
	return size < most && (size == least || outcome == START_CRASHES) ? size + 1 : 0;
}

static bool
has_one_size(const struct options *o)
{
	if (o->most_nodes != 0)
		return o->least_nodes == o->most_nodes;
	return flag_is_among("node-count", o->given, IN_SIM) || flag_is_among("nodes", o->given, IN_SIM) ||
	       flag_is_among("nodes-file", o->given, IN_SIM);
}

void
least_size_advise(const struct options *o, struct buffer *text)
{
	const int least = MAX((int)o->least_nodes, 1), most = o->most_nodes != 0 ? (int)o->most_nodes : NODES_LISTED;
	const int tried = MIN(most, least + NODES_LISTED - 1);
	int size;

	if (!options_has_own_program(o) || has_one_size(o))
		return;
	status_set(STATUS_STEP, "finding out which cluster sizes start");
	size = find_least(o, least, tried);
	status_clear(STATUS_STEP);
	if (size == 0)
		return;
	buffer_printf(text, "A cluster of %d node%s fails to start, but ", size - 1, size > 2 ? "s" : "");
	if (size == tried)
		buffer_printf(text, "one of %d starts.", size);
	else
		buffer_printf(text, "clusters of %d to %d start.", size, tried);
	buffer_printf(text, " To skip the small ones: --node-count %d..%d\n", size, most);
}
