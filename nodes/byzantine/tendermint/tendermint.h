/*
 * Tendermint: the nodes agree on the order of commands although some of them lie. They decide one block after another.
 * Each attempt has another proposer and the same three steps, so there is no separate protocol for replacing a leader.
 *
 * A program keeps a struct tendermint in its state, adds TENDERMINT_ROUTES to its routes, and hands its clients'
 * requests to tendermint_submit() at any node. nodes/byzantine/lin-kv-tendermint.c is an example. Of n nodes, f = (n -
 * 1) / 3 may send anything but another node's signature (node_sign()). Clients of the others get linearizable answers,
 * as long as more than (n + f) / 2 of these can talk to each other.
 *
 * With --data-dir any node may be killed and started again, and the program has nothing to store itself. Without it, a
 * node that is started again may contradict itself, and so is one of the f.
 *
 * Source: Buchman, Kwon and Milosevic, The latest gossip on BFT consensus (arXiv:1807.04938), Algorithm 1.
 * nodes/byzantine/tendermint/README.md is a tour through this folder.
 */
#ifndef TENDERMINT_H
#define TENDERMINT_H

#include "node.h"
#include "state_machine.h"

#define TENDERMINT_CHECKPOINT  64                          /* heights from one snapshot to the next */
#define TENDERMINT_BLOCK_BYTES (2 * MACHINE_COMMAND_BYTES) /* of the requests in one block */
#define TENDERMINT_PENDING_MAX (2 * MACHINE_REQUESTS_MAX)  /* requests of one node that another keeps */

struct tendermint; /* one node's part in the cluster */

/*
 * Starts this node's part, in the program's start(), and restores the machine from --data-dir. The engine borrows the
 * machine until tendermint_free(). A snapshot and 64 blocks must fit into a message (NODE_LINE_MAX).
 *
 * `forgets_locks` is unsafe, and for experiments: the node begins each round as if it were the first.
 */
struct tendermint *tendermint_new(struct node *, const struct state_machine *, bool forgets_locks);
/* Ends it, in the program's stop(). Requests are left unanswered. NULL is ignored. */
void tendermint_free(struct tendermint *);

/* Takes a message of any type in TENDERMINT_ROUTES. Drops malformed and forged ones. A client's gets error 10. */
void tendermint_receive(struct tendermint *, const struct message *);

#define TENDERMINT_ROUTES(handler)                                                                 \
	{"request", handler}, {"proposal", handler}, {"prevote", handler}, {"precommit", handler}, \
	    {"status", handler}, {"polka", handler},                                               \
	{                                                                                          \
		"decisions", handler                                                               \
	}

/*
 * Performs a command, which is an object, at most once, and answers the request with its result. Consumes the request,
 * steals the command. The client gets error 0 if there is no result by its deadline; state_machine.h has the limits.
 */
void tendermint_submit(struct tendermint *, struct request *, json_t *command);

/* For the program's describe(): the paper's variables, the last decisions, this round's votes, and the state. */
json_t *tendermint_describe(const struct tendermint *);

#endif
