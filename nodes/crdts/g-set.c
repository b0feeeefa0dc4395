/*
 * A grow-only set as a delta-state CRDT: the state is a set, merged by union,
 * and each node sends its peers the elements that they lack.
 *
 * Why it works: a union is the same however often its parts arrive, and in
 * whatever order. So it is enough that every element reaches every node somehow.
 * A node appends each new element to its log, and replication.h resends the log
 * to the peers until they have acknowledged it.
 *
 *	add, read	from a client
 *	log		between nodes: new elements, and acknowledgements
 *
 * Read g-set-plain.c first: it shows the gossip in the same file. This node
 * survives kills, and needs fewer and shorter messages. Once all nodes agree, it
 * sends only heartbeats.
 *
 * Promises: total availability, and strong eventual consistency. Nodes that have
 * received the same elements read the same set, however often and in whatever
 * order the elements arrived. An acknowledged element reaches every node,
 * through other nodes if necessary, within a few seconds once the network lets
 * it through. An element may be any JSON, and equal elements count as one.
 *
 * Kills: with --data-dir, the promises hold whichever nodes are killed, even all
 * of them. Without it, a killed node forgets its set, but gets back what the
 * others have within seconds of its restart. An acknowledged element is then
 * lost if its node is killed before passing it on, or if all nodes that have it
 * are killed.
 *
 * Assumes: all nodes were given the same list of nodes.
 *
 * Source: Almeida, Shoker and Baquero, Delta State Replicated Data Types (JPDC
 * 2018), algorithm 2. replication.h has the logs and acknowledgements.
 */
#include "json_set.h"
#include "replication.h"
#include "shapes.h"

constexpr int ACK_MS = 1000;

struct g_set {
	struct replication replication; /* first */
	int64_t gossip_ms;              /* option */
	struct json_set elements;
};

/* The union, for one element: it comes from a peer, from the disk or from handle_add(). */
static enum replication_outcome
apply(struct node *n, const struct replication_entry *entry)
{
	struct g_set *s = node_state(n);

	return json_set_add(&s->elements, entry->json) ? REPLICATION_NEW : REPLICATION_KNOWN;
}

static void
handle_add(struct node *n, const struct message *m)
{
	json_t *element;

	if (!node_unpack(n, m, "{s:o}", "element", &element))
		return;
	if (replication_admit(n, m, json_pack("[O]", element)))
		node_reply_type(n, m, "add_ok");
}

static void
handle_read(struct node *n, const struct message *m)
{
	struct g_set *s = node_state(n);

	node_reply(n, m, json_pack("{s:s, s:O}", "type", "read_ok", "value", s->elements.items));
}

static json_t *
describe(struct node *n)
{
	const struct g_set *s = node_state(n);

	return replication_describe(n, shape_add_set(json_object(), "elements", s->elements.items));
}

static const struct replication_program replicated = {.apply = apply};

static void
start(struct node *n)
{
	struct g_set *s = node_state(n);

	json_set_init(&s->elements);
	s->replication.pause_ms = s->gossip_ms;
	s->replication.ack_ms = ACK_MS;
	replication_start(n, &replicated);
	replication_star(n); /* one node passes on what the others tell it: two hops, and few messages */
}

static void
stop(struct node *n)
{
	struct g_set *s = node_state(n);

	replication_stop(n);
	json_set_free(&s->elements);
}

static const struct route routes[] = {{"add", handle_add}, {"read", handle_read}, REPLICATION_ROUTE, {}};

static const struct option_spec options[] = {
    {.name = "gossip-ms",
	.help = "least time between two messages with news to the same node: the longer, the fewer messages",
	.type = OPTION_INT,
	.offset = offsetof(struct g_set, gossip_ms),
	.initial = 300,
	.min = 1,
	.max = 2000},
    {},
};

const struct program g_set_program = {
    .name = "g-set",
    .summary = "grow-only set, a delta-state CRDT",
    .state_size = sizeof(struct g_set),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("g-set"),
    .repairs_short_file = durable_has_peers,
};
