/*
 * Follows the faults of a history. Nodes cannot promise progress while faults last, nor right after them. So checkers
 * ask for it in calm stretches only.
 */
#ifndef CALM_H
#define CALM_H

#include "check.h"

/* The sets below have a FAULT_BIT() for each kind of fault (fault_kinds.h), and this bit for any other. */
#define CALM_FOREIGN (1u << 31)

struct calm {
	unsigned ignored;    /* the faults that excuse nothing */
	unsigned lasting;    /* those that last now. CALM_FOREIGN is an unknown fault, or one that never ends */
	bool disturbed;      /* there has been a fault */
	int64_t changed;     /* when one last began or ended; 0: none has */
	int64_t harmless_ns; /* as in check_options */
	int64_t settle_ns;   /* the time that nodes get to recover, and to tell each other news */
};

/*
 * Ignores duplicates, which take nothing away. Nodes get 10 s, or --recovery if that is longer, and the time for a
 * message to go round all of them four times.
 */
struct calm calm_begin(const struct check_options *);
/* Takes the next operation of the history. The other functions speak of all that were taken. */
void calm_note(struct calm *, const struct op *);

/* Returns whether no fault had had an effect at that time. */
bool calm_is_untouched(const struct calm *, int64_t time);
/* Returns whether no fault lasts, and none had for settle_ns at that time. */
bool calm_has_recovered(const struct calm *, int64_t time);
/* Returns whether settle_ns without any fault lie between two operations: all nodes must know of the first by then. */
bool calm_has_spread(const struct calm *, const struct op *first, const struct op *second);

/* Returns whether the operation injects a fault. */
bool calm_is_disturbed_by(const struct op *);

#endif
