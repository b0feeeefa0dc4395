/* Copies a lab with its workloads and the programs of its break stages. */
#include "handout.h"

#include <err.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "attempt.h"
#include "harness/exit.h"
#include "harness/lab/folder.h"
#include "harness/os/file_read.h"
#include "harness/os/trouble.h"
#include "harness/run/child/in_child.h"

#define WORKLOAD "workload" /* begins the names of a workload's files */

struct handout {
	const struct submission *submission;
	char **workloads;
	const char *to; /* the absolute path of the lab's copy */
};

static bool
begins_with(const char *text, const char *prefix)
{
	return strncmp(text, prefix, strlen(prefix)) == 0;
}

static bool
names_program(const char *program, const char *name)
{
	const size_t length = strlen(program = folder_base(program));

	return begins_with(name, program) && (name[length] == '\0' || strcmp(name + length, ATTEMPT_BUILT) == 0);
}

bool
handout_is_material(const struct lab *lab, const struct language *all, const char *name)
{
	if (kit_language_of(all, name) != NULL)
		return begins_with(name, "node.") || begins_with(name, "repair.") || begins_with(name, HANDOUT_NAIVE);
	for (const struct stage *stage = lab->stages; stage < lab->stages + lab->stage_count; stage++)
		if (stage->wrong != NULL && (names_program(stage->wrong, name) || names_program(stage->right, name)))
			return false;
	return strcmp(name, WORKLOAD) != 0; /* it may be no text */
}

/* ---- files -------------------------------------------------------------------------- */

/* Copies any file with its rights, to a path that begins at the lab's copy. */
static void
copy_file(const struct handout *h, const char *from, const char *name)
{
	struct arena *arena = h->submission->arena;
	const char *path = folder_path(arena, h->to, name);
	struct buffer bytes = {0};
	struct stat status;
	FILE *file;

	if (stat(from, &status) == -1 || !file_read(&bytes, from, FILE_READ_ALL))
		err(EXIT_ARGUMENTS, "%s", from);
	if (!folder_make_way(arena, h->to, name) || (file = fopen(path, "w")) == NULL ||
	    fwrite(buffer_string(&bytes), 1, bytes.length, file) != bytes.length || fclose(file) == EOF ||
	    chmod(path, (status.st_mode & S_IXUSR) != 0 ? 0755 : 0644) == -1)
		trouble_err("%s", path);
	buffer_free(&bytes);
}

/* Copies a file or a folder of the lab to the same place in its copy. */
static void
copy(const struct handout *h, const char *name)
{
	struct arena *arena = h->submission->arena;
	const char *from = folder_path(arena, h->submission->lab->folder, name), *why;
	char **files;

	if (!file_is_folder(from)) {
		copy_file(h, from, name);
		return;
	}
	if ((files = folder_tree(arena, from, &why)) == NULL)
		errx(EXIT_ARGUMENTS, "%s: %s", from, why);
	for (; *files != NULL; files++)
		copy_file(h, folder_path(arena, from, *files), folder_path(arena, name, *files));
}

/* ---- the parts of a lab ---------------------------------------------------------------- */

/* Its folder may also have nodes that solve it. */
static void
copy_workload(const struct handout *h, const char *folder)
{
	struct arena *arena = h->submission->arena;

	if (*folder == '/') {
		warnx("warning: students need the workload at %s. To hand it out, give -w a path from the lab's folder",
		    folder);
		return;
	}
	for (char **name = listing_names(arena, folder_path(arena, h->submission->lab->folder, folder));
	     name != NULL && *name != NULL; name++)
		if (begins_with(*name, WORKLOAD))
			copy(h, folder_path(arena, folder, *name));
}

static bool
is_script(const char *path)
{
	struct buffer head = {0};
	const bool is = file_read(&head, path, strlen("#!")) && strcmp(buffer_string(&head), "#!") == 0;

	buffer_free(&head);
	return is;
}

