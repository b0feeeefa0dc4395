/* Completes an author's command, or proposes one that works. */
#include "launcher.h"

#include <err.h>

#include "harness/cluster/compile/bin_source.h"
#include "harness/cluster/compile/unbuilt.h"
#include "harness/cluster/process/program_file.h"
#include "harness/exit.h"
#include "harness/explain/finding.h"
#include "harness/explain/words.h"
#include "harness/lab/folder.h"
#include "harness/options/bare_word.h"
#include "harness/os/file_read.h"
#include "harness/os/os.h"

/* ---- proposals ------------------------------------------------------------------------------ */

static _Noreturn void
refuse_folder(struct arena *arena, const char *folder)
{
	struct buffer advice = {0};

	if (!unbuilt_advise(folder, &advice))
		buffer_append_string(&advice, "Name a script, or build the program and name its file");
	errx(EXIT_ARGUMENTS, "%s is a folder, but not a Go package or Cargo project. %s.", folder,
	    words_take(arena, &advice));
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
	shell_words_quote_all(&text, (const char *const[]){os_arguments[0], GLOMERS_NAME, stage, NULL});
	shell_words_quote_all(&text, (const char *const[]){source, NULL});
	errx(EXIT_ARGUMENTS,
	    "nodes start in another directory, so let eddy build the source instead of using `%s run`:\n %s", e->bin,
	    words_take(arena, &text));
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

/* A folder with several entry points may still be one program: its own package, or Cargo's default. */
bool
launcher_names_repository(const struct entrant *e, const char *stage, struct repository *r)
{
	const char *source;

	if (program_is_in_path(e->bin) || !file_is_folder(e->bin))
		return false;
	*r = repository_read(e->submission->arena, e->bin);
	source = bin_source_expand(r->arena, e->bin);
	if (r->count == 0)
		return r->projects != NULL;
	return stage == NULL || !bin_source_is(source) ||
	       (r->source_count > 1 && bin_source_build(source, BIN_PLAIN, true) != 0);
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
		refuse_folder(arena, e->bin);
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
bool
launcher_found_no_main(const char *output)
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
		   (!names_own_code(e) || launcher_found_no_main(run->output)));
}
