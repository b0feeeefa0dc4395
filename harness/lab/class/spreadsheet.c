/* Splits the text of a table, and puts it together again. */
#include "spreadsheet.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "harness/os/file_read.h"
#include "harness/os/trouble.h"
#include "harness/value/text/text_encoding.h"
#include "utf8.h"

#define BLANKS    " \t\r\n"
#define UTF8_MARK "\xef\xbb\xbf"

const char *
spreadsheet_read(struct spreadsheet *sheet, struct arena *arena, const char *path)
{
	struct buffer bytes = {0};
	const char *why = NULL;

	*sheet = (struct spreadsheet){.arena = arena};
	if (!file_read(&bytes, path, SPREADSHEET_BYTES_MAX + 1))
		why = strerror(errno);
	else if (bytes.length > SPREADSHEET_BYTES_MAX)
		why = arena_printf(arena, "it is longer than %d bytes", SPREADSHEET_BYTES_MAX);
	if (strlen(buffer_string(&bytes)) < bytes.length)
		sheet->encoding = SHEET_UTF16;
	else if (strncmp(buffer_string(&bytes), UTF8_MARK, strlen(UTF8_MARK)) == 0)
		sheet->encoding = SHEET_MARKED_UTF8;
	text_to_utf8(&bytes);
	if (why == NULL && strlen(buffer_string(&bytes)) < bytes.length)
		why = "it is not text: export the gradebook as CSV, or save the workbook in that format";
	sheet->text = arena_copy(arena, buffer_string(&bytes), bytes.length);
	buffer_free(&bytes);
	return why;
}

/* ---- splitting ---------------------------------------------------------------------- */

/* Leaves one blank between words, and none around them. Spreadsheets also have no-break spaces. */
static const char *
trimmed(struct arena *arena, struct buffer *text)
{
	char *words, *end;

	text_tidy(text, "");
	end = words = arena_printf(arena, "%s", buffer_string(text));
	for (const char *c = buffer_string(text); *(c += strspn(c, BLANKS)) != '\0'; c += strcspn(c, BLANKS)) {
		if (end > words)
			*end++ = ' ';
		end = (char *)memcpy(end, c, strcspn(c, BLANKS)) + strcspn(c, BLANKS);
	}
	*end = '\0';
	return words;
}

const char *
spreadsheet_words(struct arena *arena, const char *text)
{
	struct buffer copy = {0};

	buffer_append_string(&copy, text);
	text = trimmed(arena, &copy);
	buffer_free(&copy);
	return text;
}

/* Reads the cell at *at, and moves to the byte behind it. *line counts the ends of lines between its quotes. */
static struct sheet_cell
read_cell(struct spreadsheet *sheet, size_t *at, int *line)
{
	const char ends[] = {sheet->separator, '\r', '\n', '\0'};
	const char *c = sheet->text + *at + strspn(sheet->text + *at, " ");
	struct sheet_cell cell = {.from = *at};
	const int first_line = *line;
	struct buffer text = {0};

	if (*c == '"') {
		for (c++; *c != '\0' && (*c != '"' || *++c == '"'); c++) {
			buffer_append_char(&text, *c);
			*line += *c == '\n';
			if (c[1] == '\0')
				sheet->open_quote = first_line;
		}
	}
	if (strcspn(c, ends) > 0)
		buffer_append(&text, c, strcspn(c, ends));
	*at = cell.to = (size_t)(c - sheet->text) + strcspn(c, ends);
	cell.text = text.length > 0 ? trimmed(sheet->arena, &text) : "";
	buffer_free(&text);
	return cell;
}

