/*
 * Broadcast over a spanning tree that the program builds. This module answers the clients, and floods their values
 * over reliable channels (channel.h). The program runs its own algorithm over the same channels, and says which edges
 * are left. nodes/gossip/broadcast-bfs.c and broadcast-mst.c are examples.
 *
 * Values do not wait for the tree: they cross every edge that the program has not rejected yet. A node takes values up
 * to its share of --state-bytes (32 MiB).
 */
#ifndef TREE_BROADCAST_H
#define TREE_BROADCAST_H

#include "channel.h"
#include "json_set.h"

/* How the program builds its tree. An edge is named by the index of the node at its other end. */
struct tree_broadcast_builder {
	void (*wakeup)(struct node *); /* is called once, within a step of the channels, when the topology has come */
	channel_fn *deliver;           /* gets each message of the channels that has no "value" */
	bool (*may_be_in_tree)(struct node *, int edge); /* whether an edge exists, and is not rejected */
};

/* The first member of the node's state. You may read `values`. */
struct tree_broadcast {
	struct channels channels; /* first */
	const struct tree_broadcast_builder *builder;
	json_t *topology; /* NULL until it has come */
	struct json_set values;
	size_t own_bytes; /* of the values from this node's clients */
};

/* For start(). The builder must outlive the node. */
void tree_broadcast_start(struct node *, const struct tree_broadcast_builder *);
/* The program's stop(). */
void tree_broadcast_stop(struct node *);

/* Returns whether the topology lists node j as a neighbour of node i. No node is its own neighbour. */
bool tree_broadcast_has_edge(struct node *, int i, int j);

/* The program's routes. */
extern const struct route tree_broadcast_routes[];

#endif
