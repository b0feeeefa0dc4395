/* eddy: tests distributed systems that speak Maelstrom's protocol. */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "common/runtime/host.h"
#include "exit.h"
#include "harness/cli/build_command.h"
#include "harness/cli/cases/cases.h"
#include "harness/cli/check_command.h"
#include "harness/cli/compare_command.h"
#include "harness/cli/debug_command.h"
#include "harness/cli/list_command.h"
#include "harness/cli/maelstrom_command.h"
#include "harness/cli/serve_command.h"
#include "harness/cli/sim/wanted.h"
#include "harness/cli/sim_of_run.h"
#include "harness/cli/unknown_command.h"
#include "harness/cli/why_command.h"
#include "harness/cluster/compile/bin_source.h"
#include "harness/cluster/compile/node_source.h"
#include "harness/cluster/interrupt.h"
#include "harness/lab/command/lab_command.h"
#include "harness/lab/sandbox_server.h"
#include "harness/options/flags.h"
#include "harness/os/home.h"
#include "harness/os/os.h"
#include "harness/os/safe_output.h"
#include "harness/os/signals.h"
#include "harness/os/status_line.h"
#include "harness/os/trouble.h"
#include "harness/os/version.h"
#include "harness/play/play_command.h"
#include "harness/report/junit.h"
#include "harness/run/run.h"
#include "harness/run/workload/registry.h"
#include "harness/run/workload/workload.h"
#include "harness/scenario/scenario.h"
#include "harness/screen/closing.h"
#include "harness/search/sweep/sweep.h"
#include "harness/search/sweep/sweep_journal.h"
#include "harness/tla/tla_command.h"
#include "harness/value/json_blocks.h"
#include "memory.h"

/* ---- commands --------------------------------------------------------------------------- */

static int
usage(FILE *out)
{
	fputs("eddy is a test harness for distributed systems that speak Maelstrom's protocol.\n"
	      "usage: eddy COMMAND [flags]\n"
	      "\n"
	      "test:    eddy sim WORKLOAD PROGRAM     simulate any program or source\n"
	      "         eddy sim NODE|FILE|RUN        a built-in node, scenario or saved run\n"
	      "         eddy test WORKLOAD PROGRAM    run real processes in real time\n"
	      "         eddy glomers 3c PROGRAM       try a Gossip Glomers challenge\n"
	      "explain: eddy why [RUN] [VALUE]        explain a run's failure or its costs\n"
	      "         eddy debug [RUN] [ROW]        open a debugger in a simulated node\n"
	      "         eddy play ...                 control a simulation in a browser\n"
	      "         eddy serve                    show saved runs in a browser\n"
	      "learn:   eddy list [NAME]              list built-in nodes and workloads\n"
	      "         eddy lab [list|start|...]     take a course with automatic grading\n"
	      "         eddy help [COMMAND]           show a command's usage and flags\n"
	      "check:   eddy compare [RUN...]         compare Maelstrom's results with eddy's\n"
	      "         eddy check HISTORY...         check recorded histories\n"
	      "         eddy analyze [RUN]            check a saved run again\n"
	      "         eddy merge --seeds N PART...  combine the parts of a sweep\n"
	      "         eddy tla export|validate ...  check saved runs against TLA+\n"
	      "other:   eddy build NODE.c             compile a C node\n"
	      "         eddy demo                     test our nodes on Maelstrom's workloads\n"
	      "         eddy cases                    run the built-in nodes' test cases\n",
	    out);
	return out == stdout ? 0 : EXIT_ARGUMENTS;
}

/* The details are the explanation of a failure, or the warnings of a pass. */
static void
add_run(struct junit *report, const char *group, const char *name, int status, struct record *record)
{
	const char *details =
	    status == 0 ? record_warnings(&record->arena, &record->findings) : buffer_string(&record->explanation);

	junit_add_run(report, group, name, status, record->workload_failed ? record->reason : details);
	record_free(record);
}

