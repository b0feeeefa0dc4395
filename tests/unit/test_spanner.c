/* Spanner in exact orders that a sweep seldom or never draws, and with input that only a faulty peer sends. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "harness/run/workload/registry.h"
#include "nodes/transactions/spanner/spanner_internal.h"
#include "world.h"

#define KEYS       8 /* enough for all groups */
#define LATENCY_MS 10

static struct world w;
static struct spanner sp; /* only its group 0 is used, without Raft */
static struct group *const group = &sp.groups[0];

/* JSON with single quotes. */
static json_t *
quoted(const char *json)
{
	char *text = memory_copy(json, strlen(json));
	json_t *value;

	for (char *at = text; (at = strchr(at, '\'')) != NULL;)
		*at = '"';
	value = json_loads(text, 0, NULL);
	free(text);
	assert_non_null(value);
	return value;
}

/* The text of a value (stolen), with single quotes, must contain the words. */
static void
assert_says(json_t *value, const char *words)
{
	char text[1024] = "";

	json_dumpb(value, text, sizeof(text) - 1, JSON_COMPACT);
	json_decref(value);
	for (char *at = text; (at = strchr(at, '"')) != NULL;)
		*at = '\'';
	if (strstr(text, words) == NULL)
		fail_msg("%s lacks %s", text, words);
}

static int
begin(void **state)
{
	(void)state;
	world_new(&w, registry_find("txn-list-append-spanner"), 3, 1, NULL);
	w.latency_min_ms = w.latency_max_ms = LATENCY_MS;
	sp = (struct spanner){.node = w.nodes[0].node, .limits = {.records = 8, .aborted = 2, .versions = 2}};
	TAILQ_INIT(&sp.attempts);
	spanner_group_init(group, &sp, 0);
	return 0;
}

static int
end(void **state)
{
	(void)state;
	spanner_group_state_free(&group->state);
	world_free(&w);
	return 0;
}

/* ---- one group ------------------------------------------------------------ */

static void
command(const char *text, const char *words)
{
	json_auto_t *json = quoted(text);

	assert_says(spanner_group_machine.apply(group, json), words);
}

/* The group coordinates a transaction that appends its id to the key k. A lower id is older. */
static void
prepare(int id, int aborts, const char *words)
{
	char text[256];

	snprintf(text, sizeof(text),
	    "{'do':'prepare','txn':{'id':%d,'start':%d,'client':0,'coordinator':0,'groups':3},"
	    "'reads':{'k':null},'appends':{'k':[%d]},'aborts':%d}",
	    id, id, id, aborts);
	command(text, words);
}

static void
write_at(int id, int s)
{
	char text[128];

	prepare(id, 0, "'type':'spanner_vote'");
	snprintf(text, sizeof(text), "{'do':'commit','id':%d,'timestamp':%d}", id, s);
	command(text, "'timestamp'");
	snprintf(text, sizeof(text), "{'do':'apply','id':%d,'timestamp':%d}", id, s);
	command(text, "'votes':[]");
}

static enum read_status
status_at(const char *keys_text, int64_t t)
{
	json_auto_t *keys = quoted(keys_text), *values = NULL;

	return spanner_group_read(group, keys, t, &values);
}

/* What a replica does that is sent the state. */
static void
pass_through_snapshot(void)
{
	json_auto_t *snapshot = spanner_group_machine.snapshot(group);

	spanner_group_state_free(&group->state);
	spanner_group_init(group, &sp, 0);
	assert_true(spanner_group_machine.restore(group, snapshot));
}

static void
an_abort_that_overtakes_its_prepare_stands(void **state)
{
	(void)state;
	command("{'do':'abort','id':1}", "{'votes':[]}");
	pass_through_snapshot();
	prepare(1, 0, "'code':30");
	command("{'do':'abort','id':2}", "{'votes':[]}");
	command("{'do':'abort','id':3}", "{'votes':[]}");
	pass_through_snapshot();
	assert_int_equal(json_array_size(group->state.aborted), 2);
	prepare(1, 0, "'code':30");
	command("{'do':'commit','id':1,'timestamp':5}", "'code':30");
	prepare(4, 3, "'id':4");
}

