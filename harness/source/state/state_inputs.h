/*
 * Tells what a turn of a traced program may work on. A message that waits in its stdin, or whose thread is stalled, is
 * still an input of the next turn. So is a timer that is due at the instant of a message.
 */
#ifndef STATE_INPUTS_H
#define STATE_INPUTS_H

#include "harness/source/execution.h"

#define STATE_INPUTS_MAX 16 /* messages. Earlier ones are only counted */

struct machine;

struct state_inputs {
	const struct trace_message *messages[STATE_INPUTS_MAX]; /* the latest one is last */
	size_t count, more;
	bool has_timer;
	bool has_waited; /* the runtime has kept this message until after init */
	bool goes_on;    /* with the inputs of the last turn, and no others */
};

/* To be called at the beginning of each turn, before any thread runs. Returns its inputs. */
struct state_inputs state_inputs_of_turn(struct execution *, int node, struct machine *);

#endif
