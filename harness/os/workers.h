/*
 * Children (child.h) that do one task after the other. Tasks and answers are bytes. A worker's process is a copy of its
 * parent, and starts with its first task. If it has ended, as after a crash, the next task starts another.
 */
#ifndef WORKERS_H
#define WORKERS_H

#include "buffer.h"
#include "child.h"

#define WORKERS_MAX        1024
#define WORKERS_ANSWER_MAX (1 << 28) /* bytes */

/* Does a task in a worker, and fills in the empty answer. Returns false if the process must end after this task. */
typedef bool worker_fn(void *arg, const struct buffer *task, struct buffer *answer);

struct worker {
	struct child child; /* it comes first */
	void *arg;          /* the caller sets it, for the function */
	bool is_busy;
	struct buffer task; /* the last one that it was given */

	/* What has come of that task. */
	bool has_answered; /* otherwise the process has died, and `child` says how */
	struct buffer answer;
	struct buffer printed; /* all output of the task, if the process has ended with it; otherwise empty */

	/* Private. */
	struct worker_pool *workers;
	int output;
};

struct worker_pool {
	/* The caller sets these, and zeroes the rest. */
	worker_fn *run;
	void (*end)(int status); /* ends a worker's process, as exit(3) does */
	int count;
	double deadline; /* as in struct child */

	struct worker *all;
	struct children children;
	double processor_s; /* of the processes that have ended */
};

/* Makes the workers. The struct must not move until workers_close(). */
void workers_open(struct worker_pool *);
/*
 * Kills the busy workers, lets the others end, and frees all. Returns false if one of the others failed as it ended, as
 * it does if a sanitizer finds leaks. What that one has printed is then appended to `complaints`, which may be NULL.
 */
bool workers_close(struct worker_pool *, struct buffer *complaints);

/* Returns a worker that is not busy, or NULL. */
struct worker *workers_idle(const struct worker_pool *);
/* Gives such a worker a copy of a task. */
void worker_give(struct worker *, const void *task, size_t length);
/* Returns a worker whose task is over, or NULL as children_wait() does. */
struct worker *workers_wait(struct worker_pool *, int timeout_ms);
/* After a worker's process has ended, appends what it has printed, and how it has ended unless that was well. */
void worker_tell_end(const struct worker *, struct buffer *);

#endif
