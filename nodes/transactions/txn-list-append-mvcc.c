/*
 * Snapshot isolation over lists. This is txn-rw-register-mvcc.c, except that an
 * append replaces a list with a longer one. The algorithm, promises and assumptions
 * are the same. Lists show which version came after which, so write skew does not
 * stay hidden in them.
 */
#include "percolator.h"

static void
handle_txn(struct node *n, const struct message *m)
{
	percolator_txn_listed(n, m, TXN_APPEND);
}

static const struct route routes[] = {{"txn", handle_txn}, {}};

const struct program txn_list_append_mvcc_program = {
    .name = "txn-list-append-mvcc",
    .summary = "snapshot isolation over lists: Percolator on lin-kv and lin-tso",
    .state_size = sizeof(struct percolator),
    .routes = routes,
    .describe = percolator_describe,
    .about = NODE_CATALOGUE("txn-list-append-mvcc"),
};
