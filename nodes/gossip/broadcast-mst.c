/*
 * Broadcast over the minimum spanning tree, which the nodes build with the algorithm of Gallager, Humblet
 * and Spira (GHS). The graph is the workload's topology.
 *
 * The edge between the nodes with the indexes i < j has a weight with the digits c, i and j, where
 * c = 1 + 3(i + j) mod 7. So both ends can compute it, and no two weights are equal. With more than 10
 * nodes, i and j have two digits each, and so on. This is the grid of six nodes:
 *
 *	n0 --401-- n1 --312-- n2
 *	|          |          |
 *	303        214        125
 *	|          |          |
 *	n3 --134-- n4 --745-- n5
 *
 * Each node begins as a fragment of level 0. A fragment finds its lightest outgoing edge, and connects
 * over it. If the other fragment has a higher level, it absorbs this one. If both have the same level and
 * choose the same edge, they merge into a fragment of the next level. That edge is its core, and the
 * core's weight is its name. Otherwise the fragment waits until one of these two cases holds.
 *
 * Why it works: the lightest edge out of any set of nodes is in the minimum spanning tree. A node may not
 * know its fragment's new name yet, but then its level is out of date too. So it delays its answer to a
 * test from a higher level. Tests of the lowest level never wait, so some fragment can always make
 * progress.
 *
 * Messages, besides the workload's, on reliable FIFO channels between neighbours (channel.h):
 *	connect {level}                   this is the lightest edge out of my fragment
 *	initiate {level, fragment, find}  from the core outwards: the new name, and whether to search
 *	test {level, fragment}            does this edge leave my fragment?
 *	accept, reject                    it does, or it does not
 *	report {weight}                   towards the core: the lightest outgoing edge in my subtree, if any
 *	change_root                       from the core to the node that has the lightest of all
 *	{value}                           a client's value, which tree_broadcast.h passes on
 *
 * Promises: the tree is the one that Kruskal's algorithm finds. With N nodes and E edges it takes at most
 * 2E + 5N log2 N messages: it takes two to reject an edge, each node accounts for five per level, and a
 * fragment of level L has at least 2^L nodes. Each value then takes N - 1 messages. The channels add
 * acknowledgements and repeats. Every node answers at any time, and every value reaches every node once
 * the network works. A node accepts values up to its share of --state-bytes (32 MiB).
 *
 * Assumes: the graph is connected and undirected, all nodes have the same list of nodes, and no node is
 * killed. The tree is never repaired, so values wait at a cut edge even if there is a way round it.
 *
 * The lesson: nodes that know only their own edges find the tree of a sequential algorithm. In the grid
 * above, Kruskal takes 125, 134, 214, 303 and 312. So do the nodes:
 *
 *	$ build/bin/eddy sim --replay tests/scenarios/broadcast/fragments --trace 2>&1 | grep -o 'edge .*' | sort -u
 *	edge 125 is the core of a fragment of level 1
 *	edge 134 is the core of a fragment of level 1
 *	edge 214 absorbs the fragment of n1
 *	edge 303 absorbs the fragment of n0
 *	edge 312 is the core of a fragment of level 2
 *
 * tests/unit/test_spanning_trees.c compares the tree with Kruskal's in many graphs, and counts the
 * messages. Their number depends on the timing. In square grids with a constant latency they are:
 *
 *	nodes  edges  messages  bound
 *	    4      4        32     48
 *	    9     12        81    166
 *	   16     24       141    368
 *	   25     40       338    660
 *
 * Differences from the paper: the topology wakes every node, so no message finds one asleep. Values do
 * not wait for the tree. Instead, they also cross the edges that are still Basic.
 *
 * Source: Gallager, Humblet and Spira, A Distributed Algorithm for Minimum-Weight Spanning Trees (TOPLAS
 * 1983). The numbers in the comments below refer to the paper's procedures.
 */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "assertions.h"
#include "memory.h"
#include "shapes.h"
#include "tree_broadcast.h"

