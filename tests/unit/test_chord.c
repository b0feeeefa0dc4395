/* Chord's pointers and the places of its keys, which clients cannot see, and messages that no swarm sends. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "clocks.h"
#include "common/runtime/host.h"
#include "harness/run/workload/registry.h"
#include "nodes/partitioning/chord/chord_internal.h"
#include "tables.h"
#include "world.h"

#define NODES 12
#define KEYS  40

static char *no_disk[] = {(char[]){"node"}, NULL};
static char *merging[] = {(char[]){"node"}, (char[]){"--data-dir"}, (char[]){"disk"}, NULL};
static char *papers_only[] = {(char[]){"node"}, (char[]){"--data-dir"}, (char[]){"disk"}, (char[]){"--no-merge"}, NULL};
static struct world w;

static void
begin(char *const args[])
{
	world_new(&w, registry_find("register-chord"), NODES, 1, args);
	w.latency_min_ms = 1;
	w.latency_max_ms = 20;
	world_run(&w, NODE_STARTUP_MS + PERIOD_MS);
	for (int key = 0; key < KEYS; key++)
		world_ask(&w, key % NODES, json_pack("{s:s, s:i, s:i}", "type", "write", "key", key, "value", key));
	world_run(&w, PERIOD_MS);
}

static int
end(void **state)
{
	(void)state;
	world_free(&w);
	return 0;
}

/* ---- the ideal ring, worked out from the names of the live nodes ------------------------ */

/* Returns the first live node at or after an identifier. */
static int
successor_of(uint64_t id)
{
	uint64_t least = ID_SPACE;
	int successor = 0;

	for (int i = 0; i < NODES; i++) {
		uint64_t distance = chord_distance(id, chord_hash(w.ids[i]));

		if (w.nodes[i].node != NULL && distance < least) {
			least = distance;
			successor = i;
		}
	}
	return successor;
}

static int
after(int i)
{
	return successor_of(chord_hash(w.ids[i]) + 1);
}

/* Returns the node at a place of a list in a node's description, or -1. */
static int
listed(int i, const char *list, size_t place)
{
	json_auto_t *state = node_describe(w.nodes[i].node);
	const char *name = json_string_value(json_array_get(json_object_get(state, list), place));

	return name != NULL ? world_find(&w, name) : -1;
}

/* Zave's Ideal. */
static bool
is_ideal(void)
{
	for (int i = 0; i < NODES; i++) {
		int next = i;

		if (w.nodes[i].node == NULL)
			continue;
		if (listed(after(i), "predecessors", 0) != i)
			return false;
		for (size_t k = 0; k < SUCCESSORS; k++) {
			next = after(next);
			if (listed(i, "successors", k) != next)
				return false;
		}
	}
	return true;
}

static bool
holds(int i, const char *key)
{
	return w.nodes[i].node != NULL && tables_get(w.nodes[i].node, "versions", key) != NULL;
}

/* The ring is ideal, and each key is at its successor, at the two nodes after that, and nowhere else. */
static void
assert_all_in_place(void)
{
	assert_true(is_ideal());
	for (int number = 0; number < KEYS; number++) {
		char key[16];
		int first;

		snprintf(key, sizeof(key), "%d", number);
		first = successor_of(chord_hash(key));
		for (int i = 0; i < NODES; i++)
			assert_int_equal(holds(i, key), i == first || i == after(first) || i == after(after(first)));
	}
}

/* ---- tests -------------------------------------------------------------------------------- */

static void
fingers_point_to_the_successors_of_their_starts(void **state)
{
	(void)state;
	begin(papers_only);
	world_kill(&w, 5);
	world_run(&w, 15000);
	for (int i = 0; i < NODES; i++) {
		json_auto_t *described = i != 5 ? node_describe(w.nodes[i].node) : NULL;
		const char *finger = "";

		for (int k = 0; i != 5 && k < ID_BITS; k++) {
			int wanted = successor_of(chord_hash(w.ids[i]) + ((uint64_t)1 << k));
			char name[16];

			snprintf(name, sizeof(name), "%d", k);
			json_unpack(
			    described, "{s:{s:s}}", "fingers", name, &finger); /* absent if like the one before */
			if (wanted != i)
				assert_string_equal(finger, w.ids[wanted]);
		}
	}
}

/* Two neighbours at a time are as many as a list of three can bear. The keys outlive all their first holders. */
static void
the_papers_alone_mend_the_ring_after_failures_and_joins(void **state)
{
	int dead[4];

	(void)state;
	begin(papers_only);
	for (int i = 0; i < 4; i++) {
		dead[i] = after(0);
		world_kill(&w, dead[i]);
		if (i % 2 == 1) {
			world_run(&w, 15000);
			assert_all_in_place();
		}
	}
	for (int i = 0; i < 4; i++)
		world_restart(&w, w.options.program, dead[i], papers_only);
	world_run(&w, 15000);
	assert_all_in_place();
}

/* The original stabilize takes the successor's predecessor without asking it. */
static void
a_dead_node_does_not_become_a_successor_again(void **state)
{
	int dead, next;

	(void)state;
	begin(papers_only);
	dead = after(0);
	next = after(dead);
	world_kill(&w, dead);
	for (int ms = 0; ms < 10000 && listed(0, "successors", 0) == dead; ms += 10)
		world_run(&w, 10);
	assert_int_equal(listed(next, "predecessors", 0), dead);
	for (int ms = 0; ms < 3000; ms += 10) {
		assert_int_equal(listed(0, "successors", 0), next);
		world_run(&w, 10);
	}
}

