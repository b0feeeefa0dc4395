/* Makes an ordinary command line: the run's flags, and then the user's, which override them. */
#include "sim_of_run.h"

#include <inttypes.h>
#include <limits.h>
#include <stdlib.h>
#include <unistd.h>

#include "harness/cli/sim/recurrence.h"
#include "harness/cli/sim/wanted.h"
#include "harness/cluster/interrupt.h"
#include "harness/cluster/process/program_file.h"
#include "harness/exit.h"
#include "harness/options/bare_word.h"
#include "harness/options/flags.h"
#include "harness/os/confine.h"
#include "harness/present/checked_run.h"
#include "harness/run/workload/registry.h"
#include "harness/screen/next_command.h"
#include "harness/vtime/vtime.h"
#include "harness/vtime/withheld.h"

struct request {
	struct arena arena;
	const char *folder;
	char **words; /* the user's others */
	struct real_run real;
	const char *bin; /* NULL: the user has named a program */
};

/* ---- the command line -------------------------------------------------------------------- */

static int
words_of_flag(char *const *word)
{
	return word[1] != NULL ? flag_word_count(flag_of_word(*word, IN_SIM), *word) : 1;
}

/* Returns the first word that is no flag, or NULL. */
static char **
find_bare_word(char **word)
{
	for (; *word != NULL && strcmp(*word, "--") != 0; word += words_of_flag(word))
		if (**word != '-')
			return word;
	return NULL;
}

static bool
has_flag(const struct request *r, const char *name)
{
	return flag_is_among(name, (const char *const *)r->words, IN_SIM);
}

/* A run is STORE/WORKLOAD/TIME, and a test writes to ./store by default. Returns NULL if the program is not there. */
static const char *
find_program(struct request *r)
{
	const char *bin = r->real.bin, *base = arena_printf(&r->arena, "%s/../..", r->folder), *beside;
	char store[PATH_MAX], here[PATH_MAX], *name;

	if (bin[0] != '/' && realpath(base, store) != NULL && realpath(".", here) != NULL &&
	    strcmp(name = strrchr(store, '/'), "/store") == 0) {
		*name = '\0';
		beside = arena_printf(&r->arena, "%s/%s", store, strncmp(bin, "./", 2) == 0 ? bin + 2 : bin);
		if (strcmp(store, here) != 0 && access(beside, F_OK) == 0)
			return beside;
	}
	return c_program_real_name(&r->arena, bin) != NULL || program_is_in_path(bin) ? bin : NULL;
}

/* Returns whether the program is the interpreter that eddy itself takes for the script in its arguments. */
static bool
is_interpreter(struct request *r)
{
	char *const *args = r->real.args.items;
	const char *script = args[args[0] != NULL && strcmp(args[0], "-jar") == 0];

	return program_runs_local_module(r->bin, args) || (script != NULL && bare_word_is_interpreter(r->bin, script));
}

/* The nodes must leave the real run's data alone. Where eddy cannot enforce that, the user must name the program. */
static bool
confine(const struct request *r, struct buffer *error)
{
	const bool can = has_flag(r, "node") ? confine_is_possible() : vtime_can_confine(); /* it needs no tracer */

	vtime_set_real_run(r->real.first_ns, r->real.last_ns);
	if (can)
		confine_set_mode(CONFINE_RERUNS);
	if (can || r->bin == NULL)
		return true;
	buffer_append_string(error, "the program could change the real run's files, since eddy cannot confine it here. "
				    "That requires " CONFINE_NEEDS ". To run it anyway, add --bin ");
	shell_words_quote(error, r->bin);
	return false;
}

/* The folder may be somebody else's. So eddy says what it starts, and takes no other command from PATH unasked. */
static bool
announce(struct request *r, struct buffer *error)
{
	struct buffer line = {0};
	const char *command;

	shell_words_quote(&line, r->bin);
	shell_words_quote_all(&line, (const char *const *)r->real.args.items);
	command = words_take(&r->arena, &line);
	if (program_is_in_path(r->bin) && !is_interpreter(r) && registry_find(r->bin) == NULL) {
		buffer_printf(error, "the run tested a program from PATH: %s. If you trust that, add --bin ", command);
		shell_words_quote(error, r->bin);
		return false;
	}
	fprintf(stderr, "eddy: simulating the program of %s: %s\n", r->folder, command);
	return true;
}