constexpr int NIL = -1;
constexpr int64_t INFINITE = INT64_MAX;
constexpr int LEVEL_MAX = 30;
constexpr int QUEUED_PER_EDGE = 4; /* a connect, a test and a report that wait, and the message that has just come */

enum edge_state {
	EDGE_ABSENT,   /* that node is no neighbour */
	EDGE_BASIC,    /* undecided */
	EDGE_BRANCH,   /* in the tree */
	EDGE_REJECTED, /* not in the tree */
};

enum kind { CONNECT, INITIATE, TEST, ACCEPT, REJECT, REPORT, CHANGE_ROOT };

static const char *const kind_names[] = {"connect", "initiate", "test", "accept", "reject", "report", "change_root"};

/* A message of the paper. Each kind uses only some members. */
struct ghs_message {
	enum kind kind;
	int edge;            /* j: where it has come from */
	int level;           /* L */
	json_int_t fragment; /* F */
	bool find;           /* S: Find, or else Found */
	json_int_t weight;   /* w */
};

/* An edge is named by the index of the node at its other end. */
struct ghs {
	struct tree_broadcast broadcast; /* first */
	enum edge_state *edges;          /* SE */
	int level;                       /* LN */
	json_int_t fragment;             /* FN */
	bool find;                       /* SN: Find while this node searches, or else Found */
	int in_branch;                   /* the edge towards the core */
	int test_edge;                   /* the edge whose test is not answered yet */
	int best_edge;                   /* the edge towards the lightest outgoing one so far */
	json_int_t best_wt;              /* the weight of that outgoing edge */
	int64_t find_count;              /* how many reports are missing */
	struct ghs_message *queue;       /* the messages that have to wait, the oldest first */
	int queued;
};

/* ---- the graph -------------------------------------------------------------- */

/* Returns the weight of the edge between two nodes, as the first comment defines it. */
static json_int_t
weight_between(const struct node *n, int i, int j)
{
	json_int_t c = 1 + 3 * (i + j) % 7, base = 10;

	while (base < node_count(n))
		base *= 10;
	return (c * base + MIN(i, j)) * base + MAX(i, j);
}

static json_int_t
weight(const struct node *n, int edge)
{
	return weight_between(n, node_index(n), edge);
}

/* Returns the lightest edge in the state Basic, or NIL. */
static int
lightest_basic_edge(struct node *n)
{
	const struct ghs *g = node_state(n);
	int lightest = NIL;

	for (int i = 0; i < node_count(n); i++)
		if (g->edges[i] == EDGE_BASIC && (lightest == NIL || weight(n, i) < weight(n, lightest)))
			lightest = i;
	return lightest;
}

/* Marks the nodes that node i reaches over edges below a weight. Only an assertion may look at the whole graph. */
static void
reach_below(struct node *n, int i, json_int_t limit, bool *reached)
{
	reached[i] = true;
	for (int j = 0; j < node_count(n); j++)
		if (!reached[j] && weight_between(n, i, j) < limit && tree_broadcast_has_edge(n, i, j))
			reach_below(n, j, limit, reached);
}

/* Puts an edge into the tree. The simulator checks that it belongs there. */
static void
make_branch(struct node *n, int edge)
{
	struct ghs *g = node_state(n);

	g->edges[edge] = EDGE_BRANCH;
	if (node_claims(n)) {
		bool *reached = memory_zero((size_t)node_count(n) * sizeof(*reached));

		reach_below(n, node_index(n), weight(n, edge), reached);
		node_assert(n, !reached[edge], "no path of lighter edges joins the ends of a branch");
		free(reached);
	}
}

/* ---- messages --------------------------------------------------------------- */

