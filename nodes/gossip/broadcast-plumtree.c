/*
 * Broadcast along spanning trees that gossip repairs. A sender's first value floods the topology. Each node keeps the
 * link on which that value arrived first, and prunes the others. What is left is a tree, so each later value costs
 * n - 1 messages, and no node is a hub. The other links only carry announcements, in batches. A node that hears of a
 * value and does not get it in time grafts that link into the tree.
 *
 * Why it works: a node announces its values to each neighbour until the neighbour says that it has them, and the
 * neighbour asks for them until it really has them. So each value crosses every link that it must, whatever has
 * become of the trees. The trees only decide how soon, and at what cost.
 *
 *	broadcast	from a client: a value for all nodes
 *	read		from a client: all values that this node has
 *	topology	from a client: the neighbours of each node
 *
 * nodes/gossip/plumtree/plumtree_internal.h lists the messages between nodes (gossip, ihave, graft, prune),
 * and the state.
 *
 * Promises: a broadcast is acknowledged at once, and every acknowledged value reaches every node that a path of
 * neighbours leads to, even if messages are lost, repeated or reordered and partitions come and go. A value may be
 * any JSON, and equal values count as one. Once everybody has everything, nothing is sent.
 *
 * Kills: with --data-dir, the promises hold whichever nodes are killed. Without it, a killed node forgets its values,
 * but gets back what its neighbours have. A value is then lost if only killed nodes had it, and so are its sender's
 * later values.
 *
 * Assumes: the neighbours in the topology message form a connected graph. They take the place of the paper's peer
 * sampling service. Before that message, and after a restart without stored data, all peers are neighbours.
 *
 * Differences from the paper: it offers a shared tree or one tree per sender, and this node uses one per sender. A
 * node prunes all peers but one parent, instead of pruning whoever sends a duplicate. Announcements are counts, go to
 * eager peers too, and are answered and repeated. A sender's values are delivered in order. One time-out, which
 * follows the round trips, replaces the paper's two. Values are stored, and kept for ever, since a read returns them
 * all.
 *
 * Source: Leitão, Pereira and Rodrigues, Epidemic Broadcast Trees (SRDS 2007).
 */
#include "capacity.h"
#include "durable.h"
#include "encode.h"
#include "json_set.h"
#include "plumtree.h"
#include "shapes.h"

/* A record is [sender, value] for a value that was delivered, or {"neighbours": [id, ...]}. */
struct broadcast {
	struct plumtree *plumtree;
	struct durable durable;
	struct json_set values;
	size_t bytes; /* of these values */
};

static void
add_value(struct broadcast *b, json_t *value)
{
	if (json_set_add(&b->values, value))
		b->bytes += encode_length(value) + 1;
}

static void
deliver(struct node *n, const char *sender, json_t *value)
{
	struct broadcast *b = node_state(n);

	add_value(b, value);
	durable_append(&b->durable, n, json_pack("[s, O]", sender, value));
}

/* A value that this node has already is on its way to all others. */
static void
handle_broadcast(struct node *n, const struct message *m)
{
	struct broadcast *b = node_state(n);
	size_t limit = node_state_limit(n, CAPACITY_MESSAGE_BYTES);
	json_t *value;

	if (!node_unpack(n, m, "{s:o}", "message", &value))
		return;
	if (!json_set_has(&b->values, value)) {
		if (b->bytes + encode_length(value) + 1 > limit) {
			node_reply(n, m, capacity_refusal(limit));
			return;
		}
		plumtree_broadcast(b->plumtree, value);
	}
	node_reply_type(n, m, "broadcast_ok");
}

static void
handle_read(struct node *n, const struct message *m)
{
	struct broadcast *b = node_state(n);

	node_reply(n, m, json_pack("{s:s, s:O}", "type", "read_ok", "messages", b->values.items));
}

static void
handle_plumtree(struct node *n, const struct message *m)
{
	struct broadcast *b = node_state(n);

	plumtree_receive(b->plumtree, m);
}

/* ---- the topology ---------------------------------------------------------------- */

/* Makes the nodes with these ids the only neighbours. Returns false, and does nothing, if it is no array of ids. */
static bool
set_neighbours(struct node *n, json_t *ids)
{
	struct broadcast *b = node_state(n);
	json_auto_t *named = json_object();
	bool is_valid = json_is_array(ids);

	for (size_t i = 0; is_valid && i < json_array_size(ids); i++) {
		const char *id = json_string_value(json_array_get(ids, i));

		is_valid = id != NULL && json_object_set_new(named, id, json_true()) == 0;
	}
	for (int peer = 0; is_valid && peer < node_count(n); peer++)
		plumtree_set_neighbour(b->plumtree, peer, json_object_get(named, node_peer(n, peer)) != NULL);
	return is_valid;
}

/* A topology that does not mention this node changes nothing. */
static void
handle_topology(struct node *n, const struct message *m)
{
	struct broadcast *b = node_state(n);
	json_t *ids = NULL;

	if (!node_unpack(n, m, "{s:{s?o}}", "topology", node_id(n), &ids))
		return;
	if (ids != NULL) {
		if (!set_neighbours(n, ids)) {
			node_error(n, m, ERROR_MALFORMED_REQUEST, "this node's neighbours are not an array of ids");
			return;
		}
		durable_append(&b->durable, n, json_pack("{s:O}", "neighbours", ids));
	}
	node_reply_type(n, m, "topology_ok");
}

/* ---- the program ------------------------------------------------------------------ */

static bool
load(struct node *n, json_t *record)
{
	struct broadcast *b = node_state(n);
	const char *sender;
	json_t *value;

	if (json_unpack(record, "[s, o!]", &sender, &value) == -1)
		return set_neighbours(n, json_object_get(record, "neighbours"));
	plumtree_restore(b->plumtree, sender, value);
	add_value(b, value);
	return true;
}

static void
start(struct node *n)
{
	struct broadcast *b = node_state(n);

	json_set_init(&b->values);
	b->plumtree = plumtree_new(n, deliver);
	durable_recover(&b->durable, n, load, NULL);
	plumtree_start(b->plumtree, b->durable.incarnation);
}

static void
stop(struct node *n)
{
	struct broadcast *b = node_state(n);

	plumtree_free(b->plumtree);
	json_set_free(&b->values);
}

static json_t *
describe(struct node *n)
{
	struct broadcast *b = node_state(n);

	return shape_add_set(plumtree_describe(b->plumtree), "values", b->values.items);
}

static const struct route routes[] = {
    {"broadcast", handle_broadcast},
    {"read", handle_read},
    {"topology", handle_topology},
    PLUMTREE_ROUTES(handle_plumtree),
    {},
};

const struct program broadcast_plumtree_program = {
    .name = "broadcast-plumtree",
    .summary = "broadcast along spanning trees that gossip repairs: Plumtree",
    .state_size = sizeof(struct broadcast),
    .start = start,
    .stop = stop,
    .routes = routes,
    .describe = describe,
    .about = NODE_CATALOGUE("broadcast-plumtree"),
    .repairs_short_file = durable_has_peers,
};
