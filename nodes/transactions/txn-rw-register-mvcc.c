/*
 * Snapshot isolation over registers: Percolator on Maelstrom's services lin-kv and
 * lin-tso. Every key has a row in lin-kv: its versions, each with the time of its
 * commit, and perhaps a lock (nodes/transactions/percolator/percolator.c). A transaction
 *
 *	1. takes a start timestamp, reads all its rows, and performs itself on the
 *	   versions of that moment, its snapshot;
 *	2. locks the rows that it writes, the primary first. If one of them was
 *	   changed since the start, it unlocks them and begins anew;
 *	3. takes a commit timestamp, and replaces the primary's lock by a version:
 *	   that is the moment of the commit. Then it does so with the other locks.
 *
 * A node that meets another's lock waits, and looks into the primary row, which
 * tells how to finish it. Once the lock is two seconds old, the node takes the
 * primary's lock away, and the transaction cannot commit any more. So nodes may
 * die at any point.
 *
 * Why it works: one compare-and-set of the primary row decides the fate of the whole
 * transaction, so it is atomic. A writer has all its locks before it takes its commit
 * timestamp. So a reader with a later start timestamp finds the version or the lock,
 * and its snapshot misses nothing.
 *
 * Promises: strong snapshot isolation: a transaction reads what was committed when
 * it began, and of two that overlap and write the same key only one commits. Write
 * skew is possible. Nobody is answered while the services are silent. Error 11, or
 * 30 if others were in the way: nothing has happened and nothing will; 0: nobody knows.
 *
 * Source: Peng and Dabek, Large-scale Incremental Processing Using Distributed
 * Transactions and Notifications (OSDI 2010), section 2.2.
 */
#include "percolator.h"

static void
handle_txn(struct node *n, const struct message *m)
{
	percolator_txn_listed(n, m, TXN_WRITE);
}

static const struct route routes[] = {{"txn", handle_txn}, {}};

const struct program txn_rw_register_mvcc_program = {
    .name = "txn-rw-register-mvcc",
    .summary = "snapshot isolation over registers: Percolator on lin-kv and lin-tso",
    .state_size = sizeof(struct percolator),
    .routes = routes,
    .describe = percolator_describe,
    .about = NODE_CATALOGUE("txn-rw-register-mvcc"),
};
