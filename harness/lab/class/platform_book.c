/* Recognises a gradebook by the titles of its columns. */
#include "platform_book.h"

#include <ctype.h>
#include <err.h>
#include <string.h>

#include "buffer.h"
#include "harness/exit.h"
#include "harness/lab/names.h"

#define SEPARATORS     ",;\t:"
#define TITLE_ROWS_MAX 20 /* people put headings above the titles */

#define FIRST_NAME "^first ?name$"
#define LAST_NAME  "^(last ?name|surname)$"
#define FULL_NAME  "^(student|student name|full name)$"
#define LOGIN      "^(sis login id|username)$"
#define NUMBER     "^(sis user id|student id|id number)$"
#define ADDRESS    "^email address$"
#define GROUP      "^group$"

/* All are patterns for titles. */
static const struct format {
	const char *kind;
	enum platform platform;
	const char *needs[2];
	const char *id;       /* NULL: it lacks the ids that submissions have */
	const char *grades;   /* its groups, if any: the name of the column, the most points, and what the cells show */
	const char *possible; /* NULL: no column has the most points */
} formats[] = {
    {"Canvas' gradebook", PLATFORM_CANVAS, {"^id$", "^(sis login id|section)$"}, "^id$", "^(.+) \\([0-9]+\\)$", NULL},
    {"Moodle's grading worksheet", PLATFORM_MOODLE, {"^identifier$", "^grade$"}, "^identifier$", "^(grade)$",
	"^maximum grade$"},
    {"Moodle's gradebook", PLATFORM_MOODLE, {FIRST_NAME, " \\(real\\)$"}, NULL, "^(.+) \\(real\\)$", NULL},
    {"Blackboard's gradebook", PLATFORM_BLACKBOARD, {"^username$", "\\| ?[0-9]+$"}, "^username$",
	"^(.+) \\[total pts: ([0-9.,]+) ([^]]+)\\] ?\\| ?[0-9]+$", NULL},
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

/* Returns the format that has these titles, or NULL. */
static const struct format *
format_of(struct arena *arena, const struct sheet_row *titles)
{
	for (const struct format *f = formats; f->kind != NULL && titles->count <= BOOK_COLUMNS_MAX; f++)
		if (find_column(arena, titles, f->needs[0], 0) >= 0 && find_column(arena, titles, f->needs[1], 0) >= 0)
			return f;
	return NULL;
}

/* Splits the sheet, and sets the titles. Returns NULL if no separator gives those of any format. */
static const struct format *
recognise(struct platform_book *book)
{
	struct spreadsheet *sheet = &book->sheet;

	for (const char *separator = SEPARATORS; *separator != '\0'; separator++) {
		spreadsheet_split(sheet, *separator, TITLE_ROWS_MAX);
		for (size_t i = 0; i < sheet->count; i++) {
			const struct format *format = format_of(sheet->arena, &sheet->rows[i]);

			if (format != NULL) {
				spreadsheet_split(sheet, *separator, BOOK_ROWS_MAX + 1);
				book->titles = &sheet->rows[i];
				return format;
			}
		}
	}
	return NULL;
}

/* ---- the column for the grades -------------------------------------------------------- */

/* Returns whether the character at `c` continues the word or number next to it. `step` leads away from that word. */
static bool
continues(const char *c, int step, const char *start)
{
	if (isalnum((unsigned char)*c) || (unsigned char)*c > 0x7f)
		return isalnum((unsigned char)c[-step]) || (unsigned char)c[-step] > 0x7f;
	return *c != '\0' && strchr(".,-_/", *c) != NULL && (step > 0 || c > start) && isdigit((unsigned char)c[-1]) &&
	       isdigit((unsigned char)c[1]);
}

/* "Lab 1" is in "Lab 1: Echo", but neither in "Lab 12" nor in "Lab 1b" or "Lab 1.2". */
static bool
has_words(const char *text, const char *words)
{
	for (const char *at = text; (at = strcasestr(at, words)) != NULL; at++)
		if ((at == text || !continues(at - 1, -1, text)) && !continues(at + strlen(words), 1, text))
			return true;
	return false;
}

enum fit { FIT_NONE, FIT_WORDS, FIT_WHOLE };

static enum fit
fit_of(struct arena *arena, const char *title, const char *name, const char *wanted)
{
	char **number = name_match(arena, "[(| ]([0-9]+)\\)?$", title);

	if (wanted == NULL || strcasecmp(name, wanted) == 0 || strcasecmp(title, wanted) == 0)
		return FIT_WHOLE;
	if (*wanted != '\0' && (has_words(name, wanted) || (number != NULL && strcmp(number[1], wanted) == 0) ||
				   (has_words(wanted, name) && has_words(title, wanted))))
		return FIT_WORDS;
	return FIT_NONE;
}

/* Columns that take no points compete, too. Otherwise a text that means one of them could select another. */
static int
choose_column(const struct platform_book *book, const struct format *format, const char *path, const char *wanted)
{
	struct arena *arena = book->sheet.arena;
	struct buffer list = {0};
	enum fit best = FIT_NONE;
	int chosen = -1, count = 0;
	const char *all;

	for (int i = 0; (i = find_column(arena, book->titles, format->grades, i)) >= 0; i++) {
		const char *title = book->titles->cells[i].text, *name = name_match(arena, format->grades, title)[1];
		const enum fit fit = fit_of(arena, title, name, wanted);

		if (format->id == NULL && name_match(arena, "^[^:]* total$", name) != NULL)
			continue; /* Moodle computes it */
		buffer_printf(&list, "\n  %s", name_shown(arena, title));
		if (fit > best) {
			chosen = i;
			best = fit;
			count = 0;
		}
		count += fit != FIT_NONE && fit == best;
	}
	all = arena_printf(arena, "%s", buffer_string(&list));
	buffer_free(&list);
	if (*all == '\0')
		errx(EXIT_ARGUMENTS, "%s has no column for points: create the assignment, and export it again", path);
	if (count != 1)
		errx(EXIT_ARGUMENTS, "%s: --column must name exactly one of these columns:%s", path, all);
	return chosen;
}

bool
platform_book_is_exempt(const char *cell)
{
	return strcasecmp(cell, "EX") == 0 || strcasecmp(cell, "N/A") == 0;
}

/* Blackboard's titles and Moodle's worksheet say what a column takes. Otherwise only its grades show that. */
static void
check_takes_points(const struct platform_book *book, const struct format *format, const char *path)
{
	struct arena *arena = book->sheet.arena;
	const char *title = book->titles->cells[book->column].text,
		   *shows = name_match(arena, format->grades, title)[3];

	if (*shows != '\0' && strcasecmp(shows, "score") != 0)
		errx(EXIT_ARGUMENTS, "%s: the column \"%s\" takes no points: let it show a score, and export it again",
		    path, name_shown(arena, title));
	if (format->possible != NULL && find_column(arena, book->titles, "^scale$", 0) >= 0)
		errx(EXIT_ARGUMENTS, "%s: the assignment is graded on a scale: grade it by points, and export it again",
		    path);
	for (size_t i = 0; *shows == '\0' && i < book->count; i++) {
		const struct sheet_row *row = book->students[i].row;
		const char *cell = spreadsheet_cell(row, book->column);

		if (!platform_book_is_exempt(cell) && name_match(arena, "^[a-z]", cell) != NULL)
			errx(EXIT_ARGUMENTS,
			    "%s:%d: the column \"%s\" has the grade '%s', so it is graded on a scale: "
			    "grade it by points, and export it again",
			    path, row->line, name_shown(arena, title), name_shown(arena, cell));
	}
}

/* ---- the students --------------------------------------------------------------------- */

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
		if (strpbrk(spreadsheet_cell(row, book->column), "0123456789") != NULL ||
		    strcasecmp(spreadsheet_cell(row, 0), "Points Possible") == 0)
			possible = spreadsheet_cell(row, book->column);
	return possible;
}

