/*
 * A linearizable key-value store whose nodes need not trust each other: Tendermint (tendermint.h). The nodes take
 * turns to propose a block of requests, and all vote on it twice. Every request, even a read, goes through a block.
 *
 * Clients send read, write and cas. nodes/byzantine/tendermint/tendermint_internal.h explains why it works, and lists
 * the other messages.
 *
 * Promises: linearizability for the clients of honest nodes, even if f of 3f + 1 nodes lie and the network loses,
 * delays or repeats messages. The store makes progress wherever more than (n + f) / 2 honest nodes can talk to each
 * other. A block takes O(n^2) messages, and an operation 4 to 7 latencies. Whenever it is a dead node's turn to
 * propose, that adds two time-outs.
 *
 * Assumes: no node has another node's key. With --data-dir, disks keep what they have synced. A node that is
 * restarted without a --data-dir counts as a liar.
 *
 * Differences from the paper: certificates and repairs take the place of gossip, and all nodes have the same voting
 * power. nodes/byzantine/tendermint/README.md lists the other differences.
 *
 * Source: Buchman, Kwon and Milosevic, The latest gossip on BFT consensus (arXiv:1807.04938).
 */
#include "kv_machine.h"
#include "tendermint.h"

struct store {
	struct tendermint *tendermint;
	struct kv_map map;
	struct state_machine machine; /* over the map */
	bool no_locks;                /* option */
};

/* A read, write or cas becomes a command. The engine answers the client once it has ordered and applied it. */
static void
handle_client(struct node *n, const struct message *m)
{
	const struct store *store = node_state(n);
	json_t *command = kv_machine_command(n, m);

	if (command != NULL)
		tendermint_submit(store->tendermint, node_defer(n, m), command);
}

static void
handle_peer(struct node *n, const struct message *m)
{
	const struct store *store = node_state(n);

	tendermint_receive(store->tendermint, m);
}

static void
start(struct node *n)
{
	struct store *store = node_state(n);

	store->map.values = node_keep(n, json_object());
	store->machine = kv_machine_bounded(&store->map);
	store->tendermint = tendermint_new(n, &store->machine, store->no_locks);
}

static void
stop(struct node *n)
{
	const struct store *store = node_state(n);

	tendermint_free(store->tendermint);
}

static json_t *
describe(struct node *n)
{
	const struct store *store = node_state(n);

	return tendermint_describe(store->tendermint);
}

static const struct route routes[] = {
    {"read", handle_client},
    {"write", handle_client},
    {"cas", handle_client},
    TENDERMINT_ROUTES(handle_peer),
    {},
};

static const struct option_spec options[] = {
    {.name = "no-locks",
	.help = "unsafe: forget the locked and the valid block at each new round",
	.type = OPTION_FLAG,
	.offset = offsetof(struct store, no_locks)},
    {},
};

const struct program lin_kv_tendermint_program = {
    .name = "lin-kv-tendermint",
    .summary = "linearizable key-value store on Tendermint: less than a third of the nodes may lie",
    .state_size = sizeof(struct store),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("lin-kv-tendermint"),
};
