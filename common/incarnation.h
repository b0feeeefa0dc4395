/*
 * Fences off nodes that were killed and restarted without a disk. Such a node has forgotten what it promised, so
 * nothing that it says may count any more. Each incarnation has a random number, which its messages carry. Nodes
 * announce their numbers to each other as soon as the cluster is in use. A node ignores any incarnation of a peer but
 * the first one it met, and tells the later one so. The later incarnation is then fenced: it takes no further part.
 *
 * That is as safe as if the node had stayed dead, provided that every node that counts its messages has met its first
 * incarnation. Without a disk, no algorithm can do better and still serve whenever a majority is up: two nodes of
 * three that have met nobody cannot tell whether they are the first incarnations. Letting a node rejoin takes a more
 * elaborate protocol (Michael et al., Recovering Shared Objects Without Stable Storage, DISC 2017).
 */
#ifndef INCARNATION_H
#define INCARNATION_H

#include "node.h"

/* You may read `own`, `known` and `is_fenced`, and set the last three members right after incarnations_init(). */
struct incarnations {
	struct node *node;
	const char *type; /* the message type of announcements */
	int64_t own;      /* this node's incarnation; 0: it has a disk, and is never fenced */
	int64_t *known;   /* by peer: the first incarnation that this node met; 0: none */
	bool *met;        /* by peer: whether it has met our incarnation */
	bool begun;       /* whether this node has announced itself */
	int64_t wait_ms;  /* the pause before the next announcement to silent peers */
	uint64_t timer;
	bool is_fenced; /* a peer has met an earlier incarnation of this node */
	void (*fence)(void *arg);
	void *arg;

	const bool *among; /* by peer: whether it takes part; borrowed. NULL: all nodes do */
	const char *group; /* if not NULL, announcements have it as their "group"; borrowed */
	/*
	 * The algorithm itself tells this incarnation from the earlier ones. So this node names no incarnation and is
	 * never fenced, but it still fences others.
	 */
	bool is_exempt;
};

/*
 * `own` is a random number above 0, or 0 for a node with a disk. `type` must outlive the struct. fence(arg) is called
 * once, when this node learns that it is fenced.
 */
void incarnations_init(
    struct incarnations *, struct node *, const char *type, int64_t own, void (*fence)(void *arg), void *arg);
void incarnations_free(struct incarnations *);
/* Starts the announcements, once. Call it when a client's request arrives, since that shows that all nodes exist. */
void incarnations_announce(struct incarnations *);
/* Returns the incarnation that this node's messages must name as "life", or 0 if they name none. */
int64_t incarnations_named(const struct incarnations *);
/* Adds that incarnation to a message, if there is one. Returns the same message. */
json_t *incarnations_add(const struct incarnations *, json_t *message);
/*
 * Returns whether the algorithm should handle a peer's message. It should not if the message is an announcement, or if
 * either node is fenced. A fenced sender is told so.
 */
bool incarnations_admits(struct incarnations *, int peer, const struct message *);

#endif
