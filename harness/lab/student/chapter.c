/* Chooses among the versions of a chapter's code. */
#include "chapter.h"

#include <ctype.h>
#include <string.h>

#include "harness/explain/words.h"
#include "harness/lab/folder.h"

#define FENCE    "```"
#define FALLBACK "python" /* every student can run it without a compiler */

static int
preference(const struct language *language, const struct language *own)
{
	return language == own ? 2 : strcmp(language->name, FALLBACK) == 0;
}

const struct language *
chapter_language(
    struct arena *arena, const struct language *all, const struct language *own, const char *folder, const char *stem)
{
	const struct language *best = NULL;

	for (; (all = kit_language_in(arena, all, folder, stem)) != NULL; all++)
		if (best == NULL || preference(all, own) > preference(best, own))
			best = all;
	return best;
}

/* ---- blocks of code ------------------------------------------------------------ */

/* A part of the text: a fenced block with its fences, or a line outside of blocks. */
struct part {
	const char *begin, *end;
	const struct language *language; /* NULL: it is no code in a language of the kit */
};

static const char *
next_line(const char *line)
{
	line += strcspn(line, "\n");
	return *line == '\n' ? line + 1 : line;
}

static bool
is_fence(const char *line)
{
	return strncmp(line, FENCE, strlen(FENCE)) == 0;
}

static struct part
read_part(const struct language *all, const char *line)
{
	struct part part = {.begin = line, .end = next_line(line)};

	if (!is_fence(line))
		return part;
	while (*part.end != '\0' && !is_fence(part.end))
		part.end = next_line(part.end);
	part.end = next_line(part.end);
	line += strlen(FENCE);
	for (; all->name != NULL; all++)
		if (strcspn(line, " \r\n") == strlen(all->name) && strncasecmp(line, all->name, strlen(all->name)) == 0)
			part.language = all;
	return part;
}

/* Returns the best block of the series that begins with `first`. *end becomes the end of the series. */
static struct part
best_of_series(const struct language *all, const struct language *own, struct part first, const char **end)
{
	struct part best = first, next = first;
	unsigned seen = 0;

	while (next.language != NULL && (seen & 1u << (next.language - all)) == 0) {
		seen |= 1u << (next.language - all);
		if (preference(next.language, own) > preference(best.language, own))
			best = next;
		*end = next.end;
		next = read_part(all, next.end + strspn(next.end, "\r\n"));
	}
	return best;
}

const char *
chapter_choose_blocks(struct arena *arena, const struct language *all, const struct language *own, const char *text)
{
	struct buffer chosen = {0};

	while (*text != '\0') {
		struct part part = read_part(all, text);

		text = part.end;
		part = best_of_series(all, own, part, &text);
		buffer_printf(&chosen, "%.*s", (int)(part.end - part.begin), part.begin);
	}
	return words_take(arena, &chosen);
}

/* ---- names of files ------------------------------------------------------------ */

static bool
is_in_word(char c)
{
	return isalnum((unsigned char)c) || c == '_' || c == '-';
}

const char *
chapter_rename(struct arena *arena, const char *text, const char *from, const char *to)
{
	const char *rest = text;
	struct buffer renamed = {0};

	for (const char *at; (at = strstr(rest, from)) != NULL; rest = at + strlen(from)) {
		const bool is_whole = (at == text || !is_in_word(at[-1])) && !is_in_word(at[strlen(from)]);

		buffer_printf(&renamed, "%.*s%s", (int)(at - rest), rest, is_whole ? to : from);
	}
	buffer_append_string(&renamed, rest);
	return words_take(arena, &renamed);
}
