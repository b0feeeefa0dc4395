/*
 * How near each row is to the witnesses of a finding, by Lamport's "happened before". The rows in their causal past
 * are near, and so are those that follow from one witness before the last one ends, such as a message that was lost.
 * Distances only choose what is shown. No sentence rests on them.
 */
#ifndef DISTANCE_H
#define DISTANCE_H

#include "fold.h"

#define DISTANCE_FAR INT32_MAX

/* Returns an array by the numbers of the rows, in the arena. Distances count from the rows that are set in `is_origin`,
 * and begin at 0 for the witnesses among them. */
int64_t *distance_of_rows(struct arena *, const struct transcript *, const struct finding *, const struct fold *,
    const bool *is_witness, const bool *is_origin);

#endif
