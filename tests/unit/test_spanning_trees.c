/*
 * broadcast-bfs and broadcast-mst against sequential algorithms, and against the bounds on their messages. The test
 * looks only at the network: the tree is the way that a value takes once the nodes have fallen silent.
 */
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "harness/run/workload/registry.h"
#include "world.h"

#define NODES    WORLD_NODES_MAX
#define SEEDS    300
#define QUIET_MS 1000 /* longer than a latency, and than a channel waits before it repeats a message */

enum family { LINE, RING, GRID, TOTAL, SPARSE, DENSE, FAMILIES };

static struct world w;
static const struct program *program;

static struct graph {
	int nodes, edges;
	bool has[NODES][NODES];
} graph;

/* What has arrived on the channels, without repeats. */
static struct traffic {
	json_int_t count[NODES][NODES]; /* [from][to] */
	int building, values;           /* messages of the algorithm, and those with a value */
	int parent[NODES];              /* where a node has got the value from */
} traffic;

/* ---- graphs ----------------------------------------------------------------- */

static int
draw(int bound)
{
	return (int)random_below(&w.random, (uint64_t)bound);
}

/* Returns whether the places i < j are joined. A random graph has the edge to `anchor`, so that it is connected. */
static bool
joins(enum family family, int i, int j, int anchor)
{
	int side = (int)ceil(sqrt(graph.nodes));

	switch (family) {
	case LINE:
		return j == i + 1;
	case RING:
		return j == i + 1 || j == i + graph.nodes - 1;
	case GRID:
		return j == i + side || (j == i + 1 && j % side != 0);
	case SPARSE:
		return i == anchor || draw(graph.nodes) == 0;
	case DENSE:
		return i == anchor || draw(3) == 0;
	default:
		return true;
	}
}

/* Shuffling the nodes over their places moves the root, and changes the weights. */
static void
make_graph(enum family family, bool shuffled)
{
	int at[NODES] = {0};

	graph = (struct graph){.nodes = w.count};
	for (int i = 0; i < graph.nodes; i++) {
		int other = shuffled ? draw(i + 1) : i;

		at[i] = at[other];
		at[other] = i;
	}
	for (int j = 1; j < graph.nodes; j++)
		for (int i = 0, anchor = draw(j); i < j; i++)
			if (joins(family, i, j, anchor)) {
				graph.has[at[i]][at[j]] = graph.has[at[j]][at[i]] = true;
				graph.edges++;
			}
}

static json_t *
encode_graph(void)
{
	json_t *topology = json_object();

	for (int i = 0; i < graph.nodes; i++) {
		json_t *ids = json_array();

		for (int j = 0; j < graph.nodes; j++)
			if (graph.has[i][j])
				json_array_append_new(ids, json_string(w.ids[j]));
		json_object_set_new(topology, w.ids[i], ids);
	}
	return topology;
}

/* ---- runs ------------------------------------------------------------------- */

/* Counts what is new in a message of a channel. */
static void
count_messages(int from, int to, json_t *body)
{
	json_int_t first = json_integer_value(json_object_get(body, "first")), *count = &traffic.count[from][to];
	json_t *messages = json_object_get(body, "messages");

	assert_true(graph.has[from][to]);
	for (; *count < first + (json_int_t)json_array_size(messages); (*count)++) {
		if (json_object_get(json_array_get(messages, (size_t)(*count - first)), "value") != NULL) {
			traffic.values++;
			traffic.parent[to] = from;
		} else {
			traffic.building++;
		}
	}
}

/* Sees each message before the program does. */
static void
watch(struct node *n, const struct message *m)
{
	if (strcmp(m->type, "channel") == 0)
		count_messages(node_find(n, m->src), node_index(n), m->body);
	for (const struct route *route = program->routes; route->type != NULL; route++)
		if (strcmp(route->type, m->type) == 0)
			route->handler(n, m);
}

static void
begin(const char *name, int nodes, uint64_t seed)
{
	static const struct route routes[] = {
	    {"topology", watch}, {"broadcast", watch}, {"channel", watch}, {NULL, NULL}};
	static struct program watched;

	program = registry_find(name);
	watched = *program;
	watched.routes = routes;
	traffic = (struct traffic){0};
	world_new(&w, &watched, nodes, seed, NULL);
}

static void
run_until_quiet(void)
{
	uint64_t before;

	do {
		before = w.server_messages;
		world_run(&w, QUIET_MS);
		assert_true(w.now_ms < 1000 * QUIET_MS);
	} while (w.server_messages > before);
}

