/*
 * Practical Byzantine Fault Tolerance: the nodes agree on the order of commands although some of them lie.
 *
 * A program keeps a struct pbft in its state, adds PBFT_ROUTES to its routes, and hands its clients' requests to
 * pbft_submit() at any node. nodes/byzantine/lin-kv-pbft.c is an example. Of n nodes, f = (n - 1) / 3 may send anything
 * but another node's signature (node_sign()). Clients of the others get linearizable answers, as long as more than (n +
 * f) / 2 of these can talk to each other: 2f + 1 of 3f + 1.
 *
 * With --data-dir any node may be killed and started again, and the program has nothing to store itself. Without it, a
 * node that is started again may contradict itself, and so is one of the f.
 *
 * Source: Castro and Liskov, Practical Byzantine Fault Tolerance, OSDI 1999, whose sections comments name as
 * (PBFT §4.2). nodes/byzantine/pbft/README.md is a tour through this folder.
 */
#ifndef PBFT_H
#define PBFT_H

#include "node.h"
#include "state_machine.h"

#define PBFT_CHECKPOINT  8                           /* slots from one snapshot to the next */
#define PBFT_WINDOW      (4 * PBFT_CHECKPOINT)       /* slots that are kept, after the stable checkpoint */
#define PBFT_BATCH_BYTES (2 * MACHINE_COMMAND_BYTES) /* of the requests in one slot */
#define PBFT_PENDING_MAX (2 * MACHINE_REQUESTS_MAX)  /* requests of one node that another keeps; more are sent again */

struct pbft; /* one node's part in the cluster */

/*
 * Starts this node's part, in the program's start(), and restores the machine from --data-dir. A snapshot must fit into
 * a message (NODE_LINE_MAX).
 *
 * The program owns the state machine. The engine borrows it until pbft_free(), and never frees it.
 */
struct pbft *pbft_new(struct node *, const struct state_machine *);
/* Ends it, in the program's stop(). Requests are left unanswered. NULL is ignored. */
void pbft_free(struct pbft *);

/* Takes a message of any type in PBFT_ROUTES. Malformed and forged ones are dropped; a client's gets error 10. */
void pbft_receive(struct pbft *, const struct message *);

#define PBFT_ROUTES(handler)                                                                                           \
	{"pbft_request", handler}, {"pbft_pre_prepare", handler}, {"pbft_prepare", handler}, {"pbft_commit", handler}, \
	    {"pbft_reply", handler}, {"pbft_checkpoint", handler}, {"pbft_view_change", handler},                      \
	    {"pbft_new_view", handler}, {"pbft_status", handler},                                                      \
	{                                                                                                              \
		"pbft_missed", handler                                                                                 \
	}

/*
 * Performs a command, which is an object, at most once, and answers the request with the result that f + 1 nodes
 * report. Consumes the request, steals the command. The client gets error 0 if there is no result by its deadline;
 * state_machine.h has the limits.
 */
void pbft_submit(struct pbft *, struct request *, json_t *command);

/* For the program's describe(): the view and its primary, the stable checkpoint, the last slots, the state. */
json_t *pbft_describe(const struct pbft *);

#endif
