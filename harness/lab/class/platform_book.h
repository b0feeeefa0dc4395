/*
 * The gradebook that a learning platform has exported: whose row is which, and where the grades go. Each format has a
 * row of titles, and then a row for each student:
 *
 * - Canvas: Student, ID, SIS User ID, SIS Login ID, Section, and "Lab 1 (123)" for each assignment. Rows without an ID
 *   follow the titles, and one of them has the points that are possible.
 * - Moodle's grading worksheet: Identifier ("Participant 12"), Full name, Grade, Maximum Grade, and perhaps Group.
 * - Moodle's gradebook: First name, Last name, ID number, Email address, and "Assignment: Lab 1 (Real)".
 * - Blackboard: Last Name, First Name, Username, Student ID, and "Lab 1 [Total Pts: 100 Score] |123" for each column.
 */
#ifndef PLATFORM_BOOK_H
#define PLATFORM_BOOK_H

#include "export_name.h"
#include "spreadsheet.h"

#define BOOK_ROWS_MAX    100000 /* that are not empty */
#define BOOK_COLUMNS_MAX 16384

/* A student's row. Any text may be empty. */
struct book_student {
	struct sheet_row *row;
	const char *id;                     /* as the platform has it in the names of submissions */
	const char *name;                   /* the full name, with the first name first */
	const char *first_name, *last_name; /* a name that is not divided counts as the first name */
	const char *login, *number, *address, *group;
	const char *possible; /* the most points in the column of the grades */
};

/* All that it points to is in the arena. */
struct platform_book {
	struct spreadsheet sheet;
	const char *kind; /* "Canvas' gradebook" */
	enum platform platform;
	bool has_ids, has_groups;
	const struct sheet_row *titles;
	int column;             /* of the grades */
	const char *assignment; /* the name in that column's title */
	struct book_student *students;
	size_t count;
};

/*
 * Reads a gradebook. `column` names the column for the grades by its title, its number, or whole words of its name. It
 * may be NULL if the file has only one. Exits with a message if the file is no gradebook, if `column` names no column
 * or several, or if that column does not take points.
 */
void platform_book_read(struct platform_book *, struct arena *, const char *path, const char *column);
/* Returns whether a cell says that its student is excused, or that the assignment is not meant for that student. */
bool platform_book_is_exempt(const char *cell);

#endif
