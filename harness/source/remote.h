/* Answers a debugger's requests about a stopped process, in gdb's remote protocol. debugger.c runs the process. */
#ifndef REMOTE_H
#define REMOTE_H

#include "harness/vtime/tracer/machine.h"
#include "remote_packet.h"

#define REMOTE_BREAKPOINTS_MAX 4096

struct remote_stop {
	struct thread *thread;
	int signal;
	bool at_breakpoint;
	bool in_call; /* the tracer may be handling a system call for it, so its registers must not change */
};

struct remote {
	/* The caller sets these, and zeroes the rest. */
	int fd;
	bool lists_one_thread; /* until the process first goes on */

	/* What the debugger has asked for. */
	struct remote_order order;
	uint64_t breakpoints[REMOTE_BREAKPOINTS_MAX];
	size_t breakpoint_count;

	enum { REMOTE_STOPPED, REMOTE_RUNNING, REMOTE_CLOSED } state;
	struct remote_stop stop;
	const struct thread *selected; /* for requests about registers */
	bool omits_acks;
	struct buffer input, request, reply, output;
};

/* Reports a stop, and answers requests until there is a new `order`. Returns false if the debugger leaves instead. */
bool remote_serve(struct remote *, struct remote_stop);
/* Returns whether the debugger wants the running process to stop, or has left. It does not wait. */
bool remote_is_interrupted(struct remote *);
bool remote_has_breakpoint(const struct remote *, uint64_t address);
/* Reports the end of the process with a status of waitpid(2), and waits until the debugger leaves. */
void remote_report_exit(struct remote *, int status);

#endif
