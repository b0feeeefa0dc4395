/*
 * The table of faults. Each kind has a row with its name on the command line, its names in the history, its words on a
 * screen, its parameters, and how it ends. The nemesis, scenarios, the help, the checkers and the explanations all read
 * this table. So a new fault of the network is a member of the enum and a row, with the functions that the row names.
 */
#ifndef FAULT_KINDS_H
#define FAULT_KINDS_H

#include "net.h"

/*
 * The kinds, in the order in which they end before the final reads. As in Jepsen, paused nodes resume before killed
 * ones start.
 */
enum fault_kind {
	FAULT_PARTITION,  /* nodes do not receive each other's messages (partition.h) */
	FAULT_LOSS,       /* some messages between the targets and other nodes are lost */
	FAULT_DUPLICATE,  /* some of them arrive twice, the second time later */
	FAULT_SLOW,       /* they arrive later and in another order; also those between targets and services */
	FAULT_SERVICE,    /* the services answer the targets late, or not at all */
	FAULT_CLOCK,      /* the targets' wall clocks jump, and their monotonic clocks drift */
	FAULT_DISK,       /* the targets' disks sync slowly, and some writes fail, which ends the node */
	FAULT_PAUSE,      /* the targets are paused (SIGSTOP, then SIGCONT) */
	FAULT_KILL,       /* the targets are killed (SIGKILL), perhaps within a turn, and started again at the end */
	FAULT_LIE,        /* the targets' messages to other nodes are altered, forged or withheld (liar.h) */
	FAULT_LAG,        /* one request of each target to a service is delayed, while later ones pass */
	FAULT_RETRY,      /* requests to the targets, or the replies, are lost or late, and clients repeat them */
	FAULT_MEMBERSHIP, /* the targets are removed from the cluster, and added again at the end (administrator.h) */
	/* Interceptions act once, on the messages that are under way between some nodes (net_intercept()). */
	FAULT_HOLD,    /* they wait; the stop releases all that wait */
	FAULT_COPY,    /* they go on, and copies of them wait; the same stop */
	FAULT_DROP,    /* they are lost; there is no stop */
	FAULT_RELEASE, /* those that wait go on; there is no stop */
	FAULT_TIMER,   /* a timer fires early (server_fire_timer()); there is no stop */
};
#define FAULT_KINDS ((int)FAULT_HOLD)      /* those that --nemesis names */
#define FAULT_ROWS  ((int)FAULT_TIMER + 1) /* with interceptions and timers */

#define FAULT_BIT(kind) (1u << (kind)) /* a kind in a set of kinds */
#define FAULT_VALUES    4              /* the most parameters that a target has */

/* The kinds that need more of a node than the workload's protocol. They never change the draws of other faults. */
#define FAULTS_EXTENDING (FAULT_BIT(FAULT_RETRY) | FAULT_BIT(FAULT_MEMBERSHIP))

/* Limits of parameters. */
#define FAULT_DELAY_MS_MAX 1000000
#define FAULT_MESSAGES_MAX 1000000
#define FAULT_CHANGES_MAX  1000000
#define FAULT_NODES_MAX    1000
#define FAULT_JUMP_MS_MAX  INT64_C(1000000000)
#define DRIFT_PPM_MAX      50000 /* of a clock, in parts per million, in either direction */

/* The parameters of a kill: see net_unsend() and aim.h. */
enum { KILL_BEFORE_MESSAGE, KILL_BEFORE_CHANGE };

/* The values that a parameter may have in a scenario. */
struct fault_range {
	int64_t min, max;
};

/* What a screen says of a fault. */
struct fault_wording {
	const char *before, *after; /* its start: the nodes or links stand between the two */
	const char *healing;        /* its stop */
	const char *one_message;    /* an interception: what the network does with a single message ("drops") */
	bool follows_sending;       /* it acts on what has been sent already, or ends the sending */
};

struct fault {
	const char *name;             /* "kill" */
	bool simulated;               /* only `eddy sim` has it */
	const char *start_f, *stop_f; /* in the history; NULL: it has no stop */
	const char *stop_one_f;       /* the same for its end at one node or link; NULL: there is none */
	bool never_ends;              /* its effects outlast its stop, so checkers ask for no progress afterwards */
	struct fault_wording words;
	const char *stop_spec;            /* the value of a stop's invocation in the history ("all"); NULL: nil */
	const char *values[FAULT_VALUES]; /* names of a target's parameters; NULL: no further ones */
	struct fault_range ranges[FAULT_VALUES]; /* the ranges of these parameters */
	/*
	 * What the history says of a node when the fault begins ("killed"), when it ends ("started"), and if there was
	 * nothing to end ("already-running"). NULL: the parameters at the start, and "healed" at the end.
	 */
	const char *did, *undid, *was_so;
	unsigned case_of; /* an interception: the kinds of which it is a case; otherwise 0 */
	enum interception interception;
	int optional;  /* so many of its last parameters may be left out, and are then 0 */
	bool stalls;   /* it can stall a node or a request, so that late replies are excused */
	bool hits_all; /* when it is drawn, all nodes are its targets, with the same parameters */
	/* Draws the parameters of one target; NULL: it has none. */
	void (*draw)(struct random *, int64_t values[FAULT_VALUES]);
	/*
	 * Begins the fault at one node, or ends it if all parameters are 0. NULL for the faults of links, and for those
	 * of a node's process, clocks, disk or membership: fault_start_at() knows them.
	 */
	void (*disturb)(struct net *, const char *node, const int64_t values[FAULT_VALUES]);
};

extern const struct fault faults[FAULT_ROWS];

/* Returns FAULT_BIT() of the fault that --nemesis knows by this name. Any other name, and NULL, gives 0. */
unsigned fault_bit(const char *name);

/* Returns the first row that has this name for its start or its stop in the history, or NULL. */
const struct fault *fault_of_function(const char *f);
/* Returns whether a name in the history ends a fault at one node or link. */
bool fault_stops_one(const char *f);

#endif
