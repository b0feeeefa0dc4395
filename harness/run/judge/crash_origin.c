/* Takes both from the lines that traceback.h picks. */
#include "crash_origin.h"

#include <ctype.h>
#include <string.h>

#include "harness/explain/traceback.h"

#define PYTHON_FILE "File \""
#define PYTHON_LINE "\", line "
#define RUST_PANIC  " panicked at "

static bool
is_of_file_name(char c)
{
	return isalnum((unsigned char)c) || c == '_' || c == '-' || c == '.';
}

/* Returns "FILE:LINE" for a file name that ends at `end`, and the number at `line`. NULL: there is no such name. */
static const char *
make_place(struct arena *arena, const char *text, const char *end, const char *line)
{
	const char *name = end;

	while (name > text && is_of_file_name(name[-1]))
		name--;
	if (name == end || !isdigit((unsigned char)*line))
		return NULL;
	return arena_printf(arena, "%.*s:%.*s", (int)(end - name), name, (int)strspn(line, "0123456789"), line);
}

/* Returns whether a text ends at `end` with the suffix of a file, such as ".go". An address or a time does not. */
static bool
has_suffix(const char *text, const char *end)
{
	const char *suffix = end;

	while (suffix > text && islower((unsigned char)suffix[-1]))
		suffix--;
	return suffix < end && suffix > text && suffix[-1] == '.';
}

/* Returns the first "main.go:12" in a text, or NULL. */
static const char *
first_place(struct arena *arena, const char *text)
{
	const char *place = NULL;

	for (const char *colon = strchr(text, ':'); colon != NULL && place == NULL; colon = strchr(colon + 1, ':'))
		if (has_suffix(text, colon))
			place = make_place(arena, text, colon, colon + 1);
	return place;
}

/* Python has the innermost frame last. */
static const char *
python_place(struct arena *arena, const char *text)
{
	const char *place = NULL;

	for (const char *end = strstr(text, PYTHON_LINE); end != NULL; end = strstr(end + 1, PYTHON_LINE))
		place = make_place(arena, text, end, end + strlen(PYTHON_LINE));
	return place;
}

/* Rust has "panicked at 'REASON', PLACE" up to 1.72. Since then it has "panicked at PLACE:", and the reason below. */
static struct crash_origin
rust_origin(struct arena *arena, const char *at)
{
	const char *next_line = strchr(at, '\n'), *quote = strstr(at, "', ");

	if (*at != '\'')
		return (struct crash_origin){next_line != NULL ? next_line + 1 : "", first_place(arena, at)};
	if (quote == NULL)
		return (struct crash_origin){.reason = at + 1};
	return (struct crash_origin){arena_copy(arena, at + 1, (size_t)(quote - at - 1)), first_place(arena, quote)};
}

/* assert(3) prints one line: "node: node.c:12: main: Assertion `n < 3' failed." */
static const char *
assertion_place(struct arena *arena, const char *errors)
{
	const char *newline = strrchr(errors, '\n'), *last = newline != NULL ? newline + 1 : errors;

	return strstr(last, ": Assertion `") != NULL ? first_place(arena, last) : NULL;
}

struct crash_origin
crash_origin_find(struct arena *arena, const char *errors)
{
	const struct traceback found = traceback_find(arena, errors);
	const char *panic, *frames;

	if (found.headline == NULL)
		return (struct crash_origin){.place = assertion_place(arena, errors)};
	if (strstr(found.lines, PYTHON_FILE) != NULL && strstr(found.lines, PYTHON_LINE) != NULL)
		return (struct crash_origin){.place = python_place(arena, found.lines)};
	if (strstr(found.headline, RUST_PANIC) != NULL && (panic = strstr(errors, RUST_PANIC)) != NULL)
		return rust_origin(arena, panic + strlen(RUST_PANIC));
	frames = strchr(found.lines, '\n');
	return (struct crash_origin){found.headline, frames != NULL ? first_place(arena, frames) : NULL};
}
