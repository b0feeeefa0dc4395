/*
 * Starts a program as a node, with three pipes and a process group of its own. A guard process kills the group if eddy
 * dies without a chance to do so.
 */
#ifndef SPAWN_H
#define SPAWN_H

#include <stddef.h>
#include <sys/types.h>

#include "buffer.h"

struct node_options;

struct spawned {
	pid_t pid;        /* also the id of its process group; 0: not started, or already reaped */
	int in, out, err; /* eddy's ends of the pipes, non-blocking */
	size_t place;     /* its index in the table of running processes */
};

/*
 * Starts the program that program_find() finds for `bin`, in /tmp, with `args`
 * (NULL-terminated; may be NULL). It gets default signal handling, none of eddy's
 * descriptors, and all the processors that eddy was started with (placement.h).
 * A text file without "#!" is run by the shell, as Java does it. Returns false,
 * with one line in `error`, if it cannot be started.
 */
bool spawn(struct spawned *, const char *bin, char *const args[], struct buffer *error);
/*
 * The same as a node's options say. Unless `shared` is -1, the program gets that descriptor as its descriptor 3. For a
 * restart it gets NODE_RESTARTED_VARIABLE.
 */
bool spawn_node(struct spawned *, const struct node_options *, int shared, bool is_restart, struct buffer *error);

/* Sends a signal to the whole process group, if there is one. */
void spawned_signal(const struct spawned *, int signal);
/* Calls fn with each running process. */
void spawned_each(void (*fn)(void *arg, pid_t), void *arg);
/* To be called right before the process is reaped: after that the system may give its id to another one. */
void spawned_forget(const struct spawned *);

#endif
