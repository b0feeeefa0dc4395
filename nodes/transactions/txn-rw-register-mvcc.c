/*
 * Snapshot isolation over registers: Percolator on Maelstrom's services lin-kv and
 * lin-tso. Every key has a row in lin-kv. The row holds the key's versions with
 * their commit times, and possibly a lock
 * (nodes/transactions/percolator/percolator.c). A transaction
 *
 *	1. takes a start timestamp, reads all its rows, and runs on the
 *	   versions of that moment, its snapshot;
 *	2. locks the rows that it writes, the primary first. If one of them was
 *	   changed since the start, it unlocks them and starts over;
 *	3. takes a commit timestamp, and replaces the primary's lock by a version:
 *	   that is the moment of the commit. Then it does the same with the other locks.
 *
 * A node that runs into another transaction's lock waits, and looks into the primary
 * row, which tells how to finish that transaction. Once the lock is two seconds old,
 * the node takes the primary's lock away, and the transaction cannot commit any
 * more. So nodes may die at any point.
 *
 * Why it works: one compare-and-set of the primary row decides the fate of the whole
 * transaction, so it is atomic. A writer has all its locks before it takes its commit
 * timestamp. So a reader with a later start timestamp finds the version or the lock,
 * and its snapshot misses nothing.
 *
 * Promises: strong snapshot isolation: a transaction reads what was committed when
 * it began, and if two overlapping transactions write the same key, only one
 * commits. Write skew is possible. No request is answered while the services are
 * silent. After error 11, or error 30 if other transactions were in the way, the
 * transaction has not happened and never will. After error 0 its outcome is unknown.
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
