/*
 * Broadcast over a breadth-first spanning tree, which the nodes build with Lynch's LayeredBFS. The graph
 * is the workload's topology, and the root is the first node.
 *
 * The root adds one layer to the tree in each phase. It sends newphase down to the deepest layer, whose
 * nodes send search to their neighbours. A node takes the sender of its first search as its parent. Then
 * reports flow back up, and tell the root whether the tree has grown. If it has not, it is complete.
 *
 * Why it works: when phase k begins, the tree has exactly the nodes that are less than k hops from the
 * root. So whoever joins in this phase is k hops away, however slow some messages are.
 *
 * Messages, besides the workload's, on reliable channels between neighbours (channel.h):
 *	newphase        to a child: add a layer
 *	search {depth}  from a node of this depth to all neighbours but its parent: be my child
 *	ack {found}     the answer: whether the search has found a child
 *	report {found}  the answer to newphase: whether any search below has found one
 *	{value}         a client's value, which tree_broadcast.h passes on
 *
 * Promises: each node gets the depth that a sequential breadth-first search gives it. Among several
 * possible parents, the fastest wins. With N nodes, E edges and a tree of depth D, that takes at most 4E
 * + 2ND messages, and (D + 1)(D + 2) latencies. Each value then takes N - 1 messages. The channels add
 * acknowledgements and repeats. Every node answers at any time, and every value reaches every node once
 * the network works. A node accepts values up to its share of --state-bytes (32 MiB).
 *
 * Assumes: the graph is connected and undirected, all nodes have the same list of nodes, and no node is
 * killed. The tree is never repaired, so values wait at a cut edge even if there is a way round it.
 *
 * The lesson: in an asynchronous network, the first message need not have come by the shortest path. Here
 * four nodes form a square, and the edge between n0 and n2 is slow. The phases wait for it. Without them,
 * n2 is found the long way round:
 *
 *	$ build/bin/eddy sim --replay tests/scenarios/broadcast/slow-edge --trace 2>&1 | grep -o 'n. joins.*'
 *	n1 joins below n0 at depth 1
 *	n2 joins below n0 at depth 1
 *	n3 joins below n1 at depth 2
 *	$ build/bin/eddy sim --replay tests/scenarios/broadcast/slow-edge --trace -- --no-layers 2>&1 |\
 *	      grep -o 'n. joins.*'
 *	n1 joins below n0 at depth 1
 *	n3 joins below n1 at depth 2
 *	n2 joins below n3 at depth 3
 *
 * tests/unit/test_spanning_trees.c compares the tree with a sequential search in many graphs, and counts
 * the messages. In square grids they are:
 *
 *	nodes  edges  messages  bound
 *	    4      4        20     32
 *	    9     12        76    120
 *	   16     24       180    288
 *	   25     40       344    560
 *
 * Differences from the book: a search carries its depth, only to show and check it. Values do not wait
 * for the tree, which takes a minute in a line of 25 nodes at 100 ms. Instead, they also cross the edges
 * that are still undecided.
 *
 * Source: Lynch, Distributed Algorithms (1996), section 15.4.
 */
#include <stdlib.h>
#include <string.h>

#include "assertions.h"
#include "shapes.h"
#include "tree_broadcast.h"

constexpr int ROOT = 0;
constexpr int NIL = -1;

enum edge_state {
	EDGE_ABSENT, /* that node is no neighbour */
	EDGE_UNDECIDED,
	EDGE_PARENT,
	EDGE_CHILD,
	EDGE_REJECTED, /* it is not in the tree */
};

struct bfs {
	struct tree_broadcast broadcast; /* first */
	bool no_layers;                  /* option */
	enum edge_state *edges;          /* by the node at the other end */
	int parent, depth;               /* NIL outside the tree; the root has no parent */
	bool has_searched;

	/* In the current phase: */
	bool *awaited; /* by node: it owes an ack or a report */
	bool found;    /* the tree has grown below this node */
};

static void begin_phase(struct node *);

/* ---- LayeredBFS ------------------------------------------------------------- */

/* Once all answers have come, a node reports to its parent, and the root decides whether to go on. */
static void
try_to_end_phase(struct node *n)
{
	const struct bfs *b = node_state(n);

	if (b->no_layers)
		return;
	for (int i = 0; i < node_count(n); i++)
		if (b->awaited[i])
			return;
	if (node_index(n) != ROOT)
		channel_send(n, b->parent, json_pack("{s:s, s:b}", "type", "report", "found", b->found));
	else if (b->found)
		begin_phase(n);
	else
		node_log(n, LOG_LEVEL_INFO, "the tree is complete");
}

/* Sends a message (stolen) whose answer the phase waits for. */
static void
ask(struct node *n, int neighbour, json_t *message)
{
	struct bfs *b = node_state(n);

	b->awaited[neighbour] = true;
	channel_send(n, neighbour, message);
}

/* In its first phase a node is in the deepest layer, and searches. It passes later phases on to its children. */
static void
begin_phase(struct node *n)
{
	struct bfs *b = node_state(n);

	b->found = false;
	for (int i = 0; i < node_count(n); i++) {
		if (b->edges[i] == EDGE_CHILD)
			ask(n, i, json_pack("{s:s}", "type", "newphase"));
		else if (!b->has_searched && b->edges[i] != EDGE_ABSENT && i != b->parent)
			ask(n, i, json_pack("{s:s, s:i}", "type", "search", "depth", b->depth));
	}
	b->has_searched = true;
	try_to_end_phase(n);
}

