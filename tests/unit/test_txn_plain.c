/*
 * What txn-list-append-plain promises: a bad request changes nothing, its errors are true, names outlive a restart, and
 * its cache has a limit. Chapter 9 of the tutorial has a failing run for each mechanism that the node could lack.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "harness/run/workload/registry.h"
#include "world.h"

#define NAME       "txn-list-append-plain"
#define LATENCY_MS 10
#define CACHE_MAX  256

static void
open_world(struct world *w)
{
	assert_non_null(registry_find(NAME));
	world_new(w, registry_find(NAME), 2, 1, NULL);
	w->latency_min_ms = w->latency_max_ms = LATENCY_MS;
}

static int64_t
send_txn(struct world *w, int node, const char *txn)
{
	return world_ask(
	    w, node, json_pack("{s:s, s:o}", "type", "txn", "txn", json_loads(txn, JSON_DECODE_ANY, NULL)));
}

/* Returns the reply (borrowed), which must come before the runtime would answer for the node. */
static json_t *
await_reply(struct world *w, int64_t msg_id)
{
	for (int ms = 0; ms < NODE_DEADLINE_MS - 100 && world_reply(w, msg_id) == NULL; ms += LATENCY_MS)
		world_run(w, LATENCY_MS);
	assert_non_null(world_reply(w, msg_id));
	return world_reply(w, msg_id);
}

static void
assert_results(struct world *w, int node, const char *txn, const char *results)
{
	json_auto_t *expected = json_loads(results, 0, NULL);

	if (!json_equal(json_object_get(await_reply(w, send_txn(w, node, txn)), "txn"), expected))
		fail_msg("%s does not become %s", txn, results);
}

static void
assert_appends(struct world *w, int node, const char *txn)
{
	assert_results(w, node, txn, txn);
}

static void
assert_error(struct world *w, int64_t msg_id, enum error code)
{
	json_t *found = json_object_get(await_reply(w, msg_id), "code");

	assert_true(json_is_integer(found));
	assert_int_equal(json_integer_value(found), code);
}

static void
test_keys_and_elements_are_any_json(void **state)
{
	struct world w;

	(void)state;
	open_world(&w);
	assert_results(&w, 0, "[]", "[]");
	assert_appends(
	    &w, 0, "[[\"append\", 1, null], [\"append\", \"1\", 2], [\"append\", {\"a\": 1, \"b\": 2}, [3]]]");
	assert_results(&w, 1, "[[\"r\", 1, null], [\"r\", \"1\", null], [\"r\", {\"b\": 2, \"a\": 1}, null]]",
	    "[[\"r\", 1, [null]], [\"r\", \"1\", [2]], [\"r\", {\"b\": 2, \"a\": 1}, [[3]]]]");
	assert_results(&w, 1, "[[\"r\", \"1\", null], [\"append\", \"1\", 4], [\"r\", \"1\", null]]",
	    "[[\"r\", \"1\", [2]], [\"append\", \"1\", 4], [\"r\", \"1\", [2, 4]]]");
	world_free(&w);
}

static void
test_a_malformed_transaction_changes_nothing(void **state)
{
	static const char *const malformed[] = {
	    "7", "[[\"append\", 1, 1], [\"w\", 1, 2]]", "[[\"append\", 1, 1], [\"r\", 1]]", "[[\"append\", 1, 1], 7]"};
	struct world w;

	(void)state;
	open_world(&w);
	for (size_t i = 0; i < sizeof(malformed) / sizeof(*malformed); i++)
		assert_error(&w, send_txn(&w, 0, malformed[i]), ERROR_MALFORMED_REQUEST);
	assert_int_equal(w.server_messages, 0);
	world_free(&w);
}

/* The first append takes six messages: the read of the root, the write of a segment and the commit, with replies. */
static void
test_only_a_late_commit_leaves_the_outcome_unknown(void **state)
{
	(void)state;
	for (uint64_t timely = 0; timely < 6; timely++) {
		bool is_commit_late = timely >= 4;
		struct world w;
		int64_t msg_id;

		open_world(&w);
		msg_id = send_txn(&w, 0, "[[\"append\", 1, 1]]");
		while (w.server_messages <= timely)
			world_run(&w, 1);
		assert_int_equal(w.arrival_count, 1);
		w.arrivals[0].due_ms += 2000;
		assert_error(&w, msg_id, is_commit_late ? ERROR_TIMEOUT : ERROR_TEMPORARILY_UNAVAILABLE);
		world_run(&w, 5000);
		assert_results(
		    &w, 1, "[[\"r\", 1, null]]", is_commit_late ? "[[\"r\", 1, [1]]]" : "[[\"r\", 1, null]]");
		world_free(&w);
	}
}

