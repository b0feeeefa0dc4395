/*
 * Where the messages and the time of a run go (docs/reference/costs.md). It knows no workload and no language:
 *
 *	cost_messages.c   counts each message between servers once, under the request or the timer that it follows from
 *	cost_repeats.c    counts the messages that were sent again
 *	cost_values.c     counts the values that went to a node which had them
 *	cost_lines.c      names the lines that have sent a kind of message
 *	cost_hops.c       finds the critical path of a request, and the way of a value to its last node
 *	cost_rows.c       folds a path, and words it
 *	cost.c            chooses the paths
 *
 * A message follows from the request that it answers, or else from the cause that the simulator has recorded. Whatever
 * has neither is called unknown.
 */
#ifndef COST_H
#define COST_H

#include "harness/explain/finding.h"
#include "harness/explain/transcript.h"

#define COST_QUIET_NS    INT64_C(3000000000) /* clients are quiet once none has asked for so long */
#define COST_ROWS_MAX    12                  /* of a path */
#define COST_PATHS_MAX   4
#define COST_ORIGINS_MAX 6   /* that are shown by name */
#define COST_TYPES_MAX   4   /* of an origin, likewise */
#define COST_SAMPLE      100 /* messages of a type whose lines are looked up */
#define COST_NAME_MAX    40  /* bytes of a type or a name that are shown */

/* ---- messages ---------------------------------------------------------------------------- */

/* A number of messages, and its parts. */
struct cost_item {
	const char *name;         /* "poll", "timers", "read to lin-kv", "error 22" */
	size_t count;             /* of the messages that have this name; 0: it is not that of a message */
	size_t lost;              /* of those */
	size_t messages;          /* between servers: those, and all that belong to its parts */
	uint64_t bytes;           /* of their bodies */
	struct cost_item **parts; /* from the most messages on */
	size_t part_count, part_capacity;
};

/* The clients' values in the messages that have reached a node. A value counts once for each message. */
struct cost_values {
	size_t count;
	size_t known;           /* of those: the receiver already had it */
	size_t returned;        /* of those: the sender had got it from the receiver */
	struct cost_item stale; /* the messages with only known values, by their types */
};

/* ---- time -------------------------------------------------------------------------------- */

/* In the order in which they pass. */
enum cost_phase {
	COST_KEPT,      /* by the sender, until its first attempt */
	COST_RESENDING, /* from then to the attempt that has arrived */
	COST_UNDER_WAY, /* this includes the queue in a run that does not record it */
	COST_QUEUED,    /* it was due, but its receiver did not take it yet */
	COST_PHASES,
};

extern const char *const cost_phase_names[COST_PHASES];

/* A message of a path, with the time since the one before it has arrived. */
struct cost_hop {
	const struct trace_message *message;
	const struct trace_message *first_attempt; /* the same, if there was no earlier one */
	const struct trace_message *before;        /* its arrival begins the hop; NULL: the sending does */
	int64_t ns[COST_PHASES];
	size_t lost;           /* attempts */
	const char *why_lost;  /* the last of them */
	size_t lost_by_others; /* attempts of other senders to bring a value to its receiver */
	size_t row;            /* its index */
};

/* One hop, or several similar ones. */
struct cost_row {
	const char *who, *what, *notes; /* "n0 -> n1", "gossip", "waited until a timer"; the notes may be NULL */
	int64_t ns[COST_PHASES];
	const struct trace_message *example; /* the first attempt of its longest hop, but for replies */
};

/* Its hops, and so its rows, add up to `whole_ns`. */
struct cost_path {
	const char *name;  /* "The slowest value, 455" */
	const char *words; /* sentences that begin with the name, and sum it up */
	bool is_of_value;
	int64_t lacked_ms; /* of a value: its stable latency, as in the results */
	int64_t whole_ns;
	struct cost_hop *hops;
	size_t hop_count;
	struct cost_row rows[COST_ROWS_MAX];
	size_t row_count;
};

/* ---- both -------------------------------------------------------------------------------- */

struct costs {
	const struct transcript *transcript;
	const struct trace_message **attempts;       /* of cost_earlier_attempts() */
	const struct trace_message **first_attempts; /* by the indices of messages: where that chain begins */
	size_t end; /* the place at which the inspection begins, or else the end of the trace */

	/* All messages between servers. Its parts are their origins, theirs are types, and theirs are the replies. */
	struct cost_item all;
	const struct cost_item **types; /* by the indices of messages: the type that counts it; NULL for a reply */
	/* These have types as parts, and count no replies. */
	struct cost_item repeats;       /* an equal message had been answered, and this one got no other answer */
	struct cost_item early_repeats; /* the same, but the equal message or its reply was still in flight */
	struct cost_item quiet;         /* sent while the clients were quiet */
	struct cost_item quiet_repeats; /* of `repeats` */
	struct cost_values values;
	size_t unknown; /* messages in `all` whose origin is unknown */

	struct cost_path paths[COST_PATHS_MAX]; /* those of values first, and the slowest before the median */
	size_t path_count;
	size_t unanswered; /* requests of clients, which have no path */

	/* The owner may set these. */
	bool has_all_places;   /* otherwise it has only those of costs_examples() */
	const char **places;   /* by the indices of messages: "node.py:31", or NULL */
	const char *no_places; /* a sentence on why there are none */
};

/* How a screen shows them. */
enum costs_view { COSTS_MESSAGES_FIRST, COSTS_TIME_FIRST, COSTS_LARGEST };

/* Makes the costs in the arena. It borrows the transcript, and uses only the explainer and history of the evidence. */
struct costs *costs_make(struct arena *, const struct transcript *, const struct evidence *);
/*
 * Returns the messages whose places a screen needs, in the arena. The list ends with NULL. Of a type with more than
 * COST_SAMPLE messages it has a sample.
 */
const struct trace_message **costs_examples(struct arena *, const struct costs *);
/* Returns the place of a message, which may be NULL, or else NULL. */
const char *costs_place(const struct costs *, const struct trace_message *);
/* Returns all known places of the messages of a type, as "node.py:31, 40, peers.py:7", or NULL. */
const char *costs_type_places(struct arena *, const struct costs *, const struct cost_item *type);

/* Returns the message that another one follows from, or NULL. That is always an earlier one. */
const struct trace_message *cost_parent(const struct transcript *, const struct trace_message *);
/*
 * Returns an array by the indices of the messages, in the arena. For one that no delivery is known to have caused, it
 * has the equal message before it on its link, if that or its reply was lost. Otherwise it has NULL.
 */
const struct trace_message **cost_earlier_attempts(struct arena *, const struct transcript *);
/* Returns a node's name or a type as a short word. Any other text is quoted as in JSON. */
const char *cost_word(struct arena *, const char *text);
/* Returns the type of a message as such a word, and for an error also its code: "error 22". */
const char *cost_type(struct arena *, const struct trace_message *);

#endif
