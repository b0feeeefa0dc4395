/*
 * Strict serializable transactions over lists: a map from keys to lists that
 * Raft keeps the same on all nodes (nodes/consensus/raft/txn_replica.h). A
 * transaction is one command of the log, so every node performs all of them in
 * the same order, each in one step.
 *
 * Promises: strict serializability: transactions behave as if they were
 * performed one at a time, each at some moment between request and reply,
 * whatever the network loses, delays or repeats. They make progress wherever a
 * majority of nodes can talk. No transaction is ever aborted because of
 * another. After error 11 the transaction has not happened and never will.
 * After error 0 its outcome is unknown. Error 12 means that the request is not
 * a valid transaction, and no part of it has happened. A client with a session
 * may repeat its latest request, at any node: it is performed once
 * (client_sessions.h). An administrator may send remove_member and add_member.
 *
 * Assumes: with --data-dir, disks keep what they have synced. A node may then
 * be killed and restarted. Without it, a killed node has lost its memory. If it
 * is restarted anyway, it answers with error 11 as soon as it meets a peer that
 * met its earlier incarnation (raft.h says what is promised then).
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
