/*
 * What one simulation handles and costs: length FAULT FLAG...
 * Prints its operations, the messages between servers, the bytes of these, the bytes to and from clients, the bytes
 * that nodes have stored, the processor time in microseconds, and the largest resident set in KiB. A node stores all
 * its records anew when it starts, so these bytes include what restarts load.
 *
 * It prints nothing if the node does not promise to tolerate FAULT, which may be "none".
 */
#include <sys/resource.h>

#include <err.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "harness/options/options.h"
#include "harness/run/run.h"
#include "harness/run/workload/promise.h"

static size_t
operations(const struct history *history)
{
	size_t count = 0;

	for (size_t i = 0; i < history->count; i++)
		count += op_is_client(&history->ops[i]) && history->ops[i].type == OP_INVOKE;
	return count;
}

static void
measure(const struct test_options *test)
{
	struct rusage usage;
	struct run run;

	run_test(&run, test);
	if (run.crashed || run.cut != CUT_NONE || run.storm != NULL)
		errx(1, "the run of %s has ended early. %s", test->program_name, buffer_string(&run.report));
	if (getrusage(RUSAGE_SELF, &usage) == -1)
		err(1, "getrusage");
	printf("%zu %" PRIu64 " %" PRIu64 " %" PRIu64 " %" PRIu64 " %.0f %ld\n", operations(&run.history),
	    run.net.servers.sent, run.net.server_bytes, run.net.client_bytes, run.disks.stored,
	    (double)clock() * 1e6 / CLOCKS_PER_SEC, usage.ru_maxrss);
	run_free(&run);
}

int
main(int argc, char *argv[])
{
	static const char *const no_budgets[] = {NULL};
	struct buffer error = {0};
	struct options options = {0};

	if (argc < 2)
		errx(2, "usage: length FAULT FLAG...");
	if (options_parse(&options, COMMAND_SIM, argc - 2, argv + 2, &error) != PARSE_OK)
		errx(2, "%s", buffer_string(&error));
	options.test.budgets = no_budgets; /* only a run with a list of budgets counts the stored bytes */
	if (strcmp(argv[1], "none") == 0 ||
	    promise_includes(promise_find(options.test.workload, options.test.program_name), argv[1]))
		measure(&options.test);
	options_free(&options);
	return 0;
}
