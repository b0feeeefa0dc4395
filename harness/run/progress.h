/*
 * Shows the progress of a test in real time on stderr: one line that is
 * redrawn on a terminal, otherwise a line for each phase.
 */
#ifndef PROGRESS_H
#define PROGRESS_H

#include "generator.h"
#include "harness/network/loop.h"
#include "harness/network/net.h"
#include "test.h"

struct progress;

/*
 * Returns NULL if there is nothing to show: in a simulation, with --quiet, or where Jepsen's log is shown instead. The
 * other functions accept that.
 */
struct progress *progress_start(struct loop *, struct net *, const struct test_options *);
/* Sets the generator whose progress is shown. */
void progress_generator(struct progress *, const struct generator *);
/* Prints a line with the time in front. */
void progress_say(struct progress *, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* Erases the line and frees the progress. Call it before the loop is freed. */
void progress_stop(struct progress *);

#endif