static void
split_and_heal(char *const args[])
{
	begin(args);
	world_partition(&w, 0x555);
	world_run(&w, 20000);
	world_partition(&w, 0);
	world_run(&w, 10000);
}

static void
the_papers_alone_leave_rings_apart(void **state)
{
	(void)state;
	split_and_heal(papers_only);
	assert_false(is_ideal());
}

static void
rings_merge(void **state)
{
	(void)state;
	split_and_heal(merging);
	assert_all_in_place();
}

static void
a_node_without_a_disk_gets_its_keys_back(void **state)
{
	(void)state;
	begin(no_disk);
	for (int i = 0; i < NODES; i++) {
		world_restart(&w, w.options.program, i, no_disk);
		world_run(&w, NODE_STARTUP_MS + 2 * PERIOD_MS);
	}
	assert_all_in_place();
}

/* Gives the key 0 a version at a node that is no holder of it. Its time is later than all clocks. */
static void
strand(int value)
{
	int stray = after(after(after(successor_of(chord_hash("0")))));
	json_int_t time = HYBRID_MAX / 2 + value;

	world_tell(&w, w.ids[after(stray)], stray,
	    json_pack("{s:s, s:{s:[I, i]}}", "type", "transfer", "versions", "0", time, value));
}

static json_int_t
read_at(int i)
{
	int64_t id = world_ask(&w, i, json_pack("{s:s, s:i}", "type", "read", "key", 0));

	world_run(&w, 500);
	return json_integer_value(json_object_get(world_reply(&w, id), "value"));
}

static void
a_version_that_comes_during_a_transfer_is_not_forgotten(void **state)
{
	(void)state;
	begin(merging);
	strand(1);
	strand(2);
	world_run(&w, 1000);
	assert_int_equal(read_at(0), 2);
	assert_all_in_place();
}

static void
a_version_whose_transfer_is_lost_is_not_forgotten(void **state)
{
	(void)state;
	begin(merging);
	w.loss = 1000;
	strand(1);
	world_run(&w, 1);
	w.loss = 0;
	world_run(&w, DEAD_TIMEOUTS * TIMEOUT_MAX_MS + 2 * PERIOD_MS);
	assert_int_equal(read_at(0), 1);
	assert_all_in_place();
}

static void
a_write_replaces_what_was_read_before_a_kill(void **state)
{
	(void)state;
	begin(merging);
	strand(1);
	world_run(&w, 1000);
	assert_int_equal(read_at(0), 1);
	world_restart(&w, w.options.program, 0, merging);
	world_run(&w, 5000);
	world_ask(&w, 0, json_pack("{s:s, s:i, s:i}", "type", "write", "key", 0, "value", 7));
	world_run(&w, 1000);
	assert_int_equal(read_at(0), 7);
}

static void
malformed_messages_change_nothing(void **state)
{
	static const char *const bodies[] = {
	    "{\"type\":\"notify\",\"predecessors\":[\"n1\",\"n2\",\"n3\",\"n4\"],\"epoch\":1}",
	    "{\"type\":\"notify\",\"predecessors\":[\"nobody\"],\"epoch\":1}",
	    "{\"type\":\"find_predecessor\",\"origin\":\"n1\",\"serial\":-1,\"attempt\":0,\"id\":1}",
	    "{\"type\":\"find_predecessor\",\"origin\":\"nobody\",\"serial\":1,\"attempt\":0,\"id\":1}",
	    "{\"type\":\"get\",\"origin\":\"n1\",\"serial\":1,\"attempt\":0,\"key\":1}",
	    "{\"type\":\"put\",\"origin\":\"n1\",\"serial\":1,\"attempt\":0,\"key\":\"x\",\"last\":true}",
	    "{\"type\":\"found\",\"serial\":1,\"version\":[1]}",
	    "{\"type\":\"transfer\",\"versions\":{\"x\":[1,2],\"y\":[\"1\",2]}}",
	};
	int64_t id;

	(void)state;
	begin(merging);
	for (size_t i = 0; i < sizeof(bodies) / sizeof(bodies[0]); i++) {
		json_t *body = json_loads(bodies[i], 0, NULL);

		assert_non_null(body);
		world_tell(&w, "n1", 0, body);
		assert_false(holds(0, "x"));
	}
	id = world_ask(&w, 0, json_pack("{s:s}", "type", "query"));
	world_run(&w, 100);
	assert_int_equal(json_integer_value(json_object_get(world_reply(&w, id), "code")), ERROR_MALFORMED_REQUEST);
	assert_all_in_place();
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_teardown(fingers_point_to_the_successors_of_their_starts, end),
	    cmocka_unit_test_teardown(the_papers_alone_mend_the_ring_after_failures_and_joins, end),
	    cmocka_unit_test_teardown(a_dead_node_does_not_become_a_successor_again, end),
	    cmocka_unit_test_teardown(the_papers_alone_leave_rings_apart, end),
	    cmocka_unit_test_teardown(rings_merge, end),
	    cmocka_unit_test_teardown(a_node_without_a_disk_gets_its_keys_back, end),
	    cmocka_unit_test_teardown(a_version_that_comes_during_a_transfer_is_not_forgotten, end),
	    cmocka_unit_test_teardown(a_version_whose_transfer_is_lost_is_not_forgotten, end),
	    cmocka_unit_test_teardown(a_write_replaces_what_was_read_before_a_kill, end),
	    cmocka_unit_test_teardown(malformed_messages_change_nothing, end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