/* Sends the members that this kind of message has. An infinite weight is left out. */
static void
send_on(struct node *n, int edge, struct ghs_message m)
{
	json_t *json = json_pack("{s:s}", "type", kind_names[m.kind]);

	if (m.kind == CONNECT || m.kind == INITIATE || m.kind == TEST)
		json_object_set_new(json, "level", json_integer(m.level));
	if (m.kind == INITIATE || m.kind == TEST)
		json_object_set_new(json, "fragment", json_integer(m.fragment));
	if (m.kind == INITIATE)
		json_object_set_new(json, "find", json_boolean(m.find));
	if (m.kind == REPORT && m.weight != INFINITE)
		json_object_set_new(json, "weight", json_integer(m.weight));
	channel_send(n, edge, json);
}

/* Reads a message that has come on an edge. Returns false if it is malformed. */
static bool
decode(json_t *json, int edge, struct ghs_message *m)
{
	const char *type;

	*m = (struct ghs_message){.edge = edge, .weight = INFINITE};
	m->find = json_is_true(json_object_get(json, "find"));
	if (json_unpack(json, "{s:s, s?i, s?I, s?I}", "type", &type, "level", &m->level, "fragment", &m->fragment,
		"weight", &m->weight) == -1)
		return false;
	for (m->kind = CONNECT; m->kind <= CHANGE_ROOT; m->kind++)
		if (strcmp(type, kind_names[m->kind]) == 0)
			return m->level >= 0 && m->level <= LEVEL_MAX;
	return false;
}

/* ---- finding the lightest outgoing edge ------------------------------------- */

/* Remembers that an outgoing edge of this weight lies that way, if it is the lightest so far. */
static void
consider(struct ghs *g, int edge, json_int_t w)
{
	if (w < g->best_wt) {
		g->best_edge = edge;
		g->best_wt = w;
	}
}

/* (9) Reports towards the core, once this node and all nodes behind it have ended their search. */
static void
report(struct node *n)
{
	struct ghs *g = node_state(n);

	if (g->find && g->find_count == 0 && g->test_edge == NIL) {
		g->find = false;
		send_on(n, g->in_branch, (struct ghs_message){.kind = REPORT, .weight = g->best_wt});
	}
}

/* (5) Tests the lightest edge that may still be outgoing. */
static void
test(struct node *n)
{
	struct ghs *g = node_state(n);

	g->test_edge = lightest_basic_edge(n);
	if (g->test_edge != NIL)
		send_on(
		    n, g->test_edge, (struct ghs_message){.kind = TEST, .level = g->level, .fragment = g->fragment});
	else
		report(n);
}

/* Passes this node's fragment on over a branch. During a search, the other end then owes a report. */
static void
initiate(struct node *n, int edge)
{
	struct ghs *g = node_state(n);
	struct ghs_message m = {.kind = INITIATE, .level = g->level, .fragment = g->fragment, .find = g->find};

	send_on(n, edge, m);
	if (g->find)
		g->find_count++;
}

/* (4) This node and all nodes behind it belong to a new fragment. */
static void
receive_initiate(struct node *n, const struct ghs_message *m)
{
	struct ghs *g = node_state(n);

	node_assert(n, m->level > g->level && 1 << m->level <= node_count(n), "levels rise to at most log2 N");
	node_assert(n, !g->find && g->find_count == 0, "a search ends before the next one begins");
	g->level = m->level;
	g->fragment = m->fragment;
	g->find = m->find;
	g->in_branch = m->edge;
	g->best_edge = NIL;
	g->best_wt = INFINITE;
	for (int i = 0; i < node_count(n); i++)
		if (i != m->edge && g->edges[i] == EDGE_BRANCH)
			initiate(n, i);
	if (g->find)
		test(n);
}

/* (6) Says whether an edge joins two fragments. If two tests cross within one, each counts as a reject. */
static void
receive_test(struct node *n, const struct ghs_message *m)
{
	struct ghs *g = node_state(n);

	if (m->fragment != g->fragment) {
		send_on(n, m->edge, (struct ghs_message){.kind = ACCEPT});
		return;
	}
	if (g->edges[m->edge] == EDGE_BASIC)
		g->edges[m->edge] = EDGE_REJECTED;
	if (g->test_edge != m->edge)
		send_on(n, m->edge, (struct ghs_message){.kind = REJECT});
	else
		test(n);
}

