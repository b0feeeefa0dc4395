/*
 * Bounds on faults (--spare, --max-down, --down-gap). They apply to every event, whether it is drawn, ordered by the
 * adversary or listed in a scenario. So a run stays within them however it is shrunk.
 */
#ifndef FAULT_BOUNDS_H
#define FAULT_BOUNDS_H

#include "fault.h"

/* The kinds that take nodes down. */
#define FAULTS_DOWNING (FAULT_BIT(FAULT_KILL) | FAULT_BIT(FAULT_PAUSE) | FAULT_BIT(FAULT_DISK))

/* All zero: there are none. */
struct fault_limits {
	const char *const *spared; /* the names of nodes, ending with NULL; may be NULL */
	int64_t max_down;          /* how many nodes may be down at once; 0: all */
	double gap_s;              /* with such a bound: the fault-free time before nodes go down */
};

struct fault_bounds {
	int node_count, max_down;
	int64_t gap_ns;
	bool has_spared;
	bool *spared;      /* by node */
	unsigned *down;    /* by node: the kinds that keep it down */
	int64_t calm_from; /* when the last fault ended; INT64_MAX: one is in force. Retries do not count */
	int64_t downed_at; /* when nodes last went down; -1: never */
	struct random random;
};

/* Initialises the bounds of a run. Their arrays are in the arena. */
void fault_bounds_init(
    struct fault_bounds *, const struct fault_limits *, const struct fault_world *, uint64_t seed, struct arena *);

/* Returns the earliest time at which nodes may go down, unless another fault begins; INT64_MAX: a fault is in force. */
int64_t fault_bounds_rested_at(const struct fault_bounds *);
/* Gives a drawn event other targets if the bounds forbid its own. They are in the arena. */
void fault_bounds_redraw(struct fault_bounds *, struct fault_event *, struct arena *);
/* Removes the targets that the bounds forbid at the time `now`. Returns why, as a clause, or NULL if there are none. */
const char *fault_bounds_trim(const struct fault_bounds *, struct fault_event *, int64_t now, struct arena *);
/* Takes note of an event that has happened. `is_calm` says whether it leaves no fault in force. */
void fault_bounds_note(struct fault_bounds *, const struct fault_event *, int64_t now, bool is_calm);

#endif
