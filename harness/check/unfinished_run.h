/* The verdict of a run that did not finish. Checkers that wait for the end learn of it by the history's `lacks_end`. */
#ifndef UNFINISHED_RUN_H
#define UNFINISHED_RUN_H

#include "check.h"

/* If the history is `unfinished`, returns the results with the reason under :run. They are then never valid. */
const struct value *check_unfinished(struct arena *, const struct value *results, const struct history *);

#endif