/* (7) The tested edge is this node's lightest outgoing one. */
static void
receive_accept(struct node *n, const struct ghs_message *m)
{
	struct ghs *g = node_state(n);

	g->test_edge = NIL;
	consider(g, m->edge, weight(n, m->edge));
	report(n);
}

/* (8) The tested edge lies within the fragment, so the node tries the next one. */
static void
receive_reject(struct node *n, const struct ghs_message *m)
{
	struct ghs *g = node_state(n);

	if (g->edges[m->edge] == EDGE_BASIC)
		g->edges[m->edge] = EDGE_REJECTED;
	test(n);
}

/* ---- joining fragments ------------------------------------------------------ */

/* (11) Follows the best edges to the fragment's lightest outgoing edge, and connects over it. */
static void
change_root(struct node *n)
{
	const struct ghs *g = node_state(n);

	if (g->best_edge == NIL)
		return;
	if (g->edges[g->best_edge] == EDGE_BRANCH) {
		send_on(n, g->best_edge, (struct ghs_message){.kind = CHANGE_ROOT});
	} else {
		send_on(n, g->best_edge, (struct ghs_message){.kind = CONNECT, .level = g->level});
		make_branch(n, g->best_edge);
	}
}

/* (2) A node reads its edges from the topology. It is a fragment by itself, so it connects over the lightest. */
static void
wakeup(struct node *n)
{
	struct ghs *g = node_state(n);

	for (int i = 0; i < node_count(n); i++)
		if (tree_broadcast_has_edge(n, node_index(n), i))
			g->edges[i] = EDGE_BASIC;
	g->best_edge = lightest_basic_edge(n);
	change_root(n);
}

/* (10) Collects a report. The last two cross on the core, and the side with the lighter edge goes on. */
static void
receive_report(struct node *n, const struct ghs_message *m)
{
	struct ghs *g = node_state(n);

	if (m->edge != g->in_branch) {
		g->find_count--;
		consider(g, m->edge, m->weight);
		report(n);
	} else if (m->weight > g->best_wt) {
		change_root(n);
	} else if (m->weight == INFINITE) {
		node_log(n, LOG_LEVEL_INFO, "the tree is complete");
	}
}

/* (3) Absorbs a fragment of a lower level, or merges with one that has chosen the same edge. */
static void
receive_connect(struct node *n, const struct ghs_message *m)
{
	const struct ghs *g = node_state(n);
	long long w = weight(n, m->edge);

	if (m->level < g->level) {
		node_log(n, LOG_LEVEL_INFO, "edge %lld absorbs the fragment of %s", w, node_peer(n, m->edge));
		make_branch(n, m->edge);
		initiate(n, m->edge);
	} else {
		struct ghs_message merged = {.kind = INITIATE, .level = g->level + 1, .fragment = w, .find = true};

		node_log(n, LOG_LEVEL_INFO, "edge %lld is the core of a fragment of level %d", w, merged.level);
		send_on(n, m->edge, merged);
	}
}

/* ---- the queue -------------------------------------------------------------- */

/* Returns whether this is one of the three cases in which the paper puts a message back into the queue. */
static bool
must_wait(const struct ghs *g, const struct ghs_message *m)
{
	switch (m->kind) {
	case CONNECT: /* this fragment can neither absorb the other one nor merge with it */
		return m->level >= g->level && g->edges[m->edge] == EDGE_BASIC;
	case TEST: /* this node may be in the sender's fragment without knowing it */
		return m->level > g->level;
	case REPORT: /* this side of the core has no result to compare with */
		return m->edge == g->in_branch && g->find;
	default:
		return false;
	}
}

