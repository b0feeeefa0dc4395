/*
 * eddy's runner of child processes. A child calls a function or runs a command, and ends with its parent, however that
 * ends. The parent must have only one thread. Lack of processes or descriptors is trouble (trouble.h).
 */
#ifndef CHILD_H
#define CHILD_H

#include <sys/queue.h>
#include <sys/types.h>

#include <signal.h>

#define CHILD_GRACE_S 4   /* a command's time to clean up between SIGTERM and SIGKILL */
#define CHILD_TICK_MS 100 /* the longest wait for which time limits are still exact */

/* Returns the child's exit status. */
typedef int child_fn(void *arg);

struct child {
	/* The caller sets `fn` or `argv`, and zeroes what it does not need. Strings are borrowed. */
	child_fn *fn;
	void *arg;
	char *const *argv;     /* a command has its own process group, and an empty stdin */
	const char *directory; /* the command's working directory; NULL: the current one */
	const char *const
	    *writable;      /* the command is confined to these folders, as by confine_build(); NULL: it is free */
	bool is_watched;    /* the command is an eddy whose progress appears on the status line */
	const char *output; /* the file for stdout and stderr; NULL: they stay the parent's */
	bool talks;         /* it gets a socket to its parent */
	double deadline;    /* it is stopped then, on the clock of stopwatch_seconds(); 0: never */

	pid_t pid;      /* 0: it does not run */
	int socket;     /* each side's own end; -1: there is none */
	double stopped; /* when child_stop() was first called; 0: it was not */
	bool is_late;   /* the deadline has stopped it */

	/* Once it has ended. */
	int status; /* the exit status, or 128 + the signal, as in shells */
	int signal; /* that has ended it, or 0 */
	double processor_s;

	LIST_ENTRY(child) link;
};

/* Children that their parent waits for together. Zero-initialise it. */
struct children {
	LIST_HEAD(, child)
	running;
	int signal; /* the one that the last children_wait() has taken, or 0 */
	bool takes_signals;
	sigset_t before;
};

/*
 * Begins or ends a time in which signals_ending() reach this process only from children_wait(). Functions
 * that start during that time ignore them.
 */
void children_take_signals(struct children *, bool);

/* Starts a child, which must not move until it has ended. The group may be NULL. */
void child_start(struct child *, struct children *);
/* Kills a function. A command's group gets SIGTERM, and SIGKILL from the first wait after the grace period. */
void child_stop(struct child *);

/*
 * Returns a child that has ended, or one that talks and whose socket is readable. Returns NULL after a signal or the
 * time-out, and sometimes earlier. It stops the children that are late.
 */
struct child *children_wait(struct children *, int timeout_ms);
/* Closes the child's socket, waits for its end, and returns its status. */
int child_await(struct child *);

#endif
