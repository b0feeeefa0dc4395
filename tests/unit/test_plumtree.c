/* The shape of Plumtree's trees, which clients cannot see, and messages that no swarm sends. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "common/runtime/host.h"
#include "harness/run/workload/registry.h"
#include "nodes/gossip/plumtree/plumtree_internal.h"
#include "world.h"

#define NODES 12

static char *no_disk[] = {(char[]){"node"}, NULL};
static struct world w;
static int value_count;

/* The nodes stand in a circle. Each is a neighbour of those that are up to `reach` places away. */
static void
begin_circle(int reach, int64_t latency_max_ms)
{
	world_new(&w, registry_find("broadcast-plumtree"), NODES, 1, no_disk);
	w.latency_min_ms = 1;
	w.latency_max_ms = latency_max_ms;
	value_count = 0;
	for (int i = 0; i < NODES; i++) {
		json_t *ids = json_array();

		for (int k = -reach; k <= reach; k++)
			json_array_append_new(ids, json_string(w.ids[(i + k + NODES) % NODES]));
		world_ask(&w, i, json_pack("{s:s, s:{s:o}}", "type", "topology", "topology", w.ids[i], ids));
	}
	world_run(&w, NODE_STARTUP_MS);
}

static int
free_world(void **state)
{
	(void)state;
	world_free(&w);
	return 0;
}

static void
broadcast_at(int i, int64_t then_ms)
{
	world_ask(&w, i, json_pack("{s:s, s:i}", "type", "broadcast", "message", value_count++));
	world_run(&w, then_ms);
}

static void
assert_all_have_all(void)
{
	for (int i = 0; i < NODES; i++) {
		int64_t id = world_ask(&w, i, json_pack("{s:s}", "type", "read"));

		world_run(&w, 1);
		assert_int_equal(json_array_size(json_object_get(world_reply(&w, id), "messages")), value_count);
	}
}

/* Returns a new reference to a member of what node i describes of the root's tree. */
static json_t *
described(int i, int root, const char *member)
{
	json_auto_t *trees = node_describe(w.nodes[i].node);
	json_t *tree;
	size_t row;

	json_array_foreach (json_object_get(trees, "trees"), row, tree)
		if (strcmp(json_string_value(json_object_get(tree, "root")), w.ids[root]) == 0)
			return json_incref(json_object_get(tree, member));
	return NULL;
}

static int
parent_of(int i, int root)
{
	json_auto_t *parent = described(i, root, "parent");

	assert_true(json_is_string(parent));
	return world_find(&w, json_string_value(parent));
}

static int
depth_of(int i, int root)
{
	int depth = 0;

	for (; i != root; i = parent_of(i, root))
		assert_true(++depth < NODES);
	return depth;
}

/* Parents lead to the root, and the eager links are exactly those from parents to their children. */
static void
assert_spanning_tree(int root)
{
	size_t links = 0;

	for (int i = 0; i < NODES; i++) {
		json_auto_t *eager = described(i, root, "eager");

		depth_of(i, root);
		for (size_t k = 0; k < json_array_size(eager); k++)
			assert_int_equal(
			    parent_of(world_find(&w, json_string_value(json_array_get(eager, k))), root), i);
		links += json_array_size(eager);
	}
	assert_int_equal(links, NODES - 1);
}

/* Many values of each sender are under way at once, and overtake each other, from the first one on. */
static void
concurrent_senders_leave_spanning_trees(void **state)
{
	uint64_t sent;

	(void)state;
	begin_circle(2, 60);
	for (int i = 0; i < 20 * NODES; i++)
		broadcast_at(i % NODES, 1);
	world_run(&w, 3000);
	assert_all_have_all();
	for (int root = 0; root < NODES; root++)
		assert_spanning_tree(root);
	sent = w.server_messages;
	world_run(&w, 10000);
	assert_int_equal(w.server_messages, sent);
}

static void
broadcast_for_a_while(void)
{
	for (int i = 0; i < 20; i++)
		broadcast_at(0, 300);
	world_run(&w, 3000);
}

static void
a_graft_goes_round_a_broken_link_until_it_is_back(void **state)
{
	(void)state;
	begin_circle(1, 5);
	broadcast_for_a_while();
	assert_int_equal(depth_of(1, 0), 1);
	w.blocked[0][1] = w.blocked[1][0] = true;
	broadcast_for_a_while();
	assert_all_have_all();
	assert_int_equal(depth_of(1, 0), NODES - 1);
	w.blocked[0][1] = w.blocked[1][0] = false;
	broadcast_for_a_while();
	assert_int_equal(depth_of(1, 0), 1);
	assert_spanning_tree(0);
}

static void
a_node_without_a_disk_gets_its_values_back(void **state)
{
	(void)state;
	begin_circle(1, 5);
	for (int i = 0; i < NODES; i++)
		broadcast_at(i, 200);
	world_run(&w, 3000);
	world_restart(&w, w.options.program, 3, no_disk);
	broadcast_at(3, 8000);
	assert_all_have_all();
}

static void
malformed_gossip_is_dropped(void **state)
{
	static const char *const bodies[] = {
	    "{\"type\":\"gossip\",\"sender\":\"x\",\"first\":-1,\"values\":[7,8],\"round\":0}",
	    "{\"type\":\"gossip\",\"sender\":\"x\",\"first\":0,\"values\":[7],\"round\":9223372036854775807}",
	    "{\"type\":\"gossip\",\"sender\":\"x\",\"first\":9223372036854775807,\"values\":[7,8],\"round\":0}",
	    "{\"type\":\"gossip\",\"sender\":\"x\",\"first\":0,\"values\":7,\"round\":0}",
	    "{\"type\":\"graft\",\"sender\":\"x\",\"first\":-1}",
	    "{\"type\":\"prune\",\"sender\":7}",
	    "{\"type\":\"ihave\",\"incarnation\":0,\"have\":{\"x\":[1,0]}}",
	    "{\"type\":\"ihave\",\"incarnation\":1,\"have\":[]}",
	};
	json_auto_t *trees = NULL;

	(void)state;
	begin_circle(1, 5);
	for (size_t i = 0; i < sizeof(bodies) / sizeof(bodies[0]); i++)
		world_tell(&w, "n1", 0, json_loads(bodies[i], 0, NULL));
	world_tell(&w, "c1", 0, json_pack("{s:s, s:s}", "type", "prune", "sender", "x"));
	trees = node_describe(w.nodes[0].node);
	assert_int_equal(json_unpack(trees, "{s:[!]}", "trees"), 0);
	broadcast_at(0, 1000);
	assert_all_have_all();
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_teardown(concurrent_senders_leave_spanning_trees, free_world),
	    cmocka_unit_test_teardown(a_graft_goes_round_a_broken_link_until_it_is_back, free_world),
	    cmocka_unit_test_teardown(a_node_without_a_disk_gets_its_values_back, free_world),
	    cmocka_unit_test_teardown(malformed_gossip_is_dropped, free_world),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
