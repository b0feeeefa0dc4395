/*
 * The star that carries the values of nodes/broadcast.c and nodes/gossip/broadcast-direct.c. Those programs say why it
 * works and what it promises. They decide which values go into a node's log, and the star carries the logs.
 */
#ifndef BROADCAST_STAR_H
#define BROADCAST_STAR_H

#include "json_set.h"
#include "replication.h"

/* The program's state, or the first member of that state. */
struct broadcast_star {
	struct replication replication; /* first */
	int64_t batch_ms;               /* option: how long values wait at the hub */
	int64_t collect_ms;             /* option: how long values wait at the other nodes */
	int hub;                        /* its index */
	struct json_set values;         /* what a read returns; the program adds to it */
};

/*
 * Starts the replication, and links this node into the star. Call it in start(), after any change to the options. The
 * second argument must outlive the node. Its apply() gets each value, first those on the disk.
 */
void broadcast_star_form(struct node *, const struct replication_program *);
/* The program's stop(). */
void broadcast_star_stop(struct node *);

/* The handler of "topology". It acknowledges the topology, and ignores it. */
handler_fn broadcast_star_topology;

/* The program's options. */
extern const struct option_spec broadcast_star_options[];

/* The program's describe(): the role, the newest values, and the peers that are silent. */
json_t *broadcast_star_describe(struct node *);

#endif