static void
respond(struct node *n, const struct ghs_message *m)
{
	switch (m->kind) {
	case CONNECT:
		receive_connect(n, m);
		break;
	case INITIATE:
		receive_initiate(n, m);
		break;
	case TEST:
		receive_test(n, m);
		break;
	case ACCEPT:
		receive_accept(n, m);
		break;
	case REJECT:
		receive_reject(n, m);
		break;
	case REPORT:
		receive_report(n, m);
		break;
	case CHANGE_ROOT:
		change_root(n);
		break;
	}
}

/* Takes the oldest message that need not wait out of the queue. Returns false if there is none. */
static bool
dequeue(struct ghs *g, struct ghs_message *m)
{
	for (int i = 0; i < g->queued; i++) {
		if (must_wait(g, &g->queue[i]))
			continue;
		*m = g->queue[i];
		g->queued--;
		memmove(&g->queue[i], &g->queue[i + 1], (size_t)(g->queued - i) * sizeof(*m));
		return true;
	}
	return false;
}

/* Takes the next message of a channel. The response to it may end the wait of earlier ones. */
static void
deliver(struct node *n, int from, json_t *message)
{
	struct ghs *g = node_state(n);
	struct ghs_message m;

	if (decode(message, from, &m) && g->queued < QUEUED_PER_EDGE * node_count(n)) {
		g->queue[g->queued++] = m;
		while (dequeue(g, &m))
			respond(n, &m);
	}
}

/* ---- the program ------------------------------------------------------------ */

static bool
may_be_in_tree(struct node *n, int edge)
{
	const struct ghs *g = node_state(n);

	return g->edges[edge] != EDGE_ABSENT && g->edges[edge] != EDGE_REJECTED;
}

static const struct tree_broadcast_builder builder = {
    .wakeup = wakeup,
    .deliver = deliver,
    .may_be_in_tree = may_be_in_tree,
};

static void
start(struct node *n)
{
	struct ghs *g = node_state(n);

	g->in_branch = g->test_edge = g->best_edge = NIL;
	g->best_wt = INFINITE;
	g->edges = node_array(n, sizeof(*g->edges));
	g->queue = node_array(n, QUEUED_PER_EDGE * sizeof(*g->queue));
	tree_broadcast_start(n, &builder);
}

/* Returns the edges in one state, as {neighbour: weight, ...}. */
static json_t *
describe_edges(struct node *n, enum edge_state state)
{
	const struct ghs *g = node_state(n);
	json_t *edges = json_object();

	for (int i = 0; i < node_count(n); i++)
		if (g->edges[i] == state)
			json_object_set_new(edges, node_peer(n, i), json_integer(weight(n, i)));
	return edges;
}

static json_t *
describe(struct node *n)
{
	const struct ghs *g = node_state(n);
	json_t *description = json_pack("{s:s, s:i, s:I, s:o}", "role", g->find ? "find" : "found", "level", g->level,
	    "fragment", g->fragment, "in_branch", shape_node(n, g->in_branch));
	json_t *neighbours = describe_edges(n, EDGE_BASIC);

	json_object_update_new(neighbours, describe_edges(n, EDGE_BRANCH));
	json_object_update_new(neighbours, describe_edges(n, EDGE_REJECTED));
	json_object_set_new(description, "neighbours", neighbours);
	json_object_set_new(description, "links", describe_edges(n, EDGE_BRANCH));
	json_object_set_new(description, "branches", describe_edges(n, EDGE_BRANCH));
	json_object_set_new(description, "basic", describe_edges(n, EDGE_BASIC));
	return shape_add_set(description, "values", g->broadcast.values.items);
}

const struct program broadcast_mst_program = {
    .name = "broadcast-mst",
    .summary = "broadcast over the topology's minimum spanning tree, by Gallager, Humblet and Spira",
    .state_size = sizeof(struct ghs),
    .start = start,
    .stop = tree_broadcast_stop,
    .routes = tree_broadcast_routes,
    .describe = describe,
    .about = NODE_CATALOGUE("broadcast-mst", .durable_sibling = "broadcast"),
};
