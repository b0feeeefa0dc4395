/*
 * A linearizable key-value store whose nodes need not trust each other: Tendermint (tendermint.h). The nodes take turns
 * to propose a block of requests, and all vote on it twice. Every request, also a read, goes through a block.
 *
 * Clients send read, write and cas. nodes/byzantine/tendermint/tendermint_internal.h says why it works, and lists the
 * other messages.
 *
 * Promises: linearizability for the clients of honest nodes, while f of 3f + 1 nodes lie and the network loses, delays
 * or repeats messages. Progress wherever more than (n + f) / 2 honest nodes can talk to each other. A block takes
 * O(n^2) messages, and an operation 4 to 7 latencies. Each turn of a dead node adds two time-outs.
 *
 * Assumes: that no node has another's key, and with --data-dir that disks keep what they have synced. A node that is
 * started again without one counts as a liar.
 *
 * Differences from the paper: certificates and repairs take the place of gossip, and all nodes have the same voting
 * power. nodes/byzantine/tendermint/README.md has the others.
 *
 * Source: Buchman, Kwon and Milosevic, The latest gossip on BFT consensus (arXiv:1807.04938).
 */
#include "kv_machine.h"
#include "tendermint.h"

struct replica {
	struct tendermint *engine;
	struct kv_map map;
	bool no_locks; /* option */
};

static struct tendermint *
engine_of(struct node *n)
{
	const struct replica *replica = node_state(n);

	return replica->engine;
}

static void
handle_client(struct node *n, const struct message *m)
{
	json_t *command = kv_machine_command(n, m);

	if (command != NULL)
		tendermint_submit(engine_of(n), node_defer(n, m), command);
}

static void
handle_peer(struct node *n, const struct message *m)
{
	tendermint_receive(engine_of(n), m);
}

static void
start(struct node *n)
{
	struct replica *replica = node_state(n);
	const struct state_machine machine = kv_machine_bounded(&replica->map);

	replica->map.values = json_object();
	replica->engine = tendermint_new(n, &machine, replica->no_locks);
}

static void
stop(struct node *n)
{
	const struct replica *replica = node_state(n);

	tendermint_free(replica->engine);
	json_decref(replica->map.values);
}

static json_t *
describe(struct node *n)
{
	return tendermint_describe(engine_of(n));
}

static const struct route routes[] = {
    {"read", handle_client},
    {"write", handle_client},
    {"cas", handle_client},
    TENDERMINT_ROUTES(handle_peer),
    {NULL, NULL},
};

static const struct option_spec options[] = {
    {.name = "no-locks",
	.help = "unsafe: forget the locked and the valid block at each new round",
	.type = OPTION_FLAG,
	.offset = offsetof(struct replica, no_locks)},
    {0},
};

const struct program lin_kv_tendermint_program = {
    .name = "lin-kv-tendermint",
    .summary = "linearizable key-value store on Tendermint: less than a third of the nodes may lie",
    .state_size = sizeof(struct replica),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("lin-kv-tendermint"),
};
