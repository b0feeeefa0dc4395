/* Kademlia's buckets and the places of its keys, which clients cannot see, and messages that no swarm sends. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "common/runtime/host.h"
#include "harness/run/workload/registry.h"
#include "nodes/partitioning/kademlia/kademlia_internal.h"
#include "tables.h"
#include "world.h"

#define NODES  24
#define KEYS   30
#define K      4
#define FUTURE (HYBRID_MAX / 2) /* later than all clocks */

static char *no_disk[] = {(char[]){"node"}, NULL};
static char *disk[] = {(char[]){"node"}, (char[]){"--data-dir"}, (char[]){"disk"}, NULL};
static struct world w;

static void
begin(int count, uint64_t seed, char *const args[])
{
	world_new(&w, registry_find("register-kademlia"), count, seed, args);
	w.latency_min_ms = 1;
	w.latency_max_ms = 20;
	world_run(&w, NODE_STARTUP_MS + KADEMLIA_TICK_MS);
}

static int
end(void **state)
{
	(void)state;
	world_free(&w);
	return 0;
}

/* ---- as a client, and as a peer ------------------------------------------------------------ */

/* Steals the value. */
static int64_t
ask_write(int i, int key, json_t *value)
{
	return world_ask(&w, i, json_pack("{s:s, s:i, s:o}", "type", "write", "key", key, "value", value));
}

static int64_t
ask_read(int i, int key)
{
	return world_ask(&w, i, json_pack("{s:s, s:i}", "type", "read", "key", key));
}

static json_t *
await(int64_t id, const char *member)
{
	for (int ms = 0; ms < NODE_DEADLINE_MS && world_reply(&w, id) == NULL; ms += 10)
		world_run(&w, 10);
	assert_non_null(json_object_get(world_reply(&w, id), member));
	return json_object_get(world_reply(&w, id), member);
}

static void
write_at(int i, int key, int value)
{
	assert_string_equal(json_string_value(await(ask_write(i, key, json_integer(value)), "type")), "write_ok");
}

static json_int_t
read_at(int i, int key)
{
	return json_integer_value(await(ask_read(i, key), "value"));
}

/* Gives a node a version of the key 0. */
static void
store_at(int i, json_int_t time, int value)
{
	world_tell(&w, w.ids[(i + 1) % w.count], i,
	    json_pack("{s:s, s:{s:[I, i]}}", "type", "store", "versions", "0", time, value));
}

/* ---- where keys are, and where they belong ---------------------------------------------------- */

static int64_t
distance(int i, int key)
{
	char text[16];

	snprintf(text, sizeof(text), "%d", key);
	return kademlia_id(w.ids[i]) ^ kademlia_id(text);
}

/* Returns the living node that has so many living ones between itself and a key. */
static int
closest(int key, int rank)
{
	for (int i = 0; i < w.count; i++) {
		int closer = 0;

		for (int k = 0; k < w.count; k++)
			closer += w.nodes[k].node != NULL && distance(k, key) < distance(i, key);
		if (w.nodes[i].node != NULL && closer == rank)
			return i;
	}
	abort();
}

/* Returns the value that a node has stored, or 0. */
static json_int_t
held(int i, int key)
{
	char text[16];

	snprintf(text, sizeof(text), "%d", key);
	return json_integer_value(json_array_get(tables_get(w.nodes[i].node, "keys", text), 1));
}

static void
assert_in_place(int key, json_int_t value)
{
	for (int rank = 0; rank < K; rank++)
		assert_int_equal(held(closest(key, rank), key), value);
}

/* ---- tests -------------------------------------------------------------------------------------- */

static void
a_key_stays_on_about_k_nodes(void **state)
{
	int copies = 0;

	(void)state;
	begin(WORLD_NODES_MAX, 1, no_disk);
	for (int key = 0; key < KEYS; key++)
		write_at(key, key, key + 1);
	world_run(&w, 20000);
	for (int key = 0; key < KEYS; key++) {
		assert_in_place(key, key + 1);
		assert_int_equal(read_at(key + 1, key), key + 1);
		for (int i = 0; i < w.count; i++)
			copies += held(i, key) != 0;
	}
	assert_in_range(copies, K * KEYS, (K + 1) * KEYS);
}

