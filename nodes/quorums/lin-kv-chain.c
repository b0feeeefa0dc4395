/*
 * A linearizable key-value store on a chain of nodes (chain.h). A write or cas passes through all members, from the
 * head to the tail. Any member answers a read, usually without sending a message, because every committed write has
 * passed through it.
 *
 * Clients send read, write and cas. nodes/quorums/chain/chain_internal.h explains why it works, and lists the other
 * messages.
 *
 * Promises: linearizability, even if the network loses, delays or repeats messages. The members of the chain make
 * progress while the service lin-kv answers; one living member is enough. For a write or cas, a member must also
 * reach the head. Error 20 means that there is no such key, and error 22 that a cas found a different value. After
 * error 11 the operation has not happened and never will. After error 0 its outcome is unknown.
 *
 * Assumes: the service keeps the order of the members, and the nodes' clocks run at nearly the same rate. Without
 * --data-dir, the last remaining member is not killed.
 */
#include "capacity.h"
#include "chain.h"
#include "kv_register.h"

struct store {
	int64_t lease_ms; /* option */
	bool no_lease;    /* option */
	struct chain *chain;
};

/* A new member gets all registers in one message, so their size has a limit. */
static void
handle_client(struct node *n, const struct message *m)
{
	const struct store *store = node_state(n);
	json_t *key, *command = register_command(n, m, &key);

	if (command == NULL)
		return;
	if (!register_reads(command))
		capacity_bound(n, command, CAPACITY_MESSAGE_BYTES);
	chain_submit(store->chain, node_defer(n, m), key, command, register_reads(command));
}

static void
handle_peer(struct node *n, const struct message *m)
{
	const struct store *store = node_state(n);

	chain_receive(store->chain, m);
}

static void
start(struct node *n)
{
	struct store *store = node_state(n);

	store->chain = chain_new(n, register_apply, store->lease_ms);
	if (store->no_lease)
		chain_read_without_lease(store->chain);
}

static void
stop(struct node *n)
{
	const struct store *store = node_state(n);

	chain_free(store->chain);
}

static json_t *
describe(struct node *n)
{
	const struct store *store = node_state(n);

	return chain_describe(store->chain);
}

static const struct route routes[] = {
    {"read", handle_client},
    {"write", handle_client},
    {"cas", handle_client},
    CHAIN_ROUTES(handle_peer),
    {},
};

static const struct option_spec options[] = {
    {.name = "lease-ms",
	.help =
	    "how long a member answers reads after asking for the configuration; writes wait as long after a change",
	.type = OPTION_INT,
	.offset = offsetof(struct store, lease_ms),
	.initial = 1000,
	.min = 40,
	.max = 60000},
    {.name = "no-lease",
	.help = "as in the paper: assume that a removed member has stopped. If it has not, its reads are stale",
	.type = OPTION_FLAG,
	.offset = offsetof(struct store, no_lease)},
    {},
};

const struct program lin_kv_chain_program = {
    .name = "lin-kv-chain",
    .summary = "linearizable key-value store on chain replication, with reads at any member",
    .state_size = sizeof(struct store),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("lin-kv-chain"),
};
