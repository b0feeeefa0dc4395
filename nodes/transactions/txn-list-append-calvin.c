/*
 * Transactions over partitioned lists, with Calvin (calvin.h): agree on the order first, and execute afterwards.
 *
 * Why it works. All transactions go into one replicated log before any of them runs. Each node stores one partition
 * of the keys, and locks its keys for the transactions in the order of that log. So every key sees its transactions
 * in the log's order, and the outcome is the same as running them one at a time. No cycle of waits can form, since a
 * transaction only waits for earlier ones. The outcome follows from the log alone, so a node has nothing to vote on:
 * if it fails, another replica of its partition computes the same result, and so does the node itself when it is
 * back. That is why there is no commit protocol. nodes/transactions/calvin/calvin_internal.h lists the messages and
 * the state.
 *
 * Promises: strict serializability, even if the network loses, delays or repeats messages. No transaction is aborted
 * because of another. A transaction is answered if its node can reach a majority, and an up-to-date replica of each
 * of its partitions, and if the same holds for the earlier transactions that it waits for. But a node holds at most
 * 1024 unfinished transactions, including those that timed out. Once that many wait for a dead partition, it refuses
 * all others. After error 11, 12 or 14 the transaction has not happened and never will. After error 0 it may be in
 * the log, and if so it will happen.
 *
 * Assumes: no node lies, and all nodes have the same --replicas. With --data-dir, disks keep what they have synced. A
 * node that is restarted without a --data-dir answers with error 11, as in raft.h. A partition is lost if that
 * happens to all of its up-to-date replicas.
 *
 * Differences from the paper:
 * - One Raft log over all nodes orders the batches, and every node gets all input. In the paper each sequencer's
 *   batch is replicated by itself, and schedulers interleave the batches of an epoch round-robin.
 * - Reads go to all replicas of a partition, not only to the one in the sender's replica. So a node that is down does
 *   not stop the rest of its replica. They also go to the client's node, which computes the reply.
 * - An append does not depend on other keys, so here only the client's reply really needs remote reads. Active
 *   participants still wait for them, as they must for the paper's arbitrary transaction logic.
 * - A checkpoint is a partition's state as it is, with its unfinished transactions, not Zig-Zag's consistent copy.
 * - Requests name their keys and data is in memory, so there are no reconnaissance queries (OLLP) and no prefetching.
 *
 * Source: Thomson, Diamond, Weng, Ren, Shao and Abadi, Calvin: Fast Distributed Transactions for Partitioned Database
 * Systems (SIGMOD 2012).
 */
#include "calvin.h"
#include "node.h"
#include "txn.h"

struct database {
	struct calvin *calvin;
	int64_t replicas; /* option */
};

static void
handle_txn(struct node *n, const struct message *m)
{
	struct database *database = node_state(n);
	json_t *txn = txn_unpack(n, m, TXN_APPEND);

	if (txn != NULL)
		calvin_submit(database->calvin, node_defer(n, m), txn);
}

static void
handle_peer(struct node *n, const struct message *m)
{
	struct database *database = node_state(n);

	calvin_receive(database->calvin, m);
}

static void
start(struct node *n)
{
	struct database *database = node_state(n);

	database->calvin = calvin_new(n, (int)database->replicas);
}

static void
stop(struct node *n)
{
	struct database *database = node_state(n);

	calvin_free(database->calvin);
}

static json_t *
describe(struct node *n)
{
	struct database *database = node_state(n);

	return calvin_describe(database->calvin);
}

static const struct route routes[] = {
    {"txn", handle_txn},
    CALVIN_ROUTES(handle_peer),
    {},
};

static const struct option_spec options[] = {
    {.name = "replicas",
	.help = "nodes that store each partition, at least; the same at all nodes",
	.type = OPTION_INT,
	.offset = offsetof(struct database, replicas),
	.initial = 2,
	.min = 1,
	.max = 1024},
    {},
};

const struct program txn_list_append_calvin_program = {
    .name = "txn-list-append-calvin",
    .summary = "strict serializable transactions over partitioned lists: Calvin's log and deterministic locks",
    .state_size = sizeof(struct database),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("txn-list-append-calvin"),
};
