/* Finds lines of the user's source: in the sites that wrappers get, and on the stack. */
#include <limits.h>
#include <string.h>
#include <unwind.h>

#include "checked_internal.h"

constexpr int FRAMES_MAX = 64;
constexpr int QUOTED_LINES_MAX = 4;

/* Returns the colon before the line of a site. The path may have colons, too. */
static const char *
end_of_path(const char *site)
{
	const char *at = strrchr(site, ':');

	while (*--at != ':')
		continue;
	return at;
}

const char *
checked_site_function(const char *site)
{
	return strrchr(site, ':') + 1;
}

const char *
checked_site_new(const char *file, unsigned line)
{
	struct buffer site = {};

	buffer_printf(&site, "%s:%u:", file, line);
	return buffer_string(&site);
}

void
checked_site_write(struct buffer *text, const char *site)
{
	const char *slash = strrchr(site, '/'), *name = slash != NULL ? slash + 1 : site;

	buffer_append(text, name, (size_t)(strrchr(site, ':') - name));
}

void
checked_site_quote(struct buffer *text, const char *site)
{
	const long first = strtol(end_of_path(site) + 1, NULL, 10);
	char *path = memory_copy(site, (size_t)(end_of_path(site) - site)), *line = NULL;
	FILE *file = fopen(path, "r");
	size_t size = 0;
	int open = 0; /* parentheses */

	free(path);
	if (file == NULL)
		return;
	for (long number = 1; number < first + QUOTED_LINES_MAX && getline(&line, &size, file) != -1; number++) {
		const char *code = line + strspn(line, " \t");

		if (number < first)
			continue;
		buffer_printf(text, "    %s%.*s\n", number > first ? "    " : "", (int)strcspn(code, "\r\n"), code);
		for (; *code != '\0'; code++)
			open += (*code == '(') - (*code == ')');
		if (open <= 0)
			break;
	}
	free(line);
	fclose(file);
}

/* ---- the stack ---------------------------------------------------------------- */

struct unwinding {
	void **next, **end;
};

static _Unwind_Reason_Code
take_frame(struct _Unwind_Context *context, void *arg)
{
	struct unwinding *u = arg;
	int is_interrupted = 0; /* by a signal, so it stands before its instruction and not behind it */
	const uintptr_t address = _Unwind_GetIPInfo(context, &is_interrupted);

	*u->next++ = (void *)(address + (is_interrupted != 0));
	return u->next < u->end ? _URC_NO_REASON : _URC_END_OF_STACK;
}

void
checked_frames(void *frames[], size_t count)
{
	_Unwind_Backtrace(take_frame, &(struct unwinding){frames, frames + count});
}

bool
checked_is_users_file(const char *path)
{
	char real[PATH_MAX], line[PATH_MAX + sizeof("\n\n")];

	if (realpath(path, real) == NULL)
		return false;
	if (checked_process.files == NULL)
		return strncmp(real, "/usr/include/", strlen("/usr/include/")) != 0 &&
		       strstr(real, "/include/eddy/") == NULL;
	snprintf(line, sizeof(line), "\n%s\n", real);
	return strstr(checked_process.files, line) != NULL;
}

const char *
checked_site_of(void *const frames[], size_t count)
{
	for (size_t i = 0; checked_process.sanitizer != NULL && i < count && frames[i] != NULL; i++) {
		char text[PATH_MAX] = "", *path;
		unsigned line;

		checked_process.sanitizer->symbolize(frames[i], "%l %s", text, sizeof(text));
		if ((line = (unsigned)strtoul(text, &path, 10)) > 0 && checked_is_users_file(path + 1))
			return checked_site_new(path + 1, line);
	}
	return NULL;
}

const char *
checked_site_here(void)
{
	void *frames[FRAMES_MAX] = {};

	if (checked_process.call != NULL || checked_process.sanitizer == NULL)
		return checked_process.call;
	checked_frames(frames, FRAMES_MAX);
	return checked_site_of(frames, FRAMES_MAX);
}

/* The first frame is malloc() or free() itself. The sanitizer gives addresses within the calls. */
struct heap_callers
checked_heap_callers(void *block, bool of_free)
{
	const struct checked_sanitizer *sanitizer = checked_process.sanitizer;
	struct heap_callers callers = {};
	void *frames[HEAP_CALLERS + 1] = {};
	int thread = 0;
	const size_t count =
	    (of_free ? sanitizer->freed_at : sanitizer->allocated_at)(block, frames, HEAP_CALLERS + 1, &thread);

	for (size_t i = 1; i < count; i++)
		callers.frames[i - 1] = (char *)frames[i] + 1;
	return callers;
}
