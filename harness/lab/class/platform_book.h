/*
 * The gradebook that a learning platform has exported: whose row is which, and where the grades go. Each format has a
 * row of titles, and then a row for each student:
 *
 * Canvas	Student, ID, SIS User ID, SIS Login ID, Section, and "Lab 1 (123)" for each assignment. Rows without an
 *ID follow the titles, and one of them has the points that are possible.
 * Moodle	An assignment's grading worksheet: Identifier ("Participant 12"), Full name, Grade, Maximum Grade.
 *		Or the course's grades: First name, Last name, ID number, Email address, "Assignment: Lab 1 (Real)".
 * Blackboard	Last Name, First Name, Username, Student ID, and "Lab 1 [Total Pts: 100 Score] |123" for each column.
 */
#ifndef PLATFORM_BOOK_H
#define PLATFORM_BOOK_H

#include "roster.h"
#include "spreadsheet.h"

#define BOOK_ACCOUNTS_MAX 8

/* A student's row. Any text may be empty. */
struct book_student {
	struct sheet_row *row;
	const char *id;                              /* as the platform has it in the names of submissions */
	const char *first_name, *last_name;          /* a name that is not divided counts as the first name */
	const char *accounts[BOOK_ACCOUNTS_MAX + 1]; /* logins, numbers and e-mail addresses; ends with NULL */
	const char *possible;                        /* the most points in the column of the grades */
};

/* All that it points to is in the arena. */
struct platform_book {
	struct spreadsheet sheet;
	const char *kind; /* "Canvas' gradebook" */
	enum platform platform;
	bool has_ids;
	const struct sheet_row *titles;
	int column; /* of the grades */
	struct book_student *students;
	size_t count;
};

/*
 * Reads a gradebook. `column` is a part of the title of the column for the grades, and may be NULL if the file has only
 * one. Exits with a message if it is no such file, or if that names no column or several.
 */
void platform_book_read(struct platform_book *, struct arena *, const char *path, const char *column);

#endif
