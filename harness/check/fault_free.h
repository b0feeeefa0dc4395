/*
 * Decides what the faults of a history excuse. Only what a fault really did counts: one that has touched nothing
 * excuses nothing. Nodes cannot promise progress while faults last, nor right after them. So checkers ask for it in
 * fault-free periods only.
 */
#ifndef FAULT_FREE_H
#define FAULT_FREE_H

#include "check.h"

/* The sets below have a FAULT_BIT() for each kind of fault (fault_kinds.h), and this bit for any other. */
#define FOREIGN_FAULT (1u << 31)

/*
 * In an operation of the nemesis: false if its fault has touched nothing, or else the time by which it had (touches.h).
 * Without this key, the fault has acted at once.
 */
#define FAULT_ACTED_KEY "eddy/acted"

/* What a node may be blamed for, and which faults excuse it. */
enum excuse {
	EXCUSE_SILENCE,    /* no reply, or no progress: any but a duplicate, until the cluster has settled */
	EXCUSE_ERROR,      /* an error reply: any fault */
	EXCUSE_LATE_REPLY, /* a reply after its client has given up: a fault that stalls nodes (fault_kinds.h) */
	EXCUSE_ANYTHING,   /* a lie, since a liar's peers may make anything of its messages */
	EXCUSES
};

struct fault_free {
	unsigned ignored;       /* the faults that do not interrupt a fault-free period */
	unsigned lasting;       /* those that last now. FOREIGN_FAULT is an unknown fault, or one that never ends */
	bool disturbed;         /* there has been a fault */
	int64_t changed;        /* when one last began or ended; 0: none has */
	int64_t since[EXCUSES]; /* when a fault first gave each excuse; INT64_MAX: none has */
	int64_t settle_ns;      /* the time that nodes get to recover, and to tell each other news */
};

/*
 * Ignores duplicates, which take nothing away. Nodes get 10 s, or --recovery if that is longer, and the time for a
 * message to go round all of them four times.
 */
struct fault_free fault_free_begin(const struct check_options *);
/* Takes the next operation of the history. The other functions speak of all that were taken. */
void fault_free_note(struct fault_free *, const struct op *);
/* The same for all operations of a history. */
struct fault_free fault_free_after(const struct history *, const struct check_options *);

/* Returns whether a fault excuses this in a request that began and ended at these times; -1: unknown. */
bool fault_excuses(const struct fault_free *, enum excuse, int64_t began, int64_t ended);
/* Returns whether a fault has excused this at any time of a history. The choices of a scheduler are not in it. */
bool history_excuses(const struct history *, enum excuse);

/* Returns whether no fault lasts, and none had for settle_ns at that time. */
bool fault_free_has_recovered(const struct fault_free *, int64_t time);
/* Returns whether settle_ns without any fault lie between two operations: all nodes must know of the first by then. */
bool fault_free_has_spread(const struct fault_free *, const struct op *first, const struct op *second);

/*
 * Returns the clause that follows a failure which no fault excuses. A fault that excuses nothing may still be in force,
 * so it says "although there was no fault" only of a history without a nemesis.
 */
const char *fault_free_words(const struct history *);

#endif
