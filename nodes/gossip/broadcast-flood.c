/*
 * Broadcast by flooding: a node that learns a new value passes it on to every
 * neighbour except the one it came from, and resends it until the neighbour has
 * acknowledged it.
 *
 * Why it works: if a node has a value, each of its neighbours eventually gets
 * it, and so does every node along every path. The flood stops, because a node
 * passes a value on only the first time that it sees it, as decided by apply()
 * below.
 *
 *	broadcast	from a client: a value for all nodes
 *	read		from a client: all values that this node has
 *	topology	from a client: the neighbours of each node
 *	log		between neighbours: new values, and acknowledgements
 *
 * Promises: a broadcast is acknowledged at once, and every acknowledged value
 * reaches every node that a path of neighbours leads to, even if messages are
 * lost, repeated or reordered and partitions come and go. A value lost on a link
 * is sent again within four seconds of the link's return. A value may be any
 * JSON, and equal values count as one. Each value crosses each link once or
 * twice.
 *
 * Kills: with --data-dir, the promises hold whichever nodes are killed. Without
 * it, a killed node forgets its values, and its neighbours resend what they
 * have. An acknowledged value is then lost if its node is killed before passing
 * it to a neighbour, or if all nodes that have it are killed.
 *
 * Assumes: the neighbours in the topology message form a connected graph. Before
 * that message arrives, and after a restart without stored data, all peers are
 * neighbours.
 *
 * Source: Lynch, Distributed Algorithms (1996), section 4.1. replication.h has
 * the acknowledgements.
 */
#include "json_set.h"
#include "replication.h"
#include "shapes.h"

constexpr int ACK_MS = 300;

struct flood {
	struct replication replication; /* first */
	struct json_set values;
	json_t *neighbours; /* an array of ids, as the topology has it; NULL: all peers */
};

/* A value comes from a client, a neighbour or the disk. If it is new, replication.h tells it to the neighbours. */
static enum replication_outcome
apply(struct node *n, const struct replication_entry *entry)
{
	struct flood *f = node_state(n);

	return json_set_add(&f->values, entry->json) ? REPLICATION_NEW : REPLICATION_KNOWN;
}

static void
handle_broadcast(struct node *n, const struct message *m)
{
	json_t *value;

	if (!node_unpack(n, m, "{s:o}", "message", &value))
		return;
	if (replication_admit(n, m, json_pack("[O]", value)))
		node_reply_type(n, m, "broadcast_ok");
}

static void
handle_read(struct node *n, const struct message *m)
{
	struct flood *f = node_state(n);

	node_reply(n, m, json_pack("{s:s, s:O}", "type", "read_ok", "messages", f->values.items));
}

/* ---- the topology ---------------------------------------------------------------- */

static bool
is_array_of_ids(json_t *ids)
{
	json_t *id;
	size_t i;

	json_array_foreach (ids, i, id)
		if (!json_is_string(id))
			return false;
	return json_is_array(ids);
}

/* Links this node with these nodes and no others. Ids that are not in the cluster are left out. */
static void
set_neighbours(struct node *n, json_t *ids)
{
	struct flood *f = node_state(n);
	json_t *id;
	size_t i;

	for (int peer = 0; peer < node_count(n); peer++)
		replication_link(n, peer, false);
	json_array_foreach (ids, i, id) {
		int peer = node_find(n, json_string_value(id));

		if (peer != -1)
			replication_link(n, peer, true);
	}
	json_decref(f->neighbours);
	f->neighbours = json_incref(ids);
}

/* Takes our neighbours from {"n1": ["n2", ...], ...}. A topology that does not mention us changes nothing. */
static void
handle_topology(struct node *n, const struct message *m)
{
	struct flood *f = node_state(n);
	json_t *topology, *ids;

	if (!node_unpack(n, m, "{s:o}", "topology", &topology))
		return;
	ids = json_object_get(topology, node_id(n));
	if (!json_is_object(topology) || (ids != NULL && !is_array_of_ids(ids))) {
		node_error(n, m, ERROR_MALFORMED_REQUEST, "the topology is not a map of ids to arrays of ids");
		return;
	}
	if (ids != NULL && !json_equal(ids, f->neighbours)) {
		set_neighbours(n, ids);
		replication_store(n, json_pack("{s:O}", "neighbours", ids));
	}
	node_reply_type(n, m, "topology_ok");
}

/* Loads the records that are not arrays of values. Returns the values in one, or NULL if it is none of these. */
static json_t *
load(struct node *n, json_t *record)
{
	json_t *value = json_object_get(record, "message"); /* an older store has a record for each value */
	json_t *ids = json_object_get(record, "neighbours");

	if (value != NULL)
		return json_pack("[O]", value);
	if (!is_array_of_ids(ids))
		return NULL;
	set_neighbours(n, ids);
	return json_array();
}

/* ---- the program ------------------------------------------------------------------ */

static const struct replication_program replicated = {.apply = apply, .load = load};

static void
start(struct node *n)
{
	struct flood *f = node_state(n);

	json_set_init(&f->values);
	f->replication.ack_ms = ACK_MS;
	replication_start(n, &replicated);
}

static void
stop(struct node *n)
{
	struct flood *f = node_state(n);

	replication_stop(n);
	json_set_free(&f->values);
	json_decref(f->neighbours);
}

static json_t *
describe(struct node *n)
{
	const struct flood *f = node_state(n);
	json_t *description = shape_add_set(json_object(), "values", f->values.items);

	if (f->neighbours != NULL)
		shape_add_set(description, "neighbours", f->neighbours);
	return replication_describe(n, description);
}

static const struct route routes[] = {
    {"broadcast", handle_broadcast},
    {"read", handle_read},
    {"topology", handle_topology},
    REPLICATION_ROUTE,
    {},
};

const struct program broadcast_flood_program = {
    .name = "broadcast-flood",
    .summary = "broadcast by flooding over the given topology, with acknowledgement and retry",
    .state_size = sizeof(struct flood),
    .start = start,
    .stop = stop,
    .routes = routes,
    .describe = describe,
    .about = NODE_CATALOGUE("broadcast-flood"),
    .repairs_short_file = durable_has_peers,
};
