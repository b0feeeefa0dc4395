/*
 * The tracer's part in confining a node (confine.h). The kernel refuses each change outside the scratch folder. Here a
 * node gets stand-ins for files that it may reasonably want there, such as a log in /tmp, and the user learns of what
 * was refused. In the following, `from` is the descriptor of a directory, or AT_FDCWD.
 */
#ifndef CONFINED_H
#define CONFINED_H

#include "files.h"

#if TRACER
/*
 * For a path of the thread's call: if a stand-in takes its place, sets `to` and returns true. All nodes of a run share
 * the stand-ins, as they would share the files.
 */
bool confined_divert(const struct thread *, int from, const char *name, bool is_last_path, char to[PATH_MAX]);
/* Returns whether this run has any stand-ins. */
bool confined_has_stand_ins(void);
/* Removes them, when the run is over. */
void confined_forget(void);

/* For a thread at any call: answers it, and returns true, if it would set an attribute outside the scratch folder. */
bool confined_refuses(struct thread *);
/* Returns whether the result of the thread's call, which may change a file, must go to confined_note_result(). */
bool confined_wants_result(const struct thread *);
/* Ends the command if the result means that the kernel has protected a file of the real run. */
void confined_note_result(const struct thread *, int64_t result);
/* For a path that leads to the host: reports a leak if the call reads a file that the real run wrote. */
void confined_note_read(const struct thread *, int from, const char *name);

#endif
#endif
