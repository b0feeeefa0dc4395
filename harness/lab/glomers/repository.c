/* Source is a program if it defines its language's entry point. Any other file is one if something can start it. */
#include "repository.h"

#include <fnmatch.h>
#include <regex.h>

#include "harness/cluster/compile/unbuilt.h"
#include "harness/explain/words.h"
#include "harness/lab/folder.h"
#include "harness/options/bare_word.h"
#include "harness/os/file_read.h"
#include "harness/os/os.h"

#define READ_MAX (1 << 20) /* the bytes of a file that decide what it is */

/* Extended regular expressions. */
#define GO_ENTRY   "^func main\\("
#define RUST_ENTRY "^(pub )?(async )?fn main\\("
#define C_ENTRY    "^((int|void|auto) +)?main *\\(|^(const )?struct program [[:alnum:]_ ]+="
#define SHELL      "^#!.*[/ ](ba|da|k|z|fi)?sh([[:space:]]|$)"
#ifdef __APPLE__
#define BINARY "\xcf\xfa\xed\xfe"
#else
#define BINARY "\177ELF"
#endif

static const char *
path_in(struct arena *arena, const char *folder, const char *name)
{
	return arena_printf(arena, "%s%s%s", folder, fnmatch("*/", folder, 0) == 0 ? "" : "/", name);
}

static bool
has_line(const char *path, const char *pattern)
{
	struct buffer text = {0};
	regex_t regex;
	bool has = false;

	if (file_read(&text, path, READ_MAX) && regcomp(&regex, pattern, REG_EXTENDED | REG_NEWLINE | REG_NOSUB) == 0) {
		has = regexec(&regex, buffer_string(&text), 0, NULL, 0) == 0;
		regfree(&regex);
	}
	buffer_free(&text);
	return has;
}

/* Some file systems make every file executable. */
static bool
is_binary(const char *path)
{
	struct buffer head = {0};
	const bool is =
	    os_is_program(path) && file_read(&head, path, strlen(BINARY)) && strcmp(buffer_string(&head), BINARY) == 0;

	buffer_free(&head);
	return is;
}

/* The files of one folder that matter. */
struct files {
	struct c_list go, rust, c; /* those with an entry point */
	struct c_list c_parts;     /* the other files in C or C++ */
	struct c_list binaries;
};

static void
sort_file(struct repository *r, struct files *f, const char *path)
{
	struct c_list *list = NULL;

	if (fnmatch("*.go", path, 0) == 0)
		list = has_line(path, GO_ENTRY) ? &f->go : NULL;
	else if (fnmatch("*.rs", path, 0) == 0)
		list = has_line(path, RUST_ENTRY) ? &f->rust : NULL;
	else if (c_program_is_source(path))
		list = has_line(path, C_ENTRY) ? &f->c : &f->c_parts;
	else if (fnmatch("*.sh", path, 0) == 0 || (c_program_is_script(path) && has_line(path, SHELL)))
		list = &r->scripts;
	else if (bare_word_script_pattern(path) != NULL || c_program_is_script(path))
		list = &r->programs;
	else if (is_binary(path))
		list = &f->binaries;
	if (list != NULL)
		c_list_add(r->arena, list, path);
}

/* If there is only one entry point, `whole` stands for it, unless that is NULL. Otherwise each gets the `parts`. */
static void
add_sources(struct repository *r, const struct c_list *entries, const char *whole, const char *parts)
{
	for (size_t i = 0; i < entries->count; i++, r->source_count++)
		c_list_add(r->arena, &r->programs,
		    entries->count == 1 && whole != NULL ? whole : words_join(r->arena, entries->items[i], "", parts));
}

/* A copy of Maelstrom has solutions among its demos. */
static bool
is_of_others(struct arena *arena, const char *folder)
{
	const char *name = folder_base(folder);

	return folder_is_litter(name) || folder_is_generated(arena, folder) || strcmp(name, "vendor") == 0 ||
	       strcmp(name, "gradle") == 0 || strcmp(name, "CMakeFiles") == 0 ||
	       (folder_has(arena, folder, "demo") && folder_has(arena, folder, "doc/workloads.md"));
}

/* `project` is the nearest folder above that has a Makefile or its like, or NULL. */
static void
read_folder(struct repository *r, const char *folder, const char *project, int depth)
{
	const size_t before = r->source_count;
	struct arena *arena = r->arena;
	struct files f = {0};

	project = unbuilt_is_project(folder) ? folder : project;
	for (char **name = folder_names(arena, folder, S_IFREG); *name != NULL; name++)
		sort_file(r, &f, path_in(arena, folder, *name));
	add_sources(r, &f.go, folder, "");
	add_sources(r, &f.rust, NULL, "");
	if (project == NULL)
		add_sources(r, &f.c, folder, c_list_join(arena, &f.c_parts, ","));
	else if (f.c.count > 0)
		c_list_add(arena, &r->projects, project);
	for (size_t i = 0; r->source_count == before && i < f.binaries.count; i++) /* or they are old builds */
		c_list_add(arena, &r->programs, f.binaries.items[i]);

	for (char **name = folder_names(arena, folder, S_IFDIR); depth < REPOSITORY_DEPTH_MAX && *name != NULL; name++)
		if (!is_of_others(arena, path_in(arena, folder, *name)))
			read_folder(r, path_in(arena, folder, *name), project, depth + 1);
}

struct repository
repository_read(struct arena *arena, const char *folder)
{
	struct repository r = {.arena = arena};

	read_folder(&r, folder, NULL, 0);
	return r;
}
