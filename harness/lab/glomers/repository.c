/* Source is a program if it defines its language's entry point. Any other file is one if something can start it. */
#include "repository.h"

#include <fnmatch.h>
#include <regex.h>

#include "harness/cluster/compile/c_origin.h"
#include "harness/explain/words.h"
#include "harness/lab/folder.h"
#include "harness/options/bare_word.h"
#include "harness/os/file_read.h"
#include "harness/os/os.h"

#define READ_MAX (1 << 20) /* the bytes of a file that decide what it is */

/* Extended regular expressions. */
#define GO_ENTRY     "^func main\\("
#define RUST_ENTRY   "^(pub )?(async )?fn main\\("
#define C_ENTRY      "^((int|void|auto) +)?main *\\(|^(const )?struct program [[:alnum:]_ ]+="
#define SCRIPT_ENTRY "^#!|__name__ *== *.__main__|require\\.main|import\\.meta\\.main|__FILE__ *=="
#define SHELL        "^#!.*[/ ](ba|da|k|z|fi)?sh([[:space:]]|$)"
#define IMPORT_OF    "(^|[^[:alnum:]_])(import|from|require(_relative)?)[ (](.*[^[:alnum:]_-])?%s([^[:alnum:]_-]|$)"

#ifdef __APPLE__
#define BINARY "\xcf\xfa\xed\xfe"
#else
#define BINARY "\177ELF"
#endif
#define LIBRARIES "*.so *.so.[0-9]* *.dylib *.node *.a *.o"

enum language { IN_GO, IN_RUST, IN_C, IN_OTHER };

struct reader {
	struct repository *r;
	struct arena *arena;
	struct project *projects;  /* all folders with a tool's file, outer ones first */
	struct c_list files;       /* the scripts, jars and binaries */
	bool builds[IN_OTHER + 1]; /* eddy builds source in this language */
	struct c_list words, names;
};

static const char *
path_in(struct arena *arena, const char *folder, const char *name)
{
	return arena_printf(arena, "%s%s%s", folder, fnmatch("*/", folder, 0) == 0 ? "" : "/", name);
}

/* ---- what a file is ------------------------------------------------------------------------ */

static bool
has_line(const char *path, const char *pattern)
{
	struct buffer text = {};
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
	struct buffer head = {};
	const bool is = os_is_program(path) && !unbuilt_matches(LIBRARIES, path) &&
			file_read(&head, path, strlen(BINARY)) && strcmp(buffer_string(&head), BINARY) == 0;

	buffer_free(&head);
	return is;
}

static enum language
language_of(struct arena *arena, const char *binary)
{
	if (c_origin_find(arena, binary, "Go buildinf") != NULL)
		return IN_GO;
	if (c_origin_find(arena, binary, "/rustc") != NULL)
		return IN_RUST;
	return IN_C;
}

bool
repository_is_module(const struct repository *r, const struct candidate *c)
{
	const char *pattern = bare_word_script_pattern(c->word), *base = folder_base(c->word);
	const char *stem = arena_copy(r->arena, base, strcspn(base, "."));

	if (pattern == NULL || has_line(c->word, SCRIPT_ENTRY))
		return false;
	if (strcmp(stem, "__init__") == 0)
		return true;
	for (const struct candidate *other = r->programs; other < r->programs + r->count; other++)
		if (other != c && bare_word_script_pattern(other->word) == pattern &&
		    has_line(other->word, arena_printf(r->arena, IMPORT_OF, stem)))
			return true;
	return false;
}

/* ---- projects ------------------------------------------------------------------------------- */

static bool
is_in(const struct project *p, const char *path)
{
	const size_t length = strlen(p->folder);

	return strncmp(path, p->folder, length) == 0 && (path[length] == '/' || p->folder[length - 1] == '/');
}