/* Only the first search finds this node. The assertion holds on all edges only in a breadth-first tree. */
static void
receive_search(struct node *n, int from, int depth)
{
	struct bfs *b = node_state(n);
	bool is_first = b->depth == NIL;

	b->edges[from] = is_first ? EDGE_PARENT : EDGE_REJECTED;
	channel_send(n, from, json_pack("{s:s, s:b}", "type", "ack", "found", is_first));
	if (is_first) {
		b->parent = from;
		b->depth = depth + 1;
		node_log(n, LOG_LEVEL_INFO, "%s joins below %s at depth %d", node_id(n), node_peer(n, from), b->depth);
		if (b->no_layers)
			begin_phase(n);
	}
	node_assert(n, abs(b->depth - depth) <= 1, "the depths of neighbours differ by at most 1");
}

/* Counts one answer of this phase. */
static void
receive_report(struct node *n, int from, bool found)
{
	struct bfs *b = node_state(n);

	b->awaited[from] = false;
	if (found)
		b->found = true;
	try_to_end_phase(n);
}

/* An ack decides its edge, and counts like a report. */
static void
receive_ack(struct node *n, int from, bool found)
{
	struct bfs *b = node_state(n);

	b->edges[from] = found ? EDGE_CHILD : EDGE_REJECTED;
	receive_report(n, from, found);
}

/* Takes the next message of a channel, and ignores it if it is malformed or out of place. */
static void
deliver(struct node *n, int from, json_t *message)
{
	const struct bfs *b = node_state(n);
	const char *type = "";
	int depth = NIL, found = false;

	if (json_unpack(message, "{s?s, s?i, s?b}", "type", &type, "depth", &depth, "found", &found) == -1)
		return;
	if (strcmp(type, "newphase") == 0 && from == b->parent)
		begin_phase(n);
	else if (strcmp(type, "search") == 0 && depth >= 0 && depth < node_count(n))
		receive_search(n, from, depth);
	else if (strcmp(type, "ack") == 0 && b->awaited[from])
		receive_ack(n, from, found);
	else if (strcmp(type, "report") == 0 && b->awaited[from])
		receive_report(n, from, found);
}

/* Reads this node's edges from the topology. The root then begins the first phase. */
static void
wakeup(struct node *n)
{
	struct bfs *b = node_state(n);

	for (int i = 0; i < node_count(n); i++)
		if (tree_broadcast_has_edge(n, node_index(n), i))
			b->edges[i] = EDGE_UNDECIDED;
	if (node_index(n) == ROOT) {
		b->depth = 0;
		begin_phase(n);
	}
}

/* ---- the program ------------------------------------------------------------ */

static bool
may_be_in_tree(struct node *n, int edge)
{
	const struct bfs *b = node_state(n);

	return b->edges[edge] != EDGE_ABSENT && b->edges[edge] != EDGE_REJECTED;
}

static const struct tree_broadcast_builder builder = {
    .wakeup = wakeup,
    .deliver = deliver,
    .may_be_in_tree = may_be_in_tree,
};

static void
start(struct node *n)
{
	struct bfs *b = node_state(n);

	b->parent = b->depth = NIL;
	b->edges = node_array(n, sizeof(*b->edges));
	b->awaited = node_array(n, sizeof(*b->awaited));
	tree_broadcast_start(n, &builder);
}

static bool
is_neighbour(struct node *n, int peer)
{
	const struct bfs *b = node_state(n);

	return b->edges[peer] != EDGE_ABSENT;
}

static json_t *
describe(struct node *n)
{
	const struct bfs *b = node_state(n);
	json_t *role = b->depth == NIL ? json_string("outside") : json_sprintf("layer %d", b->depth);
	json_t *children = json_array(), *description;

	for (int i = 0; i < node_count(n); i++)
		if (b->edges[i] == EDGE_CHILD)
			json_array_append_new(children, shape_node(n, i));
	description = json_pack("{s:o, s:o, s:o, s:o}", "role", role, "parent", shape_node(n, b->parent), "children",
	    children, "waits_for", shape_nodes(n, b->awaited));
	shape_add_neighbours(description, n, is_neighbour);
	shape_add_link(description, n, b->parent);
	return shape_add_set(description, "values", b->broadcast.values.items);
}

static const struct option_spec options[] = {
    {.name = "no-layers",
	.help = "a node searches as soon as it is found, so the tree need not be breadth-first",
	.type = OPTION_FLAG,
	.offset = offsetof(struct bfs, no_layers)},
    {},
};

const struct program broadcast_bfs_program = {
    .name = "broadcast-bfs",
    .summary = "broadcast over a breadth-first tree of the topology, which is built layer by layer",
    .state_size = sizeof(struct bfs),
    .start = start,
    .stop = tree_broadcast_stop,
    .routes = tree_broadcast_routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("broadcast-bfs", .durable_sibling = "broadcast"),
};
