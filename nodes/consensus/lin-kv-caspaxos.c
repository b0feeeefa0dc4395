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
#include "kv_shell.h"

struct store {
	struct caspaxos *caspaxos;
};

KV_SHELL_FOR_REGISTERS(caspaxos);

static void
start(struct node *n)
{
	struct store *store = node_state(n);

	store->caspaxos = caspaxos_new(n, register_apply);
}

static const struct route routes[] = {KV_SHELL_ROUTES, CASPAXOS_ROUTES(handle_peer), {}};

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