static void
keys_at_rest_cost_no_messages(void **state)
{
	uint64_t before;

	(void)state;
	begin(K, 1, no_disk); /* no bucket is full, so none is refreshed */
	for (int key = 0; key < KEYS; key++)
		write_at(key % K, key, 1);
	world_run(&w, 2000);
	before = w.server_messages;
	world_run(&w, 60000);
	assert_int_equal(w.server_messages, before);
}

/* Nobody reads, so only the hand-over can bring the versions home. Most links are cut, each in one direction. */
static void
versions_reach_the_closest_nodes_after_any_faults(void **state)
{
	(void)state;
	for (uint64_t seed = 1; seed <= 6; seed++) {
		begin(NODES, seed, disk);
		for (int round = 1; round <= 3; round++) {
			for (int i = 0; i < NODES * NODES; i++)
				w.blocked[i / NODES][i % NODES] = random_below(&w.random, 10) < 3 + seed;
			for (int key = 0; key < KEYS; key++)
				ask_write((int)random_below(&w.random, NODES), key, json_integer(round));
			world_run(&w, NODE_DEADLINE_MS);
			for (int i = 0; i < NODES / 4; i++)
				world_restart(&w, w.options.program, (int)random_below(&w.random, NODES), disk);
			world_run(&w, 3000);
		}
		world_partition(&w, 0);
		world_run(&w, 6000);
		for (int key = 0; key < KEYS; key++)
			assert_in_place(key, 3);
		world_free(&w);
	}
}

/* The node n0 begins with the first nodes of each range as its contacts. They all die, and never come back. */
static void
dead_contacts_are_replaced(void **state)
{
	json_auto_t *before = NULL, *after = NULL;
	json_t *contacts, *name;
	size_t i;

	(void)state;
	begin(NODES, 1, no_disk);
	before = node_describe(w.nodes[0].node);
	json_array_foreach (json_object_get(json_object_get(before, "buckets"), "bit 51"), i, name)
		world_kill(&w, world_find(&w, json_string_value(name)));
	world_run(&w, 60000);
	after = node_describe(w.nodes[0].node);
	contacts = json_object_get(json_object_get(after, "buckets"), "bit 51");
	assert_int_equal(json_array_size(contacts), K);
	json_array_foreach (contacts, i, name) {
		assert_int_not_equal(world_find(&w, json_string_value(name)), -1); /* it is not "(silent)" */
		assert_non_null(w.nodes[world_find(&w, json_string_value(name))].node);
	}
}

static void
a_key_that_is_read_outlives_its_first_holders(void **state)
{
	(void)state;
	begin(NODES, 1, no_disk);
	write_at(0, 0, 7);
	for (int i = 0; i < K; i++) {
		world_run(&w, 3000);
		world_kill(&w, closest(0, 0));
		assert_int_equal(read_at(closest(0, 0), 0), 7);
		assert_int_equal(read_at(closest(0, 0), 0), 7);
	}
	world_run(&w, 3000);
	assert_in_place(0, 7);
}

/* The others have told it the latest version before, so they do not hand that over again. */
static void
a_read_repairs_a_node_that_has_lost_its_data(void **state)
{
	int loser;

	(void)state;
	begin(NODES, 1, no_disk);
	write_at(0, 0, 7);
	world_run(&w, 2000);
	for (int rank = 0; rank < K; rank++) {
		loser = closest(0, rank);
		world_restart(&w, w.options.program, loser, no_disk);
		if (rank > 0)
			store_at(loser, 1, 6); /* an old version comes first */
		world_run(&w, 3000);
		assert_int_equal(read_at(closest(0, NODES - 1), 0), 7);
		world_run(&w, 2000);
		assert_in_place(0, 7);
	}
}

static void
a_write_replaces_what_was_read_before_a_kill(void **state)
{
	int far;

	(void)state;
	begin(NODES, 1, disk);
	far = closest(0, NODES - 1);
	store_at(closest(0, 0), FUTURE, 1);
	assert_int_equal(read_at(far, 0), 1);
	world_restart(&w, w.options.program, far, disk);
	write_at(far, 0, 7);
	world_run(&w, 2000);
	assert_in_place(0, 7);
}

static void
a_restart_sends_no_key_again(void **state)
{
	char value[10000] = "";
	uint64_t before;

	(void)state;
	begin(K, 1, disk);
	memset(value, 'v', sizeof(value) - 1);
	await(ask_write(0, 0, json_string(value)), "type");
	world_run(&w, 3000);
	before = net_stats(w.net)->server_bytes;
	world_restart(&w, w.options.program, 0, disk);
	world_run(&w, 5000);
	assert_in_range(net_stats(w.net)->server_bytes - before, 1, sizeof(value) - 1);
}

