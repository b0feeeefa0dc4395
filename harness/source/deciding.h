/* The part of a screen that shows code: the deciding step, and where the threads of a silent node wait. */
#ifndef DECIDING_H
#define DECIDING_H

#include "episode.h"
#include "harness/explain/explanation.h"

/* Names an episode in any replay of the run. */
struct deciding_point {
	enum { POINT_ARRIVAL, POINT_SENDING, POINT_MOMENT } kind;
	const struct trace_message *message;
	int node; /* of a moment, with its time */
	int64_t time_ns;
	bool begins_rest; /* the points behind it say too little to stand alone */
};

/*
 * Lists the points of an explanation, the most telling first: where a node has ended or broken a rule, a request
 * without a reply, what repeats in a stall, the row at which the nearest passing run parts, the witnesses from the last
 * one back, and the operations that the failure needs. The other rows of a small run follow. The result is in the
 * arena.
 */
struct deciding_point *deciding_points(struct arena *, const struct explanation *, size_t *count);
/* Returns the first witness that is a request without a reply in time, and when its client gave up. NULL: none is. */
const struct trace_message *deciding_unanswered(const struct explanation *, int64_t *until_ns);
/* Returns the point of a message: its arrival if a node has got it, or else its sending. */
struct deciding_point deciding_point_of(const struct trace *, const struct trace_message *);
/* Returns what ran at a point. */
struct episode deciding_episode(const struct episodes *, struct deciding_point);

/* Appends about `room` lines. Returns the point of the first listing, or NULL if no code of the user ran at any. */
const struct deciding_point *deciding_write(
    struct buffer *, const struct episodes *, const struct deciding_point *, size_t count, int room);

#endif
