/* Calvin at moments that a sweep cannot point at: who waits for whom, what a node stores, and what it does not take. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "calvin.h"
#include "harness/run/workload/registry.h"
#include "nodes/transactions/calvin/calvin_internal.h"
#include "ordinal.h"
#include "world.h"

#define SOON_MS    1000 /* is enough for a transaction that does not wait */
#define FILLER     4000 /* bytes of a key */
#define ROUND_TXNS ((int)(CALVIN_CHECKPOINT_BYTES / FILLER) + 1)

static struct world w;
static char replicas[32];
static char *args[] = {(char[]){"node"}, (char[]){"--data-dir"}, (char[]){"disk"}, replicas, NULL};

/* ---- helpers -------------------------------------------------------------------------- */

/* Parses JSON in which ' stands for ". */
static json_t *__attribute__((format(printf, 1, 2))) parse(const char *fmt, ...)
{
	char text[2 * FILLER];
	json_t *json;
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(text, sizeof(text), fmt, ap);
	va_end(ap);
	for (char *at = text; (at = strchr(at, '\'')) != NULL;)
		*at = '"';
	json = json_loads(text, 0, NULL);
	assert_non_null(json);
	return json;
}

/* Sends a transaction (stolen), lets some time pass, and returns the id of the request. */
static int64_t
submit(int node, int64_t ms, json_t *txn)
{
	int64_t id = world_ask(&w, node, json_pack("{s:s, s:o}", "type", "txn", "txn", txn));

	world_run(&w, ms);
	return id;
}

/* The first operation of a transaction must have this value. */
static void
assert_first(int64_t id, const char *value)
{
	json_auto_t *expected = parse("[%s]", value);
	json_t *op = json_array_get(json_object_get(world_reply(&w, id), "txn"), 0);

	if (!json_equal(json_array_get(op, 2), json_array_get(expected, 0)))
		fail_msg("expected %s, got %s", value, json_dumps(world_reply(&w, id), JSON_COMPACT));
}

static void
assert_error(int64_t id, int code)
{
	assert_int_equal(ordinal(world_reply(&w, id), "code"), code);
}

static int64_t
described(int node, const char *member)
{
	json_auto_t *all = node_describe(w.nodes[node].node);

	return ordinal(all, member);
}

static bool
stores(int node, int key)
{
	struct calvin *const *calvin = node_state(w.nodes[node].node); /* its first member */
	char text[16];

	snprintf(text, sizeof(text), "%d", key);
	return json_object_get((*calvin)->storage, text) != NULL;
}

/* Returns the first key above `after` that a node stores. */
static int
key_at(int node, int after)
{
	for (int key = after + 1; key < 32; key++)
		if (stores(node, key))
			return key;
	fail_msg("n%d has too few keys", node);
	return -1;
}

/* The keys 0 to 31 begin as [0]. */
static void
begin(int count, int replica_count)
{
	json_t *txn = json_array();

	snprintf(replicas, sizeof(replicas), "--replicas=%d", replica_count);
	world_new(&w, registry_find("txn-list-append-calvin"), count, 1, args);
	w.latency_min_ms = w.latency_max_ms = 10;
	world_run(&w, NODE_STARTUP_MS + SOON_MS);
	for (int key = 0; key < 32; key++)
		json_array_append_new(txn, parse("['append', %d, 0]", key));
	assert_first(submit(0, SOON_MS, txn), "0");
}

static int
end(void **state)
{
	(void)state;
	world_free(&w);
	return 0;
}

static void
kill_and_wait(int node)
{
	world_kill(&w, node);
	world_run(&w, SOON_MS);
}

/* Its first messages may wait in the startup queue. */
static void
restart(int node)
{
	world_restart(&w, w.options.program, node, args);
	world_run(&w, NODE_STARTUP_MS + SOON_MS);
}

