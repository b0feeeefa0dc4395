/* report.html: a run on one page, for a browser without a network. */
#ifndef PAGE_H
#define PAGE_H

#include <stdio.h>

#include "scene.h"

/*
 * Writes the page: the verdict, the explanation, a diagram to step through with the states of the nodes, and charts. It
 * says how many messages were left out.
 */
void page_write(const struct scene *, FILE *);
/* Returns whether a file is such a page, and not something else of the same name. */
bool page_is_in(const char *path);
/*
 * Makes the pages of a run and of its shrunk run link to each other. Both are given as WORKLOAD/TIME, in the store and
 * in its INDEX_SHRUNK. Returns false, with one line in `error`, if a file cannot be written.
 */
bool page_link_shrunk(const char *store, const char *original, const char *shrunk, struct buffer *error);

#endif
