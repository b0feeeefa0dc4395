/*
 * Finds the line that has sent each message. That is a frame of its stack, but not one of a helper such as reply(). A
 * line belongs to a helper if init has run it too, or if two callers have sent through it, and never a message of the
 * same type.
 */
#ifndef SENDERS_H
#define SENDERS_H

#include "execution.h"

struct sender {
	const struct code_line *line; /* NULL: unknown */
	/* A library or the main loop has sent it. Then the line is the last one before that which is no routine. */
	bool is_before;
	bool needs_lines; /* that line is unknown, since the replay had WATCH_SENDS */
	size_t step;
};

/* Returns the senders by the indices of the messages, in the execution's arena. Marks the helpers' functions. */
const struct sender *senders_find(struct execution *);

#endif
