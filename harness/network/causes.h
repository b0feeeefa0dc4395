/*
 * Finds the message that has caused a node with threads to send another one. Such a node may do so a moment after the
 * delivery, if a thread sleeps or is stalled in between. So recent deliveries are remembered, and matched by their
 * contents. A type of message that any node has once sent without a match comes from the program's own timers, and is
 * not matched again. Only the search for storms uses this: the recorded causes of a run do not.
 */
#ifndef CAUSES_H
#define CAUSES_H

#include "gist.h"
#include "net_internal.h"

#define CAUSES_MAX   1024 /* deliveries that are remembered */
#define CAUSES_TYPES 64

/* Zero-initialise, and set `forget`. */
struct causes {
	void (*forget)(struct net *, struct packet *); /* gets each packet back, and must free it */
	struct delivery {
		struct packet *packet;
		const struct endpoint *dest;
		int64_t time, used; /* used: when it last was a cause; -1: never */
		struct gist gist;
	} recent[CAUSES_MAX];
	size_t first, count;
	uint64_t timed[CAUSES_TYPES];
	size_t timed_count;
};

/* Remembers a copy of a message that is being delivered. */
void causes_add(struct causes *, struct packet *copy, const struct endpoint *dest);
/* Returns the likely cause of a new message, or NULL. */
struct packet *causes_find(struct causes *, const struct packet *, const struct endpoint *dest);
/* Forgets all deliveries. */
void causes_clear(struct causes *, struct net *);

#endif
