/*
 * A linearizable key-value store whose nodes need not trust each other: chained HotStuff (hotstuff.h). A leader
 * proposes blocks of requests, and each block carries the votes of a quorum for its parent. A block is executed once
 * it and the two blocks directly above it have such votes. Every request, even a read, goes through a block.
 *
 * Clients send read, write and cas. nodes/byzantine/hotstuff/hotstuff_internal.h explains why it works, and lists the
 * other messages and the state.
 *
 * Promises: linearizability for the clients of honest nodes, even if f of 3f + 1 nodes lie and the network loses,
 * delays or repeats messages. The store makes progress wherever more than (n + f) / 2 honest nodes can talk to each
 * other: that is 3 of 4 nodes, but 4 of 5. With a working leader, an operation takes O(n) messages, and up to 9
 * latencies.
 *
 * Assumes: no node has another node's key. With --data-dir, disks keep what they have synced. A node that is restarted
 * without a --data-dir counts as a liar.
 *
 * Differences from the paper: a certificate lists its signatures, so its size grows with n. A leader stays for 1000
 * heights, and it takes O(n^2) messages to replace one that fails. A client trusts its node, so it does not need f + 1
 * replies. nodes/byzantine/hotstuff/README.md lists the other differences.
 *
 * Source: Yin, Malkhi, Reiter, Golan Gueta and Abraham, HotStuff: BFT Consensus in the Lens of Blockchain, 2019
 * (arXiv:1803.05069), §5 and §6. Its short version is HotStuff: BFT Consensus with Linearity and Responsiveness, PODC
 * 2019.
 */
#include "hotstuff.h"
#include "kv_machine.h"

struct store {
	struct hotstuff *hotstuff;
	struct kv_map map;
	struct state_machine machine; /* over the map */
};

/* A read, write or cas becomes a command. The engine answers the client once it has ordered and applied it. */
static void
handle_client(struct node *n, const struct message *m)
{
	const struct store *store = node_state(n);
	json_t *command = kv_machine_command(n, m);

	if (command != NULL)
		hotstuff_submit(store->hotstuff, node_defer(n, m), command);
}

static void
handle_peer(struct node *n, const struct message *m)
{
	const struct store *store = node_state(n);

	hotstuff_receive(store->hotstuff, m);
}

static void
start(struct node *n)
{
	struct store *store = node_state(n);

	store->map.values = node_keep(n, json_object());
	store->machine = kv_machine_bounded(&store->map);
	store->hotstuff = hotstuff_new(n, &store->machine);
}

static void
stop(struct node *n)
{
	const struct store *store = node_state(n);

	hotstuff_free(store->hotstuff);
}

static json_t *
describe(struct node *n)
{
	const struct store *store = node_state(n);

	return hotstuff_describe(store->hotstuff);
}

static const struct route routes[] = {
    {"read", handle_client},
    {"write", handle_client},
    {"cas", handle_client},
    HOTSTUFF_ROUTES(handle_peer),
    {},
};

const struct program lin_kv_hotstuff_program = {
    .name = "lin-kv-hotstuff",
    .summary = "linearizable key-value store on chained HotStuff: less than a third of the nodes may lie",
    .state_size = sizeof(struct store),
    .start = start,
    .stop = stop,
    .routes = routes,
    .describe = describe,
    .about = NODE_CATALOGUE("lin-kv-hotstuff"),
};
