/*
 * Broadcast with few messages. The nodes form a star: all of them bring their
 * values to the hub, the node with the smallest id, and it brings them to all
 * others, in batches. A node that misses the hub's acknowledgements or heartbeats
 * asks the other nodes in turn.
 *
 * Why it works: every node keeps a log of the values that it has learned, and
 * repeats each part of it until the receiver has acknowledged it. So a value
 * crosses every link that works in both directions, and a set does not mind
 * getting it twice. The star has the fewest links that connect all nodes, and one
 * message carries all values of a batch. So the busier the clients are, the less
 * a value costs.
 *
 *	broadcast	from a client: a value for all nodes
 *	read		from a client: all values that this node has
 *	topology	from a client: acknowledged and ignored
 *	log		between nodes: new values, acknowledgements and heartbeats
 *
 * Read broadcast-plain.c first: it has the star and nothing else. Here replication.h
 * keeps the logs, and this file decides what goes into them. The timing of the hub
 * and the spokes is in broadcast_star.c, because broadcast-direct.c uses it, too.
 *
 * Promises: a broadcast is acknowledged at once, and every acknowledged value
 * that any living node has reaches every node, within about four seconds once
 * the network lets it through. While the hub is dead or cut off, the value still
 * reaches the nodes that can be reached. They need up to four seconds to notice,
 * and about three more to ask all others (0.1 s per node with over 32 nodes).
 * Without faults a value is everywhere after two hops, --collect-ms, --batch-ms
 * and at most 50 ms. Values are any JSON, and equal values are one.
 *
 * Costs: a value travels with its index in a log, so it takes about twice the bytes
 * of broadcast-plain.c. That lets one number acknowledge many batches. While the hub
 * is gone, the other nodes keep asking each other, and every value still reaches all
 * of them. That takes several times the work of plain nodes, which wait for the hub.
 *
 * Kills: with --data-dir no acknowledged value is lost, even if all nodes are
 * killed. Without, a killed node forgets, and gets back within seconds of its
 * return what others have. An acknowledged value is lost if its node is killed
 * before it has told another one, or if all nodes that have it are killed.
 *
 * Assumes: all nodes have been told of the same nodes, and given the same
 * options. The topology that clients propose is not used.
 *
 * Source: Demers et al., Epidemic Algorithms for Replicated Database Maintenance
 * (PODC 1987), for anti-entropy. Its sites ask a random peer, and not each in turn.
 */
#include "broadcast_star.h"

/*
 * A value comes from a client, from a linked node or from the disk. A new one goes into this node's log, and from
 * there to all linked nodes but the one that it came from. A known one goes no further.
 */
static enum replication_outcome
learn(struct node *n, const struct replication_entry *entry)
{
	struct broadcast_star *b = node_state(n);

	return json_set_add(&b->values, entry->json) ? REPLICATION_NEW : REPLICATION_KNOWN;
}

/* replication_admit() hands the value to learn(). The client waits for no other node. */
static void
handle_broadcast(struct node *n, const struct message *m)
{
	json_t *value;

	if (node_unpack(n, m, "{s:o}", "message", &value) && replication_admit(n, m, json_pack("[O]", value)))
		node_reply_type(n, m, "broadcast_ok");
}

static void
handle_read(struct node *n, const struct message *m)
{
	const struct broadcast_star *b = node_state(n);

	node_reply(n, m, json_pack("{s:s, s:O}", "type", "read_ok", "messages", b->values.items));
}

static void
start(struct node *n)
{
	static const struct replication_program replicated = {.apply = learn};

	broadcast_star_form(n, &replicated);
}

static const struct route routes[] = {
    {"broadcast", handle_broadcast},
    {"read", handle_read},
    {"topology", broadcast_star_topology},
    REPLICATION_ROUTE,
    {},
};

const struct program broadcast_program = {
    .name = "broadcast",
    .summary = "broadcast with few messages: a star with batches, others are asked while the hub is silent",
    .state_size = sizeof(struct broadcast_star),
    .start = start,
    .stop = broadcast_star_stop,
    .routes = routes,
    .options = broadcast_star_options,
    .describe = broadcast_star_describe,
    .about = NODE_CATALOGUE("broadcast"),
    .repairs_short_file = durable_has_peers,
};
