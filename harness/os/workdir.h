/*
 * The working directories of nodes. They lie in one temporary folder, which eddy's own children share. That folder
 * disappears when eddy ends, even by SIGKILL.
 */
#ifndef WORKDIR_H
#define WORKDIR_H

#include <limits.h>

#include "buffer.h"

/* Returns the folder in which all these directories lie: TMPDIR, or /tmp. */
const char *workdir_parent(void);
/* Lets the children that eddy forks from now on share its janitor. Returns false with a message in `error`. */
bool workdir_prepare(struct buffer *error);
/* Returns the temporary folder, once it is prepared. */
const char *workdir_root(void);
/* Returns its companion in /dev/shm, which the first call makes. If there can be none, returns the folder itself. */
const char *workdir_memory_root(void);
/* Makes a directory that is removed when eddy has ended in any way. The caller frees the path, or gets NULL. */
char *workdir_new(struct buffer *error);
/* Makes a companion for such a directory, in /dev/shm if possible. Its path, to be freed, is the same each time. */
char *workdir_in_memory(const char *directory);
/* Sets `path` to a file with this name and text that all nodes share. The first call makes it. */
void workdir_constant(const char *name, const char *text, char path[PATH_MAX]);
/* Removes all that is in a directory. */
void workdir_clear(const char *);
/* Removes the directory, too. */
void workdir_remove(const char *);

#endif
