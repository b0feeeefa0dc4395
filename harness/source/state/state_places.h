/*
 * Finds the row that each step belongs to, and the row under which it stands.
 *
 * A step belongs to the row of its message. One on a timer belongs to the first row that it has sent, or to none. It
 * stands under the last row that began before it, so all changes are in the order of time.
 */
#ifndef STATE_PLACES_H
#define STATE_PLACES_H

#include "harness/explain/explanation.h"

#define STATE_NO_ROW SIZE_MAX

enum step_role {
	ROLE_SENDS,   /* it has sent the row on a timer */
	ROLE_REQUEST, /* it has got the row's message, */
	ROLE_REPLY,   /* or the reply to that */
	ROLE_TIMER,   /* it has run on a timer, and has sent nothing */
	ROLE_RESTART, /* it has started again, and the changes are what it has forgotten */
};

struct placed_step {
	const struct value *step; /* its map in source.json */
	const char *node;
	int64_t time_ns;
	enum step_role role;
	const struct trace_message *message; /* NULL for ROLE_TIMER */
	size_t row, under; /* indices of the explanation's rows; `row` is STATE_NO_ROW for ROLE_TIMER */
	bool is_repeat;    /* the message is one that is folded into the row, or a second copy */
	/*
	 * For how many steps it stands. The repetitions of a row that change the same variables in the same lines are
	 * all counted by the last one, and the others have 0. The same holds for the timers between two rows.
	 */
	size_t times;
};

struct placed_steps {
	struct placed_step *items; /* in the order of time, and so by ascending `under` */
	size_t count;
};

/* Returns the steps of the rows that are shown, in the explanation's arena. `steps` is the list "changes" of
 * source.json. */
struct placed_steps state_places_find(struct explanation *, const struct value *steps);
/* Returns the message with this id, or NULL. The value may be of any type. */
const struct trace_message *state_places_message(const struct trace *, const struct value *id);

#endif
