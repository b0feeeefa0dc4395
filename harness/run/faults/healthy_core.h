/*
 * Progress while faults last (--core), after TigerBeetle's liveness mode. Faults that always heal hide livelocks, so
 * at the end of a run some of them stay in place for good. A *core* is a set of nodes that are running, do not lie, and
 * all hear each other. A program promises that every node of a large enough core serves its clients, whatever happens
 * to the other nodes.
 *
 * Only partitions, kills and pauses last. A leader that is merely slow violates no algorithm's promise, although its
 * clients time out.
 *
 * Drawing and judging are independent: the draws become ordinary events of the nemesis, and core_find() looks at
 * whatever faults are in force. So a scenario needs no word for a core, and stays fair when faults are left out of it.
 */
#ifndef HEALTHY_CORE_H
#define HEALTHY_CORE_H

#include "fault.h"

/* The kinds of faults that can last. */
#define CORE_FAULTS (FAULT_BIT(FAULT_PARTITION) | FAULT_BIT(FAULT_KILL) | FAULT_BIT(FAULT_PAUSE))

/* How many nodes a core needs. CORE_ALL promises nothing while faults last. */
enum core_size { CORE_ALL, CORE_ALL_BUT_ONE, CORE_TWO_THIRDS, CORE_MAJORITY, CORE_ONE };
#define CORE_SIZES 5
extern const char *const core_size_names[CORE_SIZES];

struct core_promise {
	enum core_size size;
	bool clean; /* it holds only if no message passes between the core and any other running node */

	/* The check of the survivors (lasting.h). */
	unsigned survives; /* the kinds of lasting faults (LASTING_BIT); 0: there is no such check */
	bool spares_first; /* it holds only if the first node survives, and all survivors can talk with it */
	bool read_only;    /* keys may refuse writes, but then at all survivors */
};

/* Returns how many of so many nodes a core needs. */
int core_quorum(enum core_size, int node_count);

/* The faults in force that can last. The arrays are by node, except for `deaf`. */
struct outage {
	int node_count;
	const bool *liars;
	bool *killed, *paused;
	bool *deaf;    /* deaf[dest * node_count + src], as in a partition */
	bool flaky;    /* the partition drops only some messages, so it does not last */
	unsigned open; /* all kinds that have begun and not ended (FAULT_BIT) */
};

/* Returns an outage without faults. Its arrays are in the arena, and `liars` is borrowed. */
struct outage outage_none(int node_count, const bool *liars, struct arena *);
/* Takes the next event of a run into account. */
void outage_note(struct outage *, const struct fault_event *);
/* Returns whether the stop of a single node or link would end any of the faults. */
bool outage_is_eased_by(const struct outage *, const struct fault_event *);
/* Returns the kinds of faults that are in force and last (FAULT_BIT). */
unsigned outage_lasting(const struct outage *);
/* Returns whether a node is neither killed nor paused. */
bool outage_runs(const struct outage *, int node);
/* Returns whether no lasting partition keeps the messages of `src` from `dest`. */
bool outage_hears(const struct outage *, int dest, int src);
/* The same in both directions. */
bool outage_can_talk(const struct outage *, int a, int b);

/*
 * Looks for a core that has the node and that the promise covers. Returns it as flags by node, in the arena, or NULL.
 * In a large cluster with many cut links the search may give up, and then returns NULL as well.
 */
const bool *core_find(const struct outage *, struct core_promise, int node, struct arena *);

/* Draws a core, and returns a lasting fault of the `allowed` kinds (FAULT_BIT) for each other node, in the arena. */
struct outage core_draw_outage(
    const struct outage *now, struct core_promise, unsigned allowed, struct random *, struct arena *);
/* Appends the events that begin an outage. They have the time 0, and what they point to is in the arena. */
void outage_add_starts(struct fault_list *, const struct outage *, struct arena *);
/* Does both, after events that end all faults in force. */
void core_draw(
    struct fault_list *, const struct outage *, struct core_promise, unsigned allowed, struct random *, struct arena *);

#endif
