/*
 * Aims kills at the calls with which a traced node changes or syncs its files. Such calls take no simulated time, so a
 * kill by the clock would never come between two of them.
 *
 * A kill with the parameter KILL_BEFORE_CHANGE waits until its node is about to make the call with that number, counted
 * from the time of the event. All its targets die then. It waits no longer than until the next event of any fault, so
 * the history has the events in their order.
 */
#ifndef AIM_H
#define AIM_H

#include "fault.h"
#include "harness/network/loop.h"

struct aim {
	const struct fault_world *world;
	struct random random;
	bool is_at_recovery;               /* the next kill follows a restart at once */
	const struct fault_event *waiting; /* NULL: no kill waits */
};

/* Initialises it. The world is borrowed. */
void aim_init(struct aim *, const struct fault_world *, uint64_t seed);

/* Draws whether a new kill waits, and for which call. It never waits for a node that has not changed a file yet. */
void aim_draw(struct aim *, struct fault_event *kill, struct arena *);
/* Draws whether the next kill is aimed at the recovery of the nodes that restart now. It must then be drawn at once. */
bool aim_draw_recovery(struct aim *);

/* Returns whether an event is a kill that waits. It is then borrowed, and reached(arg) is called when it is due. */
bool aim_begin_wait(struct aim *, const struct fault_event *, loop_fn *reached, void *arg);
/* Returns the kill that has waited, which the caller must apply now, or NULL. */
const struct fault_event *aim_end_wait(struct aim *);

#endif
