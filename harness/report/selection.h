/* Chooses the few messages that the figure of a run shows. */
#ifndef SELECTION_H
#define SELECTION_H

#include "flow.h"
#include "focus.h"

#define SELECTION_WHOLE 36 /* a run with at most so many messages is shown whole */
#define SELECTION_USUAL 20 /* of a longer run about so many are shown */
#define SELECTION_MAX   (SELECTION_WHOLE + FOCUS_MESSAGES)

struct selection {
	size_t messages[SELECTION_MAX]; /* indices in the trace, ascending */
	size_t count;
};

/*
 * Those of the focus are always there. The set-up and repetitions are left out, and so is what follows a failure. If
 * the rest is still too much, it takes what led to the messages of the focus, and what they led to. If few other
 * messages went between servers, it takes those too. If the screen has the whole run, the figure has its rows.
 */
struct selection selection_make(const struct recording *, const struct focus *, const struct flow *);

#endif
