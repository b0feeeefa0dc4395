/* Finds a student's source, compares it with the lab's, and builds it. */
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "attempt.h"
#include "harness/cluster/compile/bin_source.h"
#include "harness/cluster/compile/checked_build.h"
#include "harness/cluster/compile/node_source.h"
#include "harness/lab/folder.h"
#include "libraries.h"

#define COLUMNS_MAX 120 /* of a line in a repair: few lines must not hold a new program */

struct source {
	const struct language *language;
	const char *stem, *name;
	const char *why; /* there is none */
};

static bool
find_source(struct source *source, const struct submission *s, const struct stage *stage)
{
	const char *stem = stage->task == TASK_REPAIR ? "repair" : "node";
	const struct language *found = kit_language_in(s->arena, kit_languages(s->arena), s->folder, stem), *other;

	*source = (struct source){.language = found, .stem = stem};
	if (found == NULL) {
		source->why = arena_printf(s->arena, "the folder has no source called %s, such as %s.py", stem, stem);
		return false;
	}
	source->name = arena_printf(s->arena, "%s%s", stem, found->suffix);
	if ((other = kit_language_in(s->arena, found + 1, s->folder, stem)) != NULL)
		source->why =
		    arena_printf(s->arena, "there are both %s and %s%s: keep one", source->name, stem, other->suffix);
	return other == NULL;
}

/* ---- counting changed lines ---------------------------------------------------- */

/* Splits the text in place. Indentation and empty lines do not count. */
static char **
lines_of(struct arena *arena, char *text, int *count)
{
	char **lines = arena_alloc(arena, (strlen(text) / 2 + 1) * sizeof(*lines)), *line;

	for (*count = 0; (line = strsep(&text, "\r\n")) != NULL;)
		if (*(line += strspn(line, " \t")) != '\0')
			lines[(*count)++] = line;
	return lines;
}

/* Returns how many lines must be added, removed or replaced (Wagner and Fischer 1974). */
static int
distance(struct arena *arena, char **old, int old_count, char **new, int new_count)
{
	int *row = arena_alloc(arena, (size_t)(new_count + 1) * sizeof(*row));

	for (int j = 0; j <= new_count; j++)
		row[j] = j;
	for (int i = 0; i < old_count; i++) {
		int diagonal = row[0]++;

		for (int j = 0; j < new_count; j++) {
			int replaced = diagonal + (strcmp(old[i], new[j]) != 0), shifted = MIN(row[j], row[j + 1]) + 1;

			diagonal = row[j + 1];
			row[j + 1] = MIN(replaced, shifted);
		}
	}
	return row[new_count];
}

const char *
attempt_changes(const struct submission *s, const struct stage *stage)
{
	struct source source;
	char *given, *mended, **old, **new;
	int old_count, new_count, changed;
	const char *why;

	if (!find_source(&source, s, stage))
		return source.why;
	if ((given = folder_text(s->arena, s->lab->folder, source.name, &why)) == NULL)
		return arena_printf(s->arena, "the lab has no %s: repair the program that came with it", source.name);
	if ((mended = folder_text(s->arena, s->folder, source.name, &why)) == NULL)
		return why;
	old = lines_of(s->arena, given, &old_count);
	new = lines_of(s->arena, mended, &new_count);
	for (int i = 0; i < new_count; i++)
		if (strlen(new[i]) > COLUMNS_MAX)
			return arena_printf(
			    s->arena, "%s has a line of more than %d characters", source.name, COLUMNS_MAX);
	if ((changed = distance(s->arena, old, old_count, new, new_count)) <= stage->most)
		return NULL;
	if (s->confine == NULL)
		printf("The original is %s/%s.\n", s->lab->folder, source.name);
	return arena_printf(
	    s->arena, "it works, but %d lines of %s were changed; the limit is %d", changed, source.name, stage->most);
}

/* ---- building -------------------------------------------------------------------- */

/* A repair gets only the lab's own helper, so that no change can hide in another file. */
static const char *
copy_sources(const struct submission *s, const struct stage *stage, const struct source *source, const char *to)
{
	const char *why;

	kit_copy_helper(s->arena, source->language, to);
	if (stage->task == TASK_BUILD && (why = folder_copy_tree(s->arena, s->folder, to)) != NULL)
		return why;
	folder_remove(folder_path(s->arena, to, "program"));
	folder_remove(folder_path(s->arena, to, LIBRARIES_IMPORTS));
	return folder_copy(s->arena, s->folder, to, source->name);
}

