/*
 * A linearizable key-value store: a map from JSON to JSON that Raft keeps the same on all nodes (raft.h).
 *
 * Any node takes any request. Writes and compare-and-sets are commands, which become entries of Raft's log; reads are
 * queries, which do not.
 *
 * Promises: linearizability, even if the network loses, delays or repeats messages. Progress wherever a majority of the
 * nodes can talk to each other; after a partition in the median within two election time-outs (RAFT_TIMEOUT_MIN_MS on a
 * fast network). Error 20: no such key; 22: cas has found another value; 11: it has not happened and never will; 0:
 * nobody can tell.
 *
 * Assumes: with --data-dir, that disks keep what they have synced. A node may then be killed and started again. Without
 * it a node keeps everything in memory, and one that was killed is lost. If it is started again, it answers with error
 * 11 once a node that it had met before has told it so (raft.h has the details).
 */
#include <stdlib.h>

#include "common/json/canonical.h"
#include "common/state/kv_register.h"
#include "node.h"
#include "raft.h"

#define PATIENCE_MS 900 /* clients wait for a second or longer */

struct store {
	bool lease; /* option */
	struct raft *raft;
	json_t *values; /* by key, as canonical JSON text */
};

/* ---- the map ------------------------------------------------------------- */

static json_t *
find(struct node *n, const json_t *command)
{
	struct store *store = node_state(n);
	char *key = canonical_text(json_object_get(command, "key"));
	json_t *value = json_object_get(store->values, key);

	free(key);
	return value;
}

static void
put(struct node *n, const json_t *command, json_t *value)
{
	struct store *store = node_state(n);
	char *key = canonical_text(json_object_get(command, "key"));

	json_object_set(store->values, key, value);
	free(key);
}

/* ---- the state machine --------------------------------------------------- */

/* Only a faulty peer gets this answer: handle_client() has checked what clients send. */
static json_t *
refusal(void)
{
	return node_error_body(ERROR_MALFORMED_REQUEST, "that is no command");
}

static json_t *
apply(struct node *n, json_t *command)
{
	json_t *change, *reply;

	if (json_object_get(command, "key") == NULL)
		return refusal();
	reply = register_apply(command, find(n, command), &change);
	if (change != NULL)
		put(n, command, change);
	json_decref(change);
	return reply;
}

static json_t *
query(struct node *n, json_t *command)
{
	json_t *change;

	if (json_object_get(command, "key") == NULL || !register_reads(command))
		return refusal();
	return register_apply(command, find(n, command), &change);
}

/* A shallow copy is enough, because values are replaced and never changed. */
static json_t *
snapshot(struct node *n)
{
	struct store *store = node_state(n);

	return json_copy(store->values);
}

static bool
restore(struct node *n, json_t *snapshot)
{
	struct store *store = node_state(n);

	if (!json_is_object(snapshot))
		return false;
	json_decref(store->values);
	store->values = json_incref(snapshot);
	return true;
}

static const struct raft_machine machine = {apply, query, snapshot, restore};

/* ---- clients ------------------------------------------------------------- */

static void
handle_client(struct node *n, const struct message *m)
{
	struct store *store = node_state(n);
	json_t *key, *change = register_command(n, m, &key), *command;

	if (change == NULL)
		return;
	command = json_pack("{s:O}", "key", key);
	json_object_update(command, change);
	if (register_reads(change))
		raft_query(store->raft, node_defer(n, m), command);
	else
		raft_propose(store->raft, node_defer(n, m), command);
	json_decref(change);
}

static void
handle_raft(struct node *n, const struct message *m)
{
	struct store *store = node_state(n);

	raft_receive(store->raft, m);
}

/* ---- the program --------------------------------------------------------- */

static void
start(struct node *n)
{
	struct store *store = node_state(n);
	struct raft_options options = {.patience_ms = PATIENCE_MS, .lease = store->lease};

	store->values = json_object();
	store->raft = raft_new(n, &machine, &options);
}

static void
stop(struct node *n)
{
	struct store *store = node_state(n);

	raft_free(store->raft);
	json_decref(store->values);
}

static json_t *
describe(struct node *n)
{
	return raft_describe(((struct store *)node_state(n))->raft);
}

static const struct route routes[] = {
    {"read", handle_client},
    {"write", handle_client},
    {"cas", handle_client},
    RAFT_ROUTES(handle_raft),
    {NULL, NULL},
};

static const struct option_spec options[] = {
    {.name = "lease",
	.help = "answer reads on a lease: assumes that the nodes' clocks run at nearly the same rate",
	.type = OPTION_FLAG,
	.offset = offsetof(struct store, lease)},
    {.name = NULL},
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
};
