/*
 * Chain replication: registers under keys, on nodes that stand in a row and agree on one order of all updates.
 *
 * The first node, the head, numbers the updates. Each node stores them and passes them on. An update is committed when
 * the last node, the tail, has it. The tail tells the others. Every member answers reads: by itself if it has no
 * uncommitted update of the key, otherwise after asking the tail how far it has committed (CRAQ).
 *
 * The order of the members is kept in the service lin-kv. Members remove silent neighbours from it, and other nodes
 * join at the end. There are no majorities: one living member is enough, because it has all committed updates.
 *
 * A member that was removed may not know it yet. So it answers reads only on a lease: those that came at most
 * `lease_ms` after it last asked for the configuration. After a change the new chain commits nothing until all old
 * leases are over.
 *
 * Clients get linearizable answers if the service keeps the configuration, and if clocks keep to CHAIN_CLOCK_DRIFT.
 * With --data-dir any node may be killed. Without it a killed node joins again as a new member; if the last member is
 * killed, the data is lost, and all requests get error 11. All values together must fit into one message, for a node
 * that joins: give commands a limit with capacity_bound(). A chain that has outgrown a message takes no new members.
 *
 * Sources: van Renesse and Schneider, Chain Replication for Supporting High Throughput and Availability (OSDI 2004);
 * Terrace and Freedman, Object Storage on CRAQ (USENIX ATC 2009). Begin to read at
 * nodes/quorums/chain/chain_internal.h.
 */
#ifndef CHAIN_H
#define CHAIN_H

#include "node.h"

struct chain; /* one node's part */

#define CHAIN_REQUESTS_MAX   4096 /* client requests that wait at one node: more are refused with error 11 */
#define CHAIN_PENDING_MAX    1024 /* uncommitted updates: further requests wait at their nodes */
#define CHAIN_PATIENCE_MS    900  /* a request that has certainly not happened by then gets error 11 ... */
#define CHAIN_PATIENCE_TRIPS 4    /* ... or after so many round trips to the service, if that is later */
#define CHAIN_NUMBER_MAX     ((int64_t)1 << 60) /* messages with higher numbers are dropped as impossible */

#define CHAIN_POLLS        4 /* between two polls of the configuration a node waits for lease_ms / CHAIN_POLLS */
#define CHAIN_SILENT_POLLS 5 /* a neighbour that is silent for so many polls is removed */
#define CHAIN_CLOCK_DRIFT  8 /* clocks differ in rate by less than one part in so many */

/*
 * Performs a command on a register's value (borrowed; NULL if it has none) and returns the body of the reply. *change
 * becomes the new value, or NULL. Both are new references, and must follow from command and value alone.
 */
typedef json_t *chain_apply_fn(const json_t *command, json_t *value, json_t **change);

/*
 * Starts this node's part, in the program's start(). All nodes must have the same lease_ms. Below two round trips
 * to the service, reads wait for the next poll. With --data-dir this restores the registers; records of another program
 * end the process.
 *
 * The program owns the state machine. The engine borrows it until chain_free(), and never frees it. Here the
 * machine is only a function: the values that it makes belong to the engine.
 */
struct chain *chain_new(struct node *, chain_apply_fn *, int64_t lease_ms);
/*
 * Lets this member answer reads without a lease, as in the paper, which assumes that a removed member has stopped. One
 * that was only cut off then returns stale values.
 */
void chain_read_without_lease(struct chain *);
/* Ends it, in the program's stop(). Requests are left unanswered. NULL is ignored. */
void chain_free(struct chain *);

/*
 * Performs a command (stolen) on the register of a key (borrowed), and answers the request with what apply() returns.
 * `reads` says that the command changes nothing. Error 11: it has not happened and never will; 0: nobody can tell.
 */
void chain_submit(struct chain *, struct request *, const json_t *key, json_t *command, bool reads);

/* Takes a message of any type in CHAIN_ROUTES. Drops malformed ones; senders outside the cluster get error 10. */
void chain_receive(struct chain *, const struct message *);

#define CHAIN_ROUTES(handler)                                                                                   \
	{"chain_forward", handler}, {"chain_update", handler}, {"chain_ack", handler}, {"chain_sync", handler}, \
	    {"chain_sync_ok", handler}, {"chain_version", handler}, {"chain_version_ok", handler},              \
	{                                                                                                       \
		"chain_ping", handler                                                                           \
	}

/* For the program's describe(): the configuration, the lease, the committed values and the uncommitted updates. */
json_t *chain_describe(const struct chain *);

#endif
