/*
 * A traced program gets only a few of eddy's environment variables, so that a seed gives the same run in any terminal.
 * This module names the others that the program may need: those whose names are in its own files. It never looks at a
 * value.
 */
#ifndef WITHHELD_H
#define WITHHELD_H

#include "harness/cluster/server.h"
#include "harness/value/arena.h"

/* Appends the names in eddy's environment that a traced program would miss, one a line. It omits those of a login. */
void withheld_list(struct buffer *);

/*
 * Begins to look for these names, and for `earlier` ones from such a list, which may be NULL. It searches the node's
 * program and script at once, and warns. It does nothing unless the node is traced, or if it has begun before.
 */
void withheld_begin(const struct node_options *, const char *earlier);
/* Returns whether any name is still being looked for. */
bool withheld_is_looking(void);
/* Searches a file that the program opens or executes, unless it is a runtime's. eddy's children may call it, too. */
void withheld_search(const char *path);
/* Warns on stderr of the names that have been found since the last warning. */
void withheld_warn(void);
/* Returns the flags that would pass all names that have been found, or NULL if there are none. */
const char *withheld_flags(struct arena *);

#endif
