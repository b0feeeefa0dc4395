/* Gives each row of a gradebook its submission, writes the points, and lists what is left. */
#include "platform_fill.h"

#include <err.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "gradebook.h"
#include "harness/exit.h"
#include "harness/lab/folder.h"
#include "harness/lab/names.h"
#include "platform_match.h"

#define OUTPUT "gradebook" /* with the suffix of the input */
#define NUMBER "^([0-9]+|[0-9]{1,3}([,. ][0-9]{3})+)(([.,])([0-9]+))?$"

/* The submissions that fit a row. */
struct claim_of_row {
	const json_t *marks;
	struct buffer labels; /* with commas between them */
	int count;
};

struct filling {
	struct arena *arena;
	const char *path;
	struct platform_book book;
	struct platform_index index;
	struct claim_of_row *claims; /* for each of its students */
	size_t filled;
	bool is_scaled, lacks_scale;

	/* Lists with a line for each student. */
	struct buffer unmatched, ungraded, kept, replaced, absent;
};

/* ---- matching ----------------------------------------------------------------------- */

static void
match_author(struct filling *f, const json_t *marks, const struct author *author)
{
	const char *label = gradebook_text(marks, "student");
	const char *who = *author->name != '\0' ? arena_printf(f->arena, "%s (%s)", label, author->name) : label;
	const struct platform_match match = platform_match(&f->index, author);
	const json_t *row;
	size_t i;

	if (match.refusal != NULL)
		buffer_printf(&f->unmatched, "  %s: %s\n", who, match.refusal);
	json_array_foreach (match.rows, i, row) {
		struct claim_of_row *claim = &f->claims[json_integer_value(row)];

		buffer_printf(&claim->labels, "%s%s", claim->count++ > 0 ? ", " : "", label);
		claim->marks = marks;
	}
}

static size_t
count_parts(const char *list)
{
	size_t count = 1;

	for (; (list = strchr(list, ';')) != NULL; list++)
		count++;
	return count;
}

static const char *
next_part(char **list)
{
	const char *part = *list != NULL ? strsep(list, ";") : "";

	return part + strspn(part, " ");
}

/* A group in Gradescope has several names and ids, with semicolons between them. Some members may lack an id. */
static void
match_submission(struct filling *f, const json_t *marks)
{
	char *names = arena_printf(f->arena, "%s", gradebook_text(marks, "name"));
	char *ids = arena_printf(f->arena, "%s", gradebook_text(marks, "id"));
	struct author author = {.origin = gradebook_origin(f->arena, marks),
	    .id = ids,
	    .name = names,
	    .label = gradebook_text(marks, "student")};

	if (author.origin.platform != PLATFORM_NONE || count_parts(names) == 1) {
		match_author(f, marks, &author);
		return;
	}
	if (count_parts(ids) != count_parts(names))
		ids = NULL;
	author.label = "";
	while (names != NULL) {
		author.name = next_part(&names);
		author.id = next_part(&ids);
		match_author(f, marks, &author);
	}
}

/* ---- points ------------------------------------------------------------------------- */

/*
 * Reads 100, 12.5, 12,50 or 1,000.00, and sets the decimal mark if it has one. Returns false if it may be two numbers,
 * as 1,000 may. But Moodle never separates thousands, and Blackboard in English separates them with a comma.
 */
static bool
read_number(const struct filling *f, const char *text, double *number, char *mark)
{
	struct arena *arena = f->arena;
	char **found, *end;

	if (name_match(arena, "^[0-9]{1,3}[.,][0-9]{3}$", text) == NULL)
		found = name_match(arena, NUMBER, text);
	else if (f->book.platform == PLATFORM_MOODLE)
		found = name_match(arena, "^(([0-9]+))(([.,])([0-9]+))$", text);
	else if (f->book.platform == PLATFORM_BLACKBOARD && strchr(text, ',') != NULL)
		found = name_match(arena, NUMBER, arena_printf(arena, "%s.0", text));
	else
		found = NULL;
	if (found == NULL)
		return false;
	end = found[1];
	for (const char *c = found[1]; *c != '\0'; c++)
		if (strchr(",. ", *c) == NULL)
			*end++ = *c;
	*end = '\0';
	*number = strtod(arena_printf(arena, "%s.%s", found[1], found[5]), NULL);
	if (*found[4] != '\0')
		*mark = *found[4];
	return true;
}

