/*
 * What the explanation and the pages of a stored run cost: pages sim|test FLAG...
 * Prints the run's messages and seconds, and the seconds that the pages took after it.
 */
#include <err.h>
#include <inttypes.h>

#include "harness/options/options.h"
#include "harness/os/stopwatch.h"
#include "harness/report/report.h"

int
main(int argc, char *argv[])
{
	struct buffer error = {0};
	struct options options = {0};
	struct run run;
	double began, ran;

	if (argc < 2)
		errx(2, "usage: pages sim|test FLAG...");
	if (options_parse(&options, strcmp(argv[1], "sim") == 0 ? COMMAND_SIM : COMMAND_TEST, argc - 2, argv + 2,
		&error) != PARSE_OK)
		errx(2, "%s", buffer_string(&error));
	began = stopwatch_seconds();
	run_test(&run, &options.test);
	ran = stopwatch_seconds();
	report_explain(&run, &options.test, &(struct report_context){0}, NULL);
	printf("%" PRIu64 " %.3f %.3f\n", run.net.all.sent, ran - began, stopwatch_seconds() - ran);
	run_free(&run);
	options_free(&options);
	return 0;
}
