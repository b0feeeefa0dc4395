/*
 * A linearizable key-value store on a chain of nodes (chain.h). A write or cas passes through all members, from the
 * head to the tail. Any member answers a read, most often without a message: every committed write has passed it.
 *
 * Clients send read, write and cas. nodes/quorums/chain/chain_internal.h says why it works, and lists the other
 * messages.
 *
 * Promises: linearizability, even if the network loses, delays or repeats messages. Progress at the members of the
 * chain while the service lin-kv answers; one living member is enough. For a write or cas, a member must also reach the
 * head. Error 20: no such key; 22: cas has found another value; 11: it has not happened and never will; 0: nobody can
 * tell.
 *
 * Assumes: that the service keeps the order of the members, and that the nodes' clocks run at nearly the same rate.
 * Without --data-dir, that the last member is not killed.
 */
#include "capacity.h"
#include "chain.h"
#include "kv_register.h"

struct store {
	int64_t lease_ms; /* option */
	struct chain *chain;
};

static void
handle_read(struct node *n, const struct message *m)
{
	struct store *store = node_state(n);
	json_t *key;
	json_t *command = register_command(n, m, &key);

	if (command != NULL)
		chain_submit(store->chain, node_defer(n, m), key, command, register_reads(command));
}

/* A write or a cas. */
static void
handle_update(struct node *n, const struct message *m)
{
	struct store *store = node_state(n);
	json_t *key;
	json_t *command = register_command(n, m, &key);

	if (command == NULL)
		return;
	capacity_bound(n, command, CAPACITY_MESSAGE_BYTES);
	chain_submit(store->chain, node_defer(n, m), key, command, register_reads(command));
}

static void
handle_chain(struct node *n, const struct message *m)
{
	struct store *store = node_state(n);

	chain_receive(store->chain, m);
}

static void
start(struct node *n)
{
	struct store *store = node_state(n);

	store->chain = chain_new(n, register_apply, store->lease_ms);
}

static void
stop(struct node *n)
{
	struct store *store = node_state(n);

	chain_free(store->chain);
}

static json_t *
describe(struct node *n)
{
	struct store *store = node_state(n);

	return chain_describe(store->chain);
}

static const struct route routes[] = {
    {"read", handle_read},
    {"write", handle_update},
    {"cas", handle_update},
    CHAIN_ROUTES(handle_chain),
    {NULL, NULL},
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
    {.name = NULL},
};

static const struct node_about about = {
    .workload = "lin-kv",
    .faults = NODE_ALL_FAULTS ",service",
    .survives = "one,second-death",
    .reach = {.nodes = 8,
	.random_nodes = 6,
	.path_ms = 3000,
	.because = "a write passes through all members, and its client waits only for ten latencies"},
    .variants = {{.args = ""}, {.args = "--lease-ms 600"}},

    .title = "Chain replication",
    .topic = "Quorums and chains",
    .order = 715,
    .algorithm = "[chain replication](chain/README.md) and CRAQ: reads at any member",
    .source = "van Renesse and Schneider 2004; Terrace and Freedman 2009",
    .promise = "linearizable, if clocks run at nearly the same rate",
    .available =
	"at the members of the chain, while the service answers. One living member is enough. Writes wait "
	"after each change of the chain, and their member must reach the head. Members keep renewing leases "
	"in `lin-kv`, so Maelstrom may crash with \"Invalid dest\" as a run ends, the more often the longer the "
	"latency. Then run the test again",
    .without_disk = "the node joins again; if it was the last member, the data is lost and all requests get error 11",
    .state_limit = "32 MiB",
    .play = "--node-count 4 --opening 2100",
    .breaks = {{.assumes = "a disk, or a member that survives",
	.flags = "--node-count 3 --concurrency 2n --rate 50 --time-limit 10 --nemesis kill --nemesis-interval 2 "
		 "--liveness 20",
	.finding = "not-live"}},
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
    .about = &about,
};
