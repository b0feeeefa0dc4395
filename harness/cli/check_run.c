/* Reads the command of a stored run, keeps the flags that matter to checkers, and puts the user's behind them. */
#include "check_run.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "harness/options/flags.h"
#include "harness/os/file_read.h"
#include "harness/run/store/stored_facts.h"
#include "harness/run/workload/workload.h"
#include "harness/scenario/scenario.h"
#include "harness/shell/shell_words.h"
#include "harness/swarm/swarm.h"
#include "harness/value/history_reader.h"

#define HEAD_MAX 65536 /* bytes at the beginning of a file in which the command must be */

/* ---- flags on a command line ----------------------------------------------------------------- */

bool
check_has_flag(const struct options *options, const char *name)
{
	return flag_is_among(name, options->given, IN_CHECK);
}

static bool
names_subject(const struct options *options)
{
	return options->model != NULL || options->test.workload != NULL;
}

/* ---- the command of a run --------------------------------------------------------------------- */

/* The folder of the run; NULL: the path is no part of one. */
static const char *
folder_of(struct arena *arena, const char *path, bool *is_folder)
{
	const char *slash = strrchr(path, '/'), *name = slash != NULL ? slash + 1 : path;
	struct stat status;

	*is_folder = stat(path, &status) == 0 && S_ISDIR(status.st_mode);
	if (*is_folder)
		return path;
	if (strncmp(name, "history.", strlen("history.")) != 0 && strcmp(name, "jepsen.log") != 0)
		return NULL;
	return arena_printf(arena, "%.*s.", (int)(name - path), path);
}

/* The beginning of a file, as a string; empty if there is none. */
static const char *
head_of(struct arena *arena, const char *folder, const char *name)
{
	const char *path = arena_printf(arena, "%s/%s", folder, name);
	struct buffer text = {0};
	struct stat status;
	const char *head;

	if (stat(path, &status) == 0 && S_ISREG(status.st_mode))
		file_read(&text, path, HEAD_MAX);
	head = arena_printf(arena, "%s", buffer_string(&text));
	buffer_free(&text);
	return head;
}

static bool
has_file(struct check_run *run, const char *name)
{
	return access(arena_printf(&run->arena, "%s/%s", run->folder, name), F_OK) == 0;
}

bool
check_run_is_own(const char *folder)
{
	struct check_run run = {.folder = folder};
	const bool is_own =
	    has_file(&run, "messages.jsonl") || has_file(&run, "test.json") || has_file(&run, STORED_FACTS_FILE);

	arena_free(&run.arena);
	return is_own;
}

static void
take_results(struct check_run *run, const struct value *results)
{
	run->stored = results;
	run->verdict = value_get(results, "valid?") != NULL ? verdict_name(verdict_of(results)) : NULL;
}

static const char *
text_under(const struct value *entry, const char *key)
{
	const struct value *value = value_get(entry, key);

	return value != NULL && value->type == VALUE_STRING ? value->text : NULL;
}

/*
 * NULL: the folder has no command. A sweep's valid seeds have no test.json. Their command is with their facts, or in
 * the log, as for Maelstrom's runs. Other tests of Jepsen have flags of the same names with other meanings.
 */
static const char *
find_command(struct check_run *run)
{
	static const char label[] = "Command line:\n";
	const char *json = head_of(&run->arena, run->folder, "test.json"), *cursor = json, *error, *log;
	const struct value *entry = json_read(&run->arena, &cursor, json + strlen(json), &error);
	struct stored_facts stored = {};

	if (text_under(entry, "verdict") != NULL)
		run->verdict = text_under(entry, "verdict");
	run->failure = text_under(entry, "failure");
	if (text_under(entry, "command") != NULL)
		return text_under(entry, "command");
	if (stored_facts_read(&stored, &run->arena, run->folder) && stored.command != NULL)
		return stored.command;
	if (json[0] != '\0')
		run->warning = "the run's flags are unknown, since its test.json has no command";
	log = strstr(head_of(&run->arena, run->folder, "jepsen.log"), label);
	if (log == NULL)
		return NULL;
	log += strlen(label);
	log = arena_copy(&run->arena, log, strcspn(log, "\r\n"));
	return check_run_is_own(run->folder) || strstr(log, " --bin") != NULL ? log : NULL;
}

/* The value of the last flag of this name; NULL: there is none. */
static const char *
value_of(const struct shell_words *words, const char *name)
{
	const char *value = NULL;

	for (int i = 0, taken; i < words->count && strcmp(words->items[i], "--") != 0; i += taken) {
		const char *word = words->items[i];
		const struct flag *flag = flag_of_word(word, IN_RUN);

		taken = flag_word_count(flag, word);
		if (flag != NULL && strcmp(flag->name, name) == 0)
			value = flag_word_value(flag, (const char *const *)words->items + i);
	}
	return value;
}

