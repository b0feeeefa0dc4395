/* Keeps the end of a command's output, and shares the window between it and the code. */
#include "closing.h"

#include <sys/param.h>

#include <ctype.h>
#include <err.h>
#include <stdarg.h>
#include <string.h>
#include <unistd.h>

#include "harness/os/safe_output.h"

#define PROMPT_LINES 1  /* the shell's, below the output */
#define TALL_LINES   50 /* in a lower window a screen scrolls anyway, so it keeps the details that these would hold */
#define AROUND_LINES 6  /* the verdict above a screen, and the last lines below it */

static struct closing {
	pid_t process;
	struct arena arena;
	int window_start;          /* so many lines may scroll out of the window */
	struct screen code, paths; /* of a screen whose beginning has been printed */
	bool is_stored;            /* `eddy why` has that screen */
	struct buffer warnings;    /* for stderr, below that code */

	struct screen_verdict verdict; /* without a word: there is none */
	const char *title, *next;
	struct buffer last_lines;
} closing;

void
closing_open(void)
{
	closing.process = getpid();
}

bool
closing_is_open(void)
{
	return closing.process == getpid();
}

static const char *
keep(const char *text)
{
	return text != NULL ? arena_copy(&closing.arena, text, strlen(text)) : NULL;
}

/* ---- the verdict, the finding and the next command ---------------------------------- */

void
closing_set_verdict(const struct screen_verdict *v)
{
	closing.verdict = (struct screen_verdict){keep(v->subject), v->mood, keep(v->word), keep(v->rest)};
}

void
closing_print_verdict(const struct screen_verdict *v)
{
	screen_print_verdict(v->subject, v->mood, v->word, v->rest, stdout);
	closing_set_verdict(v);
}

void
closing_set_finding(const char *title, const char *next)
{
	if (title != NULL)
		closing.title = keep(title);
	if (next != NULL)
		closing.next = keep(next);
}

bool
closing_has_next(void)
{
	return closing.next != NULL;
}

/* Returns the text of the first of these kinds that a screen has, or NULL. The list ends with SCREEN_KINDS. */
static const char *
first_text(const struct screen *screen, const enum screen_kind *kinds)
{
	const char *text = NULL;

	for (; text == NULL && *kinds != SCREEN_KINDS; kinds++)
		text = screen_text(&closing.arena, screen, *kinds);
	return text;
}

static const char *
title_of(const struct screen *screen)
{
	return first_text(screen, (const enum screen_kind[]){SCREEN_GIST, SCREEN_TITLE, SCREEN_KINDS});
}

static const char *
next_of(const struct screen *screen)
{
	return first_text(
	    screen, (const enum screen_kind[]){SCREEN_NEXT, SCREEN_SHRINK, SCREEN_REPLAY, SCREEN_AGAIN, SCREEN_KINDS});
}

/* Returns what follows the word of a verdict. A title may begin with the name of a node, which keeps its case. */
static const char *
rest_words(const struct screen_verdict *v, const char *title)
{
	char *sentence;

	if (title == NULL || *title == '\0')
		return v->rest;
	sentence = arena_printf(&closing.arena, "%s%s", title, title[strlen(title) - 1] == '.' ? "" : ".");
	if (sentence[strspn(sentence, "abcdefghijklmnopqrstuvwxyz")] == ' ')
		sentence[0] = (char)toupper((unsigned char)sentence[0]);
	return arena_printf(&closing.arena, "%s. %s", v->rest, sentence);
}

static const char *
gist_words(const struct screen_verdict *v, const char *title)
{
	return arena_printf(&closing.arena, "%s: %s%s", v->subject, v->word, rest_words(v, title));
}

void
closing_write_gist(struct buffer *to, const struct screen_verdict *verdict, const struct screen *screen)
{
	struct screen gist = {0};

	screen_add(&gist, SCREEN_TITLE, gist_words(verdict, title_of(screen)));
	screen_write(to, &gist);
	screen_free(&gist);
}

/* The text may be NULL. */
static int
height_of(enum screen_kind kind, const char *text)
{
	struct screen screen = {0};
	int height;

	screen_add(&screen, kind, text);
	height = screen_height(&screen, stdout);
	screen_free(&screen);
	return height;
}

static int
last_lines_height(void)
{
	return 1 + height_of(SCREEN_TITLE, gist_words(&closing.verdict, closing.title)) +
	       screen_height(&closing.paths, stdout) + height_of(SCREEN_NEXT, closing.next) +
	       height_of(SCREEN_REPLAY, buffer_string(&closing.last_lines));
}

