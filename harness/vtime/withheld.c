/* Keeps the names in memory that eddy shares with its children, since those do most of the runs. */
#include "withheld.h"

#include <ctype.h>
#include <err.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "harness/cluster/compile/watched.h"
#include "harness/cluster/process/program_file.h"
#include "harness/value/digest.h"
#include "memory.h"
#include "vtime.h"

#define NAMES_MAX      1024
#define NAME_BYTES     128
#define SEARCHED_SLOTS 4096
#define FILE_BYTES_MAX ((off_t)1 << 30)
#define TEXT_BYTES     4096 /* a file without a NUL in so many bytes is a text */
#define BINARY_LEAST   5    /* a shorter name turns up in any binary by chance */

#define NAME_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_"

extern char **environ; /* NOLINT(readability-redundant-declaration): only some systems declare it */

/* Logins, terminals, CI and build tools set these. They do not configure a node, although its libraries name them. */
static const char *const ambient_names[] = {"_", "PWD", "OLDPWD", "SHELL", "SHLVL", "USER", "USERNAME", "LOGNAME",
    "HOSTNAME", "MAIL", "EDITOR", "PAGER", "LANGUAGE", "DISPLAY", "TERM", "TERM_*", "COLORTERM", "NO_COLOR", "COLUMNS",
    "LINES", "TMPDIR", "TMP", "TEMP", "SSH_*", "XDG_*", "CI", "container", "*_proxy", "*_PROXY", "SSL_CERT_*", "CC",
    "CXX", "MAKE*", "MFLAGS", "GOROOT", "GOPATH", "GOPROXY", "GOFLAGS", "GOCACHE", "GOOS", "GOARCH", "CGO_*", "CARGO_*",
    "RUSTUP_*", "EDDY_*", NULL};

/* Interpreters and libraries name hundreds of variables that the program does not care about. */
static const char *const runtime_files[] = {"*/lib/python*", "*/lib/ruby/*", "*/gems/*", "*/node_modules/*", "*.so",
    "*.so.*", "*/lib/modules", "*/bin/python*", "*/bin/ruby", "*/bin/java", "*/bin/bash", "*/bin/bun", "*/bin/deno",
    "*/dotnet", "*/erts-*", NULL};

static struct search {
	struct variable {
		char name[NAME_BYTES];
		bool is_set; /* in eddy's environment; otherwise it is an earlier one */
		_Atomic bool is_found;
		bool is_told;
		char file[NAME_BYTES]; /* the last part of the path in which it was found */
	} variables[NAMES_MAX];
	size_t count;
	uint64_t searched[SEARCHED_SLOTS]; /* digests of paths; a new one replaces what its slot held */
} * search;

static bool
matches(const char *const *patterns, const char *text)
{
	while (*patterns != NULL && fnmatch(*patterns, text, 0) != 0)
		patterns++;
	return *patterns != NULL;
}

/* ---- names ------------------------------------------------------------------------- */

/* Copies the name with which a text begins. Returns false unless it is a plain one, and ends with this character. */
static bool
copy_name(char name[NAME_BYTES], const char *text, char end)
{
	const size_t length = strspn(text, NAME_CHARACTERS);

	snprintf(name, NAME_BYTES, "%.*s", (int)length, text);
	return length > 1 && length < NAME_BYTES && text[length] == end;
}

void
withheld_list(struct buffer *list)
{
	char name[NAME_BYTES];

	for (char **variable = environ; *variable != NULL; variable++)
		if (copy_name(name, *variable, '=') && !vtime_passes_on(*variable) && !matches(ambient_names, name))
			buffer_printf(list, "%s\n", name);
}

/* Returns whether --env has the name, or the search has it already. */
static bool
is_known(const struct node_options *node, const char *name)
{
	for (const char *const *given = node->env; given != NULL && *given != NULL; given++)
		if (strcspn(*given, "=") == strlen(name) && strncmp(*given, name, strlen(name)) == 0)
			return true;
	for (size_t i = 0; i < search->count; i++)
		if (strcmp(search->variables[i].name, name) == 0)
			return true;
	return false;
}

static void
add_names(const struct node_options *node, const char *list)
{
	for (const char *end; list != NULL && (end = strchr(list, '\n')) != NULL && search->count < NAMES_MAX;
	     list = end + 1) {
		struct variable *variable = &search->variables[search->count];

		if (!copy_name(variable->name, list, '\n') || is_known(node, variable->name))
			continue;
		variable->is_set = getenv(variable->name) != NULL;
		search->count++;
	}
}

/* ---- files ------------------------------------------------------------------------- */

struct contents {
	const char *path, *begin, *end;
	bool is_text;
};

static bool
is_of_name(char c)
{
	return isalnum((unsigned char)c) || c == '_';
}

/* In a text a name is a whole word. Go and Rust put the strings of a binary side by side, but hardly any ends in _. */
static bool
is_named_at(const struct contents *file, const char *at, const char *name)
{
	const size_t length = strlen(name);

	if (length > (size_t)(file->end - at) || memcmp(at, name, length) != 0)
		return false;
	if (!file->is_text)
		return length >= BINARY_LEAST && (at == file->begin || at[-1] != '_');
	return (at == file->begin || !is_of_name(at[-1])) && (at + length == file->end || !is_of_name(at[length]));
}

