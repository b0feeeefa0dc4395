/*
 * Egalitarian Paxos: registers under keys, replicated without a leader. Two operations interfere if they have the same
 * key and one of them may write. Every node performs those in the same order, and all others in any order.
 *
 * A program keeps a struct epaxos in its state, adds EPAXOS_ROUTES to its routes, and hands its clients' requests to
 * epaxos_submit() at any node. nodes/consensus/lin-kv-epaxos.c is an example, and names the sources. Answers are
 * linearizable, and come as long as a majority of the nodes of init can talk to each other.
 *
 * With --data-dir a node may be killed and started again, and the program has nothing to store itself. Without it, a
 * node that is started again takes no part (common/incarnation.h).
 *
 * nodes/consensus/epaxos/README.md is a tour through this folder.
 */
#ifndef EPAXOS_H
#define EPAXOS_H

#include "node.h"

#define EPAXOS_NODES_MAX     32   /* in a larger cluster every node fails at its start */
#define EPAXOS_WINDOW        128  /* instances that a node leads, from its first unexecuted one on */
#define EPAXOS_WAITING_MAX   256  /* requests that wait for an instance; more get error 11 */
#define EPAXOS_KEEP_MAX      1024 /* executed instances of each node that can be kept for those that lag */
#define EPAXOS_COMMAND_BYTES ((size_t)32 << 10) /* of a key and an operation as JSON; longer ones get error 12 */
#define EPAXOS_STATE_BYTES   ((size_t)16 << 20) /* of all keys and values, unless --state-bytes says otherwise */

struct epaxos; /* one node's part in the cluster */

/*
 * Performs an operation on a register's value, which is NULL if there is none; both are borrowed. Returns the body of
 * the reply, and sets *change to the new value, or to NULL if there is none (new references). Both must follow from the
 * arguments alone. A faulty peer may send any object as an operation. register_apply() is such a function.
 */
typedef json_t *epaxos_apply_fn(const json_t *operation, json_t *value, json_t **change);

/*
 * Starts this node's part, in the program's start(), and restores the registers from --data-dir. A peer that lacks more
 * than the last `keep` executed instances of some node, 0 to EPAXOS_KEEP_MAX, is sent all registers in one message.
 */
struct epaxos *epaxos_new(struct node *, epaxos_apply_fn *, int64_t keep);
/* Ends it, in the program's stop(). Requests are left unanswered. NULL is ignored. */
void epaxos_free(struct epaxos *);

/* Takes a message of any type in EPAXOS_ROUTES. Malformed ones are dropped; one that is not a peer's gets error 10. */
void epaxos_receive(struct epaxos *, const struct message *);

#define EPAXOS_ROUTES(handler)                                                                         \
	{"epaxos_pre_accept", handler}, {"epaxos_pre_accept_ok", handler}, {"epaxos_commit", handler}, \
	    {"epaxos_accept", handler}, {"epaxos_accept_ok", handler}, {"epaxos_prepare", handler},    \
	    {"epaxos_prepare_ok", handler}, {"epaxos_fetch", handler}, {"epaxos_missed", handler},     \
	{                                                                                              \
		"epaxos_life", handler                                                                 \
	}

/*
 * Performs an operation, which is an object, at most once on the register of a key, and answers the request with the
 * result. Consumes the request, borrows the key, steals the operation. One that `reads` must change nothing.
 *
 * The client gets error 0 if there is no result by its deadline. It gets error 14 if the register would grow by more
 * than this node has room for now. So operations that are under way together can take the state beyond its limit.
 */
void epaxos_submit(struct epaxos *, struct request *, json_t *key, json_t *operation, bool reads);

/* For the program's describe(): how its commits came about, how far it has executed, open instances, the registers. */
json_t *epaxos_describe(const struct epaxos *);

#endif
