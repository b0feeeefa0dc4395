/* Makes a scenario of the command line, a file or a stored run. */
#include "play_command.h"

#include <limits.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "harness/cli/node_facts.h"
#include "harness/cli/sim/wanted.h"
#include "harness/cluster/compile/node_source.h"
#include "harness/exit.h"
#include "harness/options/bare_word.h"
#include "harness/options/flags.h"
#include "harness/os/os.h"
#include "harness/report/stored_run.h"
#include "harness/run/workload/promise.h"
#include "harness/scenario/stored_test.h"
#include "harness/swarm/swarm.h"
#include "harness/value/decimal.h"
#include "play.h"
#include "play_reload.h"
#include "program_files.h"

static const char usage[] = "usage: eddy play NODE [flags]              a built-in node and its guarantees\n"
			    "       eddy play WORKLOAD PROGRAM [flags]  any program or source\n"
			    "       eddy play FILE [flags]              a scenario\n"
			    "       eddy play [RUN]                     a stored run, or the last failure\n"
			    "Serves a page on which you watch a simulated cluster, send it requests, and\n"
			    "inject faults. It takes the flags of `eddy sim`. Words after -- go to the node.\n"
			    "Example: eddy play lin-kv-plain\n"
			    "\n"
			    "      --port N                     port on 127.0.0.1; 0 picks a free one [8080]\n";

struct arguments {
	struct arena arena;
	const char *port;
	char **words; /* all but --port, NULL-terminated */
	int count;
};

static void
take_port(struct arguments *a, int argc, char *argv[])
{
	bool are_flags = true;

	a->words = arena_zero(&a->arena, ((size_t)argc + 1) * sizeof(*a->words));
	for (int i = 1; i < argc; i++) {
		are_flags = are_flags && strcmp(argv[i], "--") != 0;
		if (are_flags && strcmp(argv[i], "--port") == 0)
			a->port = ++i < argc ? argv[i] : "";
		else if (are_flags && strncmp(argv[i], "--port=", strlen("--port=")) == 0)
			a->port = argv[i] + strlen("--port=");
		else
			a->words[a->count++] = argv[i];
	}
}

static bool
refuse(struct buffer *error, const char *why)
{
	buffer_append_string(error, why);
	return false;
}

/* Reading a run changes to its directory, and the simulator for a C file does this command again from there. */
static void
make_absolute(struct arguments *a)
{
	struct shell_words *words = shell_words_new(&a->arena);
	const char *path = realpath(a->words[0], arena_alloc(&a->arena, PATH_MAX));

	if (path == NULL)
		return;
	shell_words_add_flag(words, os_arguments[0], "play");
	shell_words_add(words, path);
	shell_words_add_flag(words, "--port", a->port);
	os_arguments = words->items;
}

static bool
read_run(struct scenario *scenario, struct arguments *a, struct buffer *error)
{
	struct stored_run run = {0};
	bool is_read;

	if (a->count > 1)
		return refuse(error, "a stored run takes no flags but --port");
	make_absolute(a);
	is_read = stored_run_read(&run, stored_test_folder(&a->arena, a->words[0]), NULL, error) &&
		  stored_test_read(scenario, run.replay, error);
	stored_run_free(&run);
	return is_read;
}

static bool
read_flags(struct scenario *scenario, struct arguments *a, struct buffer *error)
{
	struct options given;
	bool is_read;

	if (options_parse(&scenario->options, COMMAND_SIM, a->count, a->words, error) != PARSE_OK)
		return false;
	if (scenario->options.replay == NULL)
		return true;
	given = scenario->options;
	scenario->options = (struct options){0};
	is_read = scenario_read(scenario, given.replay, given.beside, error);
	options_free(&given);
	return is_read;
}

/* A node with a record and no flags gets the cluster that it has in the playground. */
static bool
read_node(struct scenario *scenario, struct arguments *a, struct buffer *error)
{
	struct shell_words *words = shell_words_new(&a->arena);

	node_facts_add_play(words, a->words[0]);
	return options_parse(&scenario->options, COMMAND_SIM, words->count, words->items, error) == PARSE_OK;
}

static bool
has_run(struct arena *arena, const char *folder)
{
	return access(arena_printf(arena, "%s/history.edn", stored_test_folder(arena, folder)), F_OK) == 0;
}

