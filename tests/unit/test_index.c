/* The two nodes with a secondary index: whom a request needs, updates in any order, and bad requests. */
#include "harness/run/workload/registry.h"
#include "value_help.h"
#include "world.h"

/* Of three nodes, n0 owns "k3", n1 owns "k0" and "red", and n2 owns "k1" and "blue". */
#define PUT(key, attribute) "{\"type\":\"put\",\"key\":\"" key "\",\"attribute\":\"" attribute "\"}"
#define FIND(attribute)     "{\"type\":\"find\",\"attribute\":\"" attribute "\"}"

/* Sends a request to n0, and compares one member of the reply. Returns the number of messages between nodes. */
static uint64_t
ask(struct world *w, const char *request, const char *member, const char *expected)
{
	const uint64_t before = w->server_messages;
	const int64_t id = world_ask(w, 0, json_loads(request, JSON_ALLOW_NUL, NULL));
	char *text;

	world_run(w, NODE_DEADLINE_MS - 1);
	text = json_dumps(json_object_get(world_reply(w, id), member), JSON_ENCODE_ANY | JSON_COMPACT);
	assert_non_null(text);
	assert_string_equal(text, expected);
	free(text);
	return w->server_messages - before;
}

static void
by_document_a_find_needs_all_nodes(void **state)
{
	struct world w;

	(void)state;
	world_new(&w, registry_find("index-by-document"), 3, 1, NULL);
	assert_int_equal(ask(&w, PUT("k3", "red"), "type", "\"put_ok\""), 0);
	assert_int_equal(ask(&w, FIND("red"), "keys", "[\"k3\"]"), 4);
	world_partition(&w, 1 << 2);
	assert_int_equal(ask(&w, PUT("k0", "red"), "type", "\"put_ok\""), 2);
	ask(&w, PUT("k1", "red"), "code", "0");
	ask(&w, FIND("red"), "code", "11");
	world_partition(&w, 0);
	ask(&w, FIND("red"), "keys", "[\"k3\",\"k0\"]");
	world_ask(&w, 0, json_loads(FIND("red"), 0, NULL)); /* the node stops during this one */
	world_free(&w);
}

static void
by_term_a_find_needs_one_node(void **state)
{
	struct world w;

	(void)state;
	world_new(&w, registry_find("index-by-term"), 3, 1, NULL);
	assert_int_equal(ask(&w, PUT("k3", "blue"), "type", "\"put_ok\""), 2);
	assert_int_equal(ask(&w, PUT("k3", "blue"), "type", "\"put_ok\""), 0);
	assert_int_equal(ask(&w, PUT("k1", "blue"), "type", "\"put_ok\""), 2);
	world_partition(&w, 1 << 2);
	ask(&w, PUT("k3", "red"), "type", "\"put_ok\"");
	ask(&w, FIND("red"), "keys", "[\"k3\"]");
	ask(&w, FIND("blue"), "code", "0");
	world_partition(&w, 0);
	world_run(&w, NODE_DEADLINE_MS);
	assert_int_equal(ask(&w, FIND("blue"), "keys", "[\"k1\"]"), 2);
	world_free(&w);
}

static void
a_tombstone_stops_a_late_update(void **state)
{
	struct world w;

	(void)state;
	world_new(&w, registry_find("index-by-term"), 3, 1, NULL);
	for (int version = 2; version > 0; version--)
		world_tell(&w, "n2", 1,
		    json_pack("{s:s, s:[{s:s, s:s, s:b, s:i}]}", "type", "update", "updates", "attribute", "red", "key",
			"k1", "present", version == 1, "version", version));
	ask(&w, FIND("red"), "keys", "[]");
	world_free(&w);
}

/* More updates wait for a lost node than the runtime has RPCs. They hinder no other request, and arrive quickly. */
static void
updates_for_a_lost_node_wait_in_batches(void **state)
{
	struct world w;

	(void)state;
	world_new(&w, registry_find("index-by-term"), 3, 1, NULL);
	world_partition(&w, 1 << 1);
	for (int i = 0; i <= NODE_RPCS_MAX; i++) {
		const char *attribute = i % 2 == 0 ? "red" : "black"; /* n1 owns both terms */

		world_tell(
		    &w, "c1", 0, json_pack("{s:s, s:s, s:s}", "type", "put", "key", "k3", "attribute", attribute));
	}
	world_run(&w, 1000);
	assert_in_range(w.server_messages, 0, 1);
	ask(&w, "{\"type\":\"get\",\"key\":\"k1\"}", "type", "\"get_ok\"");
	world_partition(&w, 0);
	world_run(&w, 3000);
	ask(&w, FIND("red"), "keys", "[\"k3\"]");
	assert_int_equal(ask(&w, FIND("black"), "keys", "[]"), 2);
	world_free(&w);
}

static void
bad_requests_get_errors(void **state)
{
	static const char *const nodes[] = {"index-by-document", "index-by-term"};
	static const char *const requests[] = {"{\"type\":\"put\"}", "{\"type\":\"put\",\"key\":\"k3\"}",
	    "{\"type\":\"put\",\"key\":3,\"attribute\":\"red\"}", PUT("k3\\u0000", "red"), PUT("k3", "red\\u0000"),
	    "{\"type\":\"get\",\"key\":null}", "{\"type\":\"find\",\"attribute\":[]}", FIND("\\u0000")};

	(void)state;
	for (size_t i = 0; i < sizeof(nodes) / sizeof(nodes[0]); i++) {
		struct world w;

		world_new(&w, registry_find(nodes[i]), 3, 1, NULL);
		for (size_t k = 0; k < sizeof(requests) / sizeof(requests[0]); k++)
			assert_int_equal(ask(&w, requests[k], "code", "12"), 0);
		ask(&w, "{\"type\":\"update\"}", "code", "10");
		ask(&w, FIND("red"), "keys", "[]");
		ask(&w, "{\"type\":\"get\",\"key\":\"k3\"}", "attribute", "null");
		world_free(&w);
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(by_document_a_find_needs_all_nodes),
	    cmocka_unit_test(by_term_a_find_needs_one_node),
	    cmocka_unit_test(a_tombstone_stops_a_late_update),
	    cmocka_unit_test(updates_for_a_lost_node_wait_in_batches),
	    cmocka_unit_test(bad_requests_get_errors),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