static void
add_projects(struct reader *in, const char *folder)
{
	struct project **end = &in->projects;

	while (*end != NULL)
		end = &(*end)->next;
	for (const struct unbuilt_tool *tool = unbuilt_tools; tool->name != NULL; tool++) {
		if (!unbuilt_is_project_of(tool, folder))
			continue;
		*end = arena_alloc(in->arena, sizeof(**end));
		**end = (struct project){.tool = tool, .folder = folder};
		end = &(*end)->next;
	}
}

static bool
is_later(struct timespec a, struct timespec b)
{
	return a.tv_sec != b.tv_sec ? a.tv_sec > b.tv_sec : a.tv_nsec > b.tv_nsec;
}

/* Moves a time on to that of a file, and returns whether the file is newer. */
static bool
advance(struct timespec *time, const char *path)
{
	struct stat file;

	if (stat(path, &file) == -1 || !is_later(file.st_mtim, *time))
		return false;
	*time = file.st_mtim;
	return true;
}

/* Returns whether a file is the source of a project. */
static bool
note_source(struct reader *in, const char *path)
{
	struct project *p = in->projects;

	while (p != NULL && !(is_in(p, path) && unbuilt_matches(p->tool->sources, path)))
		p = p->next;
	if (p == NULL)
		return false;
	if (advance(&p->edited, path))
		p->newest_source = path;
	p->has_entry = p->has_entry || !unbuilt_matches(UNBUILT_C_FILES, path) || has_line(path, C_ENTRY);
	return true;
}

/* Returns the project that has built a program, or NULL. */
static struct project *
maker_of(const struct reader *in, const char *path)
{
	for (struct project *p = in->projects; p != NULL; p = p->next)
		if (p->has_entry && is_in(p, path) &&
		    (p->tool->products != NULL ? unbuilt_matches(p->tool->products, path)
					       : is_binary(path) && language_of(in->arena, path) == IN_C))
			return p;
	return NULL;
}

/* ---- the walk ------------------------------------------------------------------------------- */

/* The sources in one folder that eddy builds. */
struct sources {
	struct c_list entries[IN_OTHER]; /* the files with an entry point, by language */
	struct c_list c_parts;           /* the other files in C or C++ */
};

static void
sort_file(struct reader *in, struct sources *s, const char *path)
{
	struct c_list *list = NULL;

	if (note_source(in, path))
		return;
	if (fnmatch("*.go", path, 0) == 0)
		list = has_line(path, GO_ENTRY) ? &s->entries[IN_GO] : NULL;
	else if (fnmatch("*.rs", path, 0) == 0) /* Cargo itself runs a build.rs */
		list = has_line(path, RUST_ENTRY) && fnmatch("*/build.rs", path, 0) != 0 ? &s->entries[IN_RUST] : NULL;
	else if (c_program_is_source(path))
		list = has_line(path, C_ENTRY) ? &s->entries[IN_C] : &s->c_parts;
	else if (fnmatch("*.sh", path, 0) == 0 || (c_program_is_script(path) && has_line(path, SHELL)))
		list = &in->r->scripts;
	else if (bare_word_script_pattern(path) != NULL || c_program_is_script(path) || is_binary(path))
		list = &in->files;
	if (list != NULL)
		c_list_add(in->arena, list, path);
	for (struct project *p = in->projects; p != NULL && unbuilt_matches(LIBRARIES " *.dll", path); p = p->next)
		if (is_in(p, path))
			advance(&p->built, path);
}

static void
add_candidate(struct reader *in, const char *word, const char *name)
{
	c_list_add(in->arena, &in->words, word);
	c_list_add(in->arena, &in->names, name + (strncmp(name, "./", 2) == 0 ? 2 : 0));
}

/* If there is only one entry point, `whole` stands for it, unless that is NULL. Otherwise each gets the `parts`. */
static void
add_sources(struct reader *in, const struct sources *s, enum language language, const char *whole, const char *parts)
{
	const struct c_list *entries = &s->entries[language];

	for (size_t i = 0; i < entries->count; i++, in->r->source_count++) {
		const char *word =
		    entries->count == 1 && whole != NULL ? whole : words_join(in->arena, entries->items[i], "", parts);

		add_candidate(in, word, word == in->r->folder ? entries->items[i] : word);
		in->builds[language] = true;
	}
}