static bool
read_test(struct scenario *scenario, struct arguments *a, struct buffer *error)
{
	const char *first = a->words[0];
	const struct node_about *about = promise_of_node(first);
	struct stat status;
	const bool exists = stat(first, &status) == 0, names_program = a->count > 1 && a->words[1][0] != '-';

	if (first[0] == '-')
		return read_flags(scenario, a, error);
	if (bare_word_is_scenario(first)) {
		if (exists && S_ISREG(status.st_mode))
			play_reload_open_as_saved(first);
		return scenario_read(scenario, first, a->words + 1, error);
	}
	if (exists && S_ISDIR(status.st_mode) && !names_program && (about == NULL || has_run(&a->arena, first)))
		return read_run(scenario, a, error);
	if (a->count == 1 && about != NULL && promise_mistake(&a->arena, about) == NULL &&
	    (!exists || c_program_is_source(first)))
		return read_node(scenario, a, error);
	return read_flags(scenario, a, error);
}

static int
serve(struct scenario *scenario)
{
	const char *why = play_refusal(&scenario->arena, &scenario->options.test);

	if (why == NULL)
		return play_reload_serve(scenario);
	fprintf(stderr, "eddy play: %s\n", why);
	return EXIT_ARGUMENTS;
}

/* Serves the flags that the swarm draws for the seed. */
static int
serve_swarm(struct options *options)
{
	struct swarm swarm;
	int status = EXIT_ARGUMENTS;

	options->time_scale = swarm_time_scale(options);
	if (swarm_draw(&swarm, options, options->test.seed)) {
		struct scenario drawn = {.options = swarm.options};

		status = serve(&drawn);
		arena_free(&drawn.arena);
	}
	swarm_free(&swarm);
	return status;
}

static int
build_and_serve(struct scenario *scenario)
{
	struct options *options = &scenario->options;
	int status;

	if ((status = options_build(options)) == EXIT_CRASH)
		play_reload_await_edit();
	if (status != 0)
		return status;
	program_files_watch(options);
	if (options->test.cluster.node.simulator != NULL && !run_can_simulate(&options->test.cluster.node))
		return EXIT_CRASH;
	if (options->swarm && options->test.schedule.operations == NULL)
		return serve_swarm(options);
	return serve(scenario);
}

static int
play(struct scenario *scenario, int port, struct buffer *error)
{
	if (!scenario->options.sweep && !scenario->options.explore.wanted)
		return play_reload_run(build_and_serve, scenario, port);
	refuse(error, "--seeds and --explore make many runs: name one with --seed, or play its scenario");
	return EXIT_ARGUMENTS;
}

/* Prints the help if one of the words asks for it. Returns whether it did. */
static bool
print_help(char *const *words)
{
	struct buffer text = {0};
	enum help help = HELP_NONE;

	for (; help == HELP_NONE && *words != NULL && strcmp(*words, "--") != 0; words++)
		help = help_of_word(*words);
	if (help == HELP_NONE)
		return false;
	flags_help_of_run(help, &text);
	printf("%s%s", usage, buffer_string(&text));
	buffer_free(&text);
	return true;
}

int
play_main(int argc, char *argv[])
{
	char *const *const typed = os_arguments;
	struct arguments a = {.port = "8080"};
	struct scenario scenario = {0};
	struct buffer error = {0};
	int64_t port;
	int status = EXIT_ARGUMENTS;

	if (print_help(argv))
		return 0;
	if (play_reload_resume())
		return play_reload_run(build_and_serve, NULL, 0);
	take_port(&a, argc, argv);
	if (a.count == 0 && has_run(&a.arena, stored_test_latest(&a.arena, NULL)))
		a.words[a.count++] = arena_printf(&a.arena, "%s", stored_test_meant(&a.arena, NULL));
	if (!decimal_integer(a.port, 0, UINT16_MAX, &port))
		buffer_printf(&error, "--port takes a number from 0 to 65535, not '%s'", a.port);
	else if (a.count == 0)
		fputs(usage, stderr);
	else if (read_test(&scenario, &a, &error))
		status = play(&scenario, (int)port, &error);
	if (error.length > 0)
		fprintf(stderr, "eddy play: %s\n", buffer_string(&error));
	os_arguments = typed;
	scenario_free(&scenario);
	buffer_free(&error);
	arena_free(&a.arena);
	return status;
}
