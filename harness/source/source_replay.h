/*
 * Runs a simulation once more while eddy watches the user's code. Processes run under the tracer, also those that
 * cooperate. Linked nodes run in a child, which is traced as a whole.
 */
#ifndef SOURCE_REPLAY_H
#define SOURCE_REPLAY_H

#include "follower.h"
#include "harness/run/test.h"

#define SOURCE_REPLAY_NO_STOP SIZE_MAX

struct image;
struct thread;

/* Zero-initialise it, and set the first group. */
struct source_replay {
	struct test_options test;
	struct follower follower;               /* without `tell` */
	const struct trace_message *unanswered; /* eddy looks where its receiver waits; NULL: it does not look */
	int64_t waits_ns;                       /* when it does so, unless the node ends before */
	bool is_stand_in;                       /* as in struct execution */
	enum watch_detail detail;
	size_t stop;                            /* the visit at which a debugger takes over */
	int port;                               /* as for debugger_open() */
	void (*finish)(struct source_replay *); /* gets the results, unless a debugger has taken over */

	struct execution execution;
	const char *difference; /* the first one from the run; NULL: there is none */
	bool has_departed;
	const char *obstacle;      /* why this system cannot watch; NULL: it can */
	const struct image *image; /* of the last compiled program that was started; NULL: none was */
};

/* Does the replay, and ends the process with status 0. */
_Noreturn void source_replay_run(struct source_replay *);

/* ---- linked.c ---- */

/* Does that for linked nodes, with the current observer (observer.h). It returns if a node ends the child. */
void linked_run(struct source_replay *, void (*simulate)(void));

#endif
