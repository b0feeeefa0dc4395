/*
 * Broadcast with few messages. The nodes form a star whose hub is the node with
 * the smallest id. Every node sends its values to the hub, and the hub forwards
 * them to all the others in batches. If a node stops getting acknowledgements or
 * heartbeats from the hub, it asks the other nodes in turn.
 *
 * Why it works: every node keeps a log of the values that it has learned, and
 * resends each part of the log until the receiver acknowledges it. So a value
 * crosses every link that works in both directions, and adding it to a set twice
 * does no harm. A star connects all nodes with the fewest possible links, and one
 * message carries a whole batch. So the busier the clients are, the less each
 * value costs.
 *
 *	broadcast	from a client: a value for all nodes
 *	read		from a client: all values that this node has
 *	topology	from a client: acknowledged and ignored
 *	log		between nodes: new values, acknowledgements and heartbeats
 *
 * Read broadcast-plain.c first: it has the star and nothing else. Here
 * replication.h keeps the logs, and this file decides what goes into them. The
 * code that times the hub's and the spokes' messages is in broadcast_star.c,
 * because broadcast-direct.c shares it.
 *
 * Promises: a broadcast is acknowledged at once. As long as some running node has
 * an acknowledged value, that value reaches every node. Once the network lets it through,
 * that takes about four seconds at most. While the hub is dead or cut off, the value
 * still spreads to the nodes that can be reached. They take up to four seconds to
 * notice that the hub is gone, and about three more to ask all the others (0.1 s
 * per node if there are more than 32). Without faults, a value is everywhere after
 * two hops, plus --collect-ms, plus --batch-ms, plus at most 50 ms. A value may be
 * any JSON, and equal values count as one.
 *
 * Costs: a value is sent together with its index in a log, so it takes about twice
 * as many bytes as in broadcast-plain.c. In return, one number can acknowledge
 * many batches. While the hub is gone, the other nodes keep asking each other, so
 * every value still reaches all of them. That is several times as much work as the
 * plain nodes do, since they just wait for the hub.
 *
 * Kills: with --data-dir, no acknowledged value is lost, even if all nodes are
 * killed. Without it, a killed node forgets its values, but gets back what the
 * others have within seconds of its restart. An acknowledged value is then lost if
 * its node is killed before passing it on, or if all nodes that have it are
 * killed.
 *
 * Assumes: all nodes were given the same list of nodes and the same options. The
 * topology that clients propose is not used.
 *
 * Source: Demers et al., Epidemic Algorithms for Replicated Database Maintenance
 * (PODC 1987), for anti-entropy. In the paper a site asks a random peer, instead
 * of each peer in turn.
 */
#include "broadcast_star.h"

/*
 * Handles a value from a client, another node or the disk. A new value goes into this node's log, and from there to
 * every node that this one exchanges logs with, except the one that sent it. A known value goes no further.
 */
static enum replication_outcome
learn(struct node *n, const struct replication_entry *entry)
{
	struct broadcast_star *b = node_state(n);

	return json_set_add(&b->values, entry->json) ? REPLICATION_NEW : REPLICATION_KNOWN;
}

/* replication_admit() hands the value to learn(). The client does not have to wait for any other node. */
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
