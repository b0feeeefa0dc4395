/*
 * Finds two kinds of flood that would exhaust the machine long before a run reaches its limit on delivered messages. It
 * works in real time, too. A flood proves no bug, so the run ends without a verdict.
 *
 * Messages pile up if far more are sent than delivered, as when each one causes many.
 *
 * Messages grow if the longest one keeps getting longer, and the clients' requests cannot account for that. Size alone
 * is no flood: a node may have a large state from the start, or keep much data for each request.
 */
#ifndef FLOOD_H
#define FLOOD_H

#include "net.h"

constexpr int FLOOD_TYPE_MAX = 64; /* bytes that are kept of a type, with the NUL */

struct flood_message {
	int64_t id, time; /* when it was sent, on the loop's clock */
	uint64_t bytes;   /* of its body */
};

/* Names last as long as the network. */
struct flood {
	enum { FLOOD_PILES_UP, FLOOD_GROWS } kind;
	uint64_t waiting; /* messages in the network */

	/* Only of messages that grow. */
	struct flood_message first, last;
	char type[FLOOD_TYPE_MAX]; /* of the last one, as JSON; empty if it has none */
	const char *sender;        /* of the last one */
	uint64_t requested;        /* bytes of all requests since the set-up */
};

struct flood_limits {
	uint64_t waiting; /* messages in the network */
	uint64_t repeats; /* those of them that repeat a repeat in their chain of causes (storm.h) */

	/* Messages that grow are left alone until both of these are exceeded. */
	uint64_t bytes;           /* of the traffic, with what is about to follow */
	uint64_t beyond_requests; /* the length of one message, divided by that of all requests together */
};

struct flood_events {
	/* Returns the limits at this moment. */
	struct flood_limits (*limits)(void *arg);
	/* Called once, and the flood is borrowed. From then on, the network refuses what nodes send (NET_FLOODED). */
	void (*found)(void *arg, const struct flood *);
	void *arg;
};

/* Begins to watch, before the nodes start. The events are copied. */
void flood_watch(struct net *, int node_count, const struct flood_events *);
/* Says that the nodes are set up, so that the requests so far count for nothing. */
void flood_begin(struct net *);

#endif
