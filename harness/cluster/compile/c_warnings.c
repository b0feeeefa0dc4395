/* Compiles each source once more, and reads the compiler's messages. */
#include "c_warnings.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "c_object.h"
#include "harness/os/file_read.h"

#define SECONDS_MAX "5" /* of processor time, for one attempt at one source */

/*
 * What is never used explains no failure. Neither does a malloc(3) that might fail, or a leak. No flag says that of
 * realloc(3), so the analyzer must not recognise it.
 */
#define USUAL "-Wall -Wno-unused -Wno-error -fdiagnostics-color=never -fno-show-column"
#define ANALYZER                                                                                              \
	"-Wformat-truncation=2 -fanalyzer -Wno-analyzer-possible-null-dereference -Wno-analyzer-malloc-leak " \
	"-Wno-analyzer-possible-null-argument -Wno-analyzer-file-leak -Wno-analyzer-fd-leak "                 \
	"-Drealloc=realloc_that_succeeds"

#define UNSET "use of uninitialized value '"

/* Only gcc has the first flags, for C. Any optimisation hides an unset variable from its analyzer. */
static const char *const attempts[] = {USUAL " -O0 " ANALYZER, USUAL " -Wconditional-uninitialized", USUAL, NULL};

/* One that the compiler repeats for several lines of a file gets only their numbers. */
static void
add_warning(struct arena *arena, struct c_list *warnings, const char *file, const char *number, const char *text)
{
	const char *start = arena_printf(arena, "%s:", file),
		   *rest = arena_printf(arena, ": the compiler says: %s", text);

	for (size_t i = 0; i < warnings->count; i++) {
		const char *old = warnings->items[i], *at = strstr(old, rest);

		if (strncmp(old, start, strlen(start)) == 0 && at != NULL && strcmp(at, rest) == 0) {
			warnings->items[i] = arena_printf(arena, "%.*s, %s%s", (int)(at - old), old, number, rest);
			return;
		}
	}
	c_list_add(arena, warnings, arena_printf(arena, "%s%s%s", start, number, rest));
}

static bool
is_in_name(char c)
{
	return isalnum((unsigned char)c) || c == '_';
}

/* Returns whether the function around a line has passed a variable's address behind a format, up to that line. */
static bool
is_unpacked(const char *code, long number, const char *name, size_t length)
{
	bool has_format = false, is_passed = false;

	for (const char *c = code; *c != '\0' && number > 0; number -= *c++ == '\n') {
		if (*c == '"' || *c == ';')
			has_format = *c == '"';
		else if (*c == '}' && c > code && c[-1] == '\n')
			is_passed = false;
		else if (*c == '&' && has_format && strncmp(c + 1, name, length) == 0 && !is_in_name(c[1 + length]))
			is_passed = true;
	}
	return is_passed;
}

/* gcc's analyzer does not see what a function stores through va_arg(), as one like node_unpack() does. */
static bool
is_known_false(const char *path, const char *number, const char *text)
{
	struct buffer code = {0};
	size_t length = 0;
	bool is_false;

	if (strncmp(text, UNSET, strlen(UNSET)) != 0)
		return false;
	for (text += strlen(UNSET); is_in_name(text[length]);)
		length++;
	file_read(&code, path, FILE_READ_ALL);
	is_false = length > 0 && is_unpacked(buffer_string(&code), strtol(number, NULL, 10), text, length);
	buffer_free(&code);
	return is_false;
}

/* A line is "PATH:LINE: warning: TEXT [CWE-457] [-Wflag]". The first one about a line of the source is enough. */
static void
take_line(const struct c_program *p, char *line, struct c_list *places, struct c_list *warnings)
{
	char *text = strstr(line, ": warning: "), *number, *end;
	const char *path, *place;

	if (text == NULL)
		return;
	*text = '\0';
	text += strlen(": warning: ");
	if ((number = strrchr(line, ':')) == NULL)
		return;
	*number++ = '\0';
	if ((path = c_program_own_file(p, line)) == NULL || is_known_false(path, number, text))
		return;
	if ((end = strstr(text, " [CWE-")) != NULL || (end = strstr(text, " [-W")) != NULL)
		*end = '\0';
	place = arena_printf(p->arena, "%s:%s", strrchr(path, '/') + 1, number);
	if (!c_list_has(places, place))
		add_warning(p->arena, warnings, strrchr(path, '/') + 1, number, text);
	c_list_add(p->arena, places, place);
}

static char *
messages_of(const struct c_program *p, const char *source)
{
	char *lines = NULL;
	int status = -1;

	for (const char *const *flags = attempts + p->is_cxx; *flags != NULL && status != 0; flags++)
		status = tool_ask(&(struct tool){.source = p->name, .quiet = true},
		    c_program_command(p, "ulimit -t " SECONDS_MAX "; LC_ALL=C %s %s -S -o /dev/null %s 2>&1",
			c_object_compiler(p), *flags, c_program_input(p, source)),
		    NULL, p->arena, &lines);
	return lines;
}

struct c_list
c_warnings_find(struct arena *arena, const char *word)
{
	struct c_list places = {0}, warnings = {0};
	struct c_program p;

	if (c_program_open(&p, arena, word) != 0)
		return warnings;
	for (size_t i = 0; i < p.sources.count; i++)
		for (char *lines = messages_of(&p, p.sources.items[i]); lines != NULL;)
			take_line(&p, strsep(&lines, "\n"), &places, &warnings);
	return warnings;
}
