/* Writes, finds and checks the origin of a binary. */
#include "c_origin.h"

#include <sys/stat.h>

#include <string.h>

#include "harness/os/file_read.h"
#include "tool.h"

#define VERSION    1
#define BINARY_MAX (16 << 20)

/* It is put together here, since eddy's own binary must not have it. */
static const char *
first_line(struct arena *arena)
{
	return arena_printf(arena, "eddy origin %d\n", VERSION);
}

/* Returns NULL if a file cannot be read. */
static const char *
sums_of(struct arena *arena, const char *name, const struct c_list *files)
{
	struct buffer command = {0};
	char *sums;
	int status;

	buffer_append_string(&command, "cksum </dev/null");
	for (size_t i = 0; i < files->count; i++)
		buffer_printf(&command, " %s", tool_quote(arena, files->items[i]));
	status = tool_ask(&(struct tool){.source = name, .quiet = true}, buffer_string(&command), NULL, arena, &sums);
	buffer_free(&command);
	return status == 0 ? sums : NULL;
}

const char *
c_origin_text(const struct c_program *p)
{
	const struct c_request *r = &p->request;
	const char *const lines[] = {r->directory, r->sources, r->cc, r->cflags, r->ldflags, NULL};
	const char *text = first_line(p->arena), *sums = sums_of(p->arena, p->name, &p->files);

	for (const char *const *line = lines; *line != NULL; line++) {
		if (strchr(*line, '\n') != NULL)
			return NULL;
		text = arena_printf(p->arena, "%s%s\n", text, *line);
	}
	return sums != NULL ? arena_printf(p->arena, "%s%s", text, sums) : NULL;
}

/* A large file counts as empty. */
static struct buffer
read_binary(const char *path)
{
	struct buffer bytes = {0};
	struct stat status;

	if (stat(path, &status) == 0 && S_ISREG(status.st_mode) && status.st_size <= BINARY_MAX)
		file_read(&bytes, path, BINARY_MAX);
	return bytes;
}

static const char *
find(struct buffer *bytes, const char *text)
{
	return memmem(buffer_string(bytes), bytes->length, text, strlen(text));
}

char *
c_origin_find(struct arena *arena, const char *binary, const char *beginning)
{
	struct buffer bytes = read_binary(binary);
	const char *at = find(&bytes, beginning);
	char *rest = at != NULL ? arena_printf(arena, "%s", at + strlen(beginning)) : NULL;

	buffer_free(&bytes);
	return rest;
}

bool
c_origin_may_be_c(const char *binary)
{
	struct buffer bytes = read_binary(binary);
	const bool has_c = find(&bytes, "GCC: (") || find(&bytes, "clang version") || find(&bytes, "libjansson");
	const bool has_cxx =
	    find(&bytes, "__gxx_personality") || find(&bytes, "libstdc++.so") || find(&bytes, "libc++.");
	const bool may_be = has_c && !has_cxx && !find(&bytes, "/rustc") && !find(&bytes, "Go buildinf") &&
			    !find(&bytes, "Py_BytesMain");

	buffer_free(&bytes);
	return may_be && !c_program_is_script(binary);
}

bool
c_origin_read(struct c_origin *origin, struct arena *arena, const char *binary)
{
	struct c_request *r = &origin->request;
	char *rest = c_origin_find(arena, binary, first_line(arena));

	if (rest == NULL)
		return false;
	r->directory = strsep(&rest, "\n");
	r->sources = strsep(&rest, "\n");
	r->cc = strsep(&rest, "\n");
	r->cflags = strsep(&rest, "\n");
	r->ldflags = strsep(&rest, "\n");
	origin->sums = rest;
	return rest != NULL && r->directory[0] == '/' && c_program_is_source(r->sources);
}

/* A line of cksum(1) has two numbers and the path, which is absolute here. */
const char *
c_origin_change(const struct c_origin *origin, struct arena *arena)
{
	char *rest = arena_printf(arena, "%s", origin->sums);
	struct c_list lines = {0}, files = {0};
	const char *now, *path;

	for (const char *line; (line = strsep(&rest, "\n")) != NULL && (path = strchr(line, '/')) != NULL;) {
		if (!file_is_regular(path))
			return arena_printf(arena, "%s is gone", path);
		c_list_add(arena, &lines, line);
		c_list_add(arena, &files, path);
	}
	if (!file_is_folder(origin->request.directory))
		return arena_printf(arena, "%s is gone", origin->request.directory);
	if ((now = sums_of(arena, origin->request.sources, &files)) == NULL)
		return "its sources cannot be read";
	for (size_t i = 0; i < lines.count; i++)
		if (strstr(now, lines.items[i]) == NULL)
			return arena_printf(arena, "%s has changed", strchr(lines.items[i], '/'));
	return NULL;
}