/* Runs `eddy test` or `eddy sim`. A sweep writes its own report for --junit; anything else is one test in it. */
static int
run_tests(struct options *o)
{
	struct junit report = {0};
	struct record record = {0};
	int status;

	if (o->sweep)
		totals_remove_summary(o->summary);
	if (!junit_begin("eddy", o->junit))
		return EXIT_ARGUMENTS;
	if ((status = options_build(o)) != 0)
		return status;
	if (o->replay != NULL) {
		status = run_scenario(o->replay, o->beside, &record);
		add_run(&report, "scenario", o->replay, status, &record);
	} else {
		options_warn_of_unused(o, o->beside);
		if (o->sweep)
			journal_choose(o);
		status = run_wanted(o, &record);
		if (o->sweep)
			return status;
		record.reason = workload_failure(o->test.workload); /* a search has no record of that run */
		record.workload_failed = record.reason != NULL;
		add_run(&report, o->test.workload->name, o->test.program_name, status, &record);
	}
	return junit_save(&report, "eddy", o->junit) || status != 0 ? status : EXIT_CRASH;
}

static int
run_command(enum command command, int argc, char *argv[])
{
	struct options options;
	struct buffer text = {0};
	char way[] = "--as-maelstrom", **words = memory_alloc(((size_t)argc + 1) * sizeof(*words));
	const int first = command != COMMAND_CHECK && home_is_maelstrom() ? 0 : 1;
	int status = EXIT_ARGUMENTS;

	/* The name `maelstrom` stands for that flag. So the commands that repeat the run have it, too. */
	memcpy(words, argv, ((size_t)argc + 1) * sizeof(*words));
	words[0] = way;
	switch (options_parse(&options, command, argc - first, words + first, &text)) {
	case PARSE_OK:
		options.test.called_maelstrom = home_is_maelstrom() && !options.sweep;
		if (options.test.quiet)
			status_mute();
		status = command == COMMAND_CHECK ? check_command(&options) : run_tests(&options);
		break;
	case PARSE_HELP:
		printf("%s", buffer_string(&text));
		status = 0;
		break;
	case PARSE_BAD:
		fprintf(stderr, "eddy: %s\n", buffer_string(&text));
	}
	options_free(&options);
	free(words);
	buffer_free(&text);
	return status;
}

static int
test_main(int argc, char *argv[])
{
	return run_command(COMMAND_TEST, argc, argv);
}

static int
simulate(int argc, char *argv[])
{
	return run_command(COMMAND_SIM, argc, argv);
}

static int
sim_main(int argc, char *argv[])
{
	return sim_of_run_main(argc, argv, simulate);
}

static int
check_main(int argc, char *argv[])
{
	return run_command(COMMAND_CHECK, argc, argv);
}

static eddy_main_fn dispatch;

static int
help_main(int argc, char *argv[])
{
	char flag[] = "--help";

	return argc > 1 ? dispatch(3, (char *[]){os_arguments[0], argv[1], flag, NULL}) : usage(stdout);
}

static int
version_main(int argc, char *argv[])
{
	(void)argc, (void)argv;
	printf("eddy %s\n", version_of_eddy);
	return 0;
}

static const struct command_row {
	const char *name;
	int (*run)(int argc, char *argv[]); /* argv[0] is the name */
	bool lacks_help;                    /* eddy's usage is all its help */
	bool limits_memory;                 /* it does so itself, and names the input that needs more */
} commands[] = {
    {.name = "sim", .run = sim_main},
    {.name = "test", .run = test_main},
    {.name = "play", .run = play_main},
    {.name = "glomers", .run = glomers_main},
    {.name = "why", .run = why_main},
    {.name = "debug", .run = debug_main},
    {.name = "serve", .run = serve_main},
    {.name = "merge", .run = merge_main},
    {.name = "tla", .run = tla_main},
    {.name = "build", .run = build_main},
    {.name = "cases", .run = cases_main},
    {.name = "lab", .run = lab_main},
    {.name = "check", .run = check_main, .limits_memory = true},
    {.name = "compare", .run = compare_main},
    {.name = "list", .run = list_main},
    {.name = "help", .run = help_main, .lacks_help = true},
    {.name = "version", .run = version_main, .lacks_help = true},
    {.name = "--version", .run = version_main},
    {0},
};

