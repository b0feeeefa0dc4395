/*
 * What a program hands to paxos.h, pbft.h, hotstuff.h or tendermint.h: a state, and commands that change it. Every node
 * performs the same commands in the same order, so all go through the same states.
 *
 * As with every engine, the program owns the machine, and keeps it until it has freed the engine. These four engines
 * copy the struct, so with them it is enough to keep the state alive.
 */
#ifndef STATE_MACHINE_H
#define STATE_MACHINE_H

#include <jansson.h>
#include <stdbool.h>

#define MACHINE_COMMAND_BYTES ((size_t)32 << 10) /* the size of a command as JSON; a longer one gets error 12 */
#define MACHINE_REQUESTS_MAX  256                /* commands in flight at one node; more get error 11 */

struct state_machine {
	void *state; /* the first argument of each function */
	/*
	 * Performs a command (borrowed), and returns the body of the reply (a new reference). The new state and
	 * the reply must depend only on the earlier state and the command. A faulty peer may send any object as a
	 * command.
	 */
	json_t *(*apply)(void *state, json_t *command);
	/* Returns the whole state (a new reference). Later commands must not change what it has returned. */
	json_t *(*snapshot)(void *state);
	/* Replaces the whole state with a snapshot (borrowed). Returns false, and changes nothing, if it is invalid. */
	bool (*restore)(void *state, json_t *snapshot);
};

#endif