/* Returns a student's points, in proportion to the most that the column allows. */
static const char *
points_for(struct filling *f, const struct book_student *student, const json_t *marks)
{
	const double possible = (double)json_integer_value(json_object_get(marks, "possible"));
	double points = (double)json_integer_value(json_object_get(marks, "points")), most = 0;
	char mark = f->book.sheet.separator == ';' ? ',' : '.', *text, *dot;

	if (*student->possible != '\0' && !read_number(f, student->possible, &most, &mark))
		errx(EXIT_ARGUMENTS, "%s: it is not clear how many points '%s' is: write it like 1000 or 12.5", f->path,
		    name_shown(f->arena, student->possible));
	f->lacks_scale |= most == 0;
	if (most > 0 && possible > 0 && most != possible) {
		f->is_scaled = true;
		points = points * most / possible;
	}
	text = arena_printf(f->arena, "%.2f", points);
	dot = strchr(text, '.');
	*dot = strcmp(dot, ".00") == 0 ? '\0' : mark;
	return text;
}

static bool
is_same_number(const struct filling *f, const char *a, const char *b)
{
	double first, second;
	char mark;

	return read_number(f, a, &first, &mark) && read_number(f, b, &second, &mark) && first == second;
}

static void
fill_row(struct filling *f, const struct book_student *student, struct claim_of_row *claim)
{
	const char *old = spreadsheet_cell(student->row, f->book.column);
	const char *name = name_shown(f->arena, *student->name != '\0' ? student->name : student->id);
	const char *labels = buffer_string(&claim->labels);

	if (claim->count == 0) {
		buffer_printf(&f->absent, "  %s\n", name);
	} else if (claim->count > 1) {
		buffer_printf(&f->unmatched, "  %s: all fit the row of %s\n", labels, name);
	} else if (!gradebook_has_mark(claim->marks)) {
		buffer_printf(&f->ungraded, "  %s: %s\n", labels, gradebook_text(claim->marks, "reason"));
	} else if (platform_book_is_exempt(old)) {
		buffer_printf(&f->kept, "  %s: %s\n", name, old);
	} else {
		student->row->new_text = points_for(f, student, claim->marks);
		f->filled++;
		if (strpbrk(old, "0123456789") != NULL && !is_same_number(f, old, student->row->new_text))
			buffer_printf(&f->replaced, "  %s: %s, was %s\n", name, student->row->new_text,
			    name_shown(f->arena, old));
	}
	buffer_free(&claim->labels);
}

/* ---- all of it ---------------------------------------------------------------------- */

/* Prints a list unless it is empty, and frees it. Returns whether it had any lines. */
static bool
print_list(const char *heading, struct buffer *list)
{
	const bool has_lines = list->length > 0;

	if (has_lines)
		printf("%s:\n%s", heading, buffer_string(list));
	buffer_free(list);
	return has_lines;
}

static int
print_outcome(struct filling *f, const char *output)
{
	const bool is_unmatched = f->unmatched.length > 0;
	bool needs_teacher;

	print_list("These rows have no submission, and were left unchanged", &f->absent);
	print_list("These students are exempt, and their rows were left unchanged", &f->kept);
	print_list("These grades replace earlier ones", &f->replaced);
	needs_teacher = print_list("These submissions have no grade", &f->ungraded);
	needs_teacher |=
	    print_list("These submissions were not matched, so enter their grades yourself", &f->unmatched);
	if (is_unmatched && !name_is_utf8(f->book.sheet.text))
		puts(
		    "The gradebook is not UTF-8, so its names were read as Latin-1. If they differ, save it as UTF-8.");
	if (f->is_scaled)
		puts("The points are scaled to the column's maximum.");
	if (f->lacks_scale)
		puts("The file does not say how many points the column allows, so the lab's points are used unscaled.");
	printf("%zu of %zu rows of %s filled in, in the column \"%s\". Import %s\n", f->filled, f->book.count,
	    f->book.kind, name_shown(f->arena, spreadsheet_cell(f->book.titles, f->book.column)), output);
	return needs_teacher ? GRADEBOOK_EXIT_UNMARKED : 0;
}

int
platform_fill(struct arena *arena, const char *marks, const char *file, const char *column)
{
	json_auto_t *all = gradebook_read(arena, marks);
	struct filling f = {.arena = arena, .path = file};
	char **suffix = name_match(arena, "\\.[a-z]+$", file);
	const char *output =
	    folder_path(arena, marks, arena_printf(arena, OUTPUT "%s", suffix != NULL ? suffix[0] : ".csv"));
	const json_t *row;
	size_t i;

	platform_book_read(&f.book, arena, file, column);
	f.claims = arena_zero(arena, (f.book.count + 1) * sizeof(*f.claims));
	platform_index_open(&f.index, arena, &f.book);
	json_array_foreach (all, i, row)
		match_submission(&f, row);
	platform_index_close(&f.index);
	for (i = 0; i < f.book.count; i++)
		fill_row(&f, &f.book.students[i], &f.claims[i]);
	spreadsheet_write(&f.book.sheet, f.book.titles, f.book.column, output);
	return print_outcome(&f, output);
}
