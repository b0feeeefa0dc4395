/*
 * Finds the variables that change so often that they push the others off the screen, as a deadline or a counter of
 * messages does. It goes by their changes alone, and never by their names.
 */
#ifndef STATE_NOISE_H
#define STATE_NOISE_H

#include "state_values.h"

/* A variable is noise if it changes in most steps that change any, in at least so many, and to so many values. */
#define STATE_NOISE_STEPS  6
#define STATE_NOISE_VALUES 5

/*
 * `steps` has the maps of source.json for the rows that are shown. Returns the names of those variables, as a vector.
 * Some other variable changes, too. None of them ever has a value of the finding, but for a counter that always adds 1.
 */
const struct value *state_noise_find(struct arena *, const struct state_values *, const struct value *steps);
/* Returns whether a change is routine, or one of these variables. That by which it gets a value of the finding is not.
 */
bool state_noise_has(const struct value *noise, const struct state_values *, const struct value *change);

#endif
