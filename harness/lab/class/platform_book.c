/* Recognises a gradebook by the titles of its columns. */
#include "platform_book.h"

#include <err.h>
#include <string.h>

#include "harness/exit.h"
#include "harness/lab/names.h"

#define SEPARATORS     ",;\t"
#define TITLE_ROWS_MAX 20 /* people put headings above the titles */

#define FIRST_NAME "^first ?name$"
#define LAST_NAME  "^(last ?name|surname)$"
#define FULL_NAME  "^(student|student name|full name)$"
#define ACCOUNT    "^(sis user id|sis login id|username|student id|id number|email address)$"

/* All are patterns for titles. */
static const struct format {
	const char *kind;
	enum platform platform;
	const char *needs[2];
	const char *id;       /* NULL: it lacks the ids that submissions have */
	const char *grades;   /* its first group is the name of the column; its second, if any, the most points */
	const char *possible; /* NULL: no column has the most points */
} formats[] = {
    {"Canvas' gradebook", PLATFORM_CANVAS, {"^id$", "^(sis login id|section)$"}, "^id$", "^(.+) \\([0-9]+\\)$", NULL},
    {"Moodle's grading worksheet", PLATFORM_MOODLE, {"^identifier$", "^grade$"}, "^identifier$", "^(grade)$",
	"^maximum grade$"},
    {"Moodle's gradebook", PLATFORM_MOODLE, {FIRST_NAME, " \\(real\\)$"}, NULL, "^(.+) \\(real\\)$", NULL},
    {"Blackboard's gradebook", PLATFORM_BLACKBOARD, {"^username$", "\\| ?[0-9]+$"}, "^username$",
	"^(.+) \\[total pts: ([0-9.,]+) score\\] ?\\| ?[0-9]+$", NULL},
    {0},
};

/* Returns the first column from `from` on whose title matches, or -1. The pattern may be NULL. */
static int
find_column(struct arena *arena, const struct sheet_row *titles, const char *pattern, int from)
{
	for (int i = from; pattern != NULL && (size_t)i < titles->count; i++)
		if (name_match(arena, pattern, titles->cells[i].text) != NULL)
			return i;
	return -1;
}

/* Splits the sheet, and sets the titles. Returns NULL if no separator gives those of any format. */
static const struct format *
recognise(struct platform_book *book)
{
	struct spreadsheet *sheet = &book->sheet;

	for (const char *separator = SEPARATORS; *separator != '\0'; separator++) {
		spreadsheet_split(sheet, *separator);
		for (size_t i = 0; i < sheet->count && i < TITLE_ROWS_MAX; i++) {
			book->titles = &sheet->rows[i];
			for (const struct format *f = formats; f->kind != NULL; f++) {
				if (find_column(sheet->arena, book->titles, f->needs[0], 0) >= 0 &&
				    find_column(sheet->arena, book->titles, f->needs[1], 0) >= 0)
					return f;
			}
		}
	}
	return NULL;
}

/* A column whose whole name or title was typed comes before those that only have the text in them. */
static int
choose_column(const struct platform_book *book, const struct format *format, const char *path, const char *wanted)
{
	struct arena *arena = book->sheet.arena;
	const char *all = "";
	int chosen = -1, best = 0, count = 0;

	for (int i = 0; (i = find_column(arena, book->titles, format->grades, i)) >= 0; i++) {
		const char *title = book->titles->cells[i].text, *name = name_match(arena, format->grades, title)[1];
		int fit = wanted == NULL || strcasestr(title, wanted) != NULL;

		if (format->id == NULL && name_match(arena, "^[^:]* total$", name) != NULL)
			continue; /* Moodle computes it */
		if (wanted != NULL && (strcasecmp(name, wanted) == 0 || strcasecmp(title, wanted) == 0))
			fit++;
		all = arena_printf(arena, "%s\n  %s", all, name_shown(arena, title));
		if (fit > best) {
			chosen = i;
			best = fit;
			count = 0;
		}
		count += fit > 0 && fit == best;
	}
	if (*all == '\0')
		errx(EXIT_ARGUMENTS, "%s has no column for points: create the assignment, and export it again", path);
	if (count != 1)
		errx(EXIT_ARGUMENTS, "%s: --column must name exactly one of these columns:%s", path, all);
	return chosen;
}

/* Returns the most points as the title has them, or Canvas' last row before the students. It may be empty. */
static const char *
possible_for_all(const struct platform_book *book, const struct format *format)
{
	const struct spreadsheet *sheet = &book->sheet;
	const int id = find_column(sheet->arena, book->titles, format->id, 0);
	const char *possible = name_match(sheet->arena, format->grades, book->titles->cells[book->column].text)[2];

	for (const struct sheet_row *row = book->titles + 1;
	     book->platform == PLATFORM_CANVAS && row < sheet->rows + sheet->count &&
	     *spreadsheet_cell(row, id) == '\0';
	     row++)
		if (strpbrk(spreadsheet_cell(row, book->column), "0123456789") != NULL)
			possible = spreadsheet_cell(row, book->column);
	return possible;
}

