/*
 * The events that begin and end faults. fault_kinds.h has the table of their kinds.
 *
 * A fault event is plain data: it can be drawn, stored, written to a scenario,
 * read again, left out, or repeated. Applying an event draws nothing at
 * random, except for what the fault needs while it lasts (which messages are
 * lost). nemesis.h decides when events happen.
 */
#ifndef FAULT_H
#define FAULT_H

#include "harness/network/fault_kinds.h"
#include "harness/value/value.h"
#include "partition.h"

struct administrator;
struct cluster;
struct single_fault;

/* A node that a fault affects, and the fault's parameters there, as named in `values` of the table's row. */
struct fault_target {
	int node; /* its index */
	int64_t values[FAULT_VALUES];
};

/*
 * The start or stop of a fault. All that it points to is in the arena that it was drawn in or read into, and never
 * changes.
 */
struct fault_event {
	int64_t time; /* nanoseconds since the main phase began */
	enum fault_kind kind;
	bool start;       /* false: the fault ends, at all nodes unless it is `single` */
	const char *spec; /* for a start: how its nodes were chosen ("majority"); NULL: a random subset */
	const struct fault_target *targets; /* for a start: the nodes, by ascending index; none for a partition */
	int target_count;
	const struct partition *partition; /* the links of a partition or an interception; otherwise NULL */
	/*
	 * The one node, link or message that it acts on (single_fault.h), or NULL. The node is also its target and the
	 * link its partition, even for a stop. An event of one message has neither.
	 */
	const struct single_fault *single;
};

/* Returns whether an event begins a fault at some node or link. A random subset of the nodes may be empty. */
bool fault_event_hits(const struct fault_event *);

/*
 * Events by ascending time. Zero-initialise it before use. It owns its array, which is freed with free(3), but not what
 * the events point to.
 */
struct fault_list {
	struct fault_event *events;
	size_t count, capacity;
};

void fault_list_add(struct fault_list *, const struct fault_event *);
/* Returns whether a node lies in any event of the list. */
bool fault_list_lies(const struct fault_list *, int node);

/* What faults act on. `cluster` may be NULL if only faults of the network are used. */
struct fault_world {
	struct net *net;
	struct cluster *cluster;
	const char *const *nodes;
	int node_count;
	struct administrator *administrator; /* only needed for the fault `membership` */
};

/* Returns whether a set of the kinds that --nemesis names allows this kind. An interception is a case of them. */
bool faults_allow(unsigned kinds, enum fault_kind);
/* The same for an interception between a node and a service. Losses and partitions spare such messages. */
bool faults_allow_at_service(unsigned kinds, enum fault_kind);

/* Returns how many of a target's parameters histories and scenarios show. */
int fault_value_count(const struct fault *, const struct fault_target *);

/*
 * Draws the start of a fault. Its nodes are chosen as by jepsen.nemesis.combined/db-nodes; a partition is one of the
 * set of kinds `partitions`. What it points to is in the arena.
 */
void fault_draw(
    struct fault_event *, enum fault_kind, unsigned partitions, int node_count, struct random *, struct arena *);
/* Draws the start of lies, by all nodes that are set in `liars`. */
void fault_draw_lies(struct fault_event *, const bool *liars, int node_count, struct random *, struct arena *);
/* Sets `count` random nodes in `liars`. */
void fault_draw_liars(bool *liars, int count, int node_count, struct random *);
/*
 * Applies an event that is not `single`. Returns its outcome as the history has it: a map from each affected node to
 * what happened, or the partition's groups.
 */
const struct value *fault_apply(const struct fault_world *, const struct fault_event *, struct arena *);
/* Begin and end a fault of nodes at one node, and return whether that changed anything. */
bool fault_start_at(const struct fault_world *, enum fault_kind, const struct fault_target *);
bool fault_stop_at(const struct fault_world *, enum fault_kind, int node);
/* Returns whether any fault in a set of kinds can stall nodes. */
bool faults_stall(unsigned kinds);
/* Returns the value of the event's invocation in the history. */
const struct value *fault_intent(const struct fault_event *, struct arena *);

#endif