static bool
split(struct shell_words *words, const char *command)
{
	*words = (struct shell_words){.arena = words->arena};
	words->count = shell_words_split(words->arena, command, strlen(command), words->items, SHELL_WORDS_MAX / 2);
	if (words->count >= 0)
		scenario_upgrade_words(words->arena, words->items, &words->count);
	return words->count >= 0;
}

/* The command of a swarm has only its seed. This draws the other flags again. */
static bool
draw_swarm(struct shell_words *words)
{
	struct options given = {0};
	struct swarm swarm = {0};
	struct buffer text = {0};
	bool drawn = words->count > 2 &&
		     options_parse_stored(&given, COMMAND_SIM, words->count - 2, words->items + 2, &text) == PARSE_OK &&
		     given.replay == NULL && swarm_draw(&swarm, &given, given.test.seed);

	if (drawn) {
		swarm.options.swarm = false;
		text.length = 0;
		options_replay(&swarm.options, given.test.seed, &text);
		drawn = split(words, buffer_string(&text));
	}
	swarm_free(&swarm);
	options_free(&given);
	buffer_free(&text);
	return drawn;
}

/* ---- both command lines together ---------------------------------------------------------------- */

/* Adds the flags of checkers. -w and -m stay out, since a workload in a folder must not be loaded again. */
static void
add_flags(struct shell_words *to, const char *const *words, int commands)
{
	int taken;

	for (; *words != NULL && strcmp(*words, "--") != 0 && to->count < SHELL_WORDS_MAX - 2; words += taken) {
		const struct flag *flag = flag_of_word(*words, commands);

		taken = flag_word_count(flag, *words);
		if (taken == 2 && words[1] == NULL)
			return;
		if (flag == NULL || (flag->commands & IN_CHECK) == 0 || flag->letter == 'w' || flag->letter == 'm' ||
		    flag->letter == 'h')
			continue;
		for (int i = 0; i < taken; i++)
			shell_words_add(to, words[i]);
	}
}

static const char *
joined(struct arena *arena, const struct workload *workload, const struct shell_words *words)
{
	const char *text = workload != NULL ? arena_printf(arena, "-w %s", workload->name) : NULL;

	for (int i = 0; i < words->count; i++)
		text = text != NULL ? arena_printf(arena, "%s %s", text, words->items[i]) : words->items[i];
	return text;
}

static void
take_flags(struct check_run *run, const struct shell_words *command, const struct workload *workload,
    const struct options *user)
{
	struct shell_words words = {.arena = &run->arena};
	struct options both;
	struct buffer error = {0};
	const char *taken;

	add_flags(&words, (const char *const *)command->items, IN_RUN);
	if (user->strict_given) /* the user's way takes the place of the run's */
		shell_words_add(&words, "--as-maelstrom=false");
	taken = joined(&run->arena, names_subject(user) ? NULL : workload, &words);
	add_flags(&words, user->given, IN_CHECK);
	shell_words_add(&words, "-");
	if (options_parse_stored(&both, COMMAND_CHECK, words.count, words.items, &error) == PARSE_OK) {
		both.model = user->model;
		both.test.workload = names_subject(user) ? user->test.workload : workload;
		both.test.check.context = user->test.check.context;
		run->options = both;
		run->flags = taken;
	} else {
		run->warning = arena_printf(&run->arena, "the run's flags were not used: %s", buffer_string(&error));
		options_free(&both);
	}
	buffer_free(&error);
}

bool
check_has_flags(const struct options *user)
{
	for (const char *const *word = user->given; *word != NULL; word++)
		if (!recognition_lists(FUNCTIONS("--edn", "--json", "--verbose", "-v"), *word))
			return true;
	return false;
}

static void
take_command(struct check_run *run, const struct options *user)
{
	struct shell_words words = {.arena = &run->arena};
	const char *command = find_command(run), *name;
	const struct workload *workload;

	if (command == NULL || (!run->is_whole && check_has_flags(user)))
		return;
	if (!split(&words, command)) {
		run->warning = "the run's flags were not used: its command cannot be read";
		return;
	}
	name = run->workload = value_of(&words, "workload");
	run->is_as_maelstrom = flag_is_among("as-maelstrom", (const char *const *)words.items, IN_RUN);
	workload = name != NULL ? workload_find(name) : workload_default();
	if (workload == NULL && !names_subject(user))
		run->warning = arena_printf(&run->arena, "the run had the workload %s: give it with -w", name);
	else if (workload != NULL && value_of(&words, "swarm") != NULL && !draw_swarm(&words))
		run->warning = "the flags that the swarm drew for the run are not known";
	take_flags(run, &words, workload, user);
}

