/*
 * Clocks. No two machines agree on the time, so these clocks work without such
 * agreement. A logical clock tells which events can have caused which. A hybrid
 * clock also tells the time, as accurately as the nodes know it. And a node can
 * measure how long something takes, if it allows for the error of its own clock.
 */
#ifndef CLOCKS_H
#define CLOCKS_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

/* ---- Lamport's clock --------------------------------------------------------- */

/*
 * Lamport's clock is a counter. It gives every event a time, so that an effect
 * always has a later time than its cause. The converse is not true: if two events
 * know nothing of each other, either one may have the earlier time, or their
 * times may be equal.
 *
 *	send	{"type": "ask", "time": lamport_tick(&clock)}
 *	receive	lamport_hear(&clock, time)
 *
 * Source: Lamport, Time, Clocks, and the Ordering of Events in a Distributed
 * System (CACM 1978).
 */
struct lamport {
	int64_t time; /* the latest time that this node knows of; starts at 0 */
};

#define LAMPORT_MAX ((int64_t)1 << 53) /* no clock reaches this by counting */

/* Returns the time of a new event at this node, which is later than every time that the node knows of. */
int64_t lamport_tick(struct lamport *);
/* Learns the time in a message. Ignores it and returns false if no clock could have produced it. */
bool lamport_hear(struct lamport *, int64_t time);

/*
 * A time and the index of the node that it comes from. Equal times are ordered by
 * their nodes, so all nodes put all events in the same order.
 */
struct lamport_stamp {
	int64_t time;
	int node;
};

bool lamport_before(struct lamport_stamp, struct lamport_stamp);

/* ---- hybrid logical clocks ---------------------------------------------------- */

/*
 * A hybrid logical clock stays close to the wall clock, but still keeps
 * Lamport's promise: an effect has a later time than its cause, even if the
 * wall clocks of the nodes disagree, or are set back.
 *
 * A time is one number: the milliseconds since 1970 times 2^16, plus a count of
 * the events since the wall clock last advanced this clock. While the wall
 * clock is behind, only the count increases.
 *
 * Use it like Lamport's clock, and pass node_wall_ms() as the wall clock.
 *
 * Source: Kulkarni, Demirbas, Madappa, Avva and Leone, Logical Physical Clocks
 * (OPODIS 2014).
 */
struct hybrid {
	int64_t time; /* the latest time that this node knows of; starts at 0 */
};

#define HYBRID_MS  ((int64_t)1 << 16) /* a millisecond */
#define HYBRID_MAX ((int64_t)1 << 62) /* no clock reaches this before the year 4000 */

/* Returns the time of a new event at this node: later than every known time, and not before the wall clock. */
int64_t hybrid_tick(struct hybrid *, int64_t wall_ms);
/* Learns the time in a message. Ignores it and returns false if no clock could have produced it. */
bool hybrid_hear(struct hybrid *, int64_t time);

/* ---- vector clocks ------------------------------------------------------------ */

/*
 * A vector clock counts the events of each node, in an array that is indexed by
 * node. Each event carries its node's clock, which already includes that event.
 * So the clock tells exactly which events can have caused it: the ones that the
 * clock has counted.
 *
 * Events arrive in any order. To see causes before their effects, keep each event
 * until vector_is_next(), and then count it: clock[node]++.
 *
 * Source: Birman, Schiper and Stephenson, Lightweight Causal and Atomic Group
 * Multicast (TOCS 1991).
 */

/* Returns whether this is the next event of `node` that `clock` lacks, and `clock` has all its possible causes. */
bool vector_is_next(const int64_t *clock, const int64_t *event, int node, int node_count);

/* Convert a clock to and from a JSON array. Unpacking returns false unless the value is a clock of this many nodes. */
json_t *vector_pack(const int64_t *clock, int node_count);
bool vector_unpack(json_t *, int64_t *clock, int node_count);

/* ---- durations --------------------------------------------------------------- */

/*
 * Returns how long to wait by node_now_ms() so that `ms` milliseconds have
 * certainly passed, even if this node's clock runs 5 % too fast.
 */
int64_t clocks_outlast(int64_t ms);

#endif
