/*
 * What a node promises in a workload: which faults it tolerates, and in which clusters and networks. Each workload has
 * a table of promises for the nodes that it knows.
 */
#ifndef PROMISE_H
#define PROMISE_H

#include <stdbool.h>

struct workload;

#define VARIANTS_MAX 6

/* The greatest values in the table from which swarms draw. A node without a promise is tested up to them. */
#define NODES_LISTED      7
#define LATENCY_LISTED_MS 100

/* All that can happen to honest nodes. */
#define EVERYTHING "partition,kill,pause,loss,duplicate,clock,slow,disk"

/* The flags of a node that never takes back what it has shown, although its workload would allow that. */
#define MONOTONIC_READS "--consistency-models monotonic-reads"

/* The clusters and networks in which a node keeps its promises. */
struct reach {
	int nodes;        /* from 1 to so many */
	int latency_ms;   /* constant, from 0 to so much */
	int random_ms;    /* the same for the mean of uniform and exponential latencies, of which some are far longer */
	int random_nodes; /* with these, from 1 to so many; 0: as `nodes` */
	int path_ms;      /* where nodes take turns: the most of their number times the latency; 0: any */
};

#define REACH_USUAL                                              \
	{                                                        \
		.nodes = 25, .latency_ms = 500, .random_ms = 250 \
	}

/* The faults that a node solves the workload in spite of. `eddy sim --swarm` draws its runs from them. */
struct promise {
	const char *node;   /* its name, as --node takes it */
	const char *faults; /* as --nemesis takes them, for a node run with --data-dir; unknown names are ignored */
	const char *flags;  /* further flags that a run needs ("--consistency-models ..."); NULL: none */
	const char *unless; /* the fault under which they do not hold; NULL: none */
	/* The flags that a run with that fault has in their place; NULL: none. */
	const char *otherwise;
	/*
	 * Sets of arguments of the node to draw from; "" is none. A set is not drawn together with the fault `unless`.
	 */
	struct variant {
		const char *args, *unless;
		const char *core; /* replaces the one below; NULL: it does not */
	} variants[VARIANTS_MAX];
	const char *core;   /* where it serves while faults last, as --core takes it; NULL: nowhere */
	bool always;        /* every operation succeeds, as long as the faults leave all nodes running */
	struct reach reach; /* a member that is 0 is that of REACH_USUAL */
	int rounds;         /* to recover, it also needs the time for a message to pass all nodes so often */
};

/* What a node is assumed to promise if the table does not list it: to tolerate partitions in a small cluster. */
extern const struct promise promise_unlisted;

/* Returns what a node promises in a workload, or else &promise_unlisted. */
const struct promise *promise_find(const struct workload *, const char *node);
/* Returns its reach, with all members filled in. */
struct reach promise_reach(const struct promise *);
/* Returns whether the promise covers the fault of that name. */
bool promise_includes(const struct promise *, const char *fault);

#endif