/* A copy of Maelstrom has solutions among its demos. */
static bool
is_of_others(struct arena *arena, const char *folder)
{
	const char *name = folder_base(folder);

	return folder_is_litter(name) || folder_is_generated(arena, folder) || strcmp(name, "vendor") == 0 ||
	       strcmp(name, "gradle") == 0 || strcmp(name, "CMakeFiles") == 0 ||
	       unbuilt_matches("*.runfiles _deps", name) ||
	       (folder_has(arena, folder, "demo") && folder_has(arena, folder, "doc/workloads.md"));
}

static void read_folder(struct reader *, const char *folder, int depth);

/* This is the only link that eddy follows. */
static void
read_outputs(struct reader *in, const char *folder, int depth)
{
	for (const struct project *p = in->projects; p != NULL; p = p->next)
		if (p->folder == folder && p->tool->output != NULL &&
		    folder_type(path_in(in->arena, folder, p->tool->output)) == S_IFLNK)
			read_folder(in, path_in(in->arena, path_in(in->arena, folder, p->tool->output), ""), depth + 1);
}

static void
read_folder(struct reader *in, const char *folder, int depth)
{
	struct arena *arena = in->arena;
	struct sources s = {};

	if (depth > REPOSITORY_DEPTH_MAX)
		return;
	add_projects(in, folder);
	for (char **name = folder_names(arena, folder, S_IFREG); *name != NULL; name++)
		sort_file(in, &s, path_in(arena, folder, *name));
	add_sources(in, &s, IN_GO, folder, "");
	add_sources(in, &s, IN_RUST, NULL, "");
	add_sources(in, &s, IN_C, s.entries[IN_GO].count == 0 ? folder : NULL, c_list_join(arena, &s.c_parts, ","));
	for (char **name = folder_names(arena, folder, S_IFDIR); *name != NULL; name++)
		if (!is_of_others(arena, path_in(arena, folder, *name)))
			read_folder(in, path_in(arena, folder, *name), depth + 1);
	read_outputs(in, folder, depth);
}

/* ---- the source decides ----------------------------------------------------------------------- */

/* A build need not touch every program, but it leaves at least one product that is newer than all sources. */
static void
date_projects(struct reader *in)
{
	for (size_t i = 0; i < in->files.count; i++) {
		struct project *p = maker_of(in, in->files.items[i]);

		if (p != NULL) {
			advance(&p->built, in->files.items[i]);
			p->has_program = true;
		}
	}
	for (struct project *p = in->projects; p != NULL; p = p->next)
		p->is_stale = p->has_program && is_later(p->edited, p->built);
}

/* eddy cannot tell from which source a binary was built, so any source in its language takes its place. */
static void
add_files(struct reader *in)
{
	for (size_t i = 0; i < in->files.count; i++) {
		const char *path = in->files.items[i];
		const struct project *p = maker_of(in, path);

		if (p == NULL && is_binary(path) && in->builds[language_of(in->arena, path)])
			c_list_add(in->arena, &in->r->old_builds, path);
		else if (p == NULL || !p->is_stale)
			add_candidate(in, path, path);
	}
}

struct repository
repository_read(struct arena *arena, const char *folder)
{
	struct repository r = {.arena = arena, .folder = folder};
	struct reader in = {.r = &r, .arena = arena};
	struct project **end = &r.projects;

	read_folder(&in, folder, 0);
	date_projects(&in);
	add_files(&in);
	r.programs = arena_alloc(arena, (in.words.count + 1) * sizeof(*r.programs));
	for (; r.count < in.words.count; r.count++)
		r.programs[r.count] = (struct candidate){in.words.items[r.count], in.names.items[r.count]};
	for (struct project *p = in.projects; p != NULL; p = p->next)
		if (p->has_entry) {
			*end = p;
			end = &p->next;
		}
	*end = NULL;
	return r;
}