static bool
read_request(struct request *r, struct buffer *error)
{
	if (has_flag(r, "explore") || has_flag(r, "replay")) {
		buffer_append_string(error, "a stored run already defines the test: leave out --explore and --replay");
		return false;
	}
	if (find_bare_word(r->words) != NULL) {
		buffer_printf(
		    error, "a stored run names its program. To try another one: --bin %s", *find_bare_word(r->words));
		return false;
	}
	if (!real_run_read(&r->real, &r->arena, r->folder, error))
		return false;
	if (has_flag(r, "bin") || has_flag(r, "node"))
		return true;
	if (r->real.bin == NULL)
		buffer_printf(error, "%s does not name its program: give it with --bin", r->folder);
	else if ((r->bin = find_program(r)) == NULL)
		buffer_printf(error,
		    "the run tested %s, which does not exist here: go to the directory of that test, or give --bin",
		    r->real.bin);
	return r->bin != NULL && announce(r, error);
}

/* A swarm draws its own flags, but what the checkers demand of the program must stay, and so must a single node. */
static void
add_stored_flags(const struct request *r, struct shell_words *line)
{
	for (char *const *word = r->real.flags.items; *word != NULL; word += words_of_flag(word)) {
		const struct flag *flag = flag_of_word(*word, IN_SIM);
		const bool stays = !has_flag(r, "swarm") || flag == NULL || flag->group == GROUP_SUBJECT ||
				   (flag->group == GROUP_CHECKS && strcmp(flag->name, "availability") != 0) ||
				   (strcmp(flag->name, "node-count") == 0 &&
				       strcmp(flag_word_value(flag, (const char *const *)word), "1") == 0);

		for (int i = 0; stays && i < words_of_flag(word); i++)
			shell_words_add(line, word[i]);
	}
}

/* A seed replaces the user's --seeds, and is shrunk as in a sweep. */
static struct shell_words
make_line(struct request *r, const char *seed)
{
	struct shell_words line = {.arena = &r->arena};
	char **word = r->words;

	shell_words_add(&line, "sim");
	add_stored_flags(r, &line);
	if (seed != NULL && !has_flag(r, "quiet") && !has_flag(r, "transcript") && !has_flag(r, "trace"))
		shell_words_add(&line, "--minimise");
	if (has_flag(r, "swarm") && !has_flag(r, "seed") && !has_flag(r, "seeds"))
		shell_words_add_flag(&line, "--seeds", arena_printf(&r->arena, "%d", RECURRENCE_SEEDS));
	if (r->bin != NULL)
		shell_words_add_flag(&line, "--bin", r->bin);
	for (; *word != NULL && strcmp(*word, "--") != 0; word += words_of_flag(word))
		if (seed == NULL || flag_of_word(*word, IN_SIM) != flag_of_word("--seeds", IN_SIM))
			for (int i = 0; i < words_of_flag(word); i++)
				shell_words_add(&line, word[i]);
	if (seed != NULL)
		shell_words_add_flag(&line, "--seed", seed);
	if (*word == NULL && r->real.args.count > 0) {
		shell_words_add(&line, "--");
		word = r->real.args.items;
	}
	shell_words_add_list(&line, word);
	return line;
}

/* ---- the outcome ------------------------------------------------------------------------- */

static const char *
failure_words(struct arena *arena, const char *failure)
{
	return *failure != '\0' ? arena_copy(arena, failure, strcspn(failure, " ")) : "too little succeeded";
}

static void
tell_caveats(struct request *r, const struct options *options)
{
	const char *caveats = real_run_caveats(&r->real, &r->arena, r->folder, &options->test.cluster);
	struct screen screen = {};

	if (caveats == NULL)
		return;
	screen_add(&screen, SCREEN_CAVEAT, arena_printf(&r->arena, "About the stored run: %s", caveats));
	screen_print(&screen, stdout);
	putchar('\n');
	fflush(stdout);
	screen_free(&screen);
}

static void
tell_found(struct request *r, const struct recurrence *found)
{
	const char *wanted = failure_words(&r->arena, r->real.failure), *how;
	struct screen screen = {0};

	if (found->likeness == LIKENESS_ERROR_IN_C)
		how = "misuses memory or the runtime";
	else if (found->obstacle[0] != '\0')
		how = arena_printf(&r->arena, "fails, but that proves nothing, since %s", found->obstacle);
	else if (!r->real.has_failed)
		how = "fails, although the stored run has no known failure";
	else if (r->real.is_only_ignored && found->likeness == LIKENESS_SAME)
		how = "has the same late reply, after which Maelstrom ignores the node";
	else if (found->likeness == LIKENESS_OTHER)
		how = arena_printf(&r->arena,
		    "fails in another way (%s). None of %" PRIu64 " seeds failed as the stored run did (%s)",
		    failure_words(&r->arena, found->failure), found->tried, wanted);
	else
		how = arena_printf(&r->arena, "fails in the same way (%s)%s", wanted,
		    found->likeness == LIKENESS_PARTLY ? ", and also in a more severe one, which is shown" : "");
	screen_add(&screen, SCREEN_CAVEAT,
	    arena_printf(&r->arena, "This is another run, simulated with the flags of %s. Its seed %" PRIu64 " %s.",
		r->folder, found->seed, how));
	screen_print(&screen, stdout);
	putchar('\n');
	fflush(stdout);
	screen_free(&screen);
}

