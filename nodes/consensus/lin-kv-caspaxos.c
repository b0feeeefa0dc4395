/*
 * A linearizable key-value store without a leader: each key is a register that CASPaxos keeps the same on all nodes
 * (caspaxos.h).
 *
 * CASPaxos changes a register by applying a function to its value. A write ignores the old value, a cas compares it
 * first, and a read leaves it as it is.
 *
 * Clients send read, write and cas. All messages between nodes belong to CASPaxos (nodes/consensus/caspaxos/README.md).
 *
 * Promises: linearizability, even if the network loses, delays or repeats messages. The store makes progress wherever a
 * majority of the nodes can talk to each other; nobody has to be elected first. Error 20 means that there is no such
 * key, and error 22 that a cas found a different value. After error 11 the operation has not happened and never will.
 * After error 0 its outcome is unknown.
 *
 * Assumes: with --data-dir, disks keep what they have synced. A node may then be killed and restarted. Without it, a
 * node keeps everything in memory, so a killed node is lost for good. If it is restarted anyway, it answers with error
 * 11 as soon as a peer that met its earlier incarnation tells it so (caspaxos.h has the details).
 */
#include "caspaxos.h"
#include "kv_register.h"

struct store {
	struct caspaxos *caspaxos;
};

/* A read, write or cas becomes a command for the register of its key. The engine answers the client. */
static void
handle_client(struct node *n, const struct message *m)
{
	const struct store *store = node_state(n);
	json_t *key, *command = register_command(n, m, &key);

	if (command != NULL)
		caspaxos_submit(store->caspaxos, node_defer(n, m), key, command, register_reads(command));
}

static void
handle_peer(struct node *n, const struct message *m)
{
	const struct store *store = node_state(n);

	caspaxos_receive(store->caspaxos, m);
}

static void
start(struct node *n)
{
	struct store *store = node_state(n);

	store->caspaxos = caspaxos_new(n, register_apply);
}

static void
stop(struct node *n)
{
	const struct store *store = node_state(n);

	caspaxos_free(store->caspaxos);
}

static json_t *
describe(struct node *n)
{
	const struct store *store = node_state(n);

	return caspaxos_describe(store->caspaxos);
}

static const struct route routes[] = {
    {"read", handle_client},
    {"write", handle_client},
    {"cas", handle_client},
    CASPAXOS_ROUTES(handle_peer),
    {},
};

const struct program lin_kv_caspaxos_program = {
    .name = "lin-kv-caspaxos",
    .summary = "linearizable key-value store on CASPaxos: no leader, no log",
    .state_size = sizeof(struct store),
    .start = start,
    .stop = stop,
    .routes = routes,
    .describe = describe,
    .about = NODE_CATALOGUE("lin-kv-caspaxos"),
};
