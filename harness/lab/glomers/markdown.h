/* Writes the scoreboard's Markdown. Whatever users and nodes have written stays text in it. */
#ifndef MARKDOWN_H
#define MARKDOWN_H

#include "buffer.h"
#include "harness/value/arena.h"

#define MARKDOWN_COLUMNS      6
#define MARKDOWN_TEXT_COLUMNS 3 /* the others have figures, which are aligned to the right */

/* A cell that is NULL is empty. */
struct markdown_row {
	const char *cells[MARKDOWN_COLUMNS];
};

/* Returns a name as code for a cell, in the arena. */
const char *markdown_code(struct arena *, const char *name);
/* Appends a table whose first row has the headings. It leaves out the last columns if they have nothing else. */
void markdown_table(struct buffer *, const struct markdown_row *, size_t count);
/* Appends a line to a list. A list is a block of code, so a command in it can be copied as it is. */
void markdown_line(struct buffer *list, const char *text);
/* Appends a list under its heading unless it is empty, and frees the list. */
void markdown_list(struct buffer *, const char *heading, struct buffer *list);

#endif
