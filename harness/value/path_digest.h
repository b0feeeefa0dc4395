/* Tells whether files have changed. Like digest.h it guards against accidents, not against forgery. */
#ifndef PATH_DIGEST_H
#define PATH_DIGEST_H

#include <stdint.h>

#define PATH_ABSENT 0 /* the stamp of a path that leads nowhere */

/*
 * Adds to a digest the contents of a file, or the names and contents of all that is below a folder. Python's
 * __pycache__ is left out, and links below the folder count by their text. What cannot be read counts as empty.
 */
uint64_t path_digest(uint64_t digest, const char *path);

/* Returns a number that changes whenever a file does, without reading it. It is only valid on this machine. */
uint64_t path_stamp(const char *path);

/*
 * Returns whether the path stands for a listing: its last part is a star, perhaps with a suffix. The stamp of a listing
 * is a digest of the names that match, or PATH_ABSENT if none does. It is the same on all machines. Hidden files,
 * __pycache__ and the parts of sweeps are left out.
 */
bool path_is_listing(const char *path);

#endif
