/* Partitions: which nodes drop messages of which others. Jepsen's kinds, drawn in the same way, and two more. */
#ifndef PARTITION_H
#define PARTITION_H

#include "harness/network/net.h"
#include "harness/value/random.h"
#include "harness/value/value.h"

enum partition_kind {
	PARTITION_ONE,
	PARTITION_MINORITY_THIRD,
	PARTITION_MAJORITY,
	PARTITION_MAJORITIES_RING,
	/* Not in Jepsen. */
	PARTITION_ONE_WAY, /* a split of any size; only one side does not receive the other's messages */
	PARTITION_FLAKY,   /* half of the ordered pairs of nodes lose some of their messages */
};
#define PARTITION_KINDS  6
#define PARTITION_BIT(k) (1u << (k)) /* a kind in a set of kinds */
/* The set that Maelstrom draws from. */
#define PARTITIONS_USUAL 0xfu

const char *partition_name(enum partition_kind); /* "majorities-ring", as in histories */

/* drops[dest * n + src]: node `dest` drops messages of node `src`. */
struct partition {
	int n;
	bool *drops;
	int permille; /* how many of 1000 such messages are dropped; 1000: all */
};

/* Returns a partition of n nodes, in the arena, that drops nothing yet. Its permille is 1000. */
struct partition *partition_new(struct arena *, int n);
/* Draws a partition of a kind for n nodes (jepsen.nemesis.combined/partition). Its `drops` are in the arena. */
void partition_draw(struct partition *, enum partition_kind, int n, struct random *, struct arena *);
/* Makes the network drop these messages, until net_heal(). `nodes` are the names of the nodes. */
void partition_apply(const struct partition *, struct net *, const char *const *nodes);
/*
 * Returns {"n0" #{"n1"}, ...}, from each node to those whose messages it drops, as the history has it inside [:isolated
 * ...].
 */
const struct value *partition_value(const struct partition *, struct arena *, const char *const *nodes);

#endif
