/*
 * A linearizable key-value store: a map from JSON to JSON that Raft keeps the same on all nodes (raft.h).
 *
 * Any node takes any request. Writes and compare-and-sets are commands, which become entries of Raft's log; reads are
 * queries, which do not. All nodes apply the log in the same order, and a query waits until its node has applied every
 * entry that was committed when the query arrived. So each request takes effect at one moment between its arrival and
 * its reply.
 *
 * Clients send read, write and cas. An administrator sends remove_member and add_member, which make a node a learner or
 * a voter; a learner's disk may be wiped. All messages between nodes are Raft's (nodes/consensus/raft/README.md).
 *
 * Promises: linearizability, even if the network loses, delays or repeats messages. The store makes progress wherever a
 * majority of the nodes can talk to each other. After a partition, the median time to recover is within two election
 * time-outs (RAFT_TIMEOUT_MIN_MS on a fast network). Error 20 means that there is no such key, and error 22 that a cas
 * found a different value. After error 11 the operation has not happened and never will. After error 0 its outcome is
 * unknown. A client with a session may repeat its latest request, at any node: it is performed once
 * (client_sessions.h).
 *
 * With --reconfigure-every the leader keeps moving the right to vote to other nodes, by joint consensus (Raft §6).
 * Answers stay linearizable, and all nodes serve clients. Progress then needs a majority of the current voters, of
 * which there may be just one. During a change it needs a majority of both the old and the new voters. Do not combine
 * it with an administrator: it would give a removed node its vote back.
 *
 * Assumes: with --data-dir, disks keep what they have synced. A node may then be killed and restarted. Without it, a
 * node keeps everything in memory, so a killed node is lost for good. If it is restarted anyway, it answers with error
 * 11 as soon as a peer that met its earlier incarnation tells it so (raft.h has the details).
 */
#include <stdlib.h>

#include "kv_machine.h"
#include "kv_register.h"
#include "memory.h"
#include "node.h"
#include "raft.h"
#include "wire_direct.h"

constexpr int PATIENCE_MS = 900; /* clients wait for a second or longer */
constexpr int RECONFIGURE_MAX_MS = 3600000;

struct store {
	bool lease; /* option */
	struct raft *raft;
	struct kv_map map;
	int64_t reconfigure_ms; /* option */
};

/* ---- the state machine --------------------------------------------------- */

static json_t *
apply(struct node *n, json_t *command)
{
	struct store *store = node_state(n);

	return kv_machine_apply(&store->map, command);
}

/* Only a faulty peer gets the error: handle_read() submits nothing but reads. */
static json_t *
query(struct node *n, json_t *command)
{
	if (!register_reads(command))
		return node_error_body(ERROR_MALFORMED_REQUEST, "that is no read");
	return apply(n, command);
}

/* A shallow copy is enough, because values are replaced and never changed. */
static json_t *
snapshot(struct node *n)
{
	struct store *store = node_state(n);

	return json_copy(store->map.values);
}

static bool
restore(struct node *n, json_t *snapshot)
{
	struct store *store = node_state(n);

	return kv_map_restore(&store->map, snapshot);
}

static const struct raft_machine machine = {
    .apply = apply,
    .query = query,
    .snapshot = snapshot,
    .restore = restore,
};

/* ---- clients ------------------------------------------------------------- */

static void
handle_read(struct node *n, const struct message *m)
{
	struct store *store = node_state(n);
	json_t *command = kv_machine_command(n, m);

	if (command != NULL)
		raft_query(store->raft, node_defer(n, m), command);
}

/* A write or a cas. */
static void
handle_update(struct node *n, const struct message *m)
{
	struct store *store = node_state(n);
	json_t *command = kv_machine_command(n, m);

	if (command == NULL)
		return;
	capacity_bound(n, command, CAPACITY_RAFT_BYTES);
	raft_propose_once(store->raft, m, command);
}

static void
handle_member(struct node *n, const struct message *m)
{
	struct store *store = node_state(n);

	raft_administer(store->raft, m);
}

static void
handle_raft(struct node *n, const struct message *m)
{
	struct store *store = node_state(n);

	raft_receive(store->raft, m);
}

/* ---- moving the voters --------------------------------------------------- */

/* Draws the next voters: first how many, then which. Raft refuses them while the last change is under way. */
static void
reconfigure(struct node *n, void *)
{
	struct store *store = node_state(n);
	int nodes = node_count(n), wanted, count = 0, *voters;

	if (!raft_leads(store->raft))
		return;
	wanted = 1 + (int)node_random(n, (uint64_t)nodes);
	voters = memory_zero((size_t)wanted * sizeof(*voters));
	for (int i = 0; count < wanted; i++)
		if ((int)node_random(n, (uint64_t)(nodes - i)) < wanted - count)
			voters[count++] = i;
	(void)raft_reconfigure(store->raft, voters, count);
	free(voters);
}

/* ---- the program --------------------------------------------------------- */

static void
start(struct node *n)
{
	struct store *store = node_state(n);
	struct raft_options options = {.patience_ms = PATIENCE_MS, .lease = store->lease};

	store->map.values = json_object();
	store->raft = raft_new(n, &machine, &options);
	wire_direct_handler(n, handle_raft);
	if (store->reconfigure_ms > 0)
		node_every(n, store->reconfigure_ms, reconfigure, NULL, NULL);
}

static void
stop(struct node *n)
{
	struct store *store = node_state(n);

	raft_free(store->raft);
	json_decref(store->map.values);
}

static json_t *
describe(struct node *n)
{
	struct store *store = node_state(n);

	return raft_describe(store->raft);
}

static int64_t
describe_timer(struct node *n)
{
	const struct store *store = node_state(n);

	return raft_describe_timer(store->raft);
}

static const struct route routes[] = {
    {"read", handle_read},
    {"write", handle_update},
    {"cas", handle_update},
    {"add_member", handle_member},
    {"remove_member", handle_member},
    RAFT_ROUTES(handle_raft),
    {},
};

static const struct option_spec options[] = {
    {.name = "lease",
	.help = "answer reads on a lease: assumes that the nodes' clocks run at nearly the same rate",
	.type = OPTION_FLAG,
	.offset = offsetof(struct store, lease)},
    {.name = "reconfigure-every",
	.help = "milliseconds between the leader's attempts to make other nodes the voters; 0: none",
	.type = OPTION_INT,
	.offset = offsetof(struct store, reconfigure_ms),
	.max = RECONFIGURE_MAX_MS},
    {},
};

const struct program lin_kv_program = {
    .name = "lin-kv",
    .summary = "linearizable key-value store on Raft",
    .state_size = sizeof(struct store),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .describe_timer = describe_timer,
    .about = NODE_CATALOGUE("lin-kv"),
};
