/*
 * A node can keep every promise about its answers by giving none. So in fault-free periods (fault_free.h) no kind of
 * operation may keep failing.
 */
#ifndef ALWAYS_REFUSED_H
#define ALWAYS_REFUSED_H

#include "named_errors.h"

#define ALWAYS_REFUSED_ERROR "always-refused" /* the name of the error */
#define ALWAYS_REFUSED_MAX   20

/*
 * Reports each kind of operation that has failed ALWAYS_REFUSED_MAX times in a row, at all nodes together, and for the
 * time of fault_free.h. Errors with one of the `excused` names do not count, and do not end such a series either. The
 * list ends with NULL, and may be NULL.
 */
void always_refused_judge(struct arena *, const struct history *, const struct check_options *,
    const char *const *excused, struct named_error *);

#endif
