/*
 * Registers in a distributed hash table. Nodes and keys are hashed to identifiers on a circle. A key belongs to its
 * successor, the first node at or after it, and the two nodes after that one hold copies. A node keeps track of three
 * successors, three predecessors and about log n fingers, and finds any key in O(log n) hops.
 *
 * Why the ring holds: each node keeps asking its successor for that node's predecessor and successors (stabilize),
 * and announces itself to it (rectify). Zave proves that this leads to the ideal ring, as long as every member has a
 * live successor in its list, and there are r + 1 members that no list skips. Partitions and mass kills break both
 * conditions. So a node also asks the nodes that its successor pointer skips, which merges the rings again.
 *
 * Why the registers converge: a write gets a time from its node's hybrid clock, later than everything that this node
 * has returned or written. The latest version of a key wins everywhere. No node drops that version before a node
 * nearer to the key has it, and in the ideal ring it reaches the key's successor and the copies.
 *
 *	read, write	from a client
 *
 * nodes/partitioning/chord/chord_internal.h lists the messages between nodes, and the state.
 *
 * Promises: eventually all nodes read the same value, and it is not one that a client has read and then overwritten.
 * Reads may be stale until then. Each side of a partition continues as a ring of its own, even a single node. In a
 * repaired ring, whatever a node has acknowledged or returned survives the death of any one other node.
 *
 * Kills: with --data-dir the promises hold. A restarted node joins the ring again, and until it has, it gives its
 * clients error 11 for up to 4 s. Without --data-dir, it takes its place in the initial ring, and its neighbours send
 * it its keys again. A write is then lost if all nodes that have it are killed. And where wall clocks disagree, a
 * write may lose to a value that its client read before the kill.
 *
 * Assumes: all nodes have the same list of nodes; no two names have the same hash; clients stay with their node.
 *
 * The list of nodes from init turns names into addresses, and has three more uses: the initial ring, a contact for
 * joining, and the candidates for merging. A member never uses it to route a lookup.
 *
 * Differences from the papers: rings merge. Time-outs can mistake a live node for a dead one. A node that has lost
 * all its successors, or finds nobody to join, forms a ring of its own. A node keeps a list of predecessors, which
 * tells it which keys it holds. A get or put goes straight to the key's node if that is anywhere in the successor
 * list. Identifiers have 52 bits instead of SHA-1's 160, and there are no virtual nodes.
 *
 * Sources: Stoica, Morris, Karger, Kaashoek and Balakrishnan, Chord: A Scalable Peer-to-peer Lookup Service for
 * Internet Applications (SIGCOMM 2001); Zave, Reasoning about Identifier Spaces: How to Make Chord Correct (IEEE
 * Transactions on Software Engineering, 2017), and its Alloy model.
 */
#include <stdlib.h>

#include "assertions.h"
#include "canonical.h"
#include "capacity.h"
#include "chord.h"
#include "clocks.h"
#include "tables.h"

struct registers {
	struct tables tables; /* first. The table "clock" has the clock's time under "latest" */
	struct chord *chord;
	struct hybrid clock;
	bool no_merge; /* option */
};

/* In a simulation: the clock never goes back, not even in a restart. */
static void
check_clock(struct node *n)
{
	const struct registers *r = node_state(n);

	if (node_claims(n) && node_is_durable(n))
		node_assert_durable(n, "clock", r->clock.time);
}

static void
store_clock(struct node *n)
{
	struct registers *r = node_state(n);

	tables_set(n, "clock", "latest", json_integer(r->clock.time));
}

/* The client's next write must replace what it has read, whatever the wall clocks say. */
static void
finish_read(struct node *n, struct request *request, json_t *version)
{
	struct registers *r = node_state(n);

	if (hybrid_hear(&r->clock, chord_version_time(version)))
		store_clock(n);
	check_clock(n);
	request_reply(request, json_pack("{s:s, s:O?}", "type", "read_ok", "value", chord_version_value(version)));
}

static void
handle_read(struct node *n, const struct message *m)
{
	struct registers *r = node_state(n);
	json_t *name;
	char *key;

	if (!node_unpack(n, m, "{s:o}", "key", &name) || !capacity_admits(n, m, CHORD_ENTRY_BYTES))
		return;
	key = canonical_text(name);
	chord_get(r->chord, key, node_defer(n, m), finish_read);
	free(key);
}

static void
finish_write(struct node *, struct request *request, json_t *)
{
	request_reply_type(request, "write_ok");
}

static void
handle_write(struct node *n, const struct message *m)
{
	struct registers *r = node_state(n);
	json_auto_t *version = NULL;
	json_t *name, *value;
	char *key;

	if (!node_unpack(n, m, "{s:o, s:o}", "key", &name, "value", &value) ||
	    !capacity_admits(n, m, node_state_limit(n, CHORD_ENTRY_BYTES)))
		return;
	version = json_pack("[I, O]", (json_int_t)hybrid_tick(&r->clock, node_wall_ms(n)), value);
	store_clock(n);
	key = canonical_text(name);
	chord_put(r->chord, key, version, node_defer(n, m), finish_write);
	free(key);
}

static void
handle_chord(struct node *n, const struct message *m)
{
	struct registers *r = node_state(n);

	chord_receive(r->chord, m);
}

static void
start(struct node *n)
{
	struct registers *r = node_state(n);

	tables_start(n);
	hybrid_hear(&r->clock, json_integer_value(tables_get(n, "clock", "latest")));
	check_clock(n);
	r->chord = chord_new(n, !r->no_merge);
}

static void
stop(struct node *n)
{
	struct registers *r = node_state(n);

	chord_free(r->chord);
	tables_stop(n);
}

static json_t *
describe(struct node *n)
{
	struct registers *r = node_state(n);

	return chord_describe(r->chord);
}

static const struct route routes[] = {
    {"read", handle_read},
    {"write", handle_write},
    CHORD_ROUTES(handle_chord),
    {},
};

static const struct option_spec options[] = {
    {.name = "no-merge",
	.help = "only what the papers have: rings that a partition has left stay apart",
	.type = OPTION_FLAG,
	.offset = offsetof(struct registers, no_merge)},
    {},
};

const struct program register_chord_program = {
    .name = "register-chord",
    .summary = "registers in a distributed hash table: Chord with Zave's corrections, copies on successors",
    .state_size = sizeof(struct registers),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("register-chord"),
};