/* Makes the log long and leaves the lists short: it reads a long key. */
static void
fill_rounds(int node, int rounds)
{
	for (int round = 0; round < rounds; round++) {
		for (int i = 0; i < ROUND_TXNS; i++)
			submit(node, 0, parse("[['r', '%*d', null]]", FILLER, 0));
		world_run(&w, SOON_MS);
	}
}

/* ---- tests ---------------------------------------------------------------------------- */

static void
a_key_is_only_at_the_replicas_of_its_partition(void **state)
{
	(void)state;
	begin(5, 2);
	for (int key = 0; key < 32; key++)
		for (int node = 1; node < 5; node++)
			assert_true(stores(node, key) != stores(node - 1, key));
}

/* The first transaction keeps its locks while it waits for the reads of a dead node. */
static void
locks_are_granted_in_the_order_of_the_log(void **state)
{
	int shared, exclusive, other, remote;
	int64_t first, writer, late_reader, blocked_reader;

	(void)state;
	begin(3, 1);
	shared = key_at(0, -1);
	exclusive = key_at(0, shared);
	other = key_at(0, exclusive);
	remote = key_at(2, -1);
	kill_and_wait(2);
	first =
	    submit(0, 300, parse("[['r', %d, null], ['append', %d, 1], ['r', %d, null]]", shared, exclusive, remote));
	assert_first(submit(1, 300, parse("[['r', %d, null]]", shared)), "[0]");
	writer = submit(1, 100, parse("[['append', %d, 2]]", shared));
	late_reader = submit(1, 100, parse("[['r', %d, null]]", shared));
	blocked_reader = submit(1, 100, parse("[['r', %d, null]]", exclusive));
	assert_first(submit(1, 300, parse("[['append', %d, 3]]", other)), "3");
	assert_true(world_reply(&w, first) == NULL && world_reply(&w, writer) == NULL);
	assert_true(world_reply(&w, late_reader) == NULL && world_reply(&w, blocked_reader) == NULL);
	restart(2);
	assert_first(first, "[0]");
	assert_first(writer, "2");
	assert_first(late_reader, "[0, 2]");
	assert_first(blocked_reader, "[0, 1]");
}

static void
what_is_in_the_log_happens_and_what_is_refused_does_not(void **state)
{
	int key;

	(void)state;
	begin(3, 1);
	key = key_at(2, -1);
	kill_and_wait(2);
	assert_error(submit(0, NODE_DEADLINE_MS + 10, parse("[['append', %d, 1]]", key)), ERROR_TIMEOUT);
	assert_error(submit(0, 0, parse("[['append', %d, 2]]", key)), ERROR_TEMPORARILY_UNAVAILABLE);
	restart(2);
	assert_first(submit(0, SOON_MS, parse("[['r', %d, null]]", key)), "[0, 1]");
}

static void
the_log_stays_short_without_a_replica_which_then_catches_up(void **state)
{
	int key;

	(void)state;
	begin(4, 2);
	key = key_at(3, -1);
	kill_and_wait(3);
	assert_first(submit(0, SOON_MS, parse("[['append', %d, 1]]", key)), "1");
	for (int round = 0; round < 8; round++) {
		fill_rounds(0, 1);
		assert_in_range(node_stored(w.nodes[0].node), 1, 3 * CALVIN_CHECKPOINT_BYTES);
	}
	restart(3);
	kill_and_wait(1);
	assert_first(submit(0, SOON_MS, parse("[['r', %d, null]]", key)), "[0, 1]");
}

