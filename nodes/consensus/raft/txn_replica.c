/* A transaction is a command of Raft's log, or a query if it only reads. */
#include "txn_replica.h"

#include "capacity.h"
#include "kv_map.h"
#include "raft.h"
#include "shapes.h"

/* Shorter than NODE_DEADLINE_MS, so that Raft can still answer with a definite error. */
constexpr int PATIENCE_MS = 3500;

/* ---- the state machine ---------------------------------------------------------- */

/* The reply to a malformed command. Only a faulty peer can send one, because requests of clients are checked. */
static json_t *
refusal(void)
{
	return node_error_body(ERROR_MALFORMED_REQUEST, "that is no transaction");
}

/* A command is {"txn", "limit"}. A query, and a command in an older log, is the bare transaction. */
static json_t *
apply(struct node *n, json_t *command)
{
	struct txn_replica *replica = node_state(n);
	json_t *txn = json_is_object(command) ? json_object_get(command, "txn") : command, *value, *full;
	json_auto_t *changes = json_object(), *completed = NULL;
	int64_t growth = 0;
	const char *key;

	if (!txn_is_valid(txn, replica->writes))
		return refusal();
	completed = txn_try(replica->values, txn, changes);
	json_object_foreach (changes, key, value)
		growth += capacity_growth(replica->values, key, value);
	full = capacity_take(command, &replica->bytes, growth);
	if (full != NULL)
		return full;
	json_object_update(replica->values, changes);
	return txn_ok(json_incref(completed));
}

static json_t *
query(struct node *n, json_t *txn)
{
	return json_is_array(txn) && txn_reads_only(txn) ? apply(n, txn) : refusal();
}

/* Values are replaced, never changed, so a shallow copy is enough. */
static json_t *
snapshot(struct node *n)
{
	struct txn_replica *replica = node_state(n);

	return json_copy(replica->values);
}

static bool
restore(struct node *n, json_t *snapshot)
{
	struct txn_replica *replica = node_state(n);
	struct kv_map map = {.values = replica->values};
	const char *key;
	json_t *value;

	json_object_foreach (snapshot, key, value)
		if (replica->writes == TXN_APPEND && !json_is_array(value))
			return false;
	if (!kv_map_restore(&map, snapshot))
		return false;
	replica->bytes = map.bytes;
	return true;
}

static const struct raft_machine machine = {apply, query, snapshot, restore};

/* ---- messages --------------------------------------------------------------------- */

static json_t *
command_of(struct node *n, json_t *txn)
{
	json_t *command = json_pack("{s:O}", "txn", txn);

	capacity_bound(n, command, CAPACITY_RAFT_BYTES);
	return command;
}

static void
handle_txn(struct node *n, const struct message *m)
{
	struct txn_replica *replica = node_state(n);
	json_t *txn = txn_unpack(n, m, replica->writes);

	if (txn == NULL)
		return;
	if (txn_reads_only(txn))
		raft_query(replica->raft, node_defer(n, m), json_incref(txn));
	else
		raft_propose_once(replica->raft, m, command_of(n, txn));
}

static void
handle_member(struct node *n, const struct message *m)
{
	struct txn_replica *replica = node_state(n);

	raft_administer(replica->raft, m);
}

static void
handle_raft(struct node *n, const struct message *m)
{
	struct txn_replica *replica = node_state(n);

	raft_receive(replica->raft, m);
}

/* ---- for the program ---------------------------------------------------------------- */

void
txn_replica_start(struct node *n, enum txn_f writes)
{
	struct txn_replica *replica = node_state(n);
	struct raft_options options = {.patience_ms = PATIENCE_MS, .lease = replica->lease};

	replica->writes = writes;
	replica->values = json_object();
	replica->raft = raft_new(n, &machine, &options);
}

void
txn_replica_stop(struct node *n)
{
	struct txn_replica *replica = node_state(n);

	raft_free(replica->raft);
	json_decref(replica->values);
}

/* raft_describe() would copy all values first. */
json_t *
txn_replica_describe(struct node *n)
{
	const struct txn_replica *replica = node_state(n);

	return shape_add_values(raft_describe_consensus(replica->raft, shape_command), "state", replica->values);
}

int64_t
txn_replica_describe_timer(struct node *n)
{
	const struct txn_replica *replica = node_state(n);

	return raft_describe_timer(replica->raft);
}

const struct route txn_replica_routes[] = {
    {"txn", handle_txn},
    {"add_member", handle_member},
    {"remove_member", handle_member},
    RAFT_ROUTES(handle_raft),
    {},
};

const struct option_spec txn_replica_options[] = {
    {.name = "lease",
	.help = "answer reads on a lease: assumes that the nodes' clocks run at nearly the same rate",
	.type = OPTION_FLAG,
	.offset = offsetof(struct txn_replica, lease)},
    {},
};
