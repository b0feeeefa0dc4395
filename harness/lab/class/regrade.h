/* Grades one student again, in the table of an earlier grading. A row is a student's marks (gradebook.h). */
#ifndef REGRADE_H
#define REGRADE_H

#include <jansson.h>

#include "roster.h"

/*
 * Appends the rows of `out` to an array. Their simulated date replaces one that eddy has chosen. Exits with a message
 * if they are of a lab with other stages.
 */
void regrade_read_table(json_t *all, struct submission *);
/*
 * Leaves a roster only the student with this label, name or id. If the table has the student under another label, that
 * one stays. Returns NULL, or what is wrong with the class, in words that can follow its name.
 */
const char *regrade_keep_only(struct roster *, const char *student, const json_t *all);
/*
 * For a table whose deadline is not known. Returns whether the student's attempts have dates, and the table does not
 * show that all of them were in time.
 */
bool regrade_needs_deadline(struct arena *, const struct student *, const json_t *all);
/* Replaces the row of the same student, or else appends this one. It steals the row. */
void regrade_put_row(json_t *all, json_t *row);

#endif
