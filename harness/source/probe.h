/*
 * A probe runs inside an interpreter, and tells eddy what the program does. It writes to PROBE_DESCRIPTOR, which does
 * not exist: eddy answers the call, and the scheduler never sees it. Each write is one JSON array:
 *
 *	["line", TASK, STACK]        the first frame begins a line. The result 1 says to open the debugger there
 *	["ran", TASK, STACK]         the same where no strand ever waits at a line, and there is no debugger
 *	["ask"]                      the result 1 says that eddy needs "ran", however slow that is
 *	["detail"]                   the result is the execution's enum watch_detail
 *	["set", TASK, STACK, TEXT]   the line of the first frame has changed these variables; "": unknown ones
 *	["at", TASK, STACK]          only the stack has changed; it is empty if it is unknown
 *	["end", TASK, []]            it has left the user's code, so its next job is another strand
 *	["print", TASK, STACK, TEXT] the program gives this to the buffer of its stdout
 *	["state", 0, STACK, TREE]    the variables are now these (datum.h). The line of the first frame has changed them
 *	["stale"]                    they may change untold, up to the next "state", which comes before a turn's first
 *line
 *	["code", 0, LINES, PATH]     only the lines with these numbers have code of their own
 *	["epoch", ADDRESS, []]       eddy is to keep the execution's epoch there, and 0 while it does not watch
 *	["aside"], ["back"]          eddy takes back the readings of the clock between these two
 *	["say", 0, [], TEXT]         the debugger prints this. It gets a command by reading from the descriptor
 *	["quit"]                     the user has left the debugger
 *
 * A frame is [PATH, LINE, FUNCTION, FIRST LINE or 0]. TASK numbers the coroutines of a thread, and is 0 outside them.
 */
#ifndef PROBE_H
#define PROBE_H

#include "execution.h"
#include "harness/vtime/tracer/machine.h"

#define PROBE_DESCRIPTOR 0x7edd0000

struct source_language;
struct thread;

/* probe_load.c: makes an interpreter load its probe. The thread stands at its first instruction. */
void probe_load(struct thread *, const struct source_language *);
/* To be called when a process has called execve(2), and before each time that one of its threads runs. */
void probe_forget(struct execution *, const struct thread *);
void probe_prepare(struct execution *, struct thread *, int node);
/* Returns whether a thread at STOP_CALL is calling eddy. */
bool probe_is_calling(const struct thread *);
/* Notes what such a call says, and answers it. Only with `has_console` may it use eddy's terminal. */
void probe_serve(struct execution *, struct thread *, int node, bool has_console);
/* Notes that a thread writes these bytes to stdout, unless it has no probe, or that has told of them itself. */
void probe_print(struct execution *, const struct thread *, const char *bytes, size_t length);
/* The same for a claim that it writes to stderr. */
void probe_claim(struct execution *, const struct thread *, const char *text);

#endif
