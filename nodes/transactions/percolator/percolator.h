/*
 * Percolator: transactions with snapshot isolation on Maelstrom's services lin-kv
 * and lin-tso. Nodes call one function; txn-rw-register-mvcc.c describes the
 * algorithm.
 */
#ifndef PERCOLATOR_H
#define PERCOLATOR_H

#include <sys/queue.h>

#include "txn.h"

/* Performs the transaction of a "txn" request in a task of its own. `writes` is TXN_APPEND or TXN_WRITE. */
void percolator_txn(struct node *, const struct message *, enum txn_f writes);

LIST_HEAD(percolator_list, percolator_open);

/* The algorithm needs no state in the node. To show its transactions, make this the first member of the state. */
struct percolator {
	struct percolator_list open; /* the newest first */
};

/* Like percolator_txn(), but the transaction is in that list while it runs. */
void percolator_txn_listed(struct node *, const struct message *, enum txn_f writes);
/* The program's describe(): the newest of these transactions, with their timestamps and locks. */
json_t *percolator_describe(struct node *);

#endif