static int
dispatch(int argc, char *argv[])
{
	const struct command_row *command = commands;

	if (argc < 2)
		return usage(stderr);
	if (help_of_word(argv[1]) != HELP_NONE)
		return usage(stdout);
	if (maelstrom_shares_command(argv[1]))
		return maelstrom_main(argc, argv, dispatch);
	while (command->name != NULL && strcmp(command->name, argv[1]) != 0)
		command++;
	if (command->name == NULL)
		return unknown_command_advise(argv + 1) ? EXIT_ARGUMENTS : usage(stderr);
	if (command->lacks_help && argc > 2 && help_of_word(argv[argc - 1]) != HELP_NONE)
		return usage(stdout);
	if (!command->limits_memory)
		trouble_open();
	return command->run(argc - 1, argv + 1);
}

/* Returns the exit status, which is no success if output was lost. A reader that closed the pipe has all it wanted. */
static int
close_output(int status)
{
	const int error = safe_output_error();

	if (error == 0 || error == EPIPE)
		return status;
	fprintf(stderr, "eddy: stdout: %s\n", strerror(error));
	return status != 0 ? status : EXIT_CRASH;
}

/*
 * Opens descriptors 0 to 2 if they are closed, so that no other file gets these numbers. They are read-only: writing to
 * them remains an error.
 */
static void
keep_standard_descriptors(void)
{
	int fd;

	while ((fd = open("/dev/null", O_RDONLY)) != -1 && fd <= STDERR_FILENO)
		;
	if (fd != -1)
		close(fd);
}

/* Raises the limit of open files: each node takes five, and the usual limit is too low for hundreds of nodes. */
static void
allow_descriptors(void)
{
	const rlim_t wanted = 6 * NODES_MAX;
	struct rlimit limit;

	if (getrlimit(RLIMIT_NOFILE, &limit) == -1 || limit.rlim_cur >= wanted)
		return;
	limit.rlim_cur = limit.rlim_max < wanted ? limit.rlim_max : wanted;
	setrlimit(RLIMIT_NOFILE, &limit);
}

/*
 * Returns the node that this program is called as, or NULL. eddy has all nodes in it, so an installation has only
 * links to eddy in their place. A simulator that a user has built may have any name.
 */
static const struct program *
node_called(const char *name)
{
	char broken[NAME_MAX + sizeof(REGISTRY_BROKEN)];
	const struct program *program = registry_find(name);

	if (node_source_path != NULL)
		return NULL;
	snprintf(broken, sizeof(broken), REGISTRY_BROKEN "%s", name);
	return program != NULL ? program : registry_find(broken);
}

int
main(int argc, char *argv[])
{
	const struct program *node;
	int status;

	if (argc > 0)
		os_arguments = argv;
	if ((node = node_called(home_called())) != NULL)
		return node_main(node, argc, argv);
	if (argc > 1 && strcmp(argv[1], SANDBOX_SERVER_FLAG) == 0)
		sandbox_server_main(argc - 2, argv + 2);
	json_blocks_serve();
	node_source_begin();
	keep_standard_descriptors();
	safe_output_open();
	allow_descriptors();
	signals_open();
	status_open();
	interrupt_open();
	closing_open();
	status = home_is_maelstrom() ? maelstrom_main(argc, argv, dispatch) : dispatch(argc, argv);
	trouble_check();
	bin_source_advise();
	closing_print();
	return close_output(interrupt_signal() != 0 ? 128 + interrupt_signal() : status);
}
