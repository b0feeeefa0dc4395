/*
 * Looks for time-outs that no fault explains. Jepsen's checkers ignore operations without an answer, so nodes that
 * hang for good can have a valid history.
 */
#ifndef SILENCE_H
#define SILENCE_H

#include "check.h"

/*
 * Returns a warning in the arena if nodes stopped answering, if many operations timed out in fault-free periods
 * (calm.h), or if any did in a run without faults. It then sets `first` to the first such operation. Otherwise it
 * returns NULL. The history must be that of a run: a file does not tell time-outs from errors.
 */
const char *silence_warning(struct arena *, const struct history *, const struct check_options *,
    const char *const *nodes, const struct op **first);

/* The workload's result has the index of that operation under this key. */
#define SILENCE_KEY "eddy/unanswered"

#endif
