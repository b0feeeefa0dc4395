/*
 * What each step changes in the variables of its node. A step is the work on one message, or on the timers that are
 * due.
 *
 *	c_watch.h, probe.h   take readings (datum.h): between steps, and after each line while the state is small
 *	state_steps.h        compares them (datum_changes.h), and finds the lines (state_lines.h)
 *	state_rows.h         puts the changes under the rows of an explanation, at their times (state_places.h)
 */
#ifndef STATE_STEPS_H
#define STATE_STEPS_H

#include "datum.h"
#include "state_inputs.h"

#define STATE_STEPS_MAX 20000 /* later ones are left out */

/* Notes that the node's incarnation has ended. The next one is compared with its last variables. */
void state_steps_kill(struct execution *, int node);
/* Begins a step in the node's turn, and ends the one before. */
void state_steps_begin(struct execution *, int node, const struct state_inputs *);
/* Lets the node's step begin at its latest reading, or at the next one if its variables are not known. */
void state_steps_reopen(struct execution *, int node);
/* Ends the node's step, if it has one. If its variables are not known, the next reading counts as its result. */
void state_steps_end(struct execution *, int node);
/* Drops that step, since its result cannot be read. */
void state_steps_abandon(struct execution *, int node);
/* Returns whether the node is in a step. */
bool state_steps_is_open(struct execution *, int node);
/* Takes over a reading. Code with this stack has made all changes since the last one; NULL: that is not known. */
void state_steps_see(struct execution *, int node, struct state_reading *, const struct code_stack *);
/* Notes that the variables may change unseen, up to the next reading. */
void state_steps_lose(struct execution *, int node);

/* Puts the "changes" into the map of source.json (docs/reference/history.md), in the execution's arena. */
void state_steps_put(struct execution *, struct value *map);

#endif
