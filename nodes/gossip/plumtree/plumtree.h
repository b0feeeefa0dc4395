/*
 * Plumtree broadcasts along spanning trees, and uses the other links only to repair them.
 *nodes/gossip/broadcast-plumtree.c says why it works and what it promises, and nodes/gossip/plumtree/README.md is a
 *tour of the files.
 *
 *	s->plumtree = plumtree_new(n, deliver);			in start()
 *	plumtree_restore(s->plumtree, sender, value);		then for each stored value, in the order of delivery
 *	plumtree_start(s->plumtree, incarnation);		and then this
 *	plumtree_receive(s->plumtree, m);			in the handler that you give to PLUMTREE_ROUTES
 *	plumtree_broadcast(s->plumtree, value);			whenever you like
 *	plumtree_free(s->plumtree);				in stop()
 */
#ifndef PLUMTREE_H
#define PLUMTREE_H

#include "node.h"

struct plumtree; /* one node's part in the protocol */

/*
 * The paper's Deliver. Gets each value once, this node's own too, and those of one sender in their order. Both
 * arguments are borrowed. A node with a disk must store and sync them here.
 */
typedef void plumtree_deliver_fn(struct node *, const char *sender, json_t *value);

/* At first all peers are neighbours. */
struct plumtree *plumtree_new(struct node *, plumtree_deliver_fn *);
/* Takes back a value (borrowed) that an earlier process has delivered. */
void plumtree_restore(struct plumtree *, const char *sender, json_t *value);
/* The incarnation must be a new one whenever this node has lost what it had delivered (durable.h). */
void plumtree_start(struct plumtree *, int64_t incarnation);
/* Call it in stop(), and only there. Does nothing with NULL. */
void plumtree_free(struct plumtree *);

/* The paper's NeighborUp and NeighborDown, for the node with that index. The peer should be told the same. */
void plumtree_set_neighbour(struct plumtree *, int peer, bool is_neighbour);

/* Delivers a value (borrowed) here, and later at all other nodes. It must be no longer than half a message. */
void plumtree_broadcast(struct plumtree *, json_t *value);

/* Takes a message of any type in PLUMTREE_ROUTES. One that is malformed, or not from a peer, gets error 12. */
void plumtree_receive(struct plumtree *, const struct message *);

/* clang-format off */
#define PLUMTREE_ROUTES(handler) {"gossip", handler}, {"prune", handler}, {"ihave", handler}, {"graft", handler}
/* clang-format on */

/* Returns a new object with this node's place in the newest trees, for a program's describe(). */
json_t *plumtree_describe(const struct plumtree *);

#endif
