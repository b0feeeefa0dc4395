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
/*
 * Jepsen passes a history in which all final reads have failed. This adds a warning to such a result, which says that
 * `unjudged` ("no sum") was judged. With --strict the verdict is unknown instead. An invalid result stays as it is.
 */
const struct value *final_reads_missed(struct arena *, const struct value *result, const struct history *,
    const struct check_options *, const char *unjudged);

#endif
