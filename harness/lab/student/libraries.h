/*
 * eddy's library for C has whole algorithms, which would solve a lab for the student. A lab's line `without` names them
 * by their headers, such as raft.h, or with LIBRARIES_ALGORITHMS. Headers after LIBRARIES_EXCEPT are allowed after all.
 * A node uses a library if it takes a function or a variable from eddy that the header declares. So it does not matter
 * what the node includes, and the student's own code may have the same names.
 */
#ifndef LIBRARIES_H
#define LIBRARIES_H

#include "harness/lab/lab.h"

#define LIBRARIES_ALGORITHMS "algorithms"      /* stands for the headers of all algorithms in nodes/ */
#define LIBRARIES_EXCEPT     "except"          /* ends the forbidden libraries, and begins the exceptions */
#define LIBRARIES_IMPORTS    "program.imports" /* beside a built program: what it takes from libraries, a name a line */

/* Returns the paths of the headers that a word of that line names. The list ends with NULL, and may be empty. */
char **libraries_named(struct arena *, const char *word);
/* Returns the words of that line as a phrase for students, or NULL if the lab has none. */
const char *libraries_words(struct arena *, const struct lab *);
/* Checks the program that was built from `source` in a folder. Returns NULL, or one line that names what it uses. */
const char *libraries_check(struct arena *, const struct lab *, const char *folder, const char *source);

#endif
