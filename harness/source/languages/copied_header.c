/* Goes by the size and the first lines of a header, since its name says nothing. */
#include "copied_header.h"

#include <fnmatch.h>
#include <string.h>

#include "fnv.h"
#include "harness/os/file_read.h"

#define LONG_BYTES   (32 << 10) /* about 1000 lines */
#define HUGE_BYTES   (256 << 10)
#define NOTICE_BYTES 4096 /* at the beginning of a file */

struct verdict {
	bool is_known, is_library;
};

static bool
is_header(const char *path)
{
	return fnmatch("*.[hH]", path, 0) == 0 || fnmatch("*.hh", path, 0) == 0 ||
	       fnmatch("*.h[px+][px+]", path, 0) == 0;
}

/* Returns the first line near the beginning of a text that claims a copyright, in the arena, or NULL. */
static const char *
notice_of(struct arena *arena, const char *text)
{
	char *rest = arena_copy(arena, text, strnlen(text, NOTICE_BYTES));

	for (const char *line; (line = strsep(&rest, "\n")) != NULL;)
		if (strcasestr(line, "copyright") != NULL)
			return strcasestr(line, "copyright");
	return NULL;
}

static bool
is_library(struct arena *arena, const char *path, const char *program)
{
	struct buffer header = {0}, own = {0};
	const char *notice;
	bool is_foreign;

	file_read(&header, path, HUGE_BYTES);
	file_read(&own, program, NOTICE_BYTES);
	notice = notice_of(arena, buffer_string(&header));
	is_foreign = header.length >= HUGE_BYTES ||
		     (header.length >= LONG_BYTES && notice != NULL && strstr(buffer_string(&own), notice) == NULL);
	buffer_free(&header);
	buffer_free(&own);
	return is_foreign;
}

bool
copied_header_is_library(struct execution *x, const char *path, const char *program)
{
	struct verdict *verdict = execution_object(x, fnv_text(fnv_text(FNV_BASIS, path), "header"), sizeof(*verdict));

	if (!verdict->is_known)
		*verdict = (struct verdict){true, is_header(path) && is_library(&x->arena, path, program)};
	return verdict->is_library;
}
