/*
 * Transactions over registers, strict serializable: txn-list-append.c, in
 * which a write replaces the value under a key. Algorithm, promises and
 * assumptions are those of txn-list-append.c.
 */
#include "txn_replica.h"

static void
start(struct node *n)
{
	txn_replica_start(n, TXN_WRITE);
}

static const struct node_about about = {
    .workload = "txn-rw-register",
    .faults = NODE_ALL_FAULTS,
    .core = "majority",
    .survives = "majority,survivors",
    .variants = {{.args = ""}, {.args = "--lease", .unless = "clock"}},

    .title = "Transactions on Raft, registers",
    .topic = "Transactions",
    .order = 1340,
    .algorithm = "`txn-list-append`, with registers",
    .source = "Schneider 1990",
    .promise = "strict serializable; no transaction is aborted because of another",
    .without_disk = "the node no longer takes part",
    .state_limit = "256 MiB. Near this limit, a snapshot stalls the leader for a while",
    .play = "--node-count 3 --key-count 3 --max-txn-length 2",
    .breaks = {{.assumes = "disks, or a node that survives",
	.flags = "--rate 50 --time-limit 10 --nemesis kill --nemesis-interval 2 --liveness 10",
	.says = "G-single-item-realtime"}},
};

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
    .about = &about,
};
