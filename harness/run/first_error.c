/* Keeps the lines from the first sign of a report on, and lets traceback.c read them. */
#include "first_error.h"

#include <string.h>
#include <sys/param.h>

#include "harness/explain/traceback.h"

#define REPORT_LINES 100
#define LINE_BYTES   500

/* Some runtimes only show by the second line, the innermost frame, that the first one was an error. */
void
first_error_take(struct first_error *e, const char *node, const char *line, size_t length)
{
	const bool is_same_node = strcmp(e->node, node) == 0;
	char text[LINE_BYTES + 1];

	if (e->lines > 0 && (!is_same_node || e->lines == REPORT_LINES))
		return;
	memcpy(text, line, MIN(length, LINE_BYTES));
	text[MIN(length, LINE_BYTES)] = '\0';
	if (e->lines > 0 || traceback_is_sign(text))
		e->lines++;
	if (e->lines == 0 || !is_same_node)
		e->text.length = 0;
	if (!is_same_node)
		strlcpy(e->node, node, sizeof(e->node));
	buffer_append_string(&e->text, text);
	buffer_append_char(&e->text, '\n');
}

const char *
first_error_words(struct arena *arena, const struct first_error *e)
{
	const char *headline =
	    e->lines > 0 ? traceback_find(arena, arena_copy(arena, e->text.bytes, e->text.length)).headline : NULL;

	return headline != NULL ? arena_printf(arena, "%s printed \"%s\"", e->node, headline) : NULL;
}

void
first_error_free(struct first_error *e)
{
	buffer_free(&e->text);
}
