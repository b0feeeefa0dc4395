/*
 * Strict serializable transactions over registers. This is txn-list-append.c,
 * except that a write replaces the value under a key. The algorithm, promises
 * and assumptions are the same.
 */
#include "txn_replica.h"

static void
start(struct node *n)
{
	txn_replica_start(n, TXN_WRITE);
}

const struct program txn_rw_register_program = {
    .name = "txn-rw-register",
    .summary = "strict serializable transactions over registers, on Raft",
    .state_size = sizeof(struct txn_replica),
    .start = start,
    .stop = txn_replica_stop,
    .routes = txn_replica_routes,
    .options = txn_replica_options,
    .describe = txn_replica_describe,
    .describe_timer = txn_replica_describe_timer,
    .about = NODE_CATALOGUE("txn-rw-register"),
};
