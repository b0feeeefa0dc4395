/*
 * Transactions over lists, strict serializable: a map from keys to lists that
 * Raft keeps the same on all nodes (nodes/consensus/raft/txn_replica.h). A transaction
 * is one command of the log, so every node performs all of them in the same
 * order, each in one step.
 *
 * Promises: strict serializability: transactions behave as if they were
 * performed one at a time, each at some moment between request and reply,
 * whatever the network loses, delays or repeats. Progress wherever a majority
 * of nodes can talk. No transaction is ever aborted because of another. Error
 * 11: it has not happened and never will; 0: nobody knows; 12: it is no
 * transaction, and nothing of it has happened.
 *
 * Assumes: with --data-dir, that disks keep what they have synced; a node may
 * then be killed and started again. Without it, a node that was killed has lost
 * its memory: started again, it answers with error 11 once it has met a node
 * that it had met before (raft.h says what is promised then).
 *
 * Sources: Schneider, Implementing Fault-Tolerant Services Using the State
 * Machine Approach (ACM Computing Surveys 22(4), 1990); Ongaro, Consensus:
 * Bridging Theory and Practice (2014), 6.4 for transactions that only read.
 */
#include "txn_replica.h"

static void
start(struct node *n)
{
	txn_replica_start(n, TXN_APPEND);
}

const struct program txn_list_append_program = {
    .name = "txn-list-append",
    .summary = "strict serializable transactions over lists, on Raft",
    .state_size = sizeof(struct txn_replica),
    .start = start,
    .stop = txn_replica_stop,
    .routes = txn_replica_routes,
    .options = txn_replica_options,
    .describe = txn_replica_describe,
    .describe_timer = txn_replica_describe_timer,
    .about = NODE_CATALOGUE("txn-list-append"),
};
