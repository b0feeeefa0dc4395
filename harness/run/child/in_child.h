/* Runs a function in a child process, which protects the caller from its crashes, leaks and output. */
#ifndef IN_CHILD_H
#define IN_CHILD_H

#include <stddef.h>

#include "harness/os/child.h"

/*
 * Forks, calls fn(arg) in the child, and waits for its end. Returns what fn returned (0 to 255), or 128 + the signal
 * that ended the child. The caller sees what the child writes to memory of in_child_memory(), and no other changes.
 * `quiet` discards what the child prints. This process must have only one thread. A child that outlasts the time
 * budget and its grace (budget.h) is killed, and gives IN_CHILD_LATE.
 */
#define IN_CHILD_LATE (-1)
int in_child_run(child_fn *, void *arg, bool quiet);

/* The same in two steps, so that several children can run at a time. The struct must not move between them. */
struct in_child {
	struct child child;
	child_fn *fn;
	void *arg;
};
void in_child_begin(struct in_child *, child_fn *, void *arg, bool quiet);
int in_child_await(struct in_child *);

/* Ends such a child as the return of its function does, together with the processes that its runs have kept. */
_Noreturn void in_child_finish(int status);
/* Ends such a child at once, from anywhere, after flushing its files. */
_Noreturn void in_child_exit(int status);

/* Returns zeroed memory that is shared with children. Free it with in_child_free() and the same size. */
void *in_child_memory(size_t);
void in_child_free(void *, size_t);

#endif