static struct sheet_row
read_row(struct spreadsheet *sheet, size_t *at, int *line)
{
	struct sheet_row row = {.line = *line};
	struct sheet_cell *cells = NULL;
	size_t room = 0;

	do {
		*at += row.count > 0;
		ARRAY_GROW(cells, row.count, room);
		cells[row.count++] = read_cell(sheet, at, line);
	} while (sheet->text[*at] == sheet->separator);
	row.cells = memcpy(arena_alloc(sheet->arena, row.count * sizeof(*cells)), cells, row.count * sizeof(*cells));
	free(cells);
	return row;
}

void
spreadsheet_split(struct spreadsheet *sheet, char separator, size_t rows_max)
{
	const char blanks[] = {separator, ' ', '\0'};
	size_t at = 0, room = 1;
	int line = 1;

	for (const char *c = sheet->text; *c != '\0' && room < rows_max; c++)
		room += *c == '\n' || *c == '\r';
	sheet->separator = separator;
	sheet->open_quote = 0;
	sheet->rows = arena_alloc(sheet->arena, room * sizeof(*sheet->rows));
	for (sheet->count = 0; sheet->text[at] != '\0' && sheet->count < rows_max; line++) {
		const size_t blank = strspn(sheet->text + at, blanks);

		if (strchr("\r\n", sheet->text[at + blank]) != NULL)
			at += blank;
		else
			sheet->rows[sheet->count++] = read_row(sheet, &at, &line);
		at += sheet->text[at] == '\r';
		at += sheet->text[at] == '\n';
	}
}

const char *
spreadsheet_cell(const struct sheet_row *row, int column)
{
	return column >= 0 && (size_t)column < row->count ? row->cells[column].text : "";
}

/* ---- writing ------------------------------------------------------------------------ */

/* Appends the text from *at on to the end of the row's new cell. The row may lack its last, empty cells. */
static void
put_row(struct buffer *out, const struct spreadsheet *sheet, const struct sheet_row *row, size_t column, size_t *at)
{
	const size_t end = row->cells[row->count - 1].to;
	const struct sheet_cell old = column < row->count ? row->cells[column] : (struct sheet_cell){"", end, end};
	const bool is_quoted = sheet->text[old.from] == '"' || strchr(row->new_text, sheet->separator) != NULL;

	buffer_append(out, sheet->text + *at, old.from - *at);
	for (size_t i = row->count; i <= column; i++)
		buffer_append_char(out, sheet->separator);
	buffer_printf(out, is_quoted ? "\"%s\"" : "%s", row->new_text);
	*at = old.to;
}

static void
put_unit(FILE *file, int32_t unit)
{
	fputc(unit & 0xff, file);
	fputc(unit >> 8, file);
}

/* In the byte order of Windows, with its mark. */
static void
put_utf16(FILE *file, const char *text, const char *end)
{
	put_unit(file, 0xfeff);
	while (text < end) {
		const int32_t c = utf8_next(&text, end);

		if (c > 0xffff)
			put_unit(file, 0xd800 + ((c - 0x10000) >> 10));
		put_unit(file, c > 0xffff ? 0xdc00 + (c & 0x3ff) : c);
	}
}

void
spreadsheet_write(const struct spreadsheet *sheet, const struct sheet_row *first, int column, const char *path)
{
	size_t at = first->cells[0].from;
	struct buffer out = {0};
	FILE *file = fopen(path, "w");

	if (file == NULL)
		trouble_err("%s", path);
	if (sheet->encoding == SHEET_MARKED_UTF8)
		buffer_append_string(&out, UTF8_MARK);
	for (const struct sheet_row *row = first; row < sheet->rows + sheet->count; row++)
		if (row->new_text != NULL)
			put_row(&out, sheet, row, (size_t)column, &at);
	buffer_append_string(&out, sheet->text + at);
	if (sheet->encoding == SHEET_UTF16)
		put_utf16(file, out.bytes, out.bytes + out.length);
	else
		fwrite(out.bytes, 1, out.length, file);
	if (fflush(file) == EOF || ferror(file) || fclose(file) == EOF)
		trouble_err("%s", path);
	buffer_free(&out);
}
