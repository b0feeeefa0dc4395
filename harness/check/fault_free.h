/*
 * Follows the faults of a history. Nodes cannot promise progress while faults last, nor right after them. So checkers
 * ask for it in fault-free periods only.
 */
#ifndef FAULT_FREE_H
#define FAULT_FREE_H

#include "check.h"

/* The sets below have a FAULT_BIT() for each kind of fault (fault_kinds.h), and this bit for any other. */
#define FOREIGN_FAULT (1u << 31)

struct fault_free {
	unsigned ignored;    /* the faults that excuse nothing */
	unsigned lasting;    /* those that last now. FOREIGN_FAULT is an unknown fault, or one that never ends */
	bool disturbed;      /* there has been a fault */
	int64_t changed;     /* when one last began or ended; 0: none has */
	int64_t harmless_ns; /* as in check_options */
	int64_t settle_ns;   /* the time that nodes get to recover, and to tell each other news */
};

/*
 * Ignores duplicates, which take nothing away. Nodes get 10 s, or --recovery if that is longer, and the time for a
 * message to go round all of them four times.
 */
struct fault_free fault_free_begin(const struct check_options *);
/* Takes the next operation of the history. The other functions speak of all that were taken. */
void fault_free_note(struct fault_free *, const struct op *);

/* Returns whether no fault had had an effect at that time. */
bool fault_free_is_untouched(const struct fault_free *, int64_t time);
/* Returns whether no fault lasts, and none had for settle_ns at that time. */
bool fault_free_has_recovered(const struct fault_free *, int64_t time);
/* Returns whether settle_ns without any fault lie between two operations: all nodes must know of the first by then. */
bool fault_free_has_spread(const struct fault_free *, const struct op *first, const struct op *second);

/* Returns whether the operation injects a fault. */
bool fault_free_is_disturbed_by(const struct op *);
/*
 * Returns the clause that follows a failure which no fault excuses. A fault that excuses nothing may still be in force,
 * so it says "although there was no fault" only of a history without a nemesis.
 */
const char *fault_free_words(const struct history *);

#endif
