/* `demo` and `analyze` only put together command lines for eddy. */
#include "maelstrom_command.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "harness/cli/cases/casefile.h"
#include "harness/exit.h"
#include "harness/options/flags.h"
#include "harness/os/home.h"
#include "harness/report/store_index.h"
#include "harness/run/store/jepsen_log.h"
#include "harness/run/workload/workload.h"
#include "harness/shell/shell_words.h"
#include "maelstrom_doc.h"

static const char usage[] =
    "usage: maelstrom test -w WORKLOAD --bin FILE [flags]   test a node; `maelstrom test --help` lists the flags\n"
    "       maelstrom demo [flags]                          test a built-in node on each of Maelstrom's workloads\n"
    "       maelstrom analyze [-t INDEX_OR_PATH] [flags]    judge a stored run again; -1, the default, is the newest\n"
    "       maelstrom serve [-p PORT] [-b ADDRESS]          show stored runs in a browser\n"
    "       maelstrom doc                                   write doc/protocol.md and doc/workloads.md\n"
    "This is eddy under another name, so eddy's commands also work: sim, build, check, why, cases, lab and list.\n";

static const char demo_usage[] = "usage: eddy demo [flags]\n"
				 "Tests a built-in node on each of Maelstrom's workloads, with real processes.\n"
				 "It passes the flags on to `eddy test`.\n";

static const char analyze_usage[] = "usage: eddy analyze [RUN] [flags]\n"
				    "Judges a stored run again, by default the newest one in ./store.\n"
				    "It passes other flags on to `eddy check`.\n"
				    "  -t, --test RUN  a run's folder, or its number: 0 is the oldest, -1 the newest\n";

/* ---- demo ------------------------------------------------------------------------------ */

/* The first case of a workload is the simplest. Returns NULL, with a message, if none can be had. */
static const struct test_case *
find_demo(struct arena *arena, const char *workload)
{
	const char *path = arena_printf(arena, "%s/%s/cases", home_path(HOME_WORKLOADS), workload);
	struct case_list cases = STAILQ_HEAD_INITIALIZER(cases);
	struct buffer error = {0};
	const struct test_case *found;

	if (casefile_read(arena, path, workload, &cases, &error))
		buffer_printf(&error, "%s: no case of a correct node without arguments", path);
	STAILQ_FOREACH (found, &cases, link)
		if (found->expected == OUTCOME_VALID && !case_is_broken(found) && found->node_args[0] == NULL)
			break;
	if (found == NULL)
		fprintf(stderr, "%s demo: %s\n", home_called(), buffer_string(&error));
	buffer_free(&error);
	return found;
}

/* The user's flags come last, so they override the case's. */
static int
run_demo(struct arena *arena, const char *workload, char *argv[], eddy_main_fn *eddy)
{
	const struct test_case *demo = find_demo(arena, workload);
	struct shell_words line = {.arena = arena};

	if (demo == NULL)
		return EXIT_CRASH;
	shell_words_add(&line, argv[0]);
	shell_words_add(&line, "test");
	shell_words_add_flag(&line, "-w", workload);
	shell_words_add_flag(&line, "--bin", arena_printf(arena, "%s/%s", home_path(HOME_PROGRAMS), demo->node));
	shell_words_add_list(&line, demo->flags);
	shell_words_add_list(&line, argv + 2);
	return eddy(line.count, line.items);
}

/* As in Jepsen, the worst end is a crash, then an unknown verdict, then an invalid one. */
static int
demo(char *argv[], eddy_main_fn *eddy)
{
	struct arena arena = {0};
	struct buffer summary = {0};
	int counts[EXIT_CRASH + 1] = {0}, worst = 0, status = 0;
	const int valid = verdict_exit_status(VERDICT_VALID), invalid = verdict_exit_status(VERDICT_INVALID),
		  unknown = verdict_exit_status(VERDICT_UNKNOWN);
	bool goes_on = true;

	for (const struct workload *const *w = workloads; *w != NULL && goes_on; w++) {
		if ((*w)->maelstrom_lacks)
			continue;
		status = run_demo(&arena, (*w)->name, argv, eddy);
		goes_on = status <= unknown || status == EXIT_CRASH; /* neither bad flags nor a signal */
		counts[status]++;
		worst = status > worst ? status : worst;
		buffer_printf(&summary, "%-20s %s\n", (*w)->name,
		    status == valid     ? "valid"
		    : status == invalid ? "invalid"
		    : status == unknown ? "unknown"
					: "crashed");
	}
	if (goes_on)
		printf("\n%s\n%d successes\n%d unknown\n%d crashed\n%d failures\n", buffer_string(&summary),
		    counts[valid], counts[unknown], counts[EXIT_CRASH], counts[invalid]);
	buffer_free(&summary);
	arena_free(&arena);
	return goes_on ? worst : status;
}

/* ---- analyze --------------------------------------------------------------------------- */

