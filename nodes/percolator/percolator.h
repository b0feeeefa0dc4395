/*
 * Percolator: transactions with snapshot isolation on Maelstrom's services lin-kv
 * and lin-tso. Nodes call one function; txn-rw-register-mvcc.c describes the
 * algorithm.
 */
#ifndef PERCOLATOR_H
#define PERCOLATOR_H

#include "txn.h"

/* Performs the transaction of a "txn" request in a task of its own. `writes` is TXN_APPEND or TXN_WRITE. */
void percolator_txn(struct node *, const struct message *, enum txn_f writes);

#endif
