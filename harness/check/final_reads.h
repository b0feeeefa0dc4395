/*
 * Final reads that must be answered. On a slow network a right node may miss the deadline of a request now and then,
 * so clients try again.
 */
#ifndef FINAL_READS_H
#define FINAL_READS_H

#include "check.h"

#define FINAL_READS_FAILURES 3 /* a client gives up after so many */

/* Returns whether the last final operation of every process has succeeded. */
bool final_reads_answered(struct arena *, const struct history *);
/* Returns whether there are final operations, and none of them has succeeded. */
bool final_reads_all_failed(const struct history *);

#endif