static void
the_older_wounds_and_the_younger_waits(void **state)
{
	(void)state;
	prepare(2, 0, "'id':2");
	prepare(3, 0, "{'votes':[],'wound':[]}");
	prepare(1, 0, "{'votes':[],'wound':[{'id':2,");
	pass_through_snapshot();
	command("{'do':'abort','id':2}", "'votes':[{'type':'spanner_vote','id':1,");
	command("{'do':'commit','id':2,'timestamp':50}", "'code':30");
	command("{'do':'commit','id':1,'timestamp':50}", "'timestamp':50");
	command("{'do':'abort','id':1}", "{'votes':[],'timestamp':50}");
	command(
	    "{'do':'apply','id':1,'timestamp':50}", "'id':3,'client':0,'group':0,'timestamp':51,'values':{'k':[1]}");
	command("{'do':'abort','id':1}", "{'votes':[],'timestamp':50}");
}

/* Its coordinator is another group, which has chosen a timestamp far above those of this one. */
static void
a_writer_is_prepared_above_an_earlier_reader(void **state)
{
	(void)state;
	command("{'do':'prepare','txn':{'id':1,'start':1,'client':0,'coordinator':1,'groups':3},"
		"'reads':{'k':null},'appends':{},'aborts':0}",
	    "'timestamp':1,");
	prepare(2, 0, "'votes':[]");
	command("{'do':'apply','id':1,'timestamp':70}", "'id':2,'client':0,'group':0,'timestamp':71,");
}

static void
reads_keep_between_the_horizon_and_safe_time(void **state)
{
	(void)state;
	write_at(1, 10);
	write_at(2, 20);
	command("{'do':'advance','reads':{'k':null},'timestamp':9}", "'values':{}");
	write_at(3, 30);
	pass_through_snapshot();
	assert_int_equal(status_at("{'k':null}", 9), READ_TOO_OLD);
	command("{'do':'advance','reads':{'k':null},'timestamp':19}", "'values':{'k':[1]}");
	command("{'do':'advance','reads':{'k':null},'timestamp':20}", "'values':{'k':[1,2]}");
	assert_int_equal(status_at("{'k':null}", 31), READ_BEHIND);
	prepare(4, 0, "'timestamp':31");
	assert_int_equal(status_at("{'k':null}", 30), READ_DONE);
	assert_int_equal(status_at("{'k':null}", 31), READ_PREPARED);
	assert_int_equal(status_at("{'other':null}", 31), READ_DONE);
	command("{'do':'advance','reads':{},'timestamp':6000000}", "'values':{}");
	assert_int_equal(group->state.tablet.count, 0);
}

static void
what_is_malformed_changes_nothing(void **state)
{
	static const char *const commands[] = {"[]", "{'do':'dance','id':1}", "{'do':'abort'}", "{'do':'apply','id':1}",
	    "{'do':'advance','timestamp':9}",
	    "{'do':'prepare','txn':{'id':7,'start':1,'client':0,'coordinator':3,'groups':1},"
	    "'reads':{},'appends':{},'aborts':0}",
	    "{'do':'prepare','txn':{'id':7,'start':1,'client':0,'coordinator':0,'groups':1},"
	    "'reads':{},'appends':{'k':1},'aborts':0}"};
	json_auto_t *before = NULL, *after = NULL;
	const char *key;
	json_t *member;

	(void)state;
	write_at(1, 10);
	before = spanner_group_machine.snapshot(group);
	for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++)
		command(commands[i], "'code':12");
	prepare(1, 0, "'code':12");
	json_object_foreach (before, key, member) {
		json_auto_t *broken = json_copy(before);

		json_object_set_new(broken, key, strcmp(key, "aborted") != 0 ? quoted("[{}]") : json_null());
		assert_false(spanner_group_machine.restore(group, broken));
	}
	after = spanner_group_machine.snapshot(group);
	assert_true(json_equal(before, after));
}

/* ---- a cluster ------------------------------------------------------------ */

static void
truetime_contains_the_time_and_differs_between_nodes(void **state)
{
	const struct spanner_options options = {.clock_error_ms = 1, .clock_drift_ms = 6};
	struct truetime a, b;
	int64_t widest_gap = 0;

	(void)state;
	truetime_init(&a, w.nodes[0].node, &options);
	truetime_init(&b, w.nodes[1].node, &options);
	for (int i = 0; i < 100; i++) {
		struct tt_interval now = truetime_now(&a);
		int64_t wall = node_wall_ms(w.nodes[0].node) * MS_US, gap = now.latest - truetime_now(&b).latest;

		assert_in_range(wall - now.earliest, 1 * MS_US, 13 * MS_US);
		assert_in_range(now.latest - wall, 2 * MS_US, 14 * MS_US);
		widest_gap = llabs(gap) > widest_gap ? llabs(gap) : widest_gap;
		world_run(&w, 70);
	}
	assert_true(widest_gap > 3 * (int64_t)MS_US);
}

