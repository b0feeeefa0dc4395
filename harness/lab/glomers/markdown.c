/* The columns of a table line up, so it also reads well in a terminal. */
#include "markdown.h"

#include <string.h>
#include <sys/param.h>

#include "harness/explain/words.h"

/* The fence is longer than any row of backticks in the name. */
const char *
markdown_code(struct arena *arena, const char *name)
{
	const char *fence = "`", *blank = strchr(name, '`') != NULL ? " " : "";
	struct buffer cell = {};

	while (strstr(name, fence) != NULL)
		fence = arena_printf(arena, "%s`", fence);
	for (const char *c = name; *c != '\0'; c++)
		buffer_printf(&cell, "%s%c", *c == '|' ? "\\" : "", *c == '\n' ? ' ' : *c);
	return arena_printf(arena, "%s%s%s%s%s", fence, blank, words_take(arena, &cell), blank, fence);
}

static void
put_row(struct buffer *text, const struct markdown_row *row, const int widths[], int columns)
{
	for (int i = 0; i < columns; i++)
		buffer_printf(text, i < MARKDOWN_TEXT_COLUMNS ? "| %-*s " : "| %*s ", widths[i],
		    row->cells[i] != NULL ? row->cells[i] : "");
	buffer_append_string(text, "|\n");
}

void
markdown_table(struct buffer *text, const struct markdown_row *rows, size_t count)
{
	int widths[MARKDOWN_COLUMNS] = {}, columns = MARKDOWN_TEXT_COLUMNS;

	for (size_t row = 0; row < count; row++) {
		for (int i = 0; i < MARKDOWN_COLUMNS; i++) {
			if (rows[row].cells[i] == NULL)
				continue;
			widths[i] = MAX(widths[i], (int)strlen(rows[row].cells[i]));
			if (row > 0)
				columns = MAX(columns, i + 1);
		}
	}
	put_row(text, &rows[0], widths, columns);
	for (int i = 0; i < columns; i++) {
		buffer_append_char(text, '|');
		for (int dash = 0; dash <= widths[i]; dash++)
			buffer_append_char(text, '-');
		buffer_append_char(text, i < MARKDOWN_TEXT_COLUMNS ? '-' : ':');
	}
	buffer_append_string(text, "|\n");
	for (size_t row = 1; row < count; row++)
		put_row(text, &rows[row], widths, columns);
}

void
markdown_line(struct buffer *list, const char *text)
{
	buffer_append_string(list, "    ");
	for (; *text != '\0'; text++)
		buffer_append_char(list, *text == '\n' ? ' ' : *text);
	buffer_append_char(list, '\n');
}

void
markdown_list(struct buffer *text, const char *heading, struct buffer *list)
{
	if (list->length > 0)
		buffer_printf(text, "\n%s\n\n%s", heading, buffer_string(list));
	buffer_free(list);
}
