/* Lists, reads, writes and removes files. */
#include "folder.h"

#include <err.h>
#include <errno.h>
#include <ftw.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "harness/exit.h"
#include "harness/os/file_read.h"
#include "harness/os/trouble.h"
#include "harness/value/text/text_encoding.h"

mode_t
folder_type(const char *path)
{
	struct stat status;

	return lstat(path, &status) == 0 ? status.st_mode & S_IFMT : 0;
}

char *
folder_path(struct arena *arena, const char *folder, const char *name)
{
	return strcmp(folder, ".") == 0 ? arena_printf(arena, "%s", name) : arena_printf(arena, "%s/%s", folder, name);
}

char *
folder_absolute(struct arena *arena, const char *folder)
{
	char *path = arena_alloc(arena, PATH_MAX);

	if (realpath(folder, path) == NULL)
		err(EXIT_ARGUMENTS, "%s", folder);
	if (folder_type(path) != S_IFDIR)
		errx(EXIT_ARGUMENTS, "%s is not a folder", folder);
	return path;
}

bool
folder_has(struct arena *arena, const char *folder, const char *name)
{
	return folder_type(folder_path(arena, folder, name)) != 0;
}

const char *
folder_base(const char *path)
{
	const char *slash = strrchr(path, '/');

	return slash != NULL ? slash + 1 : path;
}

const char *
folder_parent(struct arena *arena, const char *path)
{
	const char *slash = strrchr(path, '/');

	return slash != NULL ? arena_copy(arena, path, (size_t)(slash - path)) : ".";
}

char **
folder_names(struct arena *arena, const char *folder, mode_t type)
{
	char **names = listing_names(arena, folder), **kept = names;

	if (names == NULL)
		return arena_zero(arena, sizeof(*names));
	for (char **name = names; *name != NULL; name++)
		if (**name != '.' && folder_type(folder_path(arena, folder, *name)) == type)
			*kept++ = *name;
	*kept = NULL;
	return names;
}

/* ---- trees ---------------------------------------------------------------------- */

bool
folder_is_litter(const char *name)
{
	static const char *const litter[] = {".DS_Store", ".git", ".idea", ".mypy_cache", ".venv", ".vscode",
	    "Thumbs.db", "__MACOSX", "__pycache__", "desktop.ini", "eddy-handout", "eddy-handout.tar.gz",
	    "eddy-results", "node_modules", "site-packages", "venv"};

	for (size_t i = 0; i < sizeof(litter) / sizeof(*litter); i++)
		if (strcmp(name, litter[i]) == 0)
			return true;
	return strncmp(name, "._", 2) == 0; /* macOS keeps the attributes of a file under this prefix */
}

bool
folder_is_feedback(struct arena *arena, const char *folder)
{
	return folder_has(arena, folder, FOLDER_REPORT) && folder_has(arena, folder, FOLDER_RESULTS) &&
	       folder_type(folder_path(arena, folder, FOLDER_GRADED)) == S_IFDIR;
}

/* These can have any name, but each has a file that marks it. */
bool
folder_is_generated(struct arena *arena, const char *folder)
{
	return folder_has(arena, folder, "pyvenv.cfg") || folder_has(arena, folder, "CACHEDIR.TAG") ||
	       folder_has(arena, folder, "node-logs") || folder_is_feedback(arena, folder);
}

struct tree {
	struct arena *arena;
	const char *root;
	char *paths[FOLDER_FILES_MAX + 1];
	int count, seen;
};

/* Adds what is in the subfolder `below`. Returns NULL, or why it cannot. */
static const char *
walk(struct tree *tree, const char *below, int depth)
{
	struct arena *arena = tree->arena;
	char **names = listing_names(arena, folder_path(arena, tree->root, below));
	const char *why = NULL;

	if (names == NULL)
		return arena_printf(arena, "the folder %s cannot be read: %s", below, strerror(errno));
	if (depth > FOLDER_DEPTH_MAX)
		return arena_printf(arena, "folders are nested more than %d deep", FOLDER_DEPTH_MAX);
	for (; why == NULL && *names != NULL; names++) {
		char *name = folder_path(arena, below, *names);
		const char *path = folder_path(arena, tree->root, name);

		if (**names == '.' || folder_is_litter(*names))
			continue;
		if (++tree->seen > FOLDER_FILES_MAX)
			return arena_printf(arena, "there are more than %d files and folders", FOLDER_FILES_MAX);
		if (folder_type(path) != S_IFDIR)
			tree->paths[tree->count++] = name;
		else if (!folder_is_generated(arena, path) || folder_has(arena, path, "lab.json"))
			why = walk(tree, name, depth + 1);
	}
	return why;
}

