/*
 * A linearizable key-value store whose nodes need not trust each other: PBFT (pbft.h). Every request, even a read, is
 * ordered by three rounds of messages, and answered once f + 1 nodes report the same result.
 *
 * Clients send read, write and cas. nodes/byzantine/pbft/pbft_internal.h explains why it works, and lists the other
 * messages.
 *
 * Promises: linearizability for the clients of honest nodes, even if f of 3f + 1 nodes lie and the network loses,
 * delays or repeats messages. The store makes progress wherever more than (n + f) / 2 honest nodes can talk to each
 * other: that is 3 of 4 nodes, but 4 of 5.
 *
 * Assumes: no node has another node's key. With --data-dir, disks keep what they have synced. A node that is restarted
 * without a --data-dir counts as a liar.
 */
#include "kv_machine.h"
#include "pbft.h"

struct store {
	struct pbft *pbft;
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
		pbft_submit(store->pbft, node_defer(n, m), command);
}

static void
handle_peer(struct node *n, const struct message *m)
{
	const struct store *store = node_state(n);

	pbft_receive(store->pbft, m);
}

static void
start(struct node *n)
{
	struct store *store = node_state(n);

	store->map.values = node_keep(n, json_object());
	store->machine = kv_machine_bounded(&store->map);
	store->pbft = pbft_new(n, &store->machine);
}

static void
stop(struct node *n)
{
	const struct store *store = node_state(n);

	pbft_free(store->pbft);
}

static json_t *
describe(struct node *n)
{
	const struct store *store = node_state(n);

	return pbft_describe(store->pbft);
}

static const struct route routes[] = {
    {"read", handle_client},
    {"write", handle_client},
    {"cas", handle_client},
    PBFT_ROUTES(handle_peer),
    {},
};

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
