/* Keeps the end of a command's output, and shares the window between it and the code. */
#include "closing.h"

#include <ctype.h>
#include <stdarg.h>
#include <string.h>
#include <unistd.h>

#include "harness/os/safe_output.h"

#define PROMPT_LINES 1 /* the shell's, below the output */

static struct closing {
	pid_t process;
	struct arena arena;
	int window_start;   /* so many lines may scroll out of the window */
	struct screen rest; /* the code and the paths of a screen whose beginning has been printed */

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
	if (closing.verdict.word == NULL)
		return 0;
	return 1 + height_of(SCREEN_TITLE, gist_words(&closing.verdict, closing.title)) +
	       height_of(SCREEN_NEXT, closing.next) + height_of(SCREEN_REPLAY, buffer_string(&closing.last_lines));
}

/* ---- screens ------------------------------------------------------------------------ */

void
closing_begin_window(void)
{
	closing.window_start = safe_output_lines();
}

/* So many lines will follow. */
static void
print_rest(int following)
{
	const int used = safe_output_lines() - closing.window_start + 1 + following + PROMPT_LINES;

	screen_fit(&closing.rest, screen_window_height(stdout) - used, stdout);
	screen_remove(&closing.rest, SCREEN_NEXT);
	if (screen_height(&closing.rest, stdout) > 0) {
		putchar('\n');
		screen_print(&closing.rest, stdout);
	}
	screen_free(&closing.rest);
}

void
closing_go_on(void)
{
	if (closing_is_open())
		print_rest(0);
}

/* The kinds from `first_kept` on wait. */
static void
show(const struct screen *screen, enum screen_kind first_kept)
{
	struct screen beginning = {0};
	size_t count;
	const struct screen_line *lines;

	if (!closing_is_open()) {
		screen_print(screen, stdout);
		return;
	}
	closing_set_finding(title_of(screen), next_of(screen));
	screen_free(&closing.rest);
	lines = screen_lines(&closing.arena, screen, &count);
	for (size_t i = 0; i < count; i++)
		screen_add_line(lines[i].kind < first_kept ? &beginning : &closing.rest, &lines[i]);
	screen_print(&beginning, stdout);
	screen_free(&beginning);
}

void
closing_show(const struct screen *screen)
{
	show(screen, screen_window_height(stdout) > 0 ? SCREEN_SOURCE : SCREEN_NEXT);
}

void
closing_show_whole(const struct screen *screen)
{
	show(screen, SCREEN_NEXT);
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

void
closing_print(void)
{
	const struct screen_verdict *v = &closing.verdict;
	struct screen next = {0};

	if (!closing_is_open())
		return;
	print_rest(last_lines_height());
	if (v->word != NULL) {
		putchar('\n');
		screen_print_verdict(v->subject, v->mood, v->word, rest_words(v, closing.title), stdout);
		screen_add(&next, SCREEN_NEXT, closing.next);
		screen_print(&next, stdout);
		fputs(buffer_string(&closing.last_lines), stdout);
	}
	screen_free(&next);
	buffer_free(&closing.last_lines);
	arena_free(&closing.arena);
	closing = (struct closing){0};
}