/* A program may put a name together, or have it in an archive. So the hint also comes if no name was found. */
static const char *
environment_hint(struct arena *arena, const struct node_options *node)
{
	const char *passing = withheld_flags(arena);

	if (passing != NULL)
		return arena_printf(
		    arena, "These runs lacked environment variables that the program names. To pass them: %s", passing);
	if (!server_is_traced(node))
		return NULL;
	return "A simulation withholds most environment variables. If the program reads one, add --env NAME.";
}

/* Returns the exit status, which is that of a sweep over these seeds. */
static int
tell_none(struct request *r, const struct options *options, const struct recurrence *found)
{
	struct arena *arena = &r->arena;
	struct options sweep = *options;
	struct buffer command = {0};
	struct screen screen = {0};

	screen_add(&screen, SCREEN_TITLE,
	    !r->real.has_failed ? "No simulation failed, and the stored run has no known failure"
				: arena_printf(arena, "No simulation failed as the stored run did (%s)",
				      failure_words(arena, r->real.failure)));
	screen_add(&screen, SCREEN_SEEN,
	    arena_printf(arena, "eddy tried %s with seeds %" PRIu64 " to %" PRIu64 "%s. %" PRIu64 " of them passed.",
		options->test.program_name, options->test.seed, options->test.seed + found->tried - 1,
		found->is_out_of_time ? ", until the time was up" : "", found->valid));
	options_command(options, options->test.seed, &command);
	screen_add(&screen, SCREEN_REPLAY, words_take(arena, &command));
	screen_add(&screen, SCREEN_HINT, environment_hint(arena, &options->test.cluster.node));
	screen_add(&screen, SCREEN_HINT,
	    words_join(arena, "--seeds 1000 tries more seeds.", " ",
		server_is_traced(&options->test.cluster.node)
		    ? "If the program has threads, --races locks also varies their order."
		    : NULL));
	screen_print(&screen, stdout);
	screen_free(&screen);
	sweep.sweep = true;
	checked_run_set_count(found->tried);
	return checked_run_end(&sweep, verdict_exit_status(found->valid > 0 ? VERDICT_VALID : VERDICT_UNKNOWN));
}

/* ---- the command ------------------------------------------------------------------------- */

static int
search(struct request *r, struct options *options, int (*sim)(int, char *[]))
{
	const struct node_options *node = &options->test.cluster.node;
	struct recurrence found;
	struct shell_words line;
	int status;

	if ((status = options_build(options)) != 0)
		return status;
	if ((node->simulator != NULL && !run_can_simulate(node)) || run_refused(options))
		return EXIT_CRASH;
	checked_run_begin(options);
	withheld_begin(node, r->real.variables);
	found = recurrence_find(options, &r->real);
	withheld_warn();
	if (interrupt_signal() != 0)
		return EXIT_CRASH;
	if (found.likeness == LIKENESS_NONE)
		return tell_none(r, options, &found);
	checked_run_warnings(&r->arena, "", NULL, false); /* the run that is shown has its own */
	tell_found(r, &found);
	line = make_line(r, arena_printf(&r->arena, "%" PRIu64, found.seed));
	return sim(line.count, line.items);
}

/* `sim` words the mistakes in a line, prints the help, and runs a swarm as any other. */
static int
simulate(struct request *r, int (*sim)(int, char *[]))
{
	struct shell_words line = make_line(r, NULL);
	struct buffer text = {0};
	struct options options;
	const enum parse parsed = options_parse(&options, COMMAND_SIM, line.count - 1, line.items + 1, &text);
	int status;

	if (parsed == PARSE_OK && r->real.has_failed)
		tell_caveats(r, &options);
	status = parsed == PARSE_OK && !options.swarm ? search(r, &options, sim) : sim(line.count, line.items);
	options_free(&options);
	buffer_free(&text);
	return status;
}

int
sim_of_run_main(int argc, char *argv[], int (*sim)(int, char *[]))
{
	char **run = find_bare_word(argv + 1);
	struct request r = {0};
	struct buffer error = {0};
	int status = EXIT_ARGUMENTS;

	if (run == NULL || !real_run_is_in(*run))
		return sim(argc, argv);
	r.folder = next_command_folder(&r.arena, real_run_meant(&r.arena, *run));
	r.words = arena_zero(&r.arena, (size_t)argc * sizeof(*r.words));
	for (int i = 1, count = 0; i < argc; i++)
		if (argv + i != run)
			r.words[count++] = argv[i];
	if (read_request(&r, &error) && confine(&r, &error))
		status = simulate(&r, sim);
	else
		fprintf(stderr, "eddy: %s\n", buffer_string(&error));
	buffer_free(&error);
	arena_free(&r.arena);
	return status;
}