char **
folder_tree(struct arena *arena, const char *folder, const char **why)
{
	struct tree *tree = arena_zero(arena, sizeof(*tree));

	tree->arena = arena;
	tree->root = folder;
	return (*why = walk(tree, ".", 0)) == NULL ? tree->paths : NULL;
}

/* ---- files ---------------------------------------------------------------------- */

/* Returns NULL, or what is wrong with the file. */
static const char *
read_text(struct arena *arena, const char *path, struct buffer *text)
{
	struct stat status;
	FILE *file;

	if (lstat(path, &status) == -1)
		return strerror(errno);
	if (!S_ISREG(status.st_mode))
		return "not a plain file (links are not followed)";
	if (status.st_size > FOLDER_FILE_MAX)
		return arena_printf(arena, "longer than %d bytes", FOLDER_FILE_MAX);
	if ((file = fopen(path, "r")) == NULL)
		return strerror(errno);
	file_read_stream(text, file, (size_t)status.st_size);
	fclose(file);
	if (text->length < (size_t)status.st_size)
		return "cannot be read to its end";
	text_to_utf8(text);
	return strlen(buffer_string(text)) < text->length ? "not text: save it as UTF-8" : NULL;
}

char *
folder_text(struct arena *arena, const char *folder, const char *name, const char **why)
{
	struct buffer bytes = {0};
	char *text = NULL;

	if ((*why = read_text(arena, folder_path(arena, folder, name), &bytes)) == NULL)
		text = arena_copy(arena, buffer_string(&bytes), bytes.length);
	else
		*why = arena_printf(arena, "%s: %s", name, *why);
	buffer_free(&bytes);
	return text;
}

bool
folder_make_way(struct arena *arena, const char *folder, const char *name)
{
	for (const char *slash = name; (slash = strchr(slash, '/')) != NULL; slash++) {
		const char *path = folder_path(arena, folder, arena_copy(arena, name, (size_t)(slash - name)));

		if (folder_type(path) != S_IFDIR && mkdir(path, 0777) == -1)
			return false;
	}
	return true;
}

void
folder_write(struct arena *arena, const char *folder, const char *name, const char *text)
{
	const char *path = folder_path(arena, folder, name);
	FILE *file;

	if (folder_type(path) == S_IFLNK)
		errx(EXIT_CRASH, "%s is a link, and eddy does not write through links: remove it", path);
	if (!folder_make_way(arena, folder, name) || (file = fopen(path, "w")) == NULL || fputs(text, file) == EOF ||
	    fclose(file) == EOF)
		trouble_err("%s", path);
}

const char *
folder_copy(struct arena *arena, const char *from, const char *to, const char *name)
{
	const char *why, *text = folder_text(arena, from, name, &why);

	if (text != NULL)
		folder_write(arena, to, name, text);
	return why;
}

const char *
folder_copy_tree(struct arena *arena, const char *from, const char *to)
{
	const char *why;

	for (char **name = folder_tree(arena, from, &why); name != NULL && *name != NULL; name++)
		folder_copy(arena, from, to, *name); /* binaries and links are left out */
	return why;
}

void
folder_create(const char *path, mode_t mode)
{
	if (mkdir(path, mode) == 0)
		return;
	if (errno == EEXIST)
		errx(EXIT_ARGUMENTS, "%s exists already: remove it, or name another folder with --out", path);
	trouble_err("%s", path);
}

static int
remove_one(const char *path, const struct stat *status, int type, struct FTW *place)
{
	(void)status, (void)type, (void)place;
	if (remove(path) == -1)
		trouble_err("%s", path);
	return 0;
}

void
folder_remove(const char *path)
{
	if (nftw(path, remove_one, 16, FTW_DEPTH | FTW_PHYS) == -1)
		trouble_note_shortage(errno, path);
	trouble_check();
}
