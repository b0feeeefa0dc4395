/*
 * Judges a FIFO queue without a search if no value is enqueued twice, in one pass over the history.
 *
 * Such a history can be wrong in only four ways (Henzinger, Sezgin and Vafeiadis, "Aspect-oriented linearizability
 * proofs", 2013): a value comes out that has not gone in; it comes out twice; it overtakes one that was certainly there
 * before it; or the queue is found empty though some value was in it at every moment.
 *
 * The pass builds a linearization, and takes a value out as late as it can: when its dequeue completes, when a value
 * behind it must come out, or when a dequeue must find the queue empty. If no dequeue is known to return the value, it
 * uses up a crashed one. A crashed enqueue counts only if its value came out.
 *
 * With repeated values it guesses that they come out in the order of their invocations. If that fails, the other
 * values may still refute the history.
 */
#ifndef QUEUE_ORDER_H
#define QUEUE_ORDER_H

#include "linearization.h"

/* What an operation does is QUEUE_ACTIONS times the number of its value, plus one of these. */
enum queue_action {
	QUEUE_ENQUEUE,
	QUEUE_DEQUEUE,
	QUEUE_DEQUEUE_ANY, /* it crashed, and may have taken any value */
	QUEUE_FIND_EMPTY,
	QUEUE_ACTIONS,
};

/* Valid: the linearization, which must be empty before, is the proof. Unknown: a search must decide. */
enum verdict queue_order(const struct register_ops *, struct linearization *);

#endif
