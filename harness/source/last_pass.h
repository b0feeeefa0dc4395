/*
 * Chooses the values that stand beside the lines of a loop. Values from different passes would show a state that never
 * existed, so only those of the last pass count.
 */
#ifndef LAST_PASS_H
#define LAST_PASS_H

#include "execution.h"

/* Returns for each of these visits its values if they may be shown, or else NULL. The array is in the arena. */
const char **last_pass_values(struct execution *, const size_t *visits, size_t count);

#endif
