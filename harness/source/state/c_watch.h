/*
 * Takes the readings of a program in C for state_steps.h. It does nothing for other languages.
 *
 * On eddy's runtime, a step is a call of node_turn() or of node_receive(). In any other program it is a turn.
 */
#ifndef C_WATCH_H
#define C_WATCH_H

#include "harness/source/image.h"

/* Asks a program for a record of its allocations. The thread stands at its first instruction. */
void c_watch_executed(struct image *, struct thread *);
/* To be called when a step has begun with a turn. */
void c_watch_begin(struct execution *, int node);
/* For a thread at the beginning of one of these two functions, with its registers loaded. */
void c_watch_runtime(struct image *, const struct thread *, int node, bool receives);
/* To be called at node_dispatch(), where the runtime passes on a message that came before init. */
void c_watch_early(struct image *, int node);
/* To be called each time before a thread runs. */
void c_watch_resume(struct execution *, const struct thread *, int node);
/* For a thread that is about to run a line. `has_seen_all`: no line has run unseen since the last visit. */
void c_watch_line(struct image *, const struct thread *, int node, struct code_line *, bool has_seen_all);
/* To be called before a step ends, while the process is still there. */
void c_watch_settle(struct execution *, int node);
/* The same for a node that gets a fatal signal, exits, or describes or frees its state. That ends its step. */
void c_watch_end(struct execution *, int node);
/* To be called when it is gone. */
void c_watch_forget(struct execution *, int node);

#endif