static void
versions_of_the_same_time_have_one_winner(void **state)
{
	(void)state;
	begin(NODES, 1, no_disk);
	for (int rank = 0; rank < K; rank++)
		store_at(closest(0, rank), FUTURE, rank + 1);
	world_run(&w, 2000);
	assert_in_place(0, read_at(0, 0));
}

static void
a_version_that_comes_during_a_hand_over_is_not_forgotten(void **state)
{
	(void)state;
	begin(K, 1, no_disk);
	w.latency_min_ms = w.latency_max_ms = 100;
	for (int value = 1; value <= 20; value += 2) {
		store_at(0, value, value);
		world_run(&w, 50 * value);
		store_at(0, value + 1, value + 1);
		world_run(&w, 4 * KADEMLIA_TICK_MS - 50 * value);
		assert_in_place(0, value + 1);
	}
}

/* The network fails between the lookup and its stores. */
static void
a_write_that_nobody_stores_stays_with_its_node(void **state)
{
	int64_t id;
	int far;

	(void)state;
	for (int ms = 0; ms < 120; ms += 10) {
		begin(8, 1, disk);
		w.latency_min_ms = w.latency_max_ms = 10;
		far = closest(0, 7);
		id = ask_write(far, 0, json_integer(7));
		world_run(&w, ms);
		world_partition(&w, (uint32_t)1 << far);
		assert_string_equal(json_string_value(await(id, "type")), "write_ok");
		world_restart(&w, w.options.program, far, disk);
		world_partition(&w, 0);
		world_run(&w, 5000);
		assert_in_place(0, 7);
		world_free(&w);
	}
}

static json_t *
long_text(size_t length)
{
	char *text = memory_alloc(length);
	json_t *value = json_stringn(memset(text, 'a', length), length);

	free(text);
	return value;
}

static void
long_values_are_handed_over_in_parts(void **state)
{
	(void)state;
	begin(2, 1, no_disk);
	world_partition(&w, 1);
	for (int key = 0; key < KEYS; key++)
		ask_write(0, key, long_text(KADEMLIA_ENTRY_BYTES - 100));
	world_run(&w, 3000);
	world_partition(&w, 0);
	world_run(&w, 4000);
	world_kill(&w, 0);
	assert_int_equal(json_string_length(await(ask_read(1, KEYS - 1), "value")), KADEMLIA_ENTRY_BYTES - 100);
}

static void
odd_values_come_back_as_they_were(void **state)
{
	json_t *values[] = {json_null(), json_stringn("a\0b", 3), json_real(0.1), json_array()};

	(void)state;
	for (int depth = 0; depth < 900; depth++)
		values[3] = json_pack("[o]", values[3]);
	begin(8, 1, disk);
	for (int key = 0; key < 4; key++) {
		await(ask_write(closest(key, 7), key, json_incref(values[key])), "type");
		assert_true(json_equal(await(ask_read(closest(key, 6), key), "value"), values[key]));
		json_decref(values[key]);
	}
}

static void
assert_refused(int64_t id, enum error code)
{
	assert_int_equal(json_integer_value(await(id, "code")), code);
}

static void
bad_requests_are_refused(void **state)
{
	(void)state;
	begin(2, 1, no_disk);
	assert_refused(world_ask(&w, 0, json_pack("{s:s}", "type", "read")), ERROR_MALFORMED_REQUEST);
	assert_refused(world_ask(&w, 0, json_pack("{s:s, s:i}", "type", "write", "key", 0)), ERROR_MALFORMED_REQUEST);
	assert_refused(ask_write(0, 0, long_text(KADEMLIA_ENTRY_BYTES)), ERROR_ABORT);
	assert_refused(world_ask(&w, 0, json_pack("{s:s}", "type", "ping")), ERROR_NOT_SUPPORTED);
	world_kill(&w, 1);
	w.loss = 1000;
	for (int i = 0; i < KADEMLIA_LOOKUPS_MAX; i++)
		ask_read(0, 0);
	assert_refused(ask_write(0, 0, json_integer(7)), ERROR_TEMPORARILY_UNAVAILABLE);
	world_run(&w, NODE_DEADLINE_MS);
	assert_true(json_is_null(await(ask_read(0, 0), "value")));
}