/* ---- screens ------------------------------------------------------------------------ */

void
closing_begin_window(void)
{
	closing.window_start = safe_output_lines();
}

/* Prints a screen below an empty line, unless it has nothing to print, and frees it. */
static void
print_part(struct screen *screen)
{
	if (screen_height(screen, stdout) > 0) {
		putchar('\n');
		screen_print(screen, stdout);
	}
	screen_free(screen);
}

/* So many lines will follow. */
static void
print_code(int following)
{
	const int warnings = height_of(SCREEN_REPLAY, buffer_string(&closing.warnings));
	const int used = safe_output_lines() - closing.window_start + 1 + warnings + following + PROMPT_LINES;

	screen_fit(&closing.code, screen_window_height(stdout) - used, closing.is_stored, stdout);
	print_part(&closing.code);
	fflush(stdout);
	fputs(buffer_string(&closing.warnings), stderr);
	buffer_free(&closing.warnings);
}

void
closing_go_on(void)
{
	if (!closing_is_open())
		return;
	print_code(1 + screen_height(&closing.paths, stdout));
	print_part(&closing.paths);
}

static void
show(const struct screen *screen, bool fits_window)
{
	struct screen beginning = {0}, fitted = {0};
	size_t count;
	const struct screen_line *lines;

	if (!closing_is_open()) {
		screen_print(screen, stdout);
		return;
	}
	closing_set_finding(title_of(screen), next_of(screen));
	closing.is_stored = screen_has(screen, SCREEN_NEXT);
	screen_add_all(&fitted, screen);
	if (fits_window)
		screen_fit_rows(&fitted, MAX(screen_window_height(stdout), TALL_LINES) - AROUND_LINES, stdout);
	lines = screen_lines(&closing.arena, &fitted, &count);
	screen_free(&fitted);
	for (const struct screen_line *line = lines; line < lines + count; line++) {
		if (fits_window && (line->kind == SCREEN_SOURCE || line->kind == SCREEN_OUTLINE))
			screen_add_line(&closing.code, line);
		else if (line->kind < SCREEN_NEXT)
			screen_add_line(fits_window && line->kind > SCREEN_SOURCE ? &closing.paths : &beginning, line);
	}
	screen_print(&beginning, stdout);
	screen_free(&beginning);
}

void
closing_show(const struct screen *screen)
{
	show(screen, screen_window_height(stdout) > 0);
}

void
closing_show_whole(const struct screen *screen)
{
	show(screen, false);
}

/* ---- warnings ----------------------------------------------------------------------- */

static bool
has_waiting_code(void)
{
	return closing_is_open() && closing.code.lines.length > 0;
}

void
closing_warn(const char *sentences)
{
	struct screen screen = {0};

	if (!has_waiting_code()) {
		warnx("%s", sentences);
		return;
	}
	screen_add(&screen, SCREEN_SEEN, arena_printf(&closing.arena, "eddy: %s", sentences));
	screen_write(&closing.warnings, &screen);
	screen_free(&screen);
}

void
closing_put_warnings(const char *lines)
{
	if (has_waiting_code())
		buffer_append_string(&closing.warnings, lines);
	else
		fputs(lines, stderr);
}

/* ---- the end ------------------------------------------------------------------------ */

void
closing_printf(const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	if (closing_is_open() && closing.verdict.word != NULL)
		buffer_vprintf(&closing.last_lines, format, arguments);
	else
		vprintf(format, arguments);
	va_end(arguments);
}

static void
print_last_lines(void)
{
	const struct screen_verdict *v = &closing.verdict;

	print_code(last_lines_height());
	putchar('\n');
	screen_print_verdict(v->subject, v->mood, v->word, rest_words(v, closing.title), stdout);
	screen_add(&closing.paths, SCREEN_NEXT, closing.next);
	screen_print(&closing.paths, stdout);
	fputs(buffer_string(&closing.last_lines), stdout);
}

void
closing_print(void)
{
	if (closing_is_open() && closing.verdict.word != NULL)
		print_last_lines();
	else
		closing_go_on();
	screen_free(&closing.code);
	screen_free(&closing.paths);
	buffer_free(&closing.last_lines);
	arena_free(&closing.arena);
	closing = (struct closing){0};
}
