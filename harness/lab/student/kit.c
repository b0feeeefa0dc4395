/* Finds the languages of the kit, and runs its scripts. */
#include "kit.h"

#include <stdlib.h>
#include <string.h>

#include "harness/lab/folder.h"
#include "harness/os/home.h"
#include "harness/os/status_line.h"
#include "harness/os/trouble.h"
#include "harness/shell/process_pool.h"

static bool
is_node(const char *name)
{
	return strncmp(name, "node.", strlen("node.")) == 0;
}

char *
kit_path(struct arena *arena, const char *name)
{
	return folder_path(
	    arena, folder_absolute(arena, folder_path(arena, home_path(HOME_WORKLOADS), "lab-kit")), name);
}

const struct language *
kit_languages(struct arena *arena)
{
	char **names = folder_names(arena, kit_path(arena, "."), S_IFDIR);
	struct language *all, *next;
	size_t count = 0;

	while (names[count] != NULL)
		count++;
	all = next = arena_zero(arena, (count + 1) * sizeof(*all));
	for (; *names != NULL; names++) {
		const char *folder = kit_path(arena, *names);
		char **file = folder_names(arena, folder, S_IFREG);

		while (*file != NULL && !is_node(*file))
			file++;
		if (*file != NULL)
			*next++ = (struct language){*names, folder, strchr(*file, '.')};
	}
	return all;
}

const struct language *
kit_language_of(const struct language *all, const char *name)
{
	const char *suffix = strrchr(name, '.');

	for (; suffix != NULL && all->name != NULL; all++)
		if (strcmp(suffix, all->suffix) == 0)
			return all;
	return NULL;
}

const struct language *
kit_language_in(struct arena *arena, const struct language *first, const char *folder, const char *stem)
{
	for (; first->name != NULL; first++)
		if (folder_has(arena, folder, arena_printf(arena, "%s%s", stem, first->suffix)))
			return first;
	return NULL;
}

void
kit_copy_helper(struct arena *arena, const struct language *language, const char *folder)
{
	const char *why;

	for (char **name = folder_tree(arena, language->folder, &why); name != NULL && *name != NULL; name++)
		if (!is_node(*name) && strcmp(*name, KIT_BUILD) != 0 && strcmp(*name, KIT_CHECK) != 0 &&
		    !folder_has(arena, folder, *name) && folder_make_way(arena, folder, *name))
			folder_copy(arena, language->folder, folder, *name);
}

bool
kit_run(const struct submission *s, const char *directory, const char *output, const char *const words[])
{
	struct shell_words command = {.arena = s->arena};
	struct job job = {
	    .argv = command.items, .directory = directory, .output = output, .limit_ms = (int64_t)s->limit_s * 1000};

	for (; *words != NULL; words++)
		shell_words_add(&command, *words);
	setenv("EDDY", s->eddy, 1);
	setenv("EDDY_HEADERS", home_path(HOME_HEADERS), 1);
	setenv("EDDY_LIBRARY", home_path(HOME_NODE_LIBRARY), 1);
	status_set(STATUS_STEP, "building");
	pool_run_one(&job);
	status_clear(STATUS_STEP);
	return job.status == 0;
}

bool
kit_build(const struct submission *s, const struct language *language, const char *name, const char *from,
    const char *source, const char *folder, const char **said)
{
	const char *script = folder_path(s->arena, language->folder, name), *why;
	const char *const plain[] = {script, source, folder_path(s->arena, folder, "program"), NULL};
	const char *const confined[] = {
	    kit_path(s->arena, KIT_CONFINE), s->confine, folder, "build", script, source, NULL};
	const char *log = arena_printf(s->arena, "%s.log", folder);
	bool built = kit_run(s, from, log, s->confine != NULL ? confined : plain);

	if (!built && trouble_disk_is_full(folder))
		trouble_errx("the build has failed, and the disk of %s is full", folder);
	if ((*said = folder_text(s->arena, ".", log, &why)) == NULL)
		*said = why;
	return built;
}

void
kit_add_program(const struct submission *s, const char *folder, struct shell_words *words)
{
	shell_words_add_flag(words, "--bin",
	    s->confine != NULL ? kit_path(s->arena, KIT_CONFINE) : folder_path(s->arena, folder, "program"));
	if (s->confine == NULL || strcmp(s->confine, "sandbox") != 0)
		shell_words_add(words, "--no-files"); /* in a sandbox each node has files of its own */
	shell_words_add_flag(words, "--cooperative", "--");
	if (s->confine != NULL) {
		shell_words_add_flag(words, s->confine, folder);
		shell_words_add(words, "./program");
	}
}
