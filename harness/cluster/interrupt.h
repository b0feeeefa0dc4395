/*
 * What SIGINT, SIGTERM and SIGHUP do. Work that can end in order catches the first one, and reports what it knows.
 * Otherwise, and at a second one, eddy kills all nodes, says what it was doing (status_line.h), and exits at once with
 * status 128 + signal. SIGTERM never waits for a simulation: neither for a whole run, nor for a long turn of a node.
 */
#ifndef INTERRUPT_H
#define INTERRUPT_H

#include "harness/network/loop.h"

/* Installs the handlers. Forked children learn of a signal that only their parent has got. */
void interrupt_open(void);
/* Begins or ends work that catches a signal: it must look at interrupt_signal() often. Calls can be nested. */
void interrupt_catch(bool);
/* Returns the signal that was caught, or 0. */
int interrupt_signal(void);
/* Records a signal that the caller has taken while it was blocked. It does nothing before interrupt_open(). */
void interrupt_note(int signal);
/* Ends eddy if it has caught SIGTERM a while ago. Call it during the turn of a node, also from a signal handler. */
void interrupt_end_if_overdue(void);

/* While this is set, simulations go on after a signal, since their caller needs whole runs. SIGTERM ends eddy. */
void interrupt_spare_runs(bool);
/* Returns the signal for which a simulation must stop, or 0. */
int interrupt_of_run(void);

/* For a real run: catches a signal until interrupt_end(), and lets it stop the loop. */
void interrupt_begin(struct loop *);
/* To be called when the loop has stopped. */
void interrupt_end(struct loop *);

#endif