/* Appends the value to all keys, or with 0 reads them. */
static int64_t
ask_all_keys(int node, int value)
{
	json_t *txn = json_array();

	for (int key = 0; key < KEYS; key++)
		json_array_append_new(
		    txn, value != 0 ? json_pack("[s, i, i]", "append", key, value) : json_pack("[s, i, n]", "r", key));
	return world_ask(&w, node, json_pack("{s:s, s:o}", "type", "txn", "txn", txn));
}

/* Asks until it gets the operations back (borrowed). */
static json_t *
insist(int node, int value)
{
	for (int tries = 0; tries < 3; tries++) {
		int64_t id = ask_all_keys(node, value);

		while (world_reply(&w, id) == NULL)
			world_run(&w, LATENCY_MS);
		if (json_object_get(world_reply(&w, id), "txn") != NULL)
			return json_object_get(world_reply(&w, id), "txn");
	}
	fail_msg("n%d gets no transaction through", node);
	return NULL;
}

static void
assert_no_records(int node)
{
	json_auto_t *described = w.options.program->describe(w.nodes[node].node);
	json_t *groups = json_object_get(described, "groups");
	const char *name;
	json_t *raft;

	assert_int_equal(json_object_size(groups), SPANNER_GROUPS);
	json_object_foreach (groups, name, raft)
		assert_says(json_pack("[O]", json_object_get(raft, "transactions")), "[[]]");
}

/* Returns whether the transaction of a node that died for good after so long has happened. */
static bool
survives_death_after(int64_t ms)
{
	const json_t *reads, *first;
	int64_t id;

	insist(1, 1);
	world_run(&w, 500);
	id = ask_all_keys(0, 2);
	world_run(&w, ms);
	world_kill(&w, 0);
	world_run(&w, 1000);
	insist(2, 3);
	reads = insist(1, 0);
	first = json_array_get(json_array_get(reads, 0), 2);
	for (size_t key = 0; key < KEYS; key++)
		assert_true(json_equal(json_array_get(json_array_get(reads, key), 2), first));
	assert_in_range(json_array_size(first), world_reply(&w, id) != NULL ? 3 : 2, 3);
	world_run(&w, 2000);
	assert_no_records(1);
	return json_array_size(first) == 3;
}

static void
others_finish_what_a_dead_node_has_begun(void **state)
{
	int happened = 0, runs = 0;

	for (int64_t ms = LATENCY_MS / 2; ms < 7 * (int64_t)LATENCY_MS; ms += LATENCY_MS, runs++) {
		happened += survives_death_after(ms);
		end(state);
		begin(state);
	}
	assert_in_range(happened, 1, runs - 1);
}

/* Four of Raft's longest time-outs would take 16 s. */
static void
slow_round_trips_do_not_prolong_a_dead_nodes_locks(void **state)
{
	for (int node = 0; node < w.count; node++) {
		insist(1, 1);
		w.latency_min_ms = w.latency_max_ms = RAFT_TIMEOUT_MAX_MS / 4;
		world_run(&w, 60000);
		w.latency_min_ms = w.latency_max_ms = LATENCY_MS;
		ask_all_keys(node, 2);
		world_run(&w, 5 * LATENCY_MS / 2);
		world_kill(&w, node);
		world_run(&w, 3 * RAFT_TIMEOUT_MAX_MS);
		assert_no_records((node + 1) % w.count);
		end(state);
		begin(state);
	}
}

static void
only_nodes_vote(void **state)
{
	int64_t id = world_ask(&w, 0, quoted("{'type':'spanner_vote','id':1,'client':0,'group':0,'values':{}}"));

	(void)state;
	world_run(&w, 1);
	assert_says(json_incref(world_reply(&w, id)), "'code':10");
	world_tell(&w, "n1", 0, quoted("{'type':'spanner_vote','id':1,'client':0,'group':99,'values':[]}"));
	insist(0, 1);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(an_abort_that_overtakes_its_prepare_stands),
	    TEST(the_older_wounds_and_the_younger_waits),
	    TEST(a_writer_is_prepared_above_an_earlier_reader),
	    TEST(reads_keep_between_the_horizon_and_safe_time),
	    TEST(what_is_malformed_changes_nothing),
	    TEST(truetime_contains_the_time_and_differs_between_nodes),
	    TEST(others_finish_what_a_dead_node_has_begun),
	    TEST(slow_round_trips_do_not_prolong_a_dead_nodes_locks),
	    TEST(only_nodes_vote),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