static void
look_at(const struct contents *file, const char *at)
{
	const char *slash = strrchr(file->path, '/');

	for (struct variable *v = search->variables; v < search->variables + search->count; v++) {
		if (v->name[0] != *at || v->is_found || !is_named_at(file, at, v->name))
			continue;
		strlcpy(v->file, slash != NULL ? slash + 1 : file->path, sizeof(v->file));
		v->is_found = true;
	}
}

static uint16_t
pair_at(const char *at)
{
	uint16_t pair;

	memcpy(&pair, at, sizeof(pair));
	return pair;
}

/* One pass serves all names, since a binary may have a hundred megabytes. */
static void
search_contents(const struct contents *file)
{
	bool *begins_name = memory_zero((UINT16_MAX + 1) * sizeof(*begins_name));

	for (size_t i = 0; i < search->count; i++)
		begins_name[pair_at(search->variables[i].name)] = true;
	for (const char *at = file->begin; at + 1 < file->end; at++)
		if (begins_name[pair_at(at)])
			look_at(file, at);
	free(begins_name);
}

static bool
is_new(const char *path)
{
	const uint64_t key = digest_bytes(1, path, strlen(path));
	const bool was_searched = search->searched[key % SEARCHED_SLOTS] == key;

	search->searched[key % SEARCHED_SLOTS] = key;
	return !was_searched;
}

/* It opens only regular files, since opening a pipe or a device has effects. */
static void
search_file(const char *path)
{
	struct stat status;
	const char *bytes;
	size_t size;
	int fd;

	if (!is_new(path) || stat(path, &status) == -1 || !S_ISREG(status.st_mode) || status.st_size > FILE_BYTES_MAX ||
	    (fd = open(path, O_RDONLY | O_CLOEXEC)) == -1)
		return;
	size = (size_t)status.st_size;
	bytes = mmap(NULL, size, PROT_READ, MAP_PRIVATE, fd, 0);
	close(fd);
	if (bytes == MAP_FAILED)
		return;
	search_contents(&(struct contents){.path = path,
	    .begin = bytes,
	    .end = bytes + size,
	    .is_text = memchr(bytes, '\0', size < TEXT_BYTES ? size : TEXT_BYTES) == NULL});
	munmap((void *)(uintptr_t)bytes, size);
}

/* Many people call their own program `node`, too. */
static bool
is_node_js(const char *path)
{
	char npm[PATH_MAX];

	if (fnmatch("*/bin/node", path, 0) != 0)
		return false;
	snprintf(npm, sizeof(npm), "%.*snpm", (int)(strlen(path) - strlen("node")), path);
	return access(npm, F_OK) == 0;
}

bool
withheld_is_looking(void)
{
	return search != NULL && search->count > 0;
}

void
withheld_search(const char *path)
{
	if (withheld_is_looking() && !watched_is_of_system(path) && !matches(runtime_files, path) && !is_node_js(path))
		search_file(path);
}

/* ---- the search -------------------------------------------------------------------- */

/* A sweep may take all its results from an earlier one, so these files do not wait for the tracer. */
static void
search_command(const struct node_options *node)
{
	struct buffer error = {0};
	char *path = program_find(node->bin, &error);

	if (path != NULL)
		withheld_search(path);
	if (program_is_in_path(node->bin) && node->args != NULL && node->args[0] != NULL && node->args[0][0] == '/')
		withheld_search(node->args[0]);
	free(path);
	buffer_free(&error);
}

void
withheld_begin(const struct node_options *node, const char *earlier)
{
	struct buffer list = {0};

	if (search != NULL || !server_is_traced(node))
		return;
	search = mmap(NULL, sizeof(*search), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (search == MAP_FAILED)
		memory_exhausted();
	withheld_list(&list);
	add_names(node, buffer_string(&list));
	add_names(node, earlier);
	buffer_free(&list);
	search_command(node);
	withheld_warn();
}

static const char *
placeholder(const struct variable *variable)
{
	return variable->is_set ? "" : "=VALUE";
}

void
withheld_warn(void)
{
	for (size_t i = 0; search != NULL && i < search->count; i++) {
		struct variable *v = &search->variables[i];

		if (!v->is_found || v->is_told)
			continue;
		v->is_told = true;
		fflush(stdout);
		warnx("warning: %s names the variable %s, which %s. To pass it: --env %s%s", v->file, v->name,
		    v->is_set ? "a simulation withholds" : "the stored run had", v->name, placeholder(v));
	}
}

const char *
withheld_flags(struct arena *arena)
{
	const char *all = NULL;

	for (size_t i = 0; search != NULL && i < search->count; i++) {
		const struct variable *v = &search->variables[i];

		if (v->is_found)
			all = arena_printf(arena, "%s%s--env %s%s", all != NULL ? all : "", all != NULL ? " " : "",
			    v->name, placeholder(v));
	}
	return all;
}
