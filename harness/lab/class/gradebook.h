/*
 * Writes the marks of a class for people, spreadsheets and platforms. A student's marks are an object of marks.json
 * (docs/reference/labs.md), whose points are null if there is no mark. These functions exit with a message if they
 * cannot write.
 */
#ifndef GRADEBOOK_H
#define GRADEBOOK_H

#include <jansson.h>

#include "roster.h"

#define GRADEBOOK_CSV           "marks.csv"
#define GRADEBOOK_EXIT_UNMARKED 2 /* the exit status if a submission needs a person's decision */

/* Returns the marks of a student who has no grade yet, as a new object. */
json_t *gradebook_new_row(struct arena *, const struct student *);
/* Returns a text in a student's marks, which is empty if there is none. */
const char *gradebook_text(const json_t *marks, const char *key);
/* Returns what the names of a submission's entries say about its author. It is ambiguous if any of them is. */
struct export_name gradebook_origin(struct arena *, const json_t *marks);
/* Returns whether the student has got a mark. */
bool gradebook_has_mark(const json_t *marks);
/* Prints a student's row. */
void gradebook_print(struct arena *, const json_t *marks);
/* Writes Gradescope's results.json for a student into a folder. It has no seeds and no runs. */
void gradebook_write_results(const struct submission *, const json_t *marks, const char *folder);
/* Writes marks.csv and marks.json into `out`, and JUnit's XML if it is asked for. */
void gradebook_write(const struct submission *, const json_t *all);
/* Returns the marks that a folder has, as a new array. Exits with a message if it has none. */
json_t *gradebook_read(struct arena *, const char *folder);

#endif
