/* Splits any bytes as a gradebook's table. Its cells follow each other, and only empty rows lie between them. */
#include <assert.h>
#include <stdint.h>
#include <string.h>

#include "harness/lab/class/spreadsheet.h"

int LLVMFuzzerTestOneInput(const uint8_t *, size_t);

static void
check_cells(const struct spreadsheet *sheet)
{
	const size_t length = strlen(sheet->text);
	const char blanks[] = {sheet->separator, ' ', '\r', '\n', '\0'};
	size_t end = 0;

	for (const struct sheet_row *row = sheet->rows; row < sheet->rows + sheet->count; row++) {
		assert(row->count > 0);
		for (const struct sheet_cell *cell = row->cells; cell < row->cells + row->count; cell++) {
			assert(end <= cell->from && cell->from <= cell->to && cell->to <= length);
			assert(cell > row->cells ? cell->from == end + 1 && sheet->text[end] == sheet->separator
						 : strspn(sheet->text + end, blanks) >= cell->from - end);
			assert(strpbrk(cell->text, "\t\r\n") == NULL);
			end = cell->to;
		}
	}
	assert(end + strspn(sheet->text + end, blanks) == length);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct arena arena = {0};
	struct spreadsheet sheet = {.arena = &arena, .text = arena_copy(&arena, data, size)};

	for (const char *separator = ",;\t:"; *separator != '\0'; separator++) {
		spreadsheet_split(&sheet, *separator, SIZE_MAX);
		check_cells(&sheet);
	}
	arena_free(&arena);
	return 0;
}
