/*
 * A linearizable key-value store without a leader: each key is a register that CASPaxos keeps the same on all nodes
 * (caspaxos.h).
 *
 * CASPaxos changes a register by a function of its value. A write ignores the old value, a cas compares it first, and a
 * read leaves it as it is.
 *
 * Clients send read, write and cas. All messages between nodes are those of CASPaxos
 * (nodes/consensus/caspaxos/README.md).
 *
 * Promises: linearizability, even if the network loses, delays or repeats messages. Progress wherever a majority of the
 * nodes can talk to each other; nobody has to be elected first. Error 20: no such key; 22: cas has found another value;
 * 11: it has not happened and never will; 0: nobody can tell.
 *
 * Assumes: with --data-dir, that disks keep what they have synced. A node may then be killed and started again. Without
 * it a node keeps everything in memory, and one that was killed is lost. If it is started again, it answers with error
 * 11 once a node that it had met before has told it so (caspaxos.h has the details).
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