/* The columns that say whose a row is; -1: there is none. */
struct columns {
	int id, first_name, last_name, full_name, possible;
	int accounts[BOOK_ACCOUNTS_MAX];
};

static struct columns
columns_of(struct arena *arena, const struct sheet_row *titles, const struct format *format)
{
	struct columns c = {.id = find_column(arena, titles, format->id, 0),
	    .first_name = find_column(arena, titles, FIRST_NAME, 0),
	    .last_name = find_column(arena, titles, LAST_NAME, 0),
	    .full_name = find_column(arena, titles, FULL_NAME, 0),
	    .possible = find_column(arena, titles, format->possible, 0)};

	c.accounts[0] = find_column(arena, titles, ACCOUNT, 0);
	for (int i = 1; i < BOOK_ACCOUNTS_MAX; i++)
		c.accounts[i] =
		    c.accounts[i - 1] >= 0 ? find_column(arena, titles, ACCOUNT, c.accounts[i - 1] + 1) : -1;
	return c;
}

static struct book_student
student_of(const struct platform_book *book, const struct columns *c, struct sheet_row *row)
{
	struct arena *arena = book->sheet.arena;
	struct book_student student = {.row = row,
	    .id = spreadsheet_cell(row, c->id),
	    .first_name = spreadsheet_cell(row, c->full_name >= 0 ? c->full_name : c->first_name),
	    .last_name = spreadsheet_cell(row, c->full_name >= 0 ? -1 : c->last_name),
	    .possible = spreadsheet_cell(row, c->possible)};
	char **found;

	if (book->platform == PLATFORM_CANVAS && *student.last_name == '\0' &&
	    (found = name_match(arena, "^([^,]+), *(.+)$", student.first_name)) != NULL) {
		student.last_name = found[1];
		student.first_name = found[2];
	}
	if (book->platform != PLATFORM_BLACKBOARD) { /* Moodle has a word before the number, and spreadsheets add .0 */
		found = name_match(arena, "^[^0-9]*([0-9]+)([.,]0+)?$", student.id);
		student.id = found != NULL ? found[1] : "";
	}
	for (int i = 0, count = 0; i < BOOK_ACCOUNTS_MAX; i++)
		if (*spreadsheet_cell(row, c->accounts[i]) != '\0')
			student.accounts[count++] = spreadsheet_cell(row, c->accounts[i]);
	return student;
}

/* A row with more cells than titles has a separator in a cell without quotes, so its columns are not known. */
static void
check_row(const struct platform_book *book, const struct sheet_row *row, const char *path)
{
	for (size_t i = book->titles->count; i < row->count; i++)
		if (*row->cells[i].text != '\0')
			errx(EXIT_ARGUMENTS, "%s:%d: this row has more cells than there are titles: export it again",
			    path, row->line);
}

static void
read_students(struct platform_book *book, const struct format *format, const char *path)
{
	struct spreadsheet *sheet = &book->sheet;
	const struct columns columns = columns_of(sheet->arena, book->titles, format);
	const char *possible = possible_for_all(book, format);

	book->students = arena_alloc(sheet->arena, sheet->count * sizeof(*book->students));
	for (size_t i = (size_t)(book->titles - sheet->rows) + 1; i < sheet->count; i++) {
		struct book_student student = student_of(book, &columns, &sheet->rows[i]);

		check_row(book, student.row, path);
		if (columns.possible < 0)
			student.possible = possible;
		if (*(book->has_ids ? student.id : student.first_name) != '\0')
			book->students[book->count++] = student;
	}
}

void
platform_book_read(struct platform_book *book, struct arena *arena, const char *path, const char *column)
{
	const struct format *format;
	const char *why;

	*book = (struct platform_book){0};
	if ((why = spreadsheet_read(&book->sheet, arena, path)) != NULL)
		errx(EXIT_ARGUMENTS, "%s: %s", path, why);
	if ((format = recognise(book)) == NULL)
		errx(EXIT_ARGUMENTS,
		    "%s is no gradebook of Canvas, Moodle or Blackboard. Export it in English, with a column for the "
		    "lab, and keep its titles",
		    path);
	if (book->sheet.open_quote != 0)
		errx(EXIT_ARGUMENTS, "%s:%d: a quote is not closed: export it again", path, book->sheet.open_quote);
	book->kind = format->kind;
	book->platform = format->platform;
	book->has_ids = format->id != NULL;
	book->column = choose_column(book, format, path, column);
	read_students(book, format, path);
}
