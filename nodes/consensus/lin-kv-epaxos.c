/*
 * A linearizable key-value store on Egalitarian Paxos (epaxos.h). There is no leader and no common log: each node leads
 * the commands of its own clients, and only commands that interfere are ordered.
 *
 * Why it works. The nodes agree on each command together with its dependencies. These come from a majority, and any
 * two majorities share a node. So if two commands interfere, at least one depends on the other, and all nodes find the
 * same order in the same graph. If nearly all nodes report the dependencies that the command's leader proposed, one
 * round trip is enough; otherwise it takes two. nodes/consensus/epaxos/epaxos_internal.h has the whole argument, the
 * messages between nodes, and the state. Clients send read, write and cas.
 *
 * Promises: linearizability, even if the network loses, delays or repeats messages. The store makes progress wherever
 * a majority of the nodes can talk to each other. Any node answers after one round trip, provided that it does not
 * lag, no interfering command is in flight, and all nodes but one answer in about the same time.
 *
 * Assumes: no node lies. With --data-dir, disks keep what they have synced. A node that is restarted without a
 * --data-dir answers with error 11, as soon as a peer that met its earlier incarnation tells it so.
 *
 * Differences from the paper:
 * - It is the basic protocol, whose fast quorum is all nodes but one. The optimized one has smaller fast quorums.
 * - A replica stores the ballot in which it accepted separately from the ballot that it has joined (Sutra).
 * - As in EPaxos* (Ryabinin et al.), the fast path needs the leader's own dependencies, and there is no `seq`.
 *   Recovery does not run phase 1 again: it commits a no-op, and the command's leader proposes the command again.
 * - Writes, too, are answered when they are executed, and not when they are committed.
 * - Executed instances are forgotten, and a node that lags merges another node's state into its own.
 *
 * Sources: Moraru, Andersen and Kaminsky, There Is More Consensus in Egalitarian Parliaments, SOSP 2013. Sutra, On the
 * Correctness of Egalitarian Paxos, Information Processing Letters 156, 2020. Ryabinin, Gotsman and Sutra, Making
 * Democracy Work: Fixing and Simplifying Egalitarian Paxos, OPODIS 2025.
 */
#include "epaxos.h"
#include "kv_register.h"

struct store {
	struct epaxos *epaxos;
	int64_t keep; /* option */
};

/* A read, write or cas becomes a command for the register of its key. The engine answers the client. */
static void
handle_client(struct node *n, const struct message *m)
{
	const struct store *store = node_state(n);
	json_t *key, *command = register_command(n, m, &key);

	if (command != NULL)
		epaxos_submit(store->epaxos, node_defer(n, m), key, command, register_reads(command));
}

static void
handle_peer(struct node *n, const struct message *m)
{
	const struct store *store = node_state(n);

	epaxos_receive(store->epaxos, m);
}

static void
start(struct node *n)
{
	struct store *store = node_state(n);

	store->epaxos = epaxos_new(n, register_apply, store->keep);
}

static void
stop(struct node *n)
{
	const struct store *store = node_state(n);

	epaxos_free(store->epaxos);
}

static json_t *
describe(struct node *n)
{
	const struct store *store = node_state(n);

	return epaxos_describe(store->epaxos);
}

static const struct route routes[] = {
    {"read", handle_client},
    {"write", handle_client},
    {"cas", handle_client},
    EPAXOS_ROUTES(handle_peer),
    {},
};

static const struct option_spec options[] = {
    {.name = "keep",
	.help = "executed instances that are kept of each node: a node that lags by more is sent the whole state",
	.type = OPTION_INT,
	.offset = offsetof(struct store, keep),
	.initial = 128,
	.max = EPAXOS_KEEP_MAX},
    {},
};

const struct program lin_kv_epaxos_program = {
    .name = "lin-kv-epaxos",
    .summary = "linearizable key-value store on Egalitarian Paxos",
    .state_size = sizeof(struct store),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("lin-kv-epaxos"),
};
