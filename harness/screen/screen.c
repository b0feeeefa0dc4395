/* Keeps the lines of a screen as text, which is also the form of its file. */
#include <sys/stat.h>

#include <dirent.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "harness/os/file_read.h"
#include "harness/run/store/output_file.h"
#include "screen.h"

#define FILE_MAX ((size_t)64 << 20) /* bytes that are read */

static const char *const names[SCREEN_KINDS] = {
    [SCREEN_CAVEAT] = "caveat",
    [SCREEN_TITLE] = "title",
    [SCREEN_SEEN] = "seen",
    [SCREEN_EXPECTED] = "expected",
    [SCREEN_COST] = "cost",
    [SCREEN_FAULT] = "fault",
    [SCREEN_EXTENT] = "extent",
    [SCREEN_WITNESS] = "witness",
    [SCREEN_CHANGE] = "change",
    [SCREEN_GAP] = "gap",
    [SCREEN_MESSAGE] = "message",
    [SCREEN_PRINTED] = "printed",
    [SCREEN_NEED] = "need",
    [SCREEN_TRAIL] = "trail",
    [SCREEN_CAUSE] = "cause",
    [SCREEN_HINT] = "hint",
    [SCREEN_SOURCE] = "source",
    [SCREEN_DIAGRAM] = "diagram",
    [SCREEN_LOGS] = "logs",
    [SCREEN_MISTAKES] = "mistakes",
    [SCREEN_AGAIN] = "again",
    [SCREEN_REPLAY] = "replay",
    [SCREEN_DEBUG] = "debug",
    [SCREEN_SHRINK] = "shrink",
    [SCREEN_NEXT] = "next",
    [SCREEN_SUMMARY] = "summary",
    [SCREEN_SENTENCE] = "gist",
};

/* A title or a row is one line, whatever a node has put into it. */
void
screen_add_at(struct screen *screen, enum screen_kind kind, int64_t ns, const char *text)
{
	while (text != NULL && *text != '\0') {
		const size_t length = kind == SCREEN_TITLE || screen_is_row(kind) ? strlen(text) : strcspn(text, "\n");

		buffer_printf(&screen->lines, "%s\t", names[kind]);
		if (ns != SCREEN_UNTIMED)
			buffer_printf(&screen->lines, "%" PRId64, ns);
		buffer_append_char(&screen->lines, '\t');
		for (size_t i = 0; i < length; i++)
			buffer_append(&screen->lines, text[i] == '\n' ? "?" : &text[i], 1);
		buffer_append_char(&screen->lines, '\n');
		text += length + (text[length] == '\n');
	}
}

void
screen_add(struct screen *screen, enum screen_kind kind, const char *text)
{
	screen_add_at(screen, kind, SCREEN_UNTIMED, text);
}

void
screen_add_line(struct screen *screen, const struct screen_line *line)
{
	const bool is_gap = *line->text == '\0' && line->kind != SCREEN_TITLE && !screen_is_row(line->kind);

	screen_add_at(screen, line->kind, line->time, is_gap ? "\n" : line->text);
}

void
screen_add_all(struct screen *screen, const struct screen *other)
{
	if (other != NULL && other->lines.length > 0)
		buffer_append(&screen->lines, other->lines.bytes, other->lines.length);
}

bool
screen_is_row(enum screen_kind kind)
{
	return SCREEN_FAULT <= kind && kind <= SCREEN_MESSAGE;
}

static bool
comes_before(const struct screen_line *a, const struct screen_line *b)
{
	return a->kind < b->kind && !(screen_is_row(a->kind) && screen_is_row(b->kind));
}

/* Lines of one kind keep their order, and so do all rows. */
static void
sort(struct screen_line *lines, size_t count)
{
	for (size_t i = 1; i < count; i++) {
		const struct screen_line line = lines[i];
		size_t at = i;

		for (; at > 0 && comes_before(&line, &lines[at - 1]); at--)
			lines[at] = lines[at - 1];
		lines[at] = line;
	}
}

