/*
 * Notices data that leaks from one run into the next: a file outside the nodes' directories that had contents before
 * the run, and that the nodes both read and write. A log that they only write is none, and neither is a configuration.
 * There is one list of files, since a process has one traced run at a time.
 */
#ifndef LEAKS_H
#define LEAKS_H

#include <sys/stat.h>

/* Notes that a node reads a regular file. Returns its path if that is a leak, or else NULL. */
const char *leaks_read(const struct stat *);
/* The same for a file that a node is about to write to. If it `empties` the file, only earlier reads count. */
const char *leaks_write(const char *path, bool empties);
/* Forgets all files, for the next run. Frees the paths that were returned. */
void leaks_forget(void);

#endif