/* Hands out a program of a break stage. A source stays behind if its compiler makes a program that runs without it. */
static void
copy_program(const struct handout *h, const char *name)
{
	const struct submission *s = h->submission;
	const struct language *language = kit_language_of(kit_languages(s->arena), name);
	const char *built = arena_printf(s->arena, "%s" ATTEMPT_BUILT, name),
		   *scratch = folder_path(s->arena, h->to, ".build");
	const char *program;

	if (!attempt_lab_has(s->lab, s->arena, name) || folder_has(s->arena, h->to, name) ||
	    folder_has(s->arena, h->to, built))
		return;
	if (language == NULL) {
		copy(h, name);
		return;
	}
	folder_create(scratch, 0700);
	program = attempt_build_own(s, language, name, folder_path(s->arena, scratch, "node"));
	if (!is_script(program)) {
		copy_file(h, program, built);
	} else {
		copy(h, strchr(name, '/') != NULL ? folder_parent(s->arena, name) : name);
		warnx("warning: students can read %s in " HANDOUT_FOLDER
		      ". A program in C or Go is handed out without its source",
		    name);
	}
	folder_remove(scratch);
}

/* It runs in a child, since the functions that it calls exit if they fail. */
static int
copy_lab(void *arg)
{
	const struct handout *h = arg;
	const struct submission *s = h->submission;
	const struct language *all = kit_languages(s->arena);
	struct lab copied = *s->lab;

	for (char **name = folder_names(s->arena, s->lab->folder, S_IFREG); *name != NULL; name++)
		if (handout_is_material(s->lab, all, *name))
			copy(h, *name);
	for (char *const *folder = h->workloads; *folder != NULL; folder++)
		copy_workload(h, *folder);
	for (const struct stage *stage = s->lab->stages; stage < s->lab->stages + s->lab->stage_count; stage++)
		if (stage->wrong != NULL) {
			copy_program(h, stage->wrong);
			copy_program(h, stage->right);
		}
	copied.folder = h->to;
	if (lab_check(&copied, s->arena) != 0)
		errx(EXIT_ARGUMENTS, "the lab's copy does not work. From a workload, the lab copies only the files and "
				     "folders whose names begin with \"" WORKLOAD "\"");
	return 0;
}

/* ---- its place ------------------------------------------------------------------------- */

/* Returns by how many levels a relative path leaves the folder in which it begins. */
static int
levels_above(struct arena *arena, const char *path)
{
	char *rest = arena_printf(arena, "%s", path);
	int level = 0, highest = 0;

	for (const char *part; *path != '/' && (part = strsep(&rest, "/")) != NULL;) {
		if (strcmp(part, "..") == 0)
			level++;
		else if (*part != '\0' && strcmp(part, ".") != 0)
			level--;
		highest = MAX(highest, level);
	}
	return highest;
}

/* The copy keeps so many of the folders around the lab that all paths in its stages stay inside HANDOUT_FOLDER. */
const char *
handout_place(const struct lab *lab, struct arena *arena)
{
	const char *place = folder_base(lab->folder), *around = folder_parent(arena, lab->folder);
	int levels = 0;

	for (char *const *folder = lab_workloads(lab, arena); *folder != NULL; folder++)
		levels = MAX(levels, levels_above(arena, *folder));
	for (const struct stage *stage = lab->stages; stage < lab->stages + lab->stage_count; stage++)
		if (stage->wrong != NULL)
			levels = MAX(levels, MAX(levels_above(arena, stage->wrong), levels_above(arena, stage->right)));
	for (; levels > 0; levels--, around = folder_parent(arena, around))
		place = arena_printf(arena, "%s/%s", strchr(around, '/') != NULL ? folder_base(around) : "root", place);
	return folder_path(arena, HANDOUT_FOLDER, place);
}

const char *
handout_add_lab(const struct submission *s)
{
	struct handout h = {.submission = s, .workloads = lab_workloads(s->lab, s->arena)};
	const char *place = handout_place(s->lab, s->arena);
	int status;

	if (!folder_make_way(s->arena, s->folder, folder_path(s->arena, place, "stages")))
		trouble_err("%s", s->folder);
	h.to = folder_absolute(s->arena, folder_path(s->arena, s->folder, place));
	if ((status = in_child_run(copy_lab, &h, false)) != 0) {
		folder_remove(s->folder);
		exit(status);
	}
	return place;
}
