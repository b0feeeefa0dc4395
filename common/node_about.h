/*
 * What a node says about itself: an optional record, which the member `about` of its struct program points to. eddy
 * tests a linked node against the record, and `eddy list` prints it. The runtime reads only `durable_sibling`. A
 * record needs only two members:
 *
 *	static const struct node_about about = {.workload = "g-set", .faults = "partition,loss"};
 *
 * A built-in node keeps its record in a row of the file catalogue.h beside it, and names that row with
 * NODE_CATALOGUE(). A copy of the node is therefore tested like the original, until you give it a record of its own.
 *
 * node.h includes this header.
 */
#ifndef NODE_ABOUT_H
#define NODE_ABOUT_H

#include <stdbool.h>

/*
 * All faults that can happen to honest nodes, and the subset in which no node loses its memory. A node that also
 * tolerates `retry` or `membership` adds them: NODE_ALL_FAULTS ",retry".
 */
#define NODE_ALL_FAULTS    "partition,kill,pause,loss,duplicate,clock,slow,disk"
#define NODE_ALL_BUT_KILLS "partition,pause,loss,duplicate,clock,slow"

#define NODE_VARIANTS_MAX 6
#define NODE_BREAKS_MAX   3

/* The clusters and networks in which a node keeps its promise. A member that is 0 gets the default in brackets. */
struct node_reach {
	int nodes;           /* the largest cluster [25, or the most that the workload allows] */
	int latency_ms;      /* the longest constant latency [500] */
	int random_ms;       /* the longest mean of uniform and exponential latencies [250] */
	int random_nodes;    /* the largest cluster with such latencies [nodes] */
	int path_ms;         /* the largest product of nodes and latency, if nodes take turns [no limit] */
	const char *because; /* the reason for these limits, in words */
};

/* A set of the node's arguments with which it also keeps its promise. */
struct node_variant {
	const char *args;   /* the arguments; "" means none */
	const char *unless; /* the faults that the node does not tolerate with them, with commas; or NULL */
	const char *core;   /* the node's `core` with them, which also replaces `survives`; NULL: both are unchanged */
	const char *model;  /* its consistency model with them; NULL: unchanged */
};

/* A run that violates an assumption of the algorithm, and is therefore invalid. */
struct node_break {
	const char *assumes; /* the assumption, as the rest of the sentence "It assumes ..." */
	const char *flags;   /* the rest of the command `eddy sim -w WORKLOAD --node NODE ...` */
	const char *says;    /* a part of eddy's finding */
	const char *finding; /* in place of `says`, in a built-in node: the name of the finding's sentence */
	/*
	 * In a built-in node: the path of a scenario from the root of the project, or NULL. The command is then
	 * `eddy sim --replay SCENARIO ...`, and `flags` may be NULL.
	 */
	const char *scenario;
};

struct node_about {
	/* What eddy tests. */
	const char *workload;  /* the workload that the node solves, as -w takes it */
	const char *faults;    /* the faults that it tolerates with a --data-dir, as --nemesis takes them */
	const char *model;     /* its consistency model, if that is weaker than the workload's */
	const char *checks;    /* flags that check more than the workload requires */
	const char *unless;    /* a fault under which `model` and `checks` do not hold */
	const char *otherwise; /* its consistency model under that fault */
	const char *core;      /* the nodes that serve while faults last, as --core takes it */
	bool always;           /* whether every operation succeeds while all nodes are running */
	struct node_reach reach;
	int rounds; /* how many times in a row a message must pass through all nodes before they have recovered */
	struct node_variant variants[NODE_VARIANTS_MAX]; /* the arguments that a swarm draws from */
	const char *swarm;                               /* flags that replace drawn ones in every run of a swarm */

	/* What people read. The texts may have `code` and [links](relative/to/the/node), as in Markdown. */
	const char *topic;        /* its heading in the catalogue and in the playground's menu */
	int order;                /* its place among all nodes in reading order; 0: the end of its topic */
	const char *algorithm;    /* the algorithm in a line; NULL: the program's summary */
	const char *source;       /* the authors and years of its papers */
	const char *promise;      /* what its clients can rely on */
	const char *available;    /* when it answers; NULL: what `always` or `core` says */
	const char *after_kill;   /* what a kill does to it despite a --data-dir; NULL: what `faults` says */
	const char *without_disk; /* what a kill does without a --data-dir; NULL: the same */
	const char *state_limit;  /* the limit on the size of its state */
	const char *play;         /* flags that make its cluster easier to watch in `eddy play` */
	struct node_break breaks[NODE_BREAKS_MAX];
	const char *title; /* the algorithm's name in menus: short, unique, and plain text; NULL: the node's name */

	/* The lasting faults after which eddy checks the survivors, as --core takes them: "majority,survivors". */
	const char *survives;
	const char *survives_with; /* a flag that this promise needs, with its value; NULL: none */

	/*
	 * Set this if a disk would not help the node to survive a kill. It then refuses --data-dir, and suggests the
	 * node named here instead. "": there is no node to suggest. NULL: the node accepts --data-dir.
	 */
	const char *durable_sibling;

	const char *row; /* the key of a row in the catalogue; NULL in a program's own record */
};

/* The key of a built-in node's row. eddy recognises the node's binary by this text. */
#define NODE_ROW(name) "eddy-catalogue:" name

/*
 * A value for `about` that stands for a row: NODE_CATALOGUE("kafka"). The tables are linked only into eddy, so a node
 * that refuses --data-dir says so itself: NODE_CATALOGUE("kafka-plain", .durable_sibling = "kafka"). No other member
 * may follow the name.
 */
#define NODE_CATALOGUE(...) (&(const struct node_about){.row = NODE_ROW("") __VA_ARGS__})

#endif