/* The columns that say whose a row is; -1: there is none. */
struct columns {
	int id, first_name, last_name, full_name, login, number, address, group, possible;
};

static struct columns
columns_of(struct arena *arena, const struct sheet_row *titles, const struct format *format)
{
	return (struct columns){.id = find_column(arena, titles, format->id, 0),
	    .first_name = find_column(arena, titles, FIRST_NAME, 0),
	    .last_name = find_column(arena, titles, LAST_NAME, 0),
	    .full_name = find_column(arena, titles, FULL_NAME, 0),
	    .login = find_column(arena, titles, LOGIN, 0),
	    .number = find_column(arena, titles, NUMBER, 0),
	    .address = find_column(arena, titles, ADDRESS, 0),
	    .group = find_column(arena, titles, GROUP, 0),
	    .possible = find_column(arena, titles, format->possible, 0)};
}

static struct book_student
student_of(const struct platform_book *book, const struct columns *c, struct sheet_row *row)
{
	struct arena *arena = book->sheet.arena;
	struct book_student student = {.row = row,
	    .id = spreadsheet_cell(row, c->id),
	    .first_name = spreadsheet_cell(row, c->full_name >= 0 ? c->full_name : c->first_name),
	    .last_name = spreadsheet_cell(row, c->full_name >= 0 ? -1 : c->last_name),
	    .login = spreadsheet_cell(row, c->login),
	    .number = spreadsheet_cell(row, c->number),
	    .address = spreadsheet_cell(row, c->address),
	    .group = spreadsheet_cell(row, c->group),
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
	student.name = spreadsheet_words(arena, arena_printf(arena, "%s %s", student.first_name, student.last_name));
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

	book->has_groups = columns.group >= 0;
	book->students = arena_alloc(sheet->arena, sheet->count * sizeof(*book->students));
	for (size_t i = (size_t)(book->titles - sheet->rows) + 1; i < sheet->count; i++) {
		struct book_student student = student_of(book, &columns, &sheet->rows[i]);

		check_row(book, student.row, path);
		if (columns.possible < 0)
			student.possible = possible;
		if (*(book->has_ids ? student.id : student.name) != '\0')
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
		    "%s is not a Canvas, Moodle or Blackboard gradebook. Export it in English, with a column for the "
		    "lab, and keep its column titles",
		    path);
	if (book->sheet.open_quote != 0)
		errx(EXIT_ARGUMENTS, "%s:%d: a quote is not closed: export it again", path, book->sheet.open_quote);
	if (book->sheet.count > BOOK_ROWS_MAX)
		errx(EXIT_ARGUMENTS, "%s has more than %d rows: export it in parts", path, BOOK_ROWS_MAX);
	book->kind = format->kind;
	book->platform = format->platform;
	book->has_ids = format->id != NULL;
	book->column = choose_column(book, format, path, column != NULL ? spreadsheet_words(arena, column) : NULL);
	book->assignment = name_match(arena, format->grades, book->titles->cells[book->column].text)[1];
	read_students(book, format, path);
	check_takes_points(book, format, path);
}
