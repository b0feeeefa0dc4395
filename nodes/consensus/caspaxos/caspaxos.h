/*
 * CASPaxos: replicated registers without a log and without a leader.
 *
 * Each key is a register. A program describes in one function what a command makes of a register's value, keeps a
 * struct caspaxos in its state, adds CASPAXOS_ROUTES to its routes, and hands its clients' requests to
 * caspaxos_submit(). nodes/consensus/lin-kv-caspaxos.c is an example.
 *
 * Clients get linearizable answers as long as a majority of the nodes can talk to each other; nobody has to be elected
 * first. Safety depends neither on clocks nor on who proposes. Membership is fixed: the nodes of init. A key that was
 * ever changed takes memory for good: its value, and a number for each node.
 *
 * Stable storage. With --data-dir, promises and accepted states are durable before anybody is told of them, and a node
 * that was killed may be started again at any time. Without it, a node that was killed is lost for good. If it is
 * started again all the same, peers that had met it before ignore it and tell it so. From then on it takes no part, and
 * its clients get error 11 (common/incarnation.h). So such a cluster works as long as a majority was never
 * killed. It is safe if every node that counts a restarted node's messages had met that node before. Nodes look for
 * each other when they start, and do not stop until they have met.
 *
 * Source: Rystsov, CASPaxos: Replicated State Machines without logs, 2018. Comments name its sections:
 * (CASPaxos §2.2). nodes/consensus/caspaxos/README.md explains the algorithm, and where this implementation goes beyond
 * the paper. The implementation is in this folder.
 */
#ifndef CASPAXOS_H
#define CASPAXOS_H

#include "node.h"

struct caspaxos; /* one node's part in the cluster */

/* ---- limits -------------------------------------------------------------- */

#define CASPAXOS_QUEUE_MAX    4096               /* operations that wait for one key: more are refused with error 11 */
#define CASPAXOS_BATCH_MAX    256                /* operations performed with one ballot */
#define CASPAXOS_ATTEMPTS_MAX 32                 /* ballots tried for one batch; then its outcome stays unknown */
#define CASPAXOS_BALLOT_MAX   ((int64_t)1 << 60) /* messages with higher ballots are dropped as impossible */
#define CASPAXOS_GARBAGE      ((size_t)4 << 20)  /* stored bytes that may be out of date, besides as many as are live */

/* ---- what the program provides ------------------------------------------- */

/*
 * Performs a command on a register's value (borrowed; NULL if it has none) and returns the body of the reply (a new
 * reference). If the command changes the value, *change becomes the new one (a new reference); otherwise it stays NULL.
 *
 * Reply and change must follow from value and command alone: the function may run several times for one request. The
 * body may be of type "error". Its code may be a definite one if *change is NULL.
 */
typedef json_t *caspaxos_apply_fn(const json_t *command, json_t *value, json_t **change);

/* ---- functions ----------------------------------------------------------- */

/*
 * Starts this node's part, in the program's start(). With --data-dir this restores the registers. Records that CASPaxos
 * has not written end the process with a message.
 *
 * The program owns the state machine. The engine borrows it until caspaxos_free(), and never frees it. Here the
 * machine is only a function: the values that it makes belong to the engine.
 */
struct caspaxos *caspaxos_new(struct node *, caspaxos_apply_fn *);
/* Ends it, in the program's stop(). Requests are left unanswered. NULL is ignored. */
void caspaxos_free(struct caspaxos *);

/*
 * Performs a command on the register of a key, and answers the request with the body that apply() has returned.
 * Consumes the request, borrows key, steals command. `reads`: the command never changes anything.
 *
 * Error 11 means that the command has not happened and never will. Error 0 means that nobody can tell.
 */
void caspaxos_submit(struct caspaxos *, struct request *, json_t *key, json_t *command, bool reads);

/* For the program's describe(): the acceptor's ballots and value, and the proposer's phase, of a few registers. */
json_t *caspaxos_describe(struct caspaxos *);

/* Takes a message of any type in CASPAXOS_ROUTES. It is logged and dropped if it is malformed, or not from a peer. */
void caspaxos_receive(struct caspaxos *, const struct message *);

#define CASPAXOS_ROUTES(handler)                                                                 \
	{"caspaxos_read", handler}, {"caspaxos_prepare", handler}, {"caspaxos_accept", handler}, \
	    {"caspaxos_state", handler}, {"caspaxos_life", handler},                             \
	{                                                                                        \
		"caspaxos_forward", handler                                                      \
	}

#endif
