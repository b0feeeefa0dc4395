/* The paths that programs give to the kernel. In the following, `from` is the descriptor of a directory, or AT_FDCWD.
 */
#ifndef PATHS_H
#define PATHS_H

#include "files.h"

#if TRACER
#include <limits.h>

/*
 * A node's TMPDIR. It leads to the node's directory, as under Maelstrom, where both are /tmp. That directory's own path
 * would differ from run to run.
 */
#define PATHS_TEMPORARY "/tmp/eddy-node"
/* Returns whether nodes with these options have that folder. */
bool paths_have_temporary(const struct node_options *);

/* Returns whether a path is that of the directory, or begins with it. */
bool paths_is_below(const char *path, const char *directory);
/* Copies a name from the thread's memory. A bad address gives "". */
void paths_read(const struct thread *, uint64_t address, char name[PATH_MAX]);
/* Sets `path` to one by which eddy reaches what the thread reaches by this name. Returns false if it is too long. */
bool paths_reach(const struct thread *, int from, const char *name, char path[PATH_MAX]);
/* Makes a name absolute, and keeps its symbolic links. Returns false if it leads nowhere. */
bool paths_complete(const struct thread *, int from, const char *name, char path[PATH_MAX]);
/*
 * Sets `path` to where a name leads for the thread on the host. Its last part need not exist, and stays as it is.
 * Returns false if there is no such place.
 */
bool paths_resolve(const struct thread *, int from, const char *name, char path[PATH_MAX]);

/* Returns the folder for what ends with this incarnation: its /dev/shm, and its sockets. The first call makes it. */
const char *paths_transient(struct machine *);
/* Removes that folder. */
void paths_end(struct machine *);
/* Returns whether a resolved path is in that folder, or in the node's directory. */
bool paths_is_private(const struct machine *, const char *path);
/* Sets `to` to the name under which the kernel knows the machine's socket of this name. Fails as paths_resolve(). */
bool paths_of_socket(const struct thread *, int from, const char *name, char to[PATH_MAX]);

/* Returns whether a system call takes a path. The filter stops all such calls. */
bool paths_are_taken_by(long call);
/* For a thread at such a call: copies its first (0) or second (1) path, and returns the `from` of that. */
int paths_argument(const struct thread *, int which, char name[PATH_MAX]);
/* For a thread at such a call: replaces the paths in `args` that lead elsewhere. Returns whether there were any. */
bool paths_divert(struct thread *);
/* For one of its paths that leads to the host: hands the file to watched.h and withheld.h, if they are in use. */
void inputs_note(const struct thread *, int from, const char *name, bool is_last_path);
/* For such a path: if it opens the processor quota of a container, sets `to` to a file without a limit. */
bool quota_divert(const struct thread *, int from, const char *name, char to[PATH_MAX]);

#endif
#endif
