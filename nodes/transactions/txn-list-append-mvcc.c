/*
 * Snapshot isolation over lists: txn-rw-register-mvcc.c, in which an append replaces
 * a list by a longer one. Algorithm, promises and assumptions are the same. Lists
 * show which version came after which, so write skew does not stay hidden in them.
 */
#include "percolator.h"

static void
handle_txn(struct node *n, const struct message *m)
{
	percolator_txn_listed(n, m, TXN_APPEND);
}

static const struct route routes[] = {{"txn", handle_txn}, {NULL, NULL}};

static const struct node_about about = {
    .workload = "txn-list-append",
    .faults = NODE_ALL_FAULTS,
    .model = "strong-snapshot-isolation",
    .core = "one",
    .survives = "one,survivors",
    .reach = {.latency_ms = 300,
	.random_ms = 150,
	.because = "a transaction takes five round trips or more, and must end within 4 s"},

    .title = "Percolator, lists",
    .topic = "Transactions",
    .order = 1350,
    .algorithm = "[Percolator](percolator/README.md) on the services `lin-kv` and `lin-tso`",
    .source = "Peng and Dabek 2010",
    .promise = "strong snapshot isolation, which allows write skew; lists make write skew easy to see",
    .available = "while the services answer",
    .play = "--node-count 3 --key-count 3 --max-txn-length 2",
    .breaks = {{.assumes = "that write skew does no harm",
	.flags = "--rate 50 --time-limit 10 --concurrency 4n --latency 10 --consistency-models serializable",
	.says = "G2-item"}},
};

const struct program txn_list_append_mvcc_program = {
    .name = "txn-list-append-mvcc",
    .summary = "snapshot isolation over lists: Percolator on lin-kv and lin-tso",
    .state_size = sizeof(struct percolator),
    .routes = routes,
    .describe = percolator_describe,
    .about = &about,
};
