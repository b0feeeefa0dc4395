/* Finds the first prefix of a platform in a name. */
#include "export_name.h"

#include <ctype.h>
#include <string.h>

#include "harness/lab/names.h"

#define DIGITS "0123456789"

#define MOODLE_MARK      "_assignsubmission_([a-z]+)_?(.*)$"
#define BLACKBOARD_MARK  "_[^_]+_([0-9]{4}(-[0-9]{2}){5})(_(.+)|\\.txt)$"
#define CANVAS_ANONYMOUS "^(late_)?(anon_[a-z0-9]{5})_"

/* Returns what precedes a match that reaches to the end of the name. */
static char *
before(struct arena *arena, const char *name, const char *match)
{
	return arena_copy(arena, name, strlen(name) - strlen(match));
}

static struct export_name
blank(enum platform platform)
{
	return (struct export_name){.platform = platform, .key = "", .name = "", .id = "", .rest = "", .attempt = ""};
}

static struct export_name
read_moodle(struct arena *arena, const char *name)
{
	char **found = name_match(arena, MOODLE_MARK, name), **numbered;
	struct export_name entry = blank(PLATFORM_MOODLE);

	if (found == NULL || strcmp(found[0], name) == 0)
		return blank(PLATFORM_NONE);
	entry.key = entry.name = before(arena, name, found[0]);
	if ((numbered = name_match(arena, "^(.+)_([0-9]+)$", entry.key)) != NULL) {
		entry.name = numbered[1];
		entry.id = numbered[2];
	}
	entry.has_files = strcmp(found[1], "file") == 0;
	entry.rest = *found[2] != '.' ? found[2] : "";
	return entry;
}

static struct export_name
read_blackboard(struct arena *arena, const char *name)
{
	char **found = name_match(arena, BLACKBOARD_MARK, name);
	struct export_name entry = blank(PLATFORM_BLACKBOARD);
	const char *last;

	if (found == NULL)
		return blank(PLATFORM_NONE);
	entry.key = before(arena, name, found[0]);
	if ((last = strrchr(entry.key, '_')) == NULL || last == entry.key || last[1] == '\0')
		return blank(PLATFORM_NONE);
	entry.id = last + 1;
	entry.is_ambiguous = strchr(entry.key, '_') != last;
	entry.attempt = found[1];
	entry.rest = found[4];
	return entry;
}

/* ---- Canvas ------------------------------------------------------------------------- */

/* Returns what follows a number and an underscore at the start of a text, or NULL. */
static const char *
after_number(const char *text)
{
	const size_t digits = strspn(text, DIGITS);

	return digits > 0 && text[digits] == '_' && text[digits + 1] != '\0' ? text + digits + 1 : NULL;
}

/* Each of Canvas' files has its own number. So a prefix that a neighbour shares does not end with such a number. */
static bool
is_shared(const char *name, const char *rest, const char *const neighbours[2])
{
	for (int i = 0; neighbours != NULL && i < 2; i++)
		if (neighbours[i] != NULL && strncmp(neighbours[i], name, strlen(name) - strlen(rest)) == 0)
			return true;
	return false;
}

/* `tail` is the part of a name after the student's id, or NULL. Returns the file's own name, or NULL if it has none. */
static const char *
canvas_file(const char *name, const char *tail, const char *const neighbours[2])
{
	const char *rest = tail != NULL ? after_number(tail) : NULL;

	if (tail != NULL && (strcmp(tail, "text.html") == 0 || strcmp(tail, "link.html") == 0))
		return tail;
	return rest != NULL && after_number(rest) != NULL && is_shared(name, rest, neighbours) ? NULL : rest;
}

static struct export_name
read_canvas(struct arena *arena, const char *name, const char *const neighbours[2])
{
	char **found = name_match(arena, CANVAS_ANONYMOUS, name);
	struct export_name entry = blank(PLATFORM_CANVAS);

	if (found != NULL && (entry.rest = canvas_file(name, name + strlen(found[0]), neighbours)) != NULL) {
		entry.key = entry.id = found[2];
		entry.is_late = *found[1] != '\0';
		entry.is_anonymous = true;
		return entry;
	}
	for (const char *end = name; (end = strchr(end, '_')) != NULL; end++) {
		const char *tail = after_number(end + 1);

		if ((entry.rest = canvas_file(name, tail, neighbours)) == NULL)
			continue;
		entry.name = before(arena, name, end);
		entry.id = arena_copy(arena, end + 1, strspn(end + 1, DIGITS));
		/* Canvas writes names in lower case, so LATE shows where the name ends. */
		entry.is_ambiguous =
		    canvas_file(name, after_number(tail), NULL) != NULL && strstr(entry.name, "_LATE") == NULL;
		if ((found = name_match(arena, "^(.*)_late$", entry.name)) != NULL) {
			entry.name = found[1];
			entry.is_late = true;
		}
		entry.key = arena_printf(arena, "%s_%s", entry.name, entry.id);
		return entry;
	}
	return blank(PLATFORM_NONE);
}

/* ---- all platforms ------------------------------------------------------------------ */

static struct export_name
read_moodle_or_blackboard(struct arena *arena, const char *name)
{
	const struct export_name moodle = read_moodle(arena, name), blackboard = read_blackboard(arena, name);

	if (moodle.platform == PLATFORM_NONE)
		return blackboard;
	return blackboard.platform != PLATFORM_NONE && strlen(blackboard.key) < strlen(moodle.key) ? blackboard
												   : moodle;
}

/* Folders are never taken for Canvas' or Blackboard's: team_1_2_a and team_1_3_b are two submissions. */
struct export_name
export_name_read(struct arena *arena, const char *name, bool is_folder, const char *const neighbours[2])
{
	struct export_name canvas, other, inner;

	if (is_folder)
		return read_moodle(arena, name);
	canvas = read_canvas(arena, name, neighbours);
	other = read_moodle_or_blackboard(arena, name);
	if (other.platform == PLATFORM_NONE)
		return canvas;
	if (canvas.platform == PLATFORM_NONE || strchr(canvas.name, ' ') != NULL ||
	    is_shared(name, canvas.rest, neighbours))
		return other;
	/* Canvas' prefix comes first if the file's own name holds all of the other one. */
	inner = read_moodle_or_blackboard(arena, canvas.rest);
	return inner.platform == other.platform && strlen(inner.rest) == strlen(other.rest) ? canvas : other;
}

const char *
export_name_as_moodle(struct arena *arena, const char *name)
{
	char *written = arena_zero(arena, strlen(name) + 1), *end = written;

	for (; *name != '\0'; name++)
		if (strchr("&<>\"`|':\\/", *name) == NULL)
			*end++ = (char)(*name == '_' ? ' ' : *name);
	return written;
}

const char *
export_name_as_canvas(struct arena *arena, const char *name)
{
	char *written = arena_zero(arena, strlen(name) + 1), *end = written;

	for (const unsigned char *c = (const unsigned char *)name; *c != '\0'; c++)
		if (isalnum(*c) || *c == '_' || *c > 0x7f)
			*end++ = (char)*c;
	return written;
}
