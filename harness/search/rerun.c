/* Forks a run, and makes a signature from its results or from its last words. */
#include "rerun.h"

#include <err.h>
#include <errno.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "harness/exit.h"
#include "harness/os/stopwatch.h"
#include "harness/run/workload.h"
#include "in_child.h"

#define OUTPUT_MAX 32768 /* bytes at the end of stderr that are searched for the reason of a crash */

struct rerun *
rerun_new(struct buffer *error)
{
	FILE *output = tmpfile();
	struct rerun *rerun;

	if (output == NULL) {
		buffer_printf(error, "tmpfile: %s", strerror(errno));
		return NULL;
	}
	rerun = in_child_memory(sizeof(*rerun));
	rerun->output = output;
	return rerun;
}

void
rerun_free(struct rerun *rerun)
{
	if (rerun == NULL)
		return;
	fclose(rerun->output);
	in_child_free(rerun, sizeof(*rerun));
}

static int
run_in_child(void *arg)
{
	const struct rlimit limit = {MINIMISE_RUN_S, MINIMISE_RUN_S};
	struct rerun *rerun = arg;
	struct test_options test = *rerun->test;
	const char *obstacle;
	struct run run;

	setrlimit(RLIMIT_CPU, &limit);
	if (dup2(fileno(rerun->output), STDERR_FILENO) == -1)
		return 0;
	rerun->finding = WATCHDOG_NOTHING;
	watchdog_report_to(&rerun->finding);
	test.quiet = true;
	test.trace = test.log_net_send = test.log_net_recv = false;
	test.store = NULL;
	test.repeat = NULL; /* it only works for options from the command line, not for a copy */
	run_test(&run, &test);
	if (test.messages != NULL)
		fflush(test.messages);
	rerun->valid = run_exit_status(&run) == 0;
	rerun->hash = run.hash;
	obstacle = run.workload_failed ? workload_failure(test.workload) : run.crashed ? run.leak : NULL;
	if (obstacle == NULL)
		failure_of_run(rerun->failure, &run);
	else if (rerun->obstacle[0] == '\0')
		strlcpy(rerun->obstacle, obstacle, MINIMISE_LINE_MAX);
	run_free(&run);
	return 0;
}

/* Reads the last bytes of a file. */
static void
read_end(FILE *file, char text[OUTPUT_MAX])
{
	long size = fseek(file, 0, SEEK_END) == 0 ? ftell(file) : 0;

	fseek(file, size < OUTPUT_MAX ? 0 : size - OUTPUT_MAX + 1, SEEK_SET);
	text[fread(text, 1, OUTPUT_MAX - 1, file)] = '\0';
}

void
rerun_test(struct rerun *rerun, const struct test_options *test)
{
	const double began = stopwatch_seconds();
	char output[OUTPUT_MAX];
	int status;

	rerun->test = test;
	rerun->failure[0] = '\0';
	rerun->valid = false;
	rerun->hash = 0;
	rewind(rerun->output);
	if (ftruncate(fileno(rerun->output), 0) == -1)
		err(EXIT_CRASH, "ftruncate");
	status = in_child_run(run_in_child, rerun, true);
	rerun->test = NULL;
	rerun->seconds = stopwatch_seconds() - began;
	if (status <= 128)
		return;
	read_end(rerun->output, output);
	failure_of_end(rerun->failure, status, rerun->finding, output);
}

void
rerun_parts(struct rerun *rerun, const struct parts *parts)
{
	struct op_list operations = parts->operations;
	struct choice_list choices = {.items = parts->choices.items, .count = parts->choices.count};
	const struct controlled_scheduler scheduler = {choices_follow, &choices};
	struct test_options test = parts->options.test;

	operations.lists_finals = parts_list_finals(parts);
	test.schedule.operations = &operations;
	test.nemesis.list = &parts->faults;
	test.scheduler = choices.count > 0 ? &scheduler : NULL;
	rerun_test(rerun, &test);
}
