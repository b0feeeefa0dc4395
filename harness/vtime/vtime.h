/*
 * Programs in any language as simulated nodes: real processes that run one at a time, while virtual time stands still.
 * The two simulators are values for `simulator` in struct node_options.
 */
#ifndef VTIME_H
#define VTIME_H

#include "harness/cluster/server.h"

/* Starts a program that speaks the protocol of docs/reference/cooperation.md. It needs nothing but POSIX. */
server_simulator vtime_cooperative;
/* Starts any program under the tracer (tracer/machine.h). Only one run at a time may use it in a process. */
server_simulator vtime_traced;

/* Returns whether this system lets the tracer work. If not, `error` says in some lines what to change or use instead.
 */
bool vtime_can_trace(struct buffer *error);
/* Returns whether nodes can be confined here (confine.h), which takes the tracer, too. */
bool vtime_can_confine(void);
/* Returns whether a folder is fit for --node-files. If not, `error` says why, and what to change. */
bool vtime_can_copy(const char *folder, struct buffer *error);
/*
 * Says when the real run that is simulated began and ended, in nanoseconds since 1970. If a traced node reads a file
 * that was last written in that time, its run has a leak.
 */
void vtime_set_real_run(int64_t first_ns, int64_t last_ns);
/* Returns whether a traced program gets this "NAME=value" of eddy's environment without --env. */
bool vtime_passes_on(const char *variable);
/* Returns whether the processor has random numbers of its own that the tracer cannot hide. */
bool vtime_shows_random(void);

#endif
