/*
 * A linearizable key-value store in shards that move between Raft groups (sharding.h).
 *
 * Keys are hashed to shards, and each shard belongs to one group. With six nodes or more the groups are disjoint, so a
 * node stores only a part of the data, and a request involves only the few nodes of one group. A controller on the
 * nodes of the first group moves the shards, one at a time. sharding/README.md says why that is safe.
 *
 * Clients send read, write and cas to any node. A client with a session (client_sessions.h) may repeat its latest
 * request: it is performed once, also if its shard has moved meanwhile. An administrator sends remove_member and
 * add_member. The whole group of the named node then leaves or joins, and a group that has left may be wiped. With
 * fewer than six nodes, or with --everywhere, every group runs on every node, and such a change concerns only the named
 * node.
 *
 * Promises and assumptions are the same as for lin-kv, except that a shard is available only where a majority of its
 * own group can be reached. Each shard has its own size limit. A node that has lost its data does not run its group
 * again, so a group that has lost a majority in this way serves nothing.
 */
#include "client_sessions.h"
#include "kv_machine.h"
#include "quorum.h"
#include "sharding.h"
#include "task.h"

constexpr size_t SHARD_BYTES = (size_t)16 << 20; /* a move takes them through two logs */

struct store {
	struct sharding_options options;
	struct sharding *sharding;
};

static struct sharding *
sharding_of(struct node *n)
{
	return ((struct store *)node_state(n))->sharding;
}

/* ---- clients ------------------------------------------------------------- */

static json_t *
submit(struct node *n, const char *key, json_t *command)
{
	return task_sharding_submit(sharding_of(n), key, command);
}

/* Returns the reply to a client's command. Runs in a task. */
static json_t *
perform(struct node *n, json_t *command)
{
	return kv_machine_route(n, command, submit);
}

static void
handle_read(struct node *n, const struct message *m)
{
	json_t *command = kv_machine_command(n, m);

	if (command != NULL)
		node_answer_by_task(n, m, perform, command);
}

/* A write or a cas. */
static void
handle_update(struct node *n, const struct message *m)
{
	json_t *command = kv_machine_command(n, m);
	json_t *tag;

	if (command == NULL)
		return;
	capacity_bound(n, command, SHARD_BYTES);
	tag = client_sessions_tag(m);
	if (tag != NULL)
		json_object_set_new(command, "tag", tag);
	node_answer_by_task(n, m, perform, command);
}

/* ---- the administrator --------------------------------------------------- */

static json_t *
administer(struct node *n, json_t *change)
{
	return task_sharding_change(sharding_of(n), change);
}

static void
handle_member(struct node *n, const struct message *m)
{
	json_t *change = raft_member_change(n, m);

	if (change != NULL)
		node_answer_by_task(n, m, administer, change);
}

/* ---- other nodes --------------------------------------------------------- */

static json_t *
serve(struct node *n, json_t *request)
{
	return task_sharding_serve(sharding_of(n), request);
}

static void
handle_shard_request(struct node *n, const struct message *m)
{
	if (node_sender(n, m) != -1)
		node_answer_by_task(n, m, serve, json_incref(m->body));
}

static json_t *
witness(struct node *n, json_t *question)
{
	return sharding_witness(sharding_of(n), question);
}

static void
handle_shard_layout(struct node *n, const struct message *m)
{
	quorum_serve(n, m, witness);
}

static void
handle_raft(struct node *n, const struct message *m)
{
	sharding_receive(sharding_of(n), m);
}

/* ---- the program --------------------------------------------------------- */

static void
start(struct node *n)
{
	struct store *store = node_state(n);

	store->sharding = sharding_new(n, &store->options);
}

static void
stop(struct node *n)
{
	sharding_free(sharding_of(n));
}

static json_t *
describe(struct node *n)
{
	return sharding_describe(sharding_of(n));
}

static const struct route routes[] = {
    {"read", handle_read},
    {"write", handle_update},
    {"cas", handle_update},
    {"add_member", handle_member},
    {"remove_member", handle_member},
    {"shard_request", handle_shard_request},
    {"shard_layout", handle_shard_layout},
    RAFT_ROUTES(handle_raft),
    {},
};

static const struct option_spec options[] = {
    {.name = "move-every",
	.help = "milliseconds from one move of a shard to the next; 0: only when a group joins or leaves",
	.type = OPTION_INT,
	.offset = offsetof(struct store, options.move_every_ms),
	.initial = 1000,
	.max = 86400000},
    {.name = "everywhere",
	.help = "run every group on every node, as with fewer than six nodes",
	.type = OPTION_FLAG,
	.offset = offsetof(struct store, options.everywhere)},
    {},
};

const struct program lin_kv_sharded_program = {
    .name = "lin-kv-sharded",
    .summary = "linearizable key-value store in shards that move between Raft groups",
    .state_size = sizeof(struct store),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("lin-kv-sharded"),
};
