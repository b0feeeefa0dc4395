/*
 * A grow-only set as a delta-state CRDT: the state is a set, merged by union,
 * and nodes tell each other the elements that the other one lacks.
 *
 * Why it works: a union is the same in whatever order and however often its parts
 * arrive. So it is enough that every element reaches every node somehow. A node
 * appends each new element to its log, and replication.h repeats the log to the
 * peers until they have acknowledged it.
 *
 *	add, read	from a client
 *	log		between nodes: new elements, and acknowledgements
 *
 * Read g-set-plain.c first: it shows the gossip in the same file. This node needs
 * fewer and shorter messages, only heartbeats when all agree, and survives kills.
 *
 * Promises: total availability; strong eventual consistency: nodes that have
 * got the same elements, in whatever order and however often, read the same
 * set, and an acknowledged element reaches every node, over others if need be,
 * within a few seconds once the network lets it through. Elements are any JSON,
 * and equal ones are one.
 *
 * Kills: with --data-dir the promises hold through kills of any nodes, all of
 * them included. Without, a killed node forgets, and gets back within seconds
 * of its return what others have. An acknowledged element is lost if its node is
 * killed before anybody else has it, or if all that have it are killed.
 *
 * Assumes: all nodes have been told of the same nodes.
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
