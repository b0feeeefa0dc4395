/*
 * Chained HotStuff: the nodes agree on the order of commands although some of them lie. Nodes talk to the leader, not
 * to each other, so a command takes a number of messages that is linear in the number of nodes.
 *
 * A program keeps a struct hotstuff in its state, adds HOTSTUFF_ROUTES to its routes, and hands its clients' requests
 * to hotstuff_submit() at any node. nodes/byzantine/lin-kv-hotstuff.c is an example. Of n nodes, f = (n - 1) / 3 may
 * send anything but another node's signature (node_sign()). Clients of the others get linearizable answers, as long as
 * more than (n + f) / 2 of these can talk to each other: 2f + 1 of 3f + 1.
 *
 * With --data-dir any node may be killed and started again, and the program has nothing to store itself. Without it, a
 * node that is started again may contradict itself, and so is one of the f.
 *
 * Source: Yin, Malkhi, Reiter, Golan Gueta and Abraham, HotStuff: BFT Consensus in the Lens of Blockchain, 2019
 * (arXiv:1803.05069), whose sections comments name as (HotStuff §6). nodes/byzantine/hotstuff/README.md is a tour
 * through this folder.
 */
#ifndef HOTSTUFF_H
#define HOTSTUFF_H

#include "node.h"
#include "state_machine.h"

#define HOTSTUFF_TERM        1000                        /* heights in a row that have the same leader */
#define HOTSTUFF_CHECKPOINT  32                          /* heights from one snapshot to the next */
#define HOTSTUFF_EARLY       8                           /* proposals that may wait for their parent or their term */
#define HOTSTUFF_FETCH_MAX   128                         /* blocks in one message to a node that lags */
#define HOTSTUFF_BATCH_BYTES (2 * MACHINE_COMMAND_BYTES) /* of the requests in one block */
#define HOTSTUFF_PENDING_MAX (2 * MACHINE_REQUESTS_MAX)  /* requests of one node that another keeps */

struct hotstuff; /* one node's part in the cluster */

/*
 * Starts this node's part, in the program's start(), and restores the machine from --data-dir. A snapshot must fit into
 * a message (NODE_LINE_MAX).
 *
 * The program owns the state machine. The engine borrows it until hotstuff_free(), and never frees it.
 */
struct hotstuff *hotstuff_new(struct node *, const struct state_machine *);
/* Ends it, in the program's stop(). Requests are left unanswered. NULL is ignored. */
void hotstuff_free(struct hotstuff *);

/* Takes a message of any type in HOTSTUFF_ROUTES. Malformed and forged ones are dropped; a client's gets error 10. */
void hotstuff_receive(struct hotstuff *, const struct message *);

#define HOTSTUFF_ROUTES(handler)                                                                             \
	{"hotstuff_request", handler}, {"hotstuff_proposal", handler}, {"hotstuff_vote", handler},           \
	    {"hotstuff_timeout", handler}, {"hotstuff_new_view", handler}, {"hotstuff_checkpoint", handler}, \
	    {"hotstuff_stable", handler}, {"hotstuff_status", handler},                                      \
	{                                                                                                    \
		"hotstuff_blocks", handler                                                                   \
	}

/*
 * Performs a command, which is an object, at most once, and answers the request with its result. Consumes the request,
 * steals the command. The client gets error 0 if there is no result by its deadline; state_machine.h has the limits.
 */
void hotstuff_submit(struct hotstuff *, struct request *, json_t *command);

/* For the program's describe(): the term and its leader, the paper's variables, the newest branch, the state. */
json_t *hotstuff_describe(const struct hotstuff *);

#endif
