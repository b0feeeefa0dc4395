/*
 * Counts the faults that have touched something. A partition that has dropped no message, or a faulty disk to which
 * nobody has written, has put nothing to the test. It also excuses nothing, so the history gets a mark
 * (FAULT_ACTED_KEY).
 */
#ifndef TOUCHES_H
#define TOUCHES_H

#include "fault.h"
#include "harness/value/history.h"

/* All arrays are indexed by the kind of fault. Zero-initialise it. */
struct touches {
	uint64_t counted[FAULT_ROWS];
	uint64_t open[FAULT_ROWS];    /* faults that have begun, and are not counted yet */
	uint64_t effects[FAULT_ROWS]; /* how many things the kind had acted on by its last event */

	/* A spell of a kind lasts until nothing of it is in force. The sets have a FAULT_BIT() for each kind. */
	unsigned in_force;
	unsigned acted;               /* in the present spell */
	unsigned idle;                /* the latest spell is marked as idle, but may yet act */
	size_t idle_from[FAULT_ROWS]; /* its place in the history */
	uint64_t requests;            /* of the administrator, by its last event */
	size_t event_from;            /* the place of the present event */
};

/* Call it before an event is applied. */
void touches_before(
    struct touches *, const struct fault_world *, struct history *, const struct fault_event *, int64_t now);
/* Call it after an event, unless that has found no node, link or message. */
void touches_after(struct touches *, const struct fault_world *, const struct fault_event *);
/* Call it last. It marks the event's operations if the fault has not acted. `lasts`: some of its kind is in force. */
void touches_mark(struct touches *, struct history *, const struct fault_event *, bool lasts);
/* Gives this time to the marks of faults that have acted since the last call. Call it with each new operation. */
void touches_look(struct touches *, const struct fault_world *, struct history *, int64_t now);
/* Returns the count for a kind. If several cuts last together, each period in which they drop messages counts once. */
uint64_t touches_count(const struct touches *, const struct fault_world *, enum fault_kind);

#endif
