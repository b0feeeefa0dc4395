/*
 * Puts what steps have changed under the rows of an explanation.
 *
 * A step belongs to the row of its message. One on a timer belongs to the first row that it has sent, or else it
 * follows the last row before its time.
 */
#ifndef STATE_ROWS_H
#define STATE_ROWS_H

#include "harness/explain/explanation.h"

/* Chooses the rows anew if they lack a step that overwrites a value of the finding. `source` is as below. */
void state_rows_choose(struct explanation *, const struct value *source);
/* Sets the `changes` of the rows and the `state_note` from the map of source.json, which may be NULL or damaged. */
void state_rows_attach(struct explanation *, const struct value *source);

#endif