struct screen_line *
screen_lines(struct arena *arena, const struct screen *screen, size_t *count)
{
	char *rest = arena_copy(arena, screen->lines.length > 0 ? screen->lines.bytes : "", screen->lines.length),
	     *text;
	struct screen_line *lines;
	size_t most = 1;

	for (const char *at = rest; (at = strchr(at, '\n')) != NULL; at++)
		most++;
	lines = arena_zero(arena, most * sizeof(*lines));
	for (*count = 0; (text = strsep(&rest, "\n")) != NULL;) {
		const char *name = strsep(&text, "\t"), *time = strsep(&text, "\t");

		if (strcmp(name, "detail") == 0) /* some changes have this kind in the files of earlier releases */
			name = names[SCREEN_CHANGE];
		for (int kind = 0; text != NULL && kind < SCREEN_KINDS; kind++)
			if (strcmp(name, names[kind]) == 0)
				lines[(*count)++] = (struct screen_line){(enum screen_kind)kind,
				    *time != '\0' ? strtoll(time, NULL, 10) : SCREEN_UNTIMED, text};
	}
	sort(lines, *count);
	return lines;
}

void
screen_remove(struct screen *screen, enum screen_kind kind)
{
	struct arena arena = {0};
	size_t count;
	const struct screen_line *lines = screen_lines(&arena, screen, &count);

	screen->lines.length = 0;
	for (size_t i = 0; i < count; i++)
		if (lines[i].kind != kind)
			screen_add_line(screen, &lines[i]);
	arena_free(&arena);
}

void
screen_shorten(struct screen *screen)
{
	static const enum screen_kind paths[] = {
	    SCREEN_DIAGRAM, SCREEN_LOGS, SCREEN_MISTAKES, SCREEN_REPLAY, SCREEN_DEBUG};
	struct arena arena = {0};
	const char *summary = screen_text(&arena, screen, SCREEN_SUMMARY);

	if (!screen_has(screen, SCREEN_SENTENCE))
		screen_add(screen, SCREEN_SENTENCE, screen_text(&arena, screen, SCREEN_TITLE));
	for (enum screen_kind kind = SCREEN_TITLE; summary != NULL && kind <= SCREEN_EXPECTED; kind++)
		screen_remove(screen, kind);
	for (char *rest = summary != NULL ? arena_printf(&arena, "%s", summary) : NULL; rest != NULL;)
		screen_add(screen, SCREEN_TITLE, strsep(&rest, "\n"));
	for (size_t i = 0; i < sizeof(paths) / sizeof(paths[0]); i++)
		screen_remove(screen, paths[i]);
	arena_free(&arena);
}

const char *
screen_text(struct arena *arena, const struct screen *screen, enum screen_kind kind)
{
	size_t count;
	const struct screen_line *lines = screen_lines(arena, screen, &count);
	const char *text = NULL;

	for (size_t i = 0; i < count; i++)
		if (lines[i].kind == kind)
			text = words_join(arena, text, "\n", lines[i].text);
	return text;
}

bool
screen_has(const struct screen *screen, enum screen_kind kind)
{
	struct arena arena = {0};
	const bool has = screen_text(&arena, screen, kind) != NULL;

	arena_free(&arena);
	return has;
}

void
screen_free(struct screen *screen)
{
	buffer_free(&screen->lines);
}

bool
screen_save(const struct screen *screen, const char *folder, struct buffer *error)
{
	FILE *file = output_open(folder, SCREEN_FILE);

	if (file != NULL && screen->lines.length > 0)
		fwrite(screen->lines.bytes, 1, screen->lines.length, file);
	return output_close(file, folder, SCREEN_FILE, error);
}

static bool
has_logs(const char *path)
{
	DIR *folder = opendir(path);
	const struct dirent *entry;
	struct stat status;
	bool has_any = false;

	if (folder == NULL)
		return false;
	while (!has_any && (entry = readdir(folder)) != NULL)
		has_any = fstatat(dirfd(folder), entry->d_name, &status, 0) == 0 && S_ISREG(status.st_mode) &&
			  status.st_size > 0;
	closedir(folder);
	return has_any;
}

bool
screen_load(struct screen *screen, const char *folder)
{
	struct buffer path = {0};
	size_t before = screen->lines.length;
	bool loaded;

	buffer_printf(&path, "%s/" SCREEN_FILE, folder);
	file_read(&screen->lines, buffer_string(&path), FILE_MAX);
	loaded = screen->lines.length > before;
	path.length = 0;
	buffer_printf(&path, "%s/report.html", folder);
	if (loaded && access(buffer_string(&path), F_OK) == 0)
		screen_add(screen, SCREEN_DIAGRAM, buffer_string(&path));
	path.length = 0;
	buffer_printf(&path, "%s/node-logs", folder);
	if (loaded && has_logs(buffer_string(&path)))
		screen_add(screen, SCREEN_LOGS, buffer_string(&path));
	buffer_free(&path);
	return loaded;
}
