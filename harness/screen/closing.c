/* Keeps the end of a command's output. */
#include "closing.h"

#include <ctype.h>
#include <stdarg.h>
#include <string.h>
#include <unistd.h>

static struct closing {
	pid_t process;
	struct arena arena;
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
	return first_text(screen, (const enum screen_kind[]){SCREEN_SENTENCE, SCREEN_TITLE, SCREEN_KINDS});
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
sentence_words(const struct screen_verdict *v, const char *title)
{
	return arena_printf(&closing.arena, "%s: %s%s", v->subject, v->word, rest_words(v, title));
}

void
closing_write_sentence(struct buffer *to, const struct screen_verdict *verdict, const struct screen *screen)
{
	struct screen sentence = {0};

	screen_add(&sentence, SCREEN_TITLE, sentence_words(verdict, title_of(screen)));
	screen_write(to, &sentence);
	screen_free(&sentence);
}

/* ---- screens ------------------------------------------------------------------------ */

void
closing_show(const struct screen *screen)
{
	struct screen shown = {0};

	screen_add_all(&shown, screen);
	if (closing_is_open()) {
		closing_set_finding(title_of(screen), next_of(screen));
		screen_remove(&shown, SCREEN_NEXT);
	}
	screen_print(&shown, stdout);
	screen_free(&shown);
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
	struct screen next = {0};

	putchar('\n');
	screen_print_verdict(v->subject, v->mood, v->word, rest_words(v, closing.title), stdout);
	screen_add(&next, SCREEN_NEXT, closing.next);
	screen_print(&next, stdout);
	screen_free(&next);
	fputs(buffer_string(&closing.last_lines), stdout);
}

void
closing_print(void)
{
	if (closing_is_open() && closing.verdict.word != NULL)
		print_last_lines();
	buffer_free(&closing.last_lines);
	arena_free(&closing.arena);
	closing = (struct closing){0};
}
