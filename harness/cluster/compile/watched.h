/*
 * Lists the files of which a program consists: its sources, modules, libraries and settings. Recipes add the sources
 * before they compile them, and the tracer adds each file before the program uses it. From this list `eddy play`
 * notices an edit, and a sweep knows when its results are stale. Many processes may share it.
 */
#ifndef WATCHED_H
#define WATCHED_H

#include <limits.h>
#include <stddef.h>
#include <stdint.h>

#define WATCHED_MAX   4096 /* watched_change() looks at so many files */
#define WATCHED_DEPTH 8    /* the levels of folders in a project that count */

enum file_use {
	USE_READ,    /* the program reads the file, or looks for it */
	USE_PASSING, /* likewise, but a change is no edit: it is the system's, or a listing */
	USE_TOUCHED, /* the program changes its times, mode or links, so no change of it is an edit */
	USE_WRITTEN, /* it is no input at all */
};

struct watched_file {
	_Atomic uint64_t stamp; /* its path_stamp() when it was added or renewed */
	uint64_t identity;      /* the same for all paths that lead to it */
	uint32_t size;          /* of this entry */
	enum file_use use;
	char path[]; /* it may be a listing (path_is_listing()) */
};

/*
 * Makes this process and its children use the list with this descriptor, or with -1 a new one. Returns the descriptor.
 * Until then, the functions that add to the list do nothing.
 */
int watched_open(int fd);
void watched_close(void);
bool watched_is_used(void);

/* Returns whether an absolute path is in one of the system's own folders. */
bool watched_is_of_system(const char *path);

/* Returns false if this use is known to be in the list, or to have been skipped. It makes no system call. */
bool watched_is_new(const char *path, enum file_use);
/* Adds the use of a path, which the list names as `listed`. With NULL it is skipped, as are folders and devices. */
void watched_add(const char *path, enum file_use, const char *listed);
/* Adds a file that is read. It need not exist. */
void watched_file(const char *path);
/* Adds the names in a folder that match a pattern, so that a new file is a change. Hidden files do not count. */
void watched_names(const char *folder, const char *pattern);
/* Adds these names and their files, and does the same for `depth` levels of folders below. It skips caches. */
void watched_folder(const char *folder, const char *pattern, int depth);

/*
 * Returns the entry at `*place`, which begins as 0, and advances that. Returns NULL if there is none yet. A file may
 * come several times. The entry lasts until the next call.
 */
const struct watched_file *watched_next(size_t *place);
/* Returns the path of a file or listing that was edited since it was added or renewed, or NULL. It lasts as long. */
const char *watched_change(void);
/* Accepts all files as they are now. */
void watched_renew(void);
/* Returns whether WATCHED_MAX has been reached. */
bool watched_is_full(void);

#endif
