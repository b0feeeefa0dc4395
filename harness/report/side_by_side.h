/* Lays out a comparison of Maelstrom's results with eddy's. */
#ifndef SIDE_BY_SIDE_H
#define SIDE_BY_SIDE_H

#include "harness/maelstrom/comparison.h"

#define SIDE_BY_SIDE_DIFFERENCES 20 /* of each kind are shown, unless all are wanted */

/* Appends a table with the verdict, the anomalies and the figures of each checker. */
void side_by_side_table(struct buffer *, const struct comparison *);
/* Appends the fields that differ. With `all`, no value is shortened or left out. */
void side_by_side_differences(struct buffer *, const struct comparison *, bool all);

#endif
