/* Says how to build source for which eddy has no recipe. */
#ifndef UNBUILT_H
#define UNBUILT_H

#include "buffer.h"

/* If a path is such a file, or a folder with a Makefile or its like, appends a sentence and returns true. */
bool unbuilt_advise(const char *path, struct buffer *);
/* Returns whether a folder has a Makefile or its like. */
bool unbuilt_is_project(const char *folder);

#endif