/* 0 is the oldest run in the store, and -1 the newest. Returns NULL, with a message, if there is no such run. */
static const char *
run_at(struct arena *arena, long index)
{
	const char *path = NULL;
	glob_t runs;
	long count;

	index_find_runs("store", &runs);
	count = (long)runs.gl_pathc;
	if (index >= -count && index < count)
		path = arena_printf(arena, "%s", runs.gl_pathv[index < 0 ? -1 - index : count - 1 - index]);
	else if (count == 0)
		fprintf(stderr, "%s analyze: no run in ./store: run a test here first, or give -t a folder\n",
		    home_called());
	else
		fprintf(stderr, "%s analyze: no run %ld in ./store: expected %ld to %ld\n", home_called(), index,
		    -count, count - 1);
	globfree(&runs);
	return path;
}

/* Jepsen wants the path of a run's test.jepsen, which stands for its folder here. */
static const char *
find_run(struct arena *arena, const char *wanted)
{
	const char *slash = strrchr(wanted, '/'), *name = slash != NULL ? slash + 1 : wanted;
	char *end;
	long index = strtol(wanted, &end, 10);

	if (end != wanted && *end == '\0')
		return run_at(arena, index);
	return strcmp(name, "test.jepsen") == 0 ? arena_printf(arena, "%.*s.", (int)(name - wanted), wanted) : wanted;
}

/* Returns whether a word names the run: by its folder, or under eddy's own name also by its history. */
static bool
is_run(const char *path)
{
	struct stat status;

	return stat(path, &status) == 0 && (S_ISDIR(status.st_mode) || !home_is_maelstrom());
}

/* Returns the run that the words name, and adds all other words to the line. Returns NULL after a message. */
static const char *
take_run(char *const *words, struct shell_words *line)
{
	const char *wanted = "-1";

	for (char *const *word = words; *word != NULL; word++) {
		bool is_value = word > words && word[-1][0] == '-'; /* perhaps, as in -w ./queue */

		if (strcmp(*word, "-t") == 0 || strcmp(*word, "--test") == 0)
			wanted = *++word;
		else if (strncmp(*word, "--test=", strlen("--test=")) == 0)
			wanted = *word + strlen("--test=");
		else if (!is_value && is_run(*word))
			wanted = *word;
		else
			shell_words_add(line, *word);
		if (wanted == NULL) {
			fprintf(stderr, "%s analyze: --test needs the folder of a run, or its number\n", home_called());
			return NULL;
		}
	}
	return find_run(line->arena, wanted);
}

static int
analyze(char *argv[], eddy_main_fn *eddy)
{
	struct arena arena = {0};
	struct shell_words line = {.arena = &arena};
	const char *run;
	int status = EXIT_ARGUMENTS;

	shell_words_add(&line, argv[0]);
	shell_words_add(&line, "check");
	if (home_is_maelstrom())
		shell_words_add(&line, "--edn");
	if ((run = take_run(argv + 2, &line)) != NULL) {
		fprintf(stderr, "Analyzing %s\n", run);
		shell_words_add_flag(&line, "--", run);
		status = eddy(line.count, line.items);
	}
	for (enum verdict verdict = VERDICT_VALID; verdict <= VERDICT_INVALID; verdict++)
		if (status == verdict_exit_status(verdict) && home_is_maelstrom())
			printf("\n\n%s\n", jepsen_log_verdict(verdict));
	arena_free(&arena);
	return status;
}

/* ---- commands --------------------------------------------------------------------------- */

static int
doc(char *argv[], eddy_main_fn *)
{
	if (argv[2] == NULL)
		return maelstrom_doc_write() ? 0 : EXIT_CRASH;
	fputs("maelstrom: doc takes no arguments\n", stderr);
	return EXIT_ARGUMENTS;
}

static const struct maelstrom_command {
	const char *name;
	int (*run)(char *argv[], eddy_main_fn *);
	const char *eddy_usage; /* its help under eddy's own name; NULL: eddy lacks the command */
} commands[] = {
    {"demo", demo, demo_usage},
    {"analyze", analyze, analyze_usage},
    {"analyse", analyze, analyze_usage},
    {"doc", doc, NULL},
};

static const struct maelstrom_command *
find_command(const char *name)
{
	for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++)
		if (strcmp(name, commands[i].name) == 0)
			return &commands[i];
	return NULL;
}

bool
maelstrom_shares_command(const char *name)
{
	const struct maelstrom_command *command = find_command(name);

	return command != NULL && command->eddy_usage != NULL;
}

int
maelstrom_main(int argc, char *argv[], eddy_main_fn *eddy)
{
	const struct maelstrom_command *command;

	if (argc < 2)
		return fputs(usage, stderr), EXIT_ARGUMENTS;
	if (help_of_word(argv[1]) != HELP_NONE)
		return fputs(usage, stdout), 0;
	if ((command = find_command(argv[1])) == NULL)
		return eddy(argc, argv);
	for (int i = 2; i < argc; i++)
		if (help_of_word(argv[i]) != HELP_NONE)
			return fputs(home_is_maelstrom() ? usage : command->eddy_usage, stdout), 0;
	return command->run(argv, eddy);
}
