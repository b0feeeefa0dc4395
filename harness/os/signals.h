/* The one place that sets up signals, whatever eddy has inherited. Runs, sweeps and builds all ask it. */
#ifndef SIGNALS_H
#define SIGNALS_H

#include <signal.h>

/*
 * Call it before any child starts; further calls do no harm. The exit statuses of children then arrive even if SIGCHLD
 * was ignored. Writing to a closed pipe, or to a file at its size limit, returns an error and does not end eddy.
 */
void signals_open(void);
/* Returns the signals that end a command: SIGINT, SIGTERM, and SIGHUP unless eddy was started as by nohup(1). */
const sigset_t *signals_ending(void);
/* Gives each of those this handler, which may also be SIG_IGN or SIG_DFL. The flags are those of sigaction(2). */
void signals_handle_ending(void (*handler)(int), int flags);

#endif
