/* Finds files by their names. Each list is in the arena, is sorted, and ends with NULL. */
#ifndef LISTING_H
#define LISTING_H

#include "arena.h"

/* Returns the names in a folder, without "." and "..". Returns NULL, and sets errno, if it cannot be read. */
char **listing_names(struct arena *, const char *folder);
/* Returns the paths that begin with the literal prefix, and whose rest matches a pattern of glob(3). */
char **listing_paths(struct arena *, const char *prefix, const char *pattern);

#endif
