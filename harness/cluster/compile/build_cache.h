/*
 * Keeps built programs in $XDG_CACHE_HOME/eddy/built, with a folder for each source. A program is named after its
 * contents. So it has the same path in every run, and a new build never replaces the file that another eddy runs.
 * No build is ever skipped: each command runs the bytes that its own compiler has just made.
 */
#ifndef BUILD_CACHE_H
#define BUILD_CACHE_H

#include <sys/types.h>

#include "harness/value/arena.h"

#define BUILD_CACHE_BYTES       ((off_t)1 << 30) /* of all builds; most of that may be Cargo's dependencies */
#define BUILD_CACHE_NOTES_BYTES ((off_t)4 << 20) /* of a part whose entries are small */

/* Returns where a part of the cache, such as "built", has its entry for an absolute path. */
const char *build_cache_path(struct arena *, const char *part, const char *path);
/* Makes the folders above such an entry. Returns false, and sets errno, if that fails. */
bool build_cache_make_parents(struct arena *, const char *path);
/* Removes the entries of a part that were used longest ago, until it has at most this size. Folders in use stay. */
void build_cache_trim(const char *part, off_t bytes);

/*
 * Makes the folder for one kind of build of a source, and keeps it until this process ends. Both paths are absolute. If
 * the cache cannot be written, the folder is a temporary one. Returns NULL after a message if there is none either.
 */
const char *build_cache_folder(struct arena *, const char *source, const char *kind);

/* Waits until no other eddy builds in such a folder. Returns a descriptor, which the caller closes afterwards. */
int build_cache_lock(struct arena *, const char *folder);

/*
 * Gives the program `output` its lasting path in a locked folder, and returns that. The program stays at least until
 * this process ends. Earlier programs that no eddy uses are removed.
 */
const char *build_cache_keep(struct arena *, const char *folder, const char *output);

#endif
