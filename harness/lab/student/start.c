/* `eddy lab start`: makes a student's folder. */
#include <err.h>
#include <stdio.h>
#include <string.h>
#include <toolchain.h>

#include "chapter.h"
#include "handout.h"
#include "harness/exit.h"
#include "harness/lab/folder.h"
#include "harness/os/home.h"
#include "harness/shell/shell_words.h"
#include "libraries.h"

#define HEADERS "\"$home\"" /* stands for the folder of the headers in TOOLCHAIN_CFLAGS */

/* Returns their names, each behind a blank. */
static const char *
language_names(struct arena *arena, const struct language *all)
{
	const char *names = "";

	for (; all->name != NULL; all++)
		names = arena_printf(arena, "%s %s", names, all->name);
	return names;
}

static const struct language *
choose_language(struct arena *arena, const struct language *all, const char *name)
{
	for (const struct language *language = all; language->name != NULL; language++)
		if (strcmp(language->name, name) == 0)
			return language;
	errx(EXIT_ARGUMENTS, "there is no language '%s': --lang takes one of%s", name, language_names(arena, all));
}

static void
copy(const struct submission *s, const char *from, const char *stem, const char *suffix)
{
	const char *why = folder_copy(s->arena, from, s->folder, arena_printf(s->arena, "%s%s", stem, suffix));

	if (why != NULL)
		errx(EXIT_CRASH, "%s/%s", from, why);
}

/* A lab without a skeleton in this language gives the empty node. */
static void
copy_skeleton(const struct submission *s, const struct language *language)
{
	const char *lab = s->lab->folder;

	copy(s, kit_language_in(s->arena, language, lab, "node") == language ? lab : language->folder, "node",
	    language->suffix);
	kit_copy_helper(s->arena, language, s->folder);
}

/* A script becomes executable, so that a student can give it to `eddy sim --bin`. */
static void
copy_program(const struct submission *s, const struct language *language, const char *name)
{
	const char *path = folder_path(s->arena, s->folder, name), *why;
	struct stat status;

	copy(s, s->lab->folder, name, "");
	kit_copy_helper(s->arena, language, s->folder);
	if (strncmp(folder_text(s->arena, s->folder, name, &why), "#!", 2) != 0)
		return;
	if (stat(path, &status) == -1 || chmod(path, (status.st_mode & ACCESSPERMS) | S_IXUSR) == -1)
		err(EXIT_CRASH, "%s", path);
}

/* Copies one version of each naive program and of the one to repair. Returns the chapter with their names in it. */
static const char *
copy_programs(const struct submission *s, const struct language *all, const struct language *own, const char *chapter)
{
	for (char **file = folder_names(s->arena, s->lab->folder, S_IFREG); *file != NULL; file++) {
		const struct language *language = kit_language_of(all, *file), *chosen;
		const char *stem;

		if (language == NULL)
			continue;
		stem = arena_copy(s->arena, *file, strlen(*file) - strlen(language->suffix));
		if (strncmp(stem, HANDOUT_NAIVE, strlen(HANDOUT_NAIVE)) != 0 && strcmp(stem, "repair") != 0)
			continue;
		chosen = chapter_language(s->arena, all, own, s->lab->folder, stem);
		if (language == chosen)
			copy_program(s, language, *file);
		else
			chapter = chapter_rename(
			    s->arena, chapter, *file, arena_printf(s->arena, "%s%s", stem, chosen->suffix));
	}
	return chapter;
}

/* Copies the lab's chapter with all that it needs, and the files for its tasks. */
static void
copy_material(const struct submission *s, const struct language *all, const struct language *own)
{
	const char *why, *text = folder_text(s->arena, s->lab->folder, CHAPTER, &why);
	const char *chapter = copy_programs(s, all, own, text != NULL ? text : "");

	for (char **file = folder_names(s->arena, s->lab->folder, S_IFREG); *file != NULL; file++)
		if (kit_language_of(all, *file) == NULL && strcmp(*file, "stages") != 0 &&
		    handout_is_material(s->lab, all, *file))
			copy(s, s->lab->folder, *file, "");
	chapter = chapter_rename(s->arena, chapter, "../../lab-kit/TASKS.md", "TASKS.md");
	if (text != NULL)
		folder_write(s->arena, s->folder, CHAPTER, chapter_choose_blocks(s->arena, all, own, chapter));
	copy(s, kit_path(s->arena, "."), "TASKS", ".md");
}

/* The file names folders of this machine, so git ignores it. */
static void
write_compile_flags(const struct submission *s)
{
	const char *headers = folder_absolute(s->arena, home_path(HOME_HEADERS));
	char *rest = arena_printf(s->arena, "%s", TOOLCHAIN_CFLAGS " " TOOLCHAIN_ALGORITHMS);
	struct buffer lines = {0};

	buffer_append_string(&lines, "-xc\n");
	for (const char *flag; (flag = strsep(&rest, " ")) != NULL;) {
		const char *at = strstr(flag, HEADERS);

		if (at != NULL)
			buffer_printf(&lines, "%.*s%s%s\n", (int)(at - flag), flag, headers, at + strlen(HEADERS));
		else if (*flag != '\0')
			buffer_printf(&lines, "%s\n", flag);
	}
	folder_write(s->arena, s->folder, SUBMISSION_EDITOR_FLAGS, buffer_string(&lines));
	buffer_free(&lines);
}

void
submission_settle(const struct submission *s)
{
	const char *why, *flags = folder_text(s->arena, s->folder, SUBMISSION_EDITOR_FLAGS, &why);

	if (flags != NULL && strstr(flags, folder_absolute(s->arena, home_path(HOME_HEADERS))) == NULL)
		write_compile_flags(s);
}

void
submission_start(struct submission *s, const char *name)
{
	const struct language *all = kit_languages(s->arena), *language = choose_language(s->arena, all, name);
	struct buffer quoted = {0};

	s->folder = s->out;
	s->stuck = 1;
	folder_create(s->folder, 0777);
	s->noted_lab = strchr(s->lab->name, '/') != NULL ? handout_add_lab(s) : s->lab->name;
	copy_material(s, all, language);
	copy_skeleton(s, language);
	if (strcmp(language->suffix, ".c") == 0)
		write_compile_flags(s);
	folder_write(
	    s->arena, s->folder, ".gitignore", SUBMISSION_RESULTS "/\n__pycache__/\n" SUBMISSION_EDITOR_FLAGS "\n");
	submission_write_notes(s);
	shell_words_quote(&quoted, s->folder);
	printf("%s. Read README.md, write node%s, and let eddy test it:\n\n    cd %s\n    eddy lab\n\n"
	       "For another language, start the lab in a new folder with --lang, which takes one of%s.\n"
	       "eddy's manual is in %s.\n",
	    s->lab->title, language->suffix, buffer_string(&quoted), language_names(s->arena, all),
	    home_path(HOME_DOCS));
	if (strcmp(language->suffix, ".c") == 0 && s->lab->without[0] != NULL)
		printf("Your node may not use %s.\n", libraries_words(s->arena, s->lab));
	buffer_free(&quoted);
}
