/*
 * Broadcast over a star, on replication.h, with or without direct mail. nodes/broadcast.c
 * and nodes/gossip/broadcast-direct.c say why it works and what it promises.
 *
 * A program needs only what is declared here.
 */
#ifndef BROADCAST_STAR_H
#define BROADCAST_STAR_H

#include "json_set.h"
#include "replication.h"

/*
 * The state of the program: its state_size is sizeof(struct broadcast_star). You may change the options before
 * broadcast_star_start(). A program with its own start(), such as nodes/broadcast.c, also sets `hub` and `values`.
 */
struct broadcast_star {
	struct replication replication; /* first */
	int64_t batch_ms;               /* option: how long values wait at the hub */
	int64_t collect_ms;             /* option: how long values wait at the other nodes */
	bool direct;                    /* option: a client's value is also pushed straight to every node */
	int hub;                        /* its index */
	struct json_set values;         /* what a read returns */
	struct json_set logged;         /* with `direct`: the values in this node's log; the others were only pushed */
};

/* The program's start() and stop(). */
void broadcast_star_start(struct node *);
void broadcast_star_stop(struct node *);

/* The handlers of the messages with these names, for a program with its own table of routes. */
handler_fn broadcast_star_broadcast; /* logs a client's value, and with `direct` pushes it to all nodes */
handler_fn broadcast_star_read;      /* answers with all values */
handler_fn broadcast_star_topology;  /* acknowledges the topology, and ignores it */
handler_fn broadcast_star_push;      /* takes a pushed value, and logs it later if the star has not brought it */

/* The program's routes and options. */
extern const struct route broadcast_star_routes[];
extern const struct option_spec broadcast_star_options[];

/* The program's describe(): the role, the newest values, and the peers that are silent. */
json_t *broadcast_star_describe(struct node *);

#endif
