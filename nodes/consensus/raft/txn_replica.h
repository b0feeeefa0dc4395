/*
 * Transactions as a state machine for Raft (raft.h): a map from keys to values
 * that is the same on all nodes. A transaction that writes is one command in
 * Raft's log, and every node performs it in one step. A transaction that only
 * reads is not in the log: the leader answers it from its map, after it has made
 * sure that it is still the leader. A transaction that its client repeats is
 * performed once, and an administrator may add and remove members.
 *
 * A program needs only what is declared here. It says whether a write appends to
 * a list or replaces a register: see nodes/transactions/txn-list-append.c and
 * nodes/transactions/txn-rw-register.c.
 */
#ifndef TXN_REPLICA_H
#define TXN_REPLICA_H

#include "node.h"
#include "txn.h"

/* The state of the program: its state_size is sizeof(struct txn_replica). */
struct txn_replica {
	enum txn_f writes;
	bool lease; /* the option --lease */
	struct raft *raft;
	json_t *values; /* the map, with txn_key() as keys; owned */
	int64_t bytes;  /* capacity_used() of it */
};

/* Call it in start(). `writes` is TXN_APPEND or TXN_WRITE. A transaction with the other one is malformed. */
void txn_replica_start(struct node *, enum txn_f writes);
/* The program's stop(). */
void txn_replica_stop(struct node *);
/* The program's describe(). */
json_t *txn_replica_describe(struct node *);
/* The program's describe_timer(). */
int64_t txn_replica_describe_timer(struct node *);

/* The program's routes and options. */
extern const struct route txn_replica_routes[];
extern const struct option_spec txn_replica_options[];

#endif
