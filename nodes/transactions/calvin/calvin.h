/*
 * Calvin: transactions over lists (txn.h) whose keys are partitioned among the nodes, without a commit protocol.
 *
 * A program keeps a struct calvin in its state, adds CALVIN_ROUTES to its routes, and hands its clients' transactions
 * to calvin_submit() at any node. nodes/transactions/txn-list-append-calvin.c does that, and lists the promises and
 * assumptions. With --data-dir a node may be killed and started again, and the program has nothing to store itself.
 *
 * Source: Thomson, Diamond, Weng, Ren, Shao and Abadi, Calvin: Fast Distributed Transactions for Partitioned Database
 * Systems, 2012, whose sections comments name as (Calvin §3.2). nodes/transactions/calvin/README.md is a tour through
 * this folder.
 */
#ifndef CALVIN_H
#define CALVIN_H

#include "node.h"
#include "raft.h"

#define CALVIN_EPOCH_MS 10 /* a sequencer collects transactions for so long */

#define CALVIN_CLIENTS_MAX      1024               /* unfinished requests at one node; more get error 11 */
#define CALVIN_LOG_BYTES        ((size_t)16 << 20) /* of input that is not truncated yet; beyond that, error 11 */
#define CALVIN_MESSAGE_BYTES    ((size_t)1 << 20)  /* of a batch or a message of reads; but one item always fits */
#define CALVIN_CHECKPOINT_BYTES ((size_t)64 << 10) /* of input and reads between two checkpoints, at least */
#define CALVIN_EARLY_MAX        4096               /* positions ahead of the scheduler for which reads are kept */
#define CALVIN_FETCH_MAX        4096               /* lost reads that are asked of a partition at a time */
#define CALVIN_TRANSFER_MS      1000               /* a replica that is behind asks for a checkpoint so often */

struct calvin; /* one node's part in the cluster */

/*
 * Starts this node's part, in the program's start(), and restores it from --data-dir. There are nodes / `replicas`
 * partitions, rounded down but at least one, and the node with index i stores partition i mod their number. A
 * checkpoint of another node or another number of partitions ends the process with a message.
 */
struct calvin *calvin_new(struct node *, int replicas);
/* Ends it, in the program's stop(). Requests are left unanswered. NULL is ignored. */
void calvin_free(struct calvin *);

/* Takes a message of any type in CALVIN_ROUTES. Malformed ones are dropped; one that is not a peer's gets error 10. */
void calvin_receive(struct calvin *, const struct message *);

#define CALVIN_ROUTES(handler)                                                            \
	{"calvin_reads", handler}, {"calvin_fetch", handler}, {"calvin_behind", handler}, \
	    {"calvin_checkpoint", handler}, RAFT_ROUTES(handler)

/*
 * Performs a transaction of reads and appends, which must be well-formed, and answers the request with txn_ok().
 * Consumes the request, borrows the transaction. Otherwise the client gets one of three errors:
 *
 *	error 11	It is not in the log and never will be: there is no leader, a limit was reached, or this node
 *has waited in vain for one of its keys. error 14	The same, because the lists would outgrow node_state_limit().
 *	error 0		There was no result in time. If the transaction is in the log, it will happen.
 */
void calvin_submit(struct calvin *, struct request *, json_t *txn);

/* For the program's describe(): Raft's role and log, what the oldest transactions wait for, and the partition. */
json_t *calvin_describe(struct calvin *);

#endif
