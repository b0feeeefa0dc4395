/*
 * Decides when faults begin and end, like jepsen.nemesis.combined. A fault of
 * each kind starts at once, stops, starts again, and so on, after random gaps
 * whose mean is --nemesis-interval. Every kind draws from a random stream of
 * its own, so that adding a kind does not change the others. (In Jepsen kill
 * and pause share one stream of gaps.) If a list of events is given, nothing is
 * drawn. With --adversary some kinds are left to adversary.h, which orders
 * their events as the run goes on.
 */
#ifndef NEMESIS_H
#define NEMESIS_H

#include "aim.h"
#include "fault.h"
#include "fault_bounds.h"
#include "harness/value/history.h"
#include "harness/value/value_table.h"
#include "healthy_core.h"
#include "tactics.h"
#include "touches.h"

/* How long long kills last, in seconds. */
#define LONG_KILL_S 20
/* So many requests to silent services are written to the history, and no later ones. */
#define UNANSWERED_MAX 100000

/* What the nemesis is to do. */
struct nemesis_plan {
	unsigned faults;     /* a set of kinds (FAULT_BIT) */
	unsigned partitions; /* a set of kinds (PARTITION_BIT) */
	double interval_s;
	const struct fault_list *list; /* a borrowed list of events; NULL: draw them */
	bool long_kills;       /* a quarter of the kills last LONG_KILL_S or more, and are the only fault for so long */
	int64_t liars;         /* how many nodes lie, fewer than all; 0: as many as are less than a third */
	enum tactic adversary; /* with one, faults follow what nodes do (adversary.h), unless they are listed */
	uint64_t plans_seed;   /* the adversary has the plans of the run with this seed; 0: those of its own */
	struct fault_limits limits;
	struct core_promise core; /* with one, the last faults stay in place during a first liveness phase */
};

struct nemesis {
	struct fault_world world;
	unsigned faults, partitions;
	unsigned clocked; /* the kinds that begin and end by the clock */
	int64_t gap_ns;   /* gaps are uniform in [0, gap_ns) */
	bool long_kills;
	int64_t
	    quiet_until; /* no fault begins before this time, which ends a long kill or the rest before nodes go down */
	int64_t changed; /* when a fault last began or ended */
	bool *liars;     /* by node: whether it lies at any time of the run */
	struct {
		struct random random;
		int64_t due;                     /* when the next event of this kind happens */
		int64_t last_start;              /* when the clock last started it; 0 before that */
		const struct fault_event *event; /* the fault that lasts now, or NULL */
	} streams[FAULT_ROWS];
	const struct fault_list *list; /* the plan's, or else `ordered` */
	size_t next;                   /* index in the list */
	struct fault_list ordered;     /* see nemesis_order() */
	struct history *history;
	size_t unanswered;
	struct value_table stored; /* see nemesis_stored() */
	struct fault_list done;    /* all events so far, except for those of nemesis_heal() */
	struct outage outage;      /* what they have left in force */
	struct touches touches;    /* those of them that have acted on anything */
	struct aim aim;
	struct fault_bounds bounds;
	bool is_applying;        /* an event, whose outcome is not in the history yet */
	struct buffer aftermath; /* strings that follow that outcome */
	/* Is told of each such event before it acts, since a node may crash by it. May be NULL. */
	void (*announce)(void *arg, const struct fault_event *);
	loop_fn *aim_reached; /* must call nemesis_end_wait(); only needed for traced nodes */
	void *arg;            /* of these two */
};

/* Initialises the nemesis, which must not move afterwards. It writes its events to the history, and allocates them in
 * the arena of that. */
void nemesis_init(
    struct nemesis *, const struct fault_world *, const struct nemesis_plan *, struct history *, uint64_t seed);
void nemesis_free(struct nemesis *);

/* Adds an event to those that are drawn. Its time must be no earlier than that of the last one added. */
void nemesis_order(struct nemesis *, const struct fault_event *);

/* Returns the time of the next event, in nanoseconds since the start; INT64_MAX: there is none. */
int64_t nemesis_due(const struct nemesis *);
/*
 * Performs the next event at the time `now`, and schedules the one after it. Returns false if the bounds have put the
 * event off, or have forbidden it.
 */
bool nemesis_act(struct nemesis *, int64_t now);
/*
 * The rests before nodes go down could use up a short run. Returns the time until which the main phase must last, so
 * that each such fault begins, and is followed by --down-gap or the time limit, whichever is less. Without rests it is
 * 0. It grows whenever a fault is put off again.
 */
int64_t nemesis_needed_until(const struct nemesis *, int64_t time_limit_ns);
/* Performs the kill that waits for a call of its node (aim.h), if there is one. Call it before healing, too. */
void nemesis_end_wait(struct nemesis *, int64_t now);
/* Draws no more faults by the clock, and orders the events of core_draw() for this time. */
void nemesis_leave_core(struct nemesis *, struct core_promise, unsigned allowed, struct random *, int64_t time);
/* Returns the faults in force, in the arena of the history. It ignores nemesis_heal(). */
struct outage nemesis_outage(const struct nemesis *);
/* The same once the events that have been ordered have happened. */
struct outage nemesis_ordered_outage(const struct nemesis *);
/*
 * Ends the faults of these kinds (FAULT_BIT) for good. The history gets a stop for each of them that is in the plan,
 * even if there is nothing to stop.
 */
void nemesis_heal(struct nemesis *, unsigned kinds, int64_t now);

/* Writes to the history that a node has sent a request to a silent service: :unanswered, with the node's id. */
void nemesis_unanswered(struct nemesis *, int64_t now, const char *node);
/* Writes to the history what a kill or a wipe has done to a node's files: :aftermath, with a copy of the text. */
void nemesis_aftermath(struct nemesis *, int64_t now, const char *text);
/* Notes the numbers in a value that a service has taken; and writes all of them to the history. */
void nemesis_stored(struct nemesis *, const char *json);
void nemesis_tell_stored(struct nemesis *, int64_t now);

/*
 * Returns the node itself, or for a liar the next honest one, if there is any. Clients ask that one: a liar could do
 * anything in the name of its clients, and nobody could tell.
 */
int nemesis_honest(const struct nemesis *, int node);

/* Returns for how long no fault has been in force at the time `now`; 0 while one is. */
int64_t nemesis_fault_free_for(const struct nemesis *, int64_t now);
/* Appends the current faults, "partition majority, kill one". */
void nemesis_describe(const struct nemesis *, struct buffer *);

#endif
