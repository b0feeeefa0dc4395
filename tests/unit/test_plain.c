/* What the plain nodes promise and no checker sees: copies become equal, bad requests change nothing, silence follows.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "harness/run/workload/registry.h"
#include "world.h"

#define NODES 4
#define SEEDS 10
#define STEPS 200

/* Returns the reply to a request, borrowed. */
static json_t *
ask(struct world *w, int node, const char *text)
{
	int64_t msg_id = world_ask(w, node, json_loads(text, JSON_ALLOW_NUL, NULL));

	world_run(w, 100);
	assert_non_null(world_reply(w, msg_id));
	return world_reply(w, msg_id);
}

static void
assert_member(json_t *reply, const char *name, const char *text)
{
	json_auto_t *wanted = json_loads(text, JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL);

	assert_true(json_equal(json_object_get(reply, name), wanted));
}

/* Makes requests while the network loses, reorders and splits. Afterwards all nodes must fall silent. */
static void
stir(struct world *w, json_t *(*request)(struct world *, int step))
{
	uint64_t messages;

	w->latency_max_ms = 300;
	w->loss = 100;
	for (int step = 0; step < STEPS; step++) {
		if (step % 40 == 0)
			world_partition(w, (uint32_t)random_next(&w->random));
		world_ask(w, (int)(random_next(&w->random) % NODES), request(w, step));
		world_run(w, 50);
	}
	w->latency_max_ms = 10;
	w->loss = 0;
	world_partition(w, 0);
	world_run(w, 10000);
	messages = w->server_messages;
	world_run(w, 10000);
	assert_int_equal(w->server_messages, messages);
}

/* All nodes must give the same member in their replies to a request. Returns it, borrowed. */
static json_t *
agreed(struct world *w, const char *request, const char *member)
{
	json_t *first = json_object_get(ask(w, 0, request), member);

	for (int i = 1; i < NODES; i++)
		assert_true(json_equal(first, json_object_get(ask(w, i, request), member)));
	return first;
}

static json_t *
broadcast_request(struct world *w, int step)
{
	(void)w;
	return json_pack("{s:s, s:i}", "type", "broadcast", "message", step / 2);
}

static void
test_broadcast_has_each_value_once(void **state)
{
	struct world w;

	(void)state;
	for (uint64_t seed = 1; seed <= SEEDS; seed++) {
		world_new(&w, registry_find("broadcast-plain"), NODES, seed, NULL);
		w.duplication = 100;
		stir(&w, broadcast_request);
		for (int i = 0; i < NODES; i++)
			assert_int_equal(
			    json_array_size(json_object_get(ask(&w, i, "{\"type\":\"read\"}"), "messages")), STEPS / 2);
		world_free(&w);
	}
}

/* The commits of key "a" go down, so the first one is the greatest. */
static json_t *
kafka_request(struct world *w, int step)
{
	if (step % 2 == 0)
		return json_pack("{s:s, s:{s:i, s:i}}", "type", "commit_offsets", "offsets", "a", STEPS - step, "b", 0);
	return json_pack(
	    "{s:s, s:s, s:i}", "type", "send", "key", random_next(&w->random) % 2 ? "a" : "b", "msg", step);
}

static void
test_kafka_copies_become_equal(void **state)
{
	struct world w;

	(void)state;
	for (uint64_t seed = 1; seed <= SEEDS; seed++) {
		json_t *msgs;

		world_new(&w, registry_find("kafka-plain"), NODES, seed, NULL);
		stir(&w, kafka_request);
		msgs = agreed(&w, "{\"type\":\"poll\",\"offsets\":{\"a\":0,\"b\":0,\"c\":0}}", "msgs");
		assert_int_equal(json_object_size(msgs), 2);
		for (int i = 0; i < NODES; i++)
			assert_member(ask(&w, i, "{\"type\":\"list_committed_offsets\",\"keys\":[\"a\",\"b\",\"c\"]}"),
			    "offsets", "{\"a\":200,\"b\":0}");
		world_free(&w);
	}
}

static json_t *
txn_request(struct world *w, int step)
{
	(void)w;
	return json_pack("{s:s, s:[[s, i, i], [s, s, i]]}", "type", "txn", "txn", "w", 1, step, "w", "1", step);
}

