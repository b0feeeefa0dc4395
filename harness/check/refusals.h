/*
 * A node can keep every promise about its answers by giving none. So in calm stretches (calm.h) no kind of operation
 * may keep failing.
 */
#ifndef REFUSALS_H
#define REFUSALS_H

#include "named_errors.h"

#define REFUSALS_ERROR "always-refused" /* the name of the error */
#define REFUSALS_MAX   20

/*
 * Reports each kind of operation that has failed REFUSALS_MAX times in a row, at all nodes together, and for the time
 * of calm.h. Errors with one of the `excused` names do not count, and do not end such a series either. The list ends
 * with NULL, and may be NULL.
 */
void refusals_judge(struct arena *, const struct history *, const struct check_options *, const char *const *excused,
    struct named_error *);

#endif