/* Wakes the nodes up to `gap_ms` apart, lets them build the tree, and sends a value from n0 over it. */
static void
build_tree(int gap_ms)
{
	json_auto_t *topology = encode_graph();

	for (int i = 0; i < graph.nodes; i++) {
		world_ask(&w, i, json_pack("{s:s, s:O}", "type", "topology", "topology", topology));
		world_run(&w, draw(gap_ms + 1));
	}
	run_until_quiet();
	world_ask(&w, 0, json_pack("{s:s, s:i}", "type", "broadcast", "message", 1));
	run_until_quiet();
	assert_int_equal(traffic.values, graph.nodes - 1);
	fflush(w.log);
	assert_true(graph.nodes == 1 || strstr(w.log_text, "the tree is complete") != NULL);
	assert_null(strstr(w.log_text, "@assert"));
}

/* ---- the sequential algorithms ---------------------------------------------- */

/* Checks the tree against a search with a queue, and the exact number of messages. Returns their bound. */
static int
check_bfs(void)
{
	int queue[NODES] = {0}, depth[NODES] = {0}, length = 1, deepest;
	int searches = 2 * graph.edges - (graph.nodes - 1), newphases = 0;

	for (int head = 0; head < length; head++)
		for (int i = 1; i < graph.nodes; i++)
			if (graph.has[queue[head]][i] && depth[i] == 0) {
				depth[i] = depth[queue[head]] + 1;
				queue[length++] = i;
			}
	deepest = depth[queue[length - 1]];
	for (int i = 1; i < graph.nodes; i++) {
		assert_int_equal(depth[traffic.parent[i]], depth[i] - 1);
		newphases += deepest - depth[i] + 1;
	}
	assert_int_equal(traffic.building, 2 * (searches + newphases));
	return 4 * graph.edges + 2 * graph.nodes * deepest;
}

/* Kruskal's step: an edge is in the tree exactly if it joins two components. */
static void
check_edge(int *component, int i, int j)
{
	int kept = component[i], merged = component[j];

	assert_int_equal(traffic.parent[i] == j || traffic.parent[j] == i, kept != merged);
	for (int k = 0; k < graph.nodes; k++)
		if (component[k] == merged)
			component[k] = kept;
}

/* Checks the tree against Kruskal's, and returns the bound on the messages. A weight has the digits c, i and j. */
static int
check_mst(void)
{
	int component[NODES];

	for (int i = 0; i < NODES; i++)
		component[i] = i;
	for (int c = 1; c <= 7; c++)
		for (int i = 0; i < graph.nodes; i++)
			for (int j = i + 1; j < graph.nodes; j++)
				if (graph.has[i][j] && c == 1 + 3 * (i + j) % 7)
					check_edge(component, i, j);
	return 2 * graph.edges + (int)(5 * graph.nodes * log2(graph.nodes));
}

/* ---- tests ------------------------------------------------------------------ */

/* Each seed has its own graph, size and network. */
static void
sweep(const char *name, int (*check)(void))
{
	static const int latencies_ms[] = {0, 3, 30, 300};

	for (int seed = 0; seed < SEEDS; seed++) {
		begin(name, 1 + seed / FAMILIES % NODES, (uint64_t)seed);
		make_graph(seed % FAMILIES, true);
		w.latency_max_ms = latencies_ms[draw(4)];
		w.loss = w.duplication = draw(3) == 0 ? 200 : 0;
		build_tree(latencies_ms[draw(4)]);
		assert_true(traffic.building <= check());
		world_free(&w);
	}
}

/* The table in the node's first comment must have the messages that growing grids take. */
static void
check_table(const char *name, int (*check)(void))
{
	char path[64], row[64], comment[8192] = "";
	FILE *source;

	snprintf(path, sizeof(path), "nodes/gossip/%s.c", name);
	source = fopen(path, "r");
	assert_non_null(source);
	assert_true(fread(comment, 1, sizeof(comment) - 1, source) > 0);
	fclose(source);
	for (int side = 2; side * side <= NODES; side++) {
		begin(name, side * side, 1);
		make_graph(GRID, false);
		w.latency_min_ms = w.latency_max_ms = 10;
		build_tree(0);
		snprintf(row, sizeof(row), "%5d  %5d  %8d  %5d\n", graph.nodes, graph.edges, traffic.building, check());
		if (strstr(comment, row) == NULL)
			fail_msg("%s lacks the row %s", path, row);
		world_free(&w);
	}
}

static void
test_bfs(void **state)
{
	(void)state;
	sweep("broadcast-bfs", check_bfs);
	check_table("broadcast-bfs", check_bfs);
}

static void
test_mst(void **state)
{
	(void)state;
	sweep("broadcast-mst", check_mst);
	check_table("broadcast-mst", check_mst);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_bfs),
	    cmocka_unit_test(test_mst),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
