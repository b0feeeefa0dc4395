/*
 * Collects the host's files that traced programs use: their scripts, modules, libraries and settings. One process opens
 * the list and reads it. The children that it forks afterwards add to it.
 */
#ifndef USED_FILES_H
#define USED_FILES_H

#include <limits.h>
#include <stdbool.h>
#include <stdint.h>

struct used_file {
	uint64_t stamp;      /* its path_stamp() when it was used */
	bool is_written;     /* otherwise it was read, or looked for */
	char path[PATH_MAX]; /* absolute; it may be a listing (path_is_listing()) */
};

void used_files_open(void);
void used_files_close(void);
bool used_files_are_wanted(void);

/* Returns false if this use is known to be in the list, or to have been skipped. It makes no system call. */
bool used_files_is_new(const char *path, bool is_written);
/* Adds the use of a path, which the list names as `listed`. With NULL it is skipped, as are folders and devices. */
void used_files_add(const char *path, bool is_written, const char *listed);

/* Takes the next file from the list. Returns false if there is none yet. A file may come several times. */
bool used_files_next(struct used_file *);

/* From now on this process also traces programs that cooperate, which is slower. */
void used_files_trace_all(void);
bool used_files_traces_all(void);

#endif
