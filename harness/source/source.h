/*
 * From a failing run to the lines of the program (docs/reference/debugging.md). It takes one more replay, in a child
 * process:
 *
 *	source_replay.h   runs it; follower.h checks that it stays the same run
 *	native.h, probe.h watch the user's code, with what source_language.h knows
 *	execution.h       keeps what they see
 *	state/            reads the nodes' variables, and finds what each step changes (state_steps.h)
 *	senders.h, episode.h, deciding.h   find the steps of a row, and those that a failure points at
 *	code_steps.h, code_ran.h           list their code
 */
#ifndef SOURCE_H
#define SOURCE_H

#include "harness/explain/explanation.h"
#include "harness/run/test.h"

#define SOURCE_FILE     "source.json" /* in a stored run: the result of source_observe() (docs/reference/history.md) */
#define SOURCE_VARIABLE "EDDY_SOURCE" /* with the value "off" there is no such replay */

/* The reason, and the whole sentence, for a screen whose deadline has passed. */
#define SOURCE_NO_TIME  "there was no time for another replay"
#define SOURCE_TOO_LATE "No source lines: " SOURCE_NO_TIME "."

/* Returns whether a run is simulated, and SOURCE_VARIABLE allows its replay. */
bool source_is_observable(const struct test_options *);

/*
 * Replays the simulation of a finished explanation. Returns a map in the explanation's arena, or NULL if there is
 * nothing to say. Its "listing" has the lines for the screen, or says why there are none. Its "code" has
 * all functions that ran, and its "rows" are those of row_code.h.
 */
const struct value *source_observe(struct explanation *, const struct test_options *);
/* Adds such a map to the explanation, and gives the rows their places and changes. It may be NULL, or come from a
 * damaged file. */
void source_attach(struct explanation *, const struct value *source);

/* Replays a simulation for the places of the messages that its costs show, and sets them in the arena. */
void source_place_costs(struct arena *, struct costs *, const struct test_options *);

/* Where a debugger is to stop. */
struct source_target {
	size_t row;     /* one with a message; 0: the deciding step */
	bool at_sender; /* otherwise at the receiver, if that is a node and has got it */
	bool at_reply;  /* where its reply arrives, or with `at_sender` where that is sent */
	bool at_timer;  /* at the next step of that receiver which no message begins */
	int port;       /* as for debugger_open() */
};

/* Does the work of `eddy debug`, and returns its exit status. `source` is the run's SOURCE_FILE, or NULL. */
int source_debug(struct explanation *, const struct test_options *, const struct value *source, struct source_target);

#endif
