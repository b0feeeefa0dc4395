/*
 * The real time between finding a failure and showing it. Minimising, the experiments and the report share it, as the
 * deadline of budget.h. It changes how small the run is that eddy shows, but never a verdict.
 */
#ifndef SHOWING_H
#define SHOWING_H

#include "harness/options/options.h"

#define SHOWING_VARIABLE "EDDY_SHOW_WITHIN" /* seconds; it also holds without a terminal */

/*
 * Sets the deadline for a failure that has just been found:
 *
 * - --minimise-budget gives the time itself.
 * - Otherwise it is what --time-budget has left, and on a terminal at most a minute. --minimise-work lifts both.
 * - SHOWING_VARIABLE replaces the minute, and holds in spite of --minimise-work.
 */
void showing_begin(const struct options *);

/* Returns whether a run that is shown without being minimised gets a replay for its source lines. */
bool showing_has_source(const struct options *);

/* Says that a person waits for the output of this process and its children, although that goes to files. */
void showing_is_awaited(void);

#endif
