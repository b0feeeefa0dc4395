/*
 * Three-phase commit over the accounts of a bank. Each node keeps some accounts (branch_of()), and coordinates the
 * transactions of its own clients. If it dies, the participants elect another coordinator and finish them.
 *
 * A `struct three_phase *` is the first member of the node's state, and THREE_PHASE_ROUTES is in its table of routes.
 * nodes/transactions/bank-3pc.c is an example, and lists the promises, the assumptions and the sources.
 * nodes/transactions/three_phase/README.md is a tour through this folder.
 */
#ifndef THREE_PHASE_H
#define THREE_PHASE_H

#include "branch.h"

/* A node takes part in so many transactions at a time for each node of the cluster. Further ones get error 11. */
#define THREE_PHASE_OPEN_MAX 64

struct three_phase_options {
	/*
	 * The bound of the synchronous network, above 0 and the same at all nodes: the time from one node's handler to
	 * the next one's. It must leave room for syncs, and for clocks that run at different rates.
	 */
	int64_t delay_ms;
	bool claims; /* log each decision as a claim (docs/reference/claims.md) */
};

struct three_phase; /* one node's part in the cluster */

/* For start(). Recovers from --data-dir. Copies the options. */
void three_phase_start(struct node *, const struct three_phase_options *);
/* For stop(). Clients that still wait are left unanswered. */
void three_phase_stop(struct node *);
/* For describe(): the balances, and the oldest open transactions with their states and coordinators. */
json_t *three_phase_describe(struct node *);

/* Takes a message of any type in THREE_PHASE_ROUTES. Drops a malformed one; one that is not a peer's gets error 10. */
handler_fn three_phase_receive;

/* clang-format off */
#define THREE_PHASE_ROUTES \
	{"vote_req", three_phase_receive}, {"yes", three_phase_receive}, {"no", three_phase_receive}, \
	{"pre_commit", three_phase_receive}, {"ack", three_phase_receive}, \
	{"commit", three_phase_receive}, {"abort", three_phase_receive}, \
	{"ur_elected", three_phase_receive}, {"state_req", three_phase_receive}, {"state", three_phase_receive}, \
	{"decision_req", three_phase_receive}, {"recovered", three_phase_receive}, {"incarnation", three_phase_receive}
/* clang-format on */

/* Returns the body of the reply to an operation that has succeeded. Borrows what a read has found. */
typedef json_t *three_phase_reply_fn(json_t *balances);

/*
 * Each begins a transaction, and answers the client's message when it ends. If it aborts, the client gets error 22 for
 * too little money, 30 if another transaction was in the way, or else 11.
 */
void three_phase_transfer(struct node *, const struct message *, const struct transfer *, three_phase_reply_fn *);
void three_phase_read(struct node *, const struct message *, three_phase_reply_fn *);

#endif
