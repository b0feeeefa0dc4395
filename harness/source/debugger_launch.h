/* Starts gdb or Delve, and connects it to eddy. debugger.h describes the arguments and the exit status. */
#ifndef DEBUGGER_LAUNCH_H
#define DEBUGGER_LAUNCH_H

#include <sys/types.h>

#include "debugger.h"

struct debugger_launch {
	pid_t pid;  /* of the debugger; 0: the user has started it */
	int fd;     /* the connection */
	int helper; /* Delve's helper script runs until this is closed; -1: there is none */
};

/* Returns whether PATH has this debugger. */
bool debugger_launch_is_possible(enum debugger_kind);
/* Returns when the debugger has connected. */
struct debugger_launch debugger_launch(enum debugger_kind, const struct thread *, int port);
/* Closes the connection, waits for the user to quit the debugger, and exits. */
_Noreturn void debugger_launch_finish(const struct debugger_launch *);

#endif
