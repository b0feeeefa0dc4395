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
 * Makes the page in a run's folder link to that of its shrunk run. `shrunk` is that run's folder, relative to this one.
 * Returns false, with one line in `error`, if a file cannot be written. A folder without a page stays as it is.
 */
bool page_link_shrunk(const char *folder, const char *shrunk, struct buffer *error);

#endif
