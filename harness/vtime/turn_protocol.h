/*
 * eddy's side of the protocol of docs/reference/cooperation.md. A turn is one line to the program, and the lines that
 * it prints up to "done". A driver carries these lines: through pipes, or in the playground through calls.
 */
#ifndef TURN_PROTOCOL_H
#define TURN_PROTOCOL_H

#include "guest.h"

/* It must be the first member of the guest's `process`. Zero-initialise it. */
struct turn_protocol {
	struct buffer input; /* the line of this turn, with its newline */
	bool greeted;        /* the program has been given its first line */
	bool working;        /* it has been given a line, and has not said "done" */
	size_t stored;       /* bytes in its records */
};

/* Draws the EDDY_SEED of a new process. */
uint32_t turn_protocol_seed(struct guest *);
/* Begins a turn, and sets `input`. The message may be NULL. */
void turn_protocol_begin(struct guest *, const struct buffer *message);
/* The `intercept` of struct guest_driver. */
bool turn_protocol_intercept(struct guest *, const char *line, size_t length);
void turn_protocol_free(struct turn_protocol *);

#endif
