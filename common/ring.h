/*
 * Consistent hashing: all nodes agree, without asking, which member owns a key.
 * Members are numbered from 0; they may stand for nodes or for groups of nodes.
 *
 * Members and keys are hashed to points on a circle, and a key belongs to the next
 * member clockwise. So a new member takes keys from the others, and no other key
 * moves. Each member has many points, its virtual nodes, which evens out the shares.
 *
 *	ring_init(&s->ring, node_count(n));        in start()
 *	node_peer(n, ring_owner(&s->ring, key))    the node to ask
 *	ring_free(&s->ring);                       in stop()
 *
 * Sources: Karger and others, Consistent Hashing and Random Trees (STOC 1997);
 * Mirrokni, Thorup and Zadimoghaddam, Consistent Hashing with Bounded Loads (SODA 2018).
 */
#ifndef RING_H
#define RING_H

#include <stdint.h>

#define RING_POINTS 64 /* points per member; the shares then deviate from the mean by about an eighth */

struct ring {
	int members;
	struct ring_point *points; /* clockwise */
};

/* Makes a ring of at least one member. */
void ring_init(struct ring *, int members);
void ring_free(struct ring *);

/* Returns the point of a key. It is the same on every machine, and every bit depends on every byte. */
uint64_t ring_hash(const char *key);
/* Returns the member that owns a key. */
int ring_owner(const struct ring *, const char *key);

/*
 * Bounded load: returns the first member clockwise whose load[member] is below `capacity`,
 * and adds 1 to its load. Returns -1 if all are full. Nodes agree if they place the same
 * keys in the same order. With capacity 1, repeated calls for one key name each member
 * once: that is the key's preference list, for its replicas.
 */
int ring_place(const struct ring *, const char *key, int *load, int capacity);

#endif
