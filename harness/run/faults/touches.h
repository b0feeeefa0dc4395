/*
 * Counts the faults that have touched something. A partition that has dropped no message, or a faulty disk to which
 * nobody has written, has put nothing to the test.
 */
#ifndef TOUCHES_H
#define TOUCHES_H

#include "fault.h"

/* All arrays are indexed by the kind of fault. Zero-initialise it. */
struct touches {
	uint64_t counted[FAULT_ROWS];
	uint64_t open[FAULT_ROWS];    /* faults that have begun, and are not counted yet */
	uint64_t effects[FAULT_ROWS]; /* how many things the kind had acted on by its last event */
};

/* Call it before an event is applied. */
void touches_before(struct touches *, const struct fault_world *, const struct fault_event *);
/* Call it after an event, unless that has found no node, link or message. */
void touches_after(struct touches *, const struct fault_world *, const struct fault_event *);
/* Returns the count for a kind. If several cuts last together, each period in which they drop messages counts once. */
uint64_t touches_count(const struct touches *, const struct fault_world *, enum fault_kind);

#endif
