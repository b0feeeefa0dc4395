/* Words what steps have changed, for the lines between the rows of an explanation and under its needs. */
#ifndef STATE_ROWS_H
#define STATE_ROWS_H

#include "harness/explain/explanation.h"

/*
 * Sets the `changes` of the rows and of the needs, and the `state_note`, from the map of source.json. That may be NULL
 * or damaged.
 */
void state_rows_attach(struct explanation *, const struct value *source);

#endif
