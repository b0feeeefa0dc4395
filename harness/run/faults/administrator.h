/*
 * The administrator of the fault `membership`: a client outside the history that sends remove_member and add_member.
 * The nemesis only tells it what to aim for. It makes one change at a time, and repeats that request at one node after
 * the other until it has an answer, since an open change might take effect at any later time.
 *
 * When a removal is acknowledged, it may wipe the disks of the removed nodes, which proves that their data has moved.
 */
#ifndef ADMINISTRATOR_H
#define ADMINISTRATOR_H

#include "fault.h"
#include "harness/cluster/client.h"

struct administrator;

struct administrator_events {
	/* Gets a sentence about a change that has ended, for the history. */
	void (*tell)(void *arg, const char *text);
	/* administrator_conclude() has come to its end. */
	loop_fn *concluded;
	void *arg;
};

/* What it has achieved. */
struct administration {
	uint64_t requests, changes;   /* the changes that it has asked for, and those that were acknowledged */
	uint64_t additions;           /* how many of those added a node */
	int wiped;                    /* how many different nodes have lost their disks */
	const char *refusal;          /* the last refusal, as a clause; NULL: there was none */
	const char *refused_addition; /* the same for an addition, once all faults had ended */
	const char *stuck;            /* the change that it has given up, such as "add_member n2"; NULL: none */
};

/* Everything is borrowed, and `spared` has a flag for each node. Its values are allocated in the arena. */
struct administrator *administrator_new(struct clients *, const struct fault_world *, const bool *spared, uint64_t seed,
    struct arena *, const struct administrator_events *);
void administrator_free(struct administrator *); /* NULL is allowed */

/* Makes it remove a node, unless that is the last member by then. */
void administrator_remove(struct administrator *, int node, bool wipes);
/* Cancels a removal that has not begun, and makes it add the node back if it was removed. */
void administrator_restore(struct administrator *, int node);

/* Returns whether administrator_conclude() would have nothing to do. */
bool administrator_is_settled(const struct administrator *);
/*
 * Call it once all faults have ended. It adds all nodes back. If it was asked for a removal but none has succeeded, it
 * first tries each node in turn. It gives up a change that takes longer than `patience_ns`.
 */
void administrator_conclude(struct administrator *, int64_t patience_ns);

struct administration administrator_report(const struct administrator *);

#endif
