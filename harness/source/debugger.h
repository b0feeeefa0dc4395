/*
 * Lets gdb or Delve debug one process of a running simulation. The tracer keeps ptrace(2), and answers the debugger in
 * gdb's remote protocol, as rr does. The whole cluster stands still while the process is stopped, and goes on with it.
 */
#ifndef DEBUGGER_H
#define DEBUGGER_H

#include "harness/vtime/tracer/machine.h"

struct debugger;
struct thread;

enum debugger_kind { DEBUGGER_GDB, DEBUGGER_DELVE };

/*
 * Starts the debugger on eddy's stdin and stdout, for a thread that has stopped between two instructions. With a `port`
 * other than 0 an editor connects there instead. Returns when the user lets the thread go on.
 *
 * Here and below, eddy exits with status 0 when the user quits. If the debugger is missing or fails, it says so and
 * exits with EXIT_CRASH.
 */
struct debugger *debugger_open(enum debugger_kind, struct thread *, int port);
/* The `resume` of observer.h, for all threads of the same machine. */
int debugger_resume(struct debugger *, struct thread *, int request, int signal);
/* Tells the debugger that the process is gone, and waits for the user to quit. */
_Noreturn void debugger_close(struct debugger *);
/* Returns whether a thread has stopped with a fatal signal, and not at an instruction that the tracer emulates. */
bool debugger_is_crash(const struct thread *, int stop);

#endif
