/*
 * Spanner: strict serializable transactions over lists whose keys are split over several Raft groups (raft.h).
 *
 * A program keeps a struct spanner in its state, adds SPANNER_ROUTES to its routes, and hands its clients' transactions
 * (txn.h) to task_spanner_run() at any node. nodes/transactions/txn-list-append-spanner.c is an example, and lists
 * promises and assumptions. Every node has a replica of every group. Stable storage is Raft's: the program stores
 * nothing itself.
 *
 * Source: Corbett and others, Spanner: Google's Globally-Distributed Database, OSDI 2012, whose sections comments name
 * as (Spanner §4.2.1). nodes/transactions/spanner/README.md is a tour through this folder.
 */
#ifndef SPANNER_H
#define SPANNER_H

#include "node.h"
#include "raft.h"

/* Stored logs are applied again at each start, so these numbers are part of their format. */
#define SPANNER_GROUPS       3
#define SPANNER_RECORDS_MAX  256  /* unfinished transactions in one group; more get error 11 */
#define SPANNER_ABORTED_MAX  64   /* aborts that a group remembers because they came before their prepare */
#define SPANNER_VERSIONS_MAX 1024 /* old versions that a group keeps, ... */
#define SPANNER_VERSIONS_MS  5000 /* ... none of them for longer than this */

#define SPANNER_ATTEMPTS_MAX 8    /* a transaction is tried so often, ... */
#define SPANNER_PATIENCE_MS  2500 /* ... and waits so long for locks or safe time, before it gets error 30 or 11 */

#define SPANNER_CLOCK_MAX_MS 250 /* of each option below: commit wait must end while the client still waits */

/* TrueTime's uncertainty, epsilon, is a sawtooth between the first number and the sum of both (Spanner §3). */
struct spanner_options {
	int64_t clock_error_ms; /* assumed: node_wall_ms() is at most so far from the true time */
	int64_t clock_drift_ms; /* modelled: how far a clock may drift on top of that until it is set again */
};

struct spanner; /* one node's part in the cluster */

/* Starts this node's part, in the program's start(). All nodes must have the same options. */
struct spanner *spanner_new(struct node *, const struct spanner_options *);
/* Ends it, in the program's stop(). NULL is ignored. */
void spanner_free(struct spanner *);

/* Takes a message of any type in SPANNER_ROUTES. Malformed ones are dropped; a client's gets error 10. */
void spanner_receive(struct spanner *, const struct message *);

#define SPANNER_ROUTES(handler) {"spanner_vote", handler}, RAFT_ROUTES(handler)

/*
 * Performs a well-formed transaction of reads and appends (borrowed). Call it inside a task (task.h). Returns the body
 * of the client's reply (a new reference): txn_ok, or one of these errors.
 *
 *	error 30	It has not happened and never will: other transactions were in its way.
 *	error 11	The same, because a group did not answer in time.
 *	error 14	The same, because a group is full (capacity.h).
 *	error 0		Nobody here can tell: the coordinator was asked to commit, and has not answered.
 */
json_t *task_spanner_run(struct spanner *, json_t *txn);

/* For the program's describe(): each group with its last timestamp and its open transactions, and the lists. */
json_t *spanner_describe(struct spanner *);

#endif
