/* Completes an author's command, or proposes one that works. */
#include "launcher.h"

#include <err.h>

#include "harness/cluster/compile/bin_source.h"
#include "harness/cluster/compile/c_program.h"
#include "harness/cluster/process/program_file.h"
#include "harness/cluster/process/unbuilt.h"
#include "harness/exit.h"
#include "harness/explain/finding.h"
#include "harness/explain/words.h"
#include "harness/lab/folder.h"
#include "harness/options/bare_word.h"
#include "harness/os/file_read.h"
#include "harness/os/os.h"

#define LEVELS_MAX    3 /* of folders in which programs are looked for */
#define PROPOSALS_MAX 20

/* ---- proposals ------------------------------------------------------------------------------ */

static void
propose(struct buffer *text, const char *stage, const char *program)
{
	buffer_append_string(text, "\n ");
	shell_words_quote_all(text, (const char *const[]){os_arguments[0], GLOMERS_NAME, stage, NULL});
	shell_words_quote_all(text, (const char *const[]){program, NULL});
}

static bool
is_program(const char *path)
{
	if (c_program_is_source(path))
		return c_program_has_entry(path);
	return bin_source_is(path) || os_is_program(path) || bare_word_script_pattern(path) != NULL;
}

/* Proposes the programs on the highest level below the folder that has any. */
static _Noreturn void
refuse_folder(struct arena *arena, const char *stage, const char *folder)
{
	const char *pattern = folder[strlen(folder) - 1] == '/' ? "*" : "/*";
	struct buffer text = {0}, advice = {0};
	size_t count = 0;
	const bool is_project = unbuilt_advise(folder, &advice);

	for (int level = 0; level < LEVELS_MAX && count == 0; level++) {
		for (char **path = listing_paths(arena, folder, pattern); *path != NULL; path++) {
			const char *word = bin_source_expand(arena, *path);

			if (is_program(word) && !(is_project && c_program_is_source(word)) && count++ < PROPOSALS_MAX)
				propose(&text, stage, *path);
		}
		pattern = arena_printf(arena, "%s/*", pattern);
	}
	if (count > PROPOSALS_MAX)
		buffer_printf(&text, "\n  and %zu more", count - PROPOSALS_MAX);
	if (!is_project)
		buffer_append_string(&advice, "Name a script, or build the program and name its file");
	errx(EXIT_ARGUMENTS, "%s is a folder, but no Go package or Cargo project. %s.%s%s", folder,
	    words_take(arena, &advice), count > 0 ? " Perhaps:" : "", words_take(arena, &text));
}

/* `go run` and `cargo run` look for the project in the node's directory, unless they get a whole path. */
static void
refuse_run(const struct entrant *e, const char *stage)
{
	struct arena *arena = e->submission->arena;
	const char *source = ".";
	struct buffer text = {0};
	int count = 0;

	if ((strcmp(e->bin, "go") != 0 && strcmp(e->bin, "cargo") != 0) || e->arguments[0] == NULL ||
	    strcmp(e->arguments[0], "run") != 0)
		return;
	for (char *const *word = e->arguments + 1; *word != NULL; word++) {
		const char *path = strcmp(word[-1], "--bin") == 0 ? arena_printf(arena, "src/bin/%s.rs", *word) : *word;

		if (**word == '/' || strstr(*word, "=/") != NULL)
			return;
		if (bin_source_is(path))
			source = count++ == 0 ? path : ".";
	}
	propose(&text, stage, source);
	errx(EXIT_ARGUMENTS, "nodes start in another directory, so let eddy build the source in place of `%s run`:%s",
	    e->bin, words_take(arena, &text));
}

/* ---- the command ------------------------------------------------------------------------------ */

/*
 * Makes whole paths of a flag's value, which may be a list with colons, as a class path is. An item may be a folder
 * with an asterisk behind it. Items that name nothing here stay as they are.
 */
static const char *
whole_paths(struct arena *arena, const char *value)
{
	char *rest = arena_printf(arena, "%s", value);
	struct buffer list = {0};

	if (file_is_folder(value))
		return folder_absolute(arena, value);
	for (const char *item; (item = strsep(&rest, ":")) != NULL;) {
		const char *path = arena_copy(arena, item, strcspn(item, "*"));

		if (*item != '/' && (file_is_folder(path) || file_is_regular(path)))
			buffer_printf(&list, "%s/", folder_absolute(arena, "."));
		buffer_printf(&list, "%s%s", item, rest != NULL ? ":" : "");
	}
	return words_take(arena, &list);
}

void
launcher_prepare(struct entrant *e, const char *stage)
{
	struct arena *arena = e->submission->arena;
	const struct bare_program program = bare_word_program(arena, e->bin);
	struct shell_words *words = shell_words_new(arena);
	bool is_for_launcher = program_is_in_path(e->bin) && !program_runs_local_module(e->bin, e->arguments);

	e->bin = bin_source_expand(arena, e->bin);
	if (!program_is_in_path(e->bin) && file_is_folder(e->bin) && !bin_source_is(e->bin))
		refuse_folder(arena, stage, e->bin);
	refuse_run(e, stage);

	if (program.arguments != NULL) {
		shell_words_add_all(words, program.arguments);
		shell_words_add(words, e->bin);
		e->bin = program.bin;
	}
	for (char *const *word = e->arguments; *word != NULL; word++) {
		const bool is_value = word > e->arguments && word[-1][0] == '-';

		is_for_launcher &= !file_is_regular(*word); /* the words after a script are its own */
		shell_words_add(words, is_for_launcher && is_value ? whole_paths(arena, *word) : *word);
	}
	e->arguments = words->items;
}

static bool
names_own_code(const struct entrant *e)
{
	for (char *const *word = e->arguments; *word != NULL; word++)
		if (file_is_regular(*word))
			return true;
	return !program_is_in_path(e->bin) || program_runs_local_module(e->bin, e->arguments);
}

/* Java's launcher has no exit status of its own, so only its words tell that it has not reached main(). */
static bool
found_no_main(const char *output)
{
	static const char *const words[] = {"Error: Could not find or load main class", "no main manifest attribute",
	    "Error: LinkageError occurred while loading main class", "Error: Unable to initialize main class",
	    "Error: Main method not found", "Error: Invalid or corrupt jarfile", NULL};

	for (const char *const *said = words; *said != NULL; said++)
		if (strstr(output, *said) != NULL)
			return true;
	return false;
}

bool
launcher_has_failed(const struct entrant *e, const struct record *run)
{
	return record_crash_is(run, "not-started") ||
	       (record_crash_is(run, "by-itself") && evidence_number(run->crash, "operations") == 0 &&
		   (!names_own_code(e) || found_no_main(run->output)));
}
