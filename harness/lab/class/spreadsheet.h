/*
 * A table as text, with separators between its cells and quotes as in RFC 4180. Cells can be replaced. All other bytes
 * are written back as they were read, in the same encoding.
 */
#ifndef SPREADSHEET_H
#define SPREADSHEET_H

#include "harness/value/arena.h"

#define SPREADSHEET_BYTES_MAX (16 << 20)

struct sheet_cell {
	const char *text; /* without its quotes, and with blanks only singly between words */
	size_t from, to;  /* its bytes in the file's text */
};

struct sheet_row {
	struct sheet_cell *cells; /* at least one */
	size_t count;
	int line;
	const char *new_text; /* for the cell that spreadsheet_write() replaces; NULL: the row stays as it is */
};

/* All that it points to is in the arena. */
struct spreadsheet {
	struct arena *arena;
	const char *text;
	enum { SHEET_PLAIN, SHEET_MARKED_UTF8, SHEET_UTF16 } encoding;

	char separator;
	struct sheet_row *rows;
	size_t count;
	int open_quote; /* the line of a quote that is never closed; 0: there is none */
};

/* Reads the text of a file. Returns NULL, or what is wrong with the file. */
const char *spreadsheet_read(struct spreadsheet *, struct arena *, const char *path);
/* Splits the text into at most `rows_max` rows, without those that are empty. It may be called again. */
void spreadsheet_split(struct spreadsheet *, char separator, size_t rows_max);
/* Returns a text as a cell has it: with one blank between words, and none around them. */
const char *spreadsheet_words(struct arena *, const char *text);
/* Returns the text of a cell. It is empty if the row has no such column, or if the column is negative. */
const char *spreadsheet_cell(const struct sheet_row *, int column);
/* Writes the rows from `first` on, with their new texts in a column. Exits with a message if it cannot. */
void spreadsheet_write(const struct spreadsheet *, const struct sheet_row *first, int column, const char *path);

#endif
