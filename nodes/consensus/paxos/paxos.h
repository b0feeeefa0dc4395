/*
 * Multi-Paxos: the nodes choose a command for each slot of a sequence, and every node performs them in that order.
 *
 * A program keeps a struct paxos in its state, adds PAXOS_ROUTES to its routes, and hands its clients' requests to
 * paxos_submit() at any node. nodes/consensus/lin-kv-paxos.c is an example. Answers are linearizable, and come as long
 * as a majority of the nodes of init can talk to each other.
 *
 * Flexible Paxos: paxos_new_flexible() takes other sizes of quorums than majorities, one for each phase.
 *
 * With --data-dir a node may be killed and started again, and the program has nothing to store itself. Without it, a
 * node that is started again takes no part (common/incarnation.h).
 *
 * Sources: Lamport, Paxos Made Simple, 2001, whose sections comments name as (Paxos §2.2); van Renesse and Altinbuken,
 * Paxos Made Moderately Complex, 2015, for the roles; Howard, Malkhi and Spiegelman, Flexible Paxos: Quorum
 * Intersection Revisited, 2016. nodes/consensus/paxos/README.md is a tour through this folder.
 */
#ifndef PAXOS_H
#define PAXOS_H

#include "node.h"
#include "state_machine.h"

#define PAXOS_WINDOW   512  /* slots that may be open beyond the last applied one; further requests wait */
#define PAXOS_KEEP_MAX 1024 /* applied slots that can be kept for nodes that lag */

struct paxos; /* one node's part in the cluster */

/*
 * Starts this node's part, in the program's start(), and restores the machine from --data-dir. A peer that lags by more
 * than `keep` slots, 0 to PAXOS_KEEP_MAX, is sent a snapshot, which must fit into a message (NODE_LINE_MAX).
 *
 * The program owns the state machine. The engine borrows it until paxos_free(), and never frees it.
 */
struct paxos *paxos_new(struct node *, const struct state_machine *, int64_t keep);

/* How many nodes make a quorum, the leader included. Each is from 1 to the number of nodes. */
struct paxos_quorums {
	int phase1; /* so many must promise before a node leads */
	int phase2; /* so many must accept a value to choose it */
};

/*
 * The same with these quorums, and a thrifty leader: it sends a value to one quorum, and to the other nodes only if
 * that is slow to answer. NULL stands for paxos_new(), whose leader asks all nodes and waits for a majority.
 *
 * Answers are linearizable if phase1 + phase2 exceeds the number of nodes. Smaller quorums only get a warning in the
 * log, so that one can watch them lose writes. Quorums cannot change: a node ignores peers that have others, and fails
 * if its --data-dir was written with others.
 */
struct paxos *paxos_new_flexible(
    struct node *, const struct state_machine *, int64_t keep, const struct paxos_quorums *);

/* Ends it, in the program's stop(). Requests are left unanswered. NULL is ignored. */
void paxos_free(struct paxos *);

/* Takes a message of any type in PAXOS_ROUTES. Malformed ones are dropped; one that is not a peer's gets error 10. */
void paxos_receive(struct paxos *, const struct message *);

#define PAXOS_ROUTES(handler)                                                                                          \
	{"paxos_request", handler}, {"paxos_prepare", handler}, {"paxos_promise", handler}, {"paxos_accept", handler}, \
	    {"paxos_accepted", handler}, {"paxos_preempted", handler}, {"paxos_chosen", handler},                      \
	    {"paxos_fetch", handler}, {"paxos_missed", handler},                                                       \
	{                                                                                                              \
		"paxos_life", handler                                                                                  \
	}

/*
 * Performs a command, which is an object, at most once, and answers the request with the result. Consumes the request,
 * steals the command. The client gets error 0 if there is no result by its deadline; state_machine.h has the limits.
 */
void paxos_submit(struct paxos *, struct request *, json_t *command);

/* For the program's describe(): the role, the ballot and its leader, the last slots, the state. */
json_t *paxos_describe(const struct paxos *);

#endif