static void
malformed_requests_of_peers_change_nothing(void **state)
{
	static const char *const bodies[] = {
	    "{\"type\":\"find_node\"}",
	    "{\"type\":\"find_node\",\"target\":-1}",
	    "{\"type\":\"find_node\",\"target\":4503599627370496}",
	    "{\"type\":\"find_value\",\"key\":0}",
	    "{\"type\":\"store\",\"versions\":[]}",
	    "{\"type\":\"store\",\"versions\":{\"0\":[1]}}",
	    "{\"type\":\"store\",\"versions\":{\"0\":[1,2],\"1\":[\"1\",2]}}",
	    "{\"type\":\"store\",\"versions\":{\"0\":[9223372036854775807,2]}}",
	};

	(void)state;
	begin(2, 1, no_disk);
	for (size_t i = 0; i < sizeof(bodies) / sizeof(bodies[0]); i++) {
		json_t *body = json_loads(bodies[i], 0, NULL);

		assert_non_null(body);
		world_tell(&w, "n1", 0, body);
		assert_int_equal(held(0, 0), 0);
	}
	world_tell(&w, "n0", 0, json_pack("{s:s}", "type", "ping")); /* no bucket is for the node itself */
	assert_true(json_is_null(await(ask_read(0, 0), "value")));
}

/* Reads at n0, and answers its question in the name of n1. Returns what the client gets. */
static json_int_t
read_with_answer(const char *text)
{
	json_t *answer = json_loads(text, 0, NULL);
	json_auto_t *question = NULL;
	struct envelope envelope;
	json_int_t value;
	int64_t id;

	begin(2, 1, no_disk);
	world_kill(&w, 1);
	id = ask_read(0, 0);
	envelope = net_held_at(w.net, 0);
	question = json_loadb(envelope.body, envelope.length, 0, NULL);
	assert_int_equal(json_object_set(answer, "in_reply_to", json_object_get(question, "msg_id")), 0);
	json_object_set_new(answer, "type", json_string("find_value_ok"));
	world_tell(&w, "n1", 0, answer);
	value = json_integer_value(await(id, "value"));
	world_free(&w);
	return value;
}

static void
malformed_answers_count_as_none(void **state)
{
	(void)state;
	assert_int_equal(read_with_answer("{\"version\":[1,7],\"closest\":[\"n0\",\"n1\",\"n1\"]}"), 7);
	assert_int_equal(read_with_answer("{\"version\":[0,7],\"closest\":[]}"), 0);
	assert_int_equal(read_with_answer("{\"version\":[1,7],\"closest\":\"n0\"}"), 0);
	assert_int_equal(read_with_answer("{\"version\":[1,7],\"closest\":[0]}"), 0);
	assert_int_equal(read_with_answer("{\"version\":[1,7],\"closest\":[\"nobody\"]}"), 0);
	assert_int_equal(
	    read_with_answer("{\"version\":[1,7],\"closest\":[0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0]}"), 0);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_teardown(a_key_stays_on_about_k_nodes, end),
	    cmocka_unit_test_teardown(keys_at_rest_cost_no_messages, end),
	    cmocka_unit_test(versions_reach_the_closest_nodes_after_any_faults),
	    cmocka_unit_test_teardown(dead_contacts_are_replaced, end),
	    cmocka_unit_test_teardown(a_key_that_is_read_outlives_its_first_holders, end),
	    cmocka_unit_test_teardown(a_read_repairs_a_node_that_has_lost_its_data, end),
	    cmocka_unit_test_teardown(a_write_replaces_what_was_read_before_a_kill, end),
	    cmocka_unit_test_teardown(a_restart_sends_no_key_again, end),
	    cmocka_unit_test_teardown(versions_of_the_same_time_have_one_winner, end),
	    cmocka_unit_test_teardown(a_version_that_comes_during_a_hand_over_is_not_forgotten, end),
	    cmocka_unit_test(a_write_that_nobody_stores_stays_with_its_node),
	    cmocka_unit_test_teardown(long_values_are_handed_over_in_parts, end),
	    cmocka_unit_test_teardown(odd_values_come_back_as_they_were, end),
	    cmocka_unit_test_teardown(bad_requests_are_refused, end),
	    cmocka_unit_test_teardown(malformed_requests_of_peers_change_nothing, end),
	    cmocka_unit_test(malformed_answers_count_as_none),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
