/*
 * A teacher's own lab does not come with eddy, so each student's folder gets a copy of it in HANDOUT_FOLDER. That copy
 * has what the stages need, and leaves out the teacher's other files, such as solutions.
 */
#ifndef HANDOUT_H
#define HANDOUT_H

#include "kit.h"

#define HANDOUT_FOLDER ".lab"
#define HANDOUT_NAIVE  "naive" /* begins the names of the programs that a lab's page runs */

/* Returns whether a file at the top of a lab's folder is for students of some language, as it is. */
bool handout_is_material(const struct lab *, const struct language *all, const char *name);
/* Returns the path that the copy of a lab has in a student's folder. */
const char *handout_place(const struct lab *, struct arena *);
/*
 * Copies the lab into the new student's folder, and returns its path from there. If the copy does not work, it removes
 * the student's folder, and exits with a message.
 */
const char *handout_add_lab(const struct submission *);

#endif