static void
test_a_slow_transaction_gives_up_in_time(void **state)
{
	struct world w;

	(void)state;
	open_world(&w);
	assert_appends(&w, 0, "[[\"append\", 1, 1]]");
	w.latency_min_ms = w.latency_max_ms = 450;
	assert_error(&w, send_txn(&w, 1, "[[\"append\", 1, 2]]"), ERROR_TEMPORARILY_UNAVAILABLE);
	w.latency_min_ms = w.latency_max_ms = LATENCY_MS;
	world_run(&w, 5000);
	assert_results(&w, 0, "[[\"r\", 1, null]]", "[[\"r\", 1, [1]]]");
	world_free(&w);
}

static void
test_a_restart_replaces_no_segment(void **state)
{
	struct world w;

	(void)state;
	open_world(&w);
	assert_appends(&w, 0, "[[\"append\", 1, 1]]");
	world_restart(&w, registry_find(NAME), 0, NULL);
	assert_appends(&w, 0, "[[\"append\", 2, 1]]");
	assert_results(&w, 0, "[[\"r\", 1, null], [\"r\", 2, null]]", "[[\"r\", 1, [1]], [\"r\", 2, [1]]]");
	world_free(&w);
}

static void
test_the_cache_has_a_limit(void **state)
{
	struct world w;

	(void)state;
	open_world(&w);
	assert_appends(&w, 0, "[[\"append\", 1, 1]]");
	for (int i = 0; i < CACHE_MAX + 10; i++) {
		json_auto_t *description = NULL;

		assert_appends(&w, 0, "[[\"append\", 2, 0]]");
		description = registry_find(NAME)->describe(w.nodes[0].node);
		assert_in_range(json_integer_value(json_object_get(description, "cached")), 1, CACHE_MAX);
	}
	assert_results(&w, 0, "[[\"r\", 1, null]]", "[[\"r\", 1, [1]]]");
	world_free(&w);
}

/* Returns a transaction, as new text, with this operation on each of `count` keys from `first` on. */
static char *
each_key(const char *f, int first, int count, const char *value)
{
	struct buffer txn = {};

	for (int key = first; key < first + count; key++)
		buffer_printf(&txn, "%c[\"%s\", %d, %s]", key == first ? '[' : ',', f, key, value);
	buffer_append_char(&txn, ']');
	buffer_string(&txn);
	return txn.bytes;
}

/* An append copies a few small buckets, and a read finds each key wherever it has ended up. */
static void
test_an_append_stays_small_among_many_keys(void **)
{
	constexpr int KEYS = 4000;
	constexpr int BATCH = 50;
	struct world w;
	uint64_t bytes;

	open_world(&w);
	for (int first = 0; first < KEYS; first += BATCH) {
		char *txn = each_key("append", first, BATCH, "7");

		assert_appends(&w, 0, txn);
		free(txn);
	}
	for (int first = 0; first < KEYS; first += BATCH) {
		char *txn = each_key("r", first, BATCH, "null"), *results = each_key("r", first, BATCH, "[7]");

		assert_results(&w, 1, txn, results);
		free(txn);
		free(results);
	}
	bytes = net_stats(w.net)->server_bytes;
	assert_appends(&w, 0, "[[\"append\", 3999, 8]]");
	assert_in_range(net_stats(w.net)->server_bytes - bytes, 1, 3000);
	world_free(&w);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_keys_and_elements_are_any_json),
	    cmocka_unit_test(test_a_malformed_transaction_changes_nothing),
	    cmocka_unit_test(test_only_a_late_commit_leaves_the_outcome_unknown),
	    cmocka_unit_test(test_a_slow_transaction_gives_up_in_time),
	    cmocka_unit_test(test_a_restart_replaces_no_segment),
	    cmocka_unit_test(test_the_cache_has_a_limit),
	    cmocka_unit_test(test_an_append_stays_small_among_many_keys),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
