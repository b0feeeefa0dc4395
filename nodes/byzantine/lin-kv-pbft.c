/*
 * A linearizable key-value store whose nodes need not trust each other: PBFT (pbft.h). Every request, also a read, is
 * ordered by three rounds of messages, and answered once f + 1 nodes report the same result.
 *
 * Clients send read, write and cas. nodes/byzantine/pbft/pbft_internal.h says why it works, and lists the other
 * messages.
 *
 * Promises: linearizability for the clients of honest nodes, while f of 3f + 1 nodes lie and the network loses, delays
 * or repeats messages. Progress wherever more than (n + f) / 2 honest nodes can talk to each other: 3 of 4, but 4 of 5.
 *
 * Assumes: that no node has another's key, and with --data-dir that disks keep what they have synced. A node that is
 * started again without one counts as a liar.
 */
#include "kv_shell.h"
#include "pbft.h"

struct store {
	struct pbft *pbft;
	struct kv_map map;
	struct state_machine machine; /* over the map */
};

KV_SHELL_FOR_MACHINE(pbft);

static void
start(struct node *n)
{
	struct store *store = node_state(n);

	store->machine = kv_shell_machine(n, &store->map);
	store->pbft = pbft_new(n, &store->machine);
}

static const struct route routes[] = {KV_SHELL_ROUTES, PBFT_ROUTES(handle_peer), {}};

const struct program lin_kv_pbft_program = {
    .name = "lin-kv-pbft",
    .summary = "linearizable key-value store on PBFT: less than a third of the nodes may lie",
    .state_size = sizeof(struct store),
    .start = start,
    .stop = stop,
    .routes = routes,
    .describe = describe,
    .about = NODE_CATALOGUE("lin-kv-pbft"),
};