/* Both keys are always written together, so the same transaction must win in both. */
static void
test_txn_copies_become_equal(void **state)
{
	struct world w;

	(void)state;
	for (uint64_t seed = 1; seed <= SEEDS; seed++) {
		json_t *reads;
		int first, second;

		world_new(&w, registry_find("txn-rw-register-plain"), NODES, seed, NULL);
		w.duplication = 100;
		stir(&w, txn_request);
		reads = agreed(&w, "{\"type\":\"txn\",\"txn\":[[\"r\",1,null],[\"r\",\"1\",null]]}", "txn");
		first = (int)json_integer_value(json_array_get(json_array_get(reads, 0), 2));
		second = (int)json_integer_value(json_array_get(json_array_get(reads, 1), 2));
		assert_true(first > 0);
		assert_int_equal(first, second);
		world_free(&w);
	}
}

static void
test_bad_requests_change_nothing(void **state)
{
	struct world w;

	(void)state;
	world_new(&w, registry_find("txn-rw-register-plain"), 1, 1, NULL);
	assert_member(ask(&w, 0, "{\"type\":\"txn\"}"), "code", "12");
	assert_member(ask(&w, 0, "{\"type\":\"txn\",\"txn\":[[\"w\",1,1],[\"append\",1,2]]}"), "code", "12");
	assert_member(ask(&w, 0, "{\"type\":\"txn\",\"txn\":[[\"w\",1,1],[\"w\",1]]}"), "code", "12");
	assert_member(ask(&w, 0, "{\"type\":\"txn\",\"txn\":[[\"r\",1,null]]}"), "txn", "[[\"r\",1,null]]");
	world_free(&w);

	world_new(&w, registry_find("kafka-plain"), 1, 1, NULL);
	assert_member(ask(&w, 0, "{\"type\":\"send\",\"key\":1,\"msg\":1}"), "code", "12");
	assert_member(ask(&w, 0, "{\"type\":\"send\",\"key\":\"a\\u0000b\",\"msg\":1}"), "code", "12");
	assert_member(ask(&w, 0, "{\"type\":\"poll\",\"offsets\":{\"a\":-1}}"), "code", "12");
	assert_member(ask(&w, 0, "{\"type\":\"commit_offsets\",\"offsets\":{\"a\":1,\"b\":\"2\"}}"), "code", "12");
	assert_member(ask(&w, 0, "{\"type\":\"list_committed_offsets\"}"), "code", "12");
	assert_member(ask(&w, 0, "{\"type\":\"list_committed_offsets\",\"keys\":\"a\"}"), "code", "12");
	assert_member(ask(&w, 0, "{\"type\":\"list_committed_offsets\",\"keys\":[\"a\",1]}"), "code", "12");
	assert_member(ask(&w, 0, "{\"type\":\"list_committed_offsets\",\"keys\":[\"a\"]}"), "offsets", "{}");
	world_free(&w);
}

/* Maelstrom's client waits for a second, and may be closed then. Leader and followers are all cut off here. */
static void
test_raft_answers_while_its_client_waits(void **state)
{
	int64_t ids[NODES];
	struct world w;

	(void)state;
	world_new(&w, registry_find("lin-kv-plain"), NODES, 1, NULL);
	world_run(&w, 5000);
	w.loss = 1000;
	for (int i = 0; i < NODES; i++)
		ids[i] = world_ask(&w, i, json_pack("{s:s, s:i, s:i}", "type", "write", "key", 0, "value", i));
	world_run(&w, 950);
	for (int i = 0; i < NODES; i++)
		assert_member(world_reply(&w, ids[i]), "code", "0");
	w.loss = 0;
	world_run(&w, 10000); /* the world allows no second answer */
	world_free(&w);
}

int
main(void)
{
	static const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_broadcast_has_each_value_once),
	    cmocka_unit_test(test_kafka_copies_become_equal),
	    cmocka_unit_test(test_txn_copies_become_equal),
	    cmocka_unit_test(test_bad_requests_change_nothing),
	    cmocka_unit_test(test_raft_answers_while_its_client_waits),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