/* A node that follows the log but hears nothing of the other partition has nothing to catch up on but a reply. */
static void
a_client_does_not_wait_for_truncated_reads(void **state)
{
	json_auto_t *all = NULL;
	int leader, deaf, key;

	(void)state;
	begin(4, 2);
	all = node_describe(w.nodes[0].node);
	leader = world_find(&w, json_string_value(json_object_get(all, "leader")));
	deaf = leader ^ 2;
	key = key_at(leader ^ 1, -1);
	w.blocked[leader ^ 1][deaf] = w.blocked[leader ^ 3][deaf] = true;
	w.blocked[deaf][leader ^ 1] = w.blocked[deaf][leader ^ 3] = true;
	submit(deaf, 100, parse("[['r', %d, null]]", key));
	fill_rounds(leader, 1);
	assert_int_equal(described(deaf, "finished"), 1);
	fill_rounds(leader, 2);
	assert_int_equal(described(deaf, "finished"), described(leader, "sequenced"));
}

static void
a_checkpoint_of_other_partitions_is_refused(void **state)
{
	(void)state;
	begin(3, 1);
	fill_rounds(0, 1);
	snprintf(replicas, sizeof(replicas), "--replicas=3");
	w.nodes[0].fails = true;
	restart(0);
	fflush(w.log);
	assert_non_null(strstr(w.log_text, "this record is not one"));
}

static void
malformed_messages_change_nothing(void **state)
{
	static const char *const messages[] = {
	    "{'type': 'calvin_reads'}",
	    "{'type': 'calvin_reads', 'reads': [[2]]}",
	    "{'type': 'calvin_reads', 'reads': [[2, []]]}",
	    "{'type': 'calvin_reads', 'reads': [[2, {'0': 7}]]}",
	    "{'type': 'calvin_reads', 'reads': [[-1, {}], [9223372036854775807, {}]]}",
	    "{'type': 'calvin_fetch', 'positions': [null, -1, 9223372036854775807]}",
	    "{'type': 'calvin_behind', 'finished': 'x'}",
	    "{'type': 'calvin_checkpoint'}",
	    "{'type': 'calvin_checkpoint', 'checkpoint': {'unfinished': [[1, [9, 0, []]]]}}",
	};
	static const char *const commands[] = {
	    "7", "{'sequencer': 4, 'inputs': []}", "{'sequencer': 0, 'inputs': [[0]]}"};
	int64_t id = 0;

	(void)state;
	begin(4, 2);
	for (int node = 0; node < 4; node++) {
		for (size_t i = 0; i < sizeof(messages) / sizeof(messages[0]); i++) {
			world_tell(&w, w.ids[node ^ 1], node, parse("%s", messages[i]));
			world_tell(&w, w.ids[node ^ 2], node, parse("%s", messages[i]));
		}
		for (size_t i = 0; i < 2 * sizeof(commands) / sizeof(commands[0]); i++)
			world_tell(&w, w.ids[node ^ 1], node,
			    parse(
				"{'type': 'raft_forward', 'group': 'calvin', 'id': %d, 'incarnation': 0, 'query': %s, "
				"'command': %s, 'term': %d, 'match': 0}",
				(int)++id, i % 2 == 0 ? "true" : "false", commands[i / 2],
				(int)described(node, "term")));
	}
	id = world_ask(&w, 0, parse("{'type': 'calvin_behind', 'finished': 0}"));
	world_run(&w, SOON_MS);
	assert_error(id, ERROR_NOT_SUPPORTED);
	assert_int_equal(described(0, "sequenced"), 1);
	assert_first(submit(stores(0, 0) ? 1 : 0, SOON_MS, parse("[['r', 0, null]]")), "[0]");
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_teardown(a_key_is_only_at_the_replicas_of_its_partition, end),
	    cmocka_unit_test_teardown(locks_are_granted_in_the_order_of_the_log, end),
	    cmocka_unit_test_teardown(what_is_in_the_log_happens_and_what_is_refused_does_not, end),
	    cmocka_unit_test_teardown(the_log_stays_short_without_a_replica_which_then_catches_up, end),
	    cmocka_unit_test_teardown(a_client_does_not_wait_for_truncated_reads, end),
	    cmocka_unit_test_teardown(a_checkpoint_of_other_partitions_is_refused, end),
	    cmocka_unit_test_teardown(malformed_messages_change_nothing, end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