/* A workload of the user's must be named again, and its folder may have moved. */
static bool
names_only_its_workload(const struct check_run *run, const struct options *user)
{
	const struct workload *given = user->test.workload;

	if (given == NULL || run->workload == NULL || user->given[0] == NULL ||
	    user->given[flag_word_count(flag_of_word(user->given[0], IN_CHECK), user->given[0])] != NULL)
		return false;
	return given->folder != NULL ? workload_find(run->workload) == NULL : given == workload_find(run->workload);
}

bool
check_run_is_as_it_ran(const struct check_run *run, const struct options *user)
{
	return run->is_whole && !run->is_of_maelstrom && !(user->strict_given && run->is_as_maelstrom) &&
	       (!check_has_flags(user) || names_only_its_workload(run, user));
}

/* ---- Maelstrom's runs ---------------------------------------------------------------------------- */

static void
take_maelstrom_flags(struct check_run *run, const struct maelstrom_flags *f, const struct options *user)
{
	take_flags(run, &f->words, workload_find(value_of(&f->words, "workload")), user);
}

static bool
read_maelstrom_folder(struct check_run *run, const struct options *user, struct buffer *error)
{
	struct maelstrom_run *m = run->maelstrom = arena_alloc(&run->arena, sizeof(*m));

	run->history = &m->run.history;
	if (!maelstrom_run_read(m, run->folder, user->test.workload, error))
		return false;
	if (m->has_flags)
		take_maelstrom_flags(run, &m->flags, user);
	run->options.test.as_maelstrom = true;
	take_results(run, m->theirs);
	return true;
}

bool
check_run_is_judged_whole(const struct check_run *run)
{
	const struct options *o = &run->options;

	for (const char *const *word = o->given; run->maelstrom != NULL && *word != NULL; word++)
		if (flag_of_word(*word, IN_CHECK) != NULL && flag_of_word(*word, IN_CHECK)->group == GROUP_HISTORY)
			return false;
	return run->maelstrom != NULL && o->model == NULL &&
	       (o->test.workload == NULL || o->test.workload == run->maelstrom->run.workload);
}

/* Of one file in such a folder, the messages are not read. */
static void
take_maelstrom_folder(struct check_run *run, const struct options *user)
{
	struct maelstrom_run m;

	maelstrom_run_open(&m, run->folder);
	if (m.has_flags && !check_has_flags(user) && run->history->command == NULL)
		take_maelstrom_flags(run, &m.flags, user);
	if (m.theirs == NULL && m.log.has_opened_journal && !m.log.is_analysed && !check_has_flags(user) &&
	    run->history->unfinished == NULL)
		history_break_off(
		    run->history, HISTORY_UNFINISHED "its folder has no results; `eddy why` can tell you more");
	take_results(run, m.theirs != NULL ? value_copy(&run->arena, m.theirs) : NULL);
	maelstrom_run_free(&m);
}

/* The command of `maelstrom demo` names no program, and does not tell what was tested. */
static void
take_maelstrom_log(struct check_run *run, const struct options *user)
{
	struct maelstrom_flags f;

	maelstrom_flags_read(&f, &run->arena, run->history->command, &(struct maelstrom_log){0});
	if (f.bin != NULL)
		take_maelstrom_flags(run, &f, user);
}

/* ---- any run ------------------------------------------------------------------------------------- */

bool
check_run_read(struct check_run *run, const char *path, const struct options *user, struct buffer *error)
{
	*run = (struct check_run){.options = *user};
	run->options.arena = (struct arena){0};
	run->folder = folder_of(&run->arena, path, &run->is_whole);
	run->is_of_maelstrom = run->folder != NULL && maelstrom_run_is_in(run->folder);
	if (run->is_of_maelstrom && run->is_whole)
		return read_maelstrom_folder(run, user, error);

	run->history = arena_zero(&run->arena, sizeof(*run->history));
	if (!history_load(run->history, path, error))
		return false;
	if (run->is_of_maelstrom)
		take_maelstrom_folder(run, user);
	else if (run->folder != NULL)
		take_results(run, maelstrom_results_read(&run->arena, run->folder, NULL));
	if (run->history->command != NULL)
		take_maelstrom_log(run, user);
	else if (run->folder != NULL && !run->is_of_maelstrom)
		take_command(run, user);
	/* Jepsen writes history.txt after the last operation. */
	if (run->is_whole && !has_file(run, "results.edn") &&
	    (has_file(run, "messages.jsonl") || (run->history->lacks_fields && !has_file(run, "history.txt"))))
		history_break_off(run->history, "the run did not end: it crashed, or was interrupted");
	return true;
}

void
check_run_free(struct check_run *run)
{
	if (run->maelstrom != NULL)
		maelstrom_run_free(run->maelstrom);
	else
		history_free(run->history);
	options_free(&run->options);
	arena_free(&run->arena);
}