/* Makes the file `program` in the folder. Trusted code is built where it is, so that errors name the student's files.
 */
static const char *
build(const struct submission *s, const struct stage *stage, const struct source *source, const char *script,
    const char *folder)
{
	const char *why, *said;
	bool copied = s->confine != NULL || stage->task == TASK_REPAIR, built;

	folder_create(folder, 0777);
	if (copied && (why = copy_sources(s, stage, source, folder)) != NULL)
		return why;
	built = kit_build(s, source->language, script, copied ? folder : s->folder, source->name, folder, &said);
	fputs(said, stdout);
	if (!built)
		return arena_printf(s->arena, "%s does not build", source->name);
	if (stage->task != TASK_BUILD || (why = libraries_check(s->arena, s->lab, folder, source->name)) == NULL)
		return NULL;
	folder_remove(folder_path(s->arena, folder, "program")); /* so nothing else runs it */
	if (s->shared != NULL)
		s->shared->uses_library = true;
	return why;
}

/* `name` is that of the program's folder. */
static const char *
add_program(const struct submission *s, const struct stage *stage, const struct source *source, const char *script,
    const char *name, struct shell_words *words)
{
	const char *builds = folder_absolute(s->arena, folder_path(s->arena, s->out, ATTEMPT_BUILDS));
	const char *folder = folder_path(s->arena, builds, name);

	kit_add_program(
	    s, s->confine != NULL ? folder : arena_printf(s->arena, "%s/" ATTEMPT_BUILDS "/%s", s->out, name), words);
	return folder_has(s->arena, builds, name) ? NULL : build(s, stage, source, script, folder);
}

const char *
attempt_program(const struct submission *s, const struct stage *stage, struct shell_words *words)
{
	struct source source;

	return find_source(&source, s, stage) ? add_program(s, stage, &source, KIT_BUILD, source.stem, words)
					      : source.why;
}

bool
attempt_wants_checks(const struct submission *s, const struct stage *stage)
{
	struct source source;

	return (stage->task == TASK_BUILD || stage->task == TASK_REPAIR) && s->node == NULL &&
	       node_source_is_checked() && find_source(&source, s, stage) &&
	       folder_has(s->arena, source.language->folder, KIT_CHECK) &&
	       folder_has(s->arena, s->out, arena_printf(s->arena, ATTEMPT_BUILDS "/%s/program", source.stem));
}

/* Returns the absolute path of the checked build, or NULL. It adds the flags that name it. */
static const char *
add_checked_program(const struct submission *s, const struct stage *stage, struct shell_words *words)
{
	struct source source;
	const char *name, *file;

	if (!attempt_wants_checks(s, stage) || !find_source(&source, s, stage))
		return NULL;
	name = arena_printf(s->arena, "%s" KIT_CHECKED, source.stem);
	file = arena_printf(s->arena, ATTEMPT_BUILDS "/%s/program", name);
	shell_words_add(words, "--checked");
	if (add_program(s, stage, &source, KIT_CHECK, name, words) != NULL || !folder_has(s->arena, s->out, file))
		return NULL;
	return folder_path(s->arena, folder_absolute(s->arena, s->out), file);
}

bool
attempt_checked_program(const struct submission *s, const struct stage *stage, struct shell_words *words)
{
	const char *program = add_checked_program(s, stage, words);

	return program != NULL && checked_build_has_sanitizer(program);
}

void
attempt_prepare_replay(const struct submission *s, const struct stage *stage)
{
	const char *plain = s->node == NULL && stage->task != TASK_BREAK ? attempt_trusted_program(s, stage) : NULL;

	if (plain != NULL && node_source_is_checked())
		bin_source_set_checked(plain, add_checked_program(s, stage, &(struct shell_words){.arena = s->arena}));
}

const char *
attempt_trusted_program(const struct submission *s, const struct stage *stage)
{
	struct source source;

	if (s->confine != NULL || !find_source(&source, s, stage))
		return NULL;
	return arena_printf(s->arena, "%s/" ATTEMPT_BUILDS "/%s/program", s->out, source.stem);
}
