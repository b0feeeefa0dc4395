/* Follows the kills, pauses and partitions of a history, to find the majority of nodes that they leave together. */
#ifndef MAJORITY_H
#define MAJORITY_H

#include "harness/check/fault_free.h"
#include "harness/value/value_table.h"

struct majority {
	struct fault_free fault_free;
	struct value_table nodes; /* all that clients have asked or faults have named */
	unsigned *stopped;        /* by number of the node: the FAULT_BIT() of its kill or its pause */
	const struct value *deaf; /* the partition, {node #{those that it does not hear}}; NULL: there is none */
	bool is_clean;            /* the partition is of a kind that drops all these messages */
	bool *inside;             /* by number of the node: it belongs to the majority */
	bool uses_service;        /* nodes write to a service, from which no partition cuts them off */
	bool exists;
};

void majority_begin(struct majority *, struct arena *, const struct history *, const struct check_options *);
void majority_free(struct majority *);
/* Takes the next operation of the history. */
void majority_note(struct majority *, const struct op *);

/*
 * Returns whether a majority of the nodes run, hear each other and have no contact with any other one, under no other
 * fault; and whether nothing had changed for the time of fault_free.h at that time.
 */
bool majority_has_lasted(const struct majority *, int64_t time);
/* Returns "dead", "paused" or "cut off" if a node is known to be outside that majority, otherwise NULL. */
const char *majority_absence(const struct majority *, const struct value *node);

#endif
