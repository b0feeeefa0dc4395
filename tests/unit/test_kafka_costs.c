/* What kafka keeps, sends and refuses with much data, a slow network or a lost peer. n0 owns the key "8", n1 "7". */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "common/replication/replication_internal.h"
#include "harness/run/workload/registry.h"
#include "world.h"

#define RELAY_MS 10000 /* the promise: in this time the others pass on the log of a node that is gone */

static char name[] = "kafka", data_dir[] = "--data-dir", where[] = "disk", limits[] = "--small-limits";
static char *const disk[] = {name, data_dir, where, NULL};

static void
begin(struct world *w, int count, int64_t latency_ms, char *const args[])
{
	world_new(w, registry_find("kafka"), count, 1, args);
	w->latency_min_ms = w->latency_max_ms = latency_ms;
	world_run(w, 5000);
}

/* Sends a text of that length. Returns the request's id. */
static int64_t
send_text(struct world *w, int node, const char *key, int length)
{
	return world_ask(
	    w, node, json_pack("{s:s, s:s, s:o}", "type", "send", "key", key, "msg", json_sprintf("%*d", length, 1)));
}

/* The key "same" never changes, and must not keep the commit alive. */
static void
commit(struct world *w, int node, int offset)
{
	world_tell(w, "c1", node,
	    json_pack("{s:s, s:{s:i, s:i}}", "type", "commit_offsets", "offsets", "k", offset, "same", 0));
}

static json_int_t
committed_at(struct world *w, int node)
{
	int64_t id = world_ask(w, node, json_pack("{s:s, s:[s]}", "type", "list_committed_offsets", "keys", "k"));

	return json_integer_value(json_object_get(json_object_get(world_reply(w, id), "offsets"), "k"));
}

static bool
shows(struct world *w, int node, const char *key, int offset)
{
	int64_t id = world_ask(w, node, json_pack("{s:s, s:{s:i}}", "type", "poll", "offsets", key, offset));

	return json_object_get(json_object_get(world_reply(w, id), "msgs"), key) != NULL;
}

/* Returns how many entries a node keeps, in its own log and in its copies. */
static size_t
kept_at(struct world *w, int node)
{
	const struct replication *r = replication_of(w->nodes[node].node);
	size_t count = r->log->count - r->log->replaced;

	for (int peer = 0; peer < w->count; peer++)
		if (r->links[peer] != NULL && r->links[peer]->copy != NULL)
			count += r->links[peer]->copy->count - r->links[peer]->copy->replaced;
	return count;
}

/* ---- memory ----------------------------------------------------------------------- */

static void
forgets_what_all_nodes_have(void **state)
{
	struct world w;

	(void)state;
	begin(&w, 3, 1, disk);
	for (int i = 0; i < 300; i++) {
		send_text(&w, i % 3, "8", 10);
		commit(&w, i % 3, i);
		world_run(&w, 5);
	}
	world_restart(&w, w.options.program, 2, disk);
	world_run(&w, 2 * REPLICATION_HEARTBEAT_MS);
	for (int node = 0; node < 3; node++) {
		assert_int_equal(kept_at(&w, node), 0);
		assert_true(shows(&w, node, "8", 299));
	}
	world_free(&w);
}

/* An acknowledgement usually waits for half a second, in which a busy writer would pile up entries. */
static void
acknowledges_a_burst_at_once(void **state)
{
	struct world w;

	(void)state;
	begin(&w, 2, 1, NULL);
	for (int i = 0; i < 2000; i++)
		send_text(&w, 0, "8", 1);
	world_run(&w, 150);
	assert_int_equal(kept_at(&w, 0), 0);
	world_free(&w);
}

/* A forward is of no use to the lost node. The append shares a large message with the partition log. */
static void
keeps_each_message_once_for_a_lost_node(void **state)
{
	const struct entry_log *copy;
	struct world w;

	(void)state;
	begin(&w, 3, 1, disk);
	world_kill(&w, 2);
	for (int i = 0; i < 100; i++)
		send_text(&w, 1, "8", i < 99 ? 10 : 10000);
	world_run(&w, 10000);
	assert_int_equal(kept_at(&w, 0), 100);
	assert_int_equal(kept_at(&w, 1), 100);
	copy = replication_of(w.nodes[1].node)->links[0]->copy;
	assert_true(copy->entries[0].is_text);
	assert_int_equal(json_array_get(copy->entries[99].json, 1)->refcount, 2);
	world_kill(&w, 0);
	world_restart(&w, w.options.program, 2, disk);
	committed_at(&w, 2); /* it has started empty, so its first request waits for the dead node */
	world_run(&w, RELAY_MS);
	assert_true(shows(&w, 2, "8", 99));
	world_free(&w);
}

static void
drops_replaced_commits_that_a_lost_node_lacks(void **state)
{
	const int count = 30000;
	struct world w;

	(void)state;
	begin(&w, 3, 1, NULL);
	world_partition(&w, 1 << 2);
	for (int i = 1; i <= count; i++) {
		commit(&w, 0, i);
		if (i % 100 == 0)
			world_run(&w, 100);
	}
	world_run(&w, 1000);
	assert_in_range(kept_at(&w, 0), 1, count / 6);
	assert_in_range(kept_at(&w, 1), 1, count / 6);
	world_kill(&w, 0);
	world_partition(&w, 0);
	world_run(&w, RELAY_MS);
	assert_int_equal(committed_at(&w, 2), count);
	world_free(&w);
}

/*
 * n1 has n0's commit of 5. n0 drops that commit, as it has heard of n3's 7. Then n2 gets n0's log, and n0 and n3 die.
 * n2 will not ask n1 for a place that it has passed.
 */
static void
a_part_makes_up_for_the_commits_that_it_lacks(void **state)
{
	struct world w;

	(void)state;
	begin(&w, 4, 1, NULL);
	commit(&w, 3, 1);
	world_run(&w, 1000);
	world_partition(&w, 1 << 2);
	commit(&w, 0, 5);
	world_run(&w, 200);
	world_partition(&w, 1 << 1 | 1 << 2);
	w.blocked[1][2] = w.blocked[2][1] = true;
	commit(&w, 3, 7);
	world_run(&w, 5000);
	world_kill(&w, 3);
	w.blocked[0][2] = w.blocked[2][0] = false;
	for (int step = 0; step < 2000 && link_of(w.nodes[2].node, 0)->received == 0; step++)
		world_run(&w, 1);
	world_kill(&w, 0);
	world_partition(&w, 0);
	world_run(&w, RELAY_MS);
	assert_int_equal(committed_at(&w, 1), 7);
	assert_int_equal(committed_at(&w, 2), 7);
	world_free(&w);
}

/* Commits come at all nodes, while links fail and return. Then one node dies. */
static void
survivors_agree_on_commits(void **state)
{
	(void)state;
	for (int seed = 1; seed <= 40; seed++) {
		char text[16];
		struct world w;

		snprintf(text, sizeof(text), "%d", seed);
		world_new(&w, registry_find("kafka"), 4, (uint64_t)seed, (char *[]){name, limits, text, NULL});
		w.latency_max_ms = 100;
		for (int i = 1; i <= 100; i++) {
			if (i % 20 == 1)
				world_partition(&w, (uint32_t)random_next(&w.random));
			commit(&w, (int)random_below(&w.random, 4), i);
			world_run(&w, 200);
		}
		world_kill(&w, 0);
		world_partition(&w, 0);
		world_run(&w, RELAY_MS);
		assert_int_equal(committed_at(&w, 1), committed_at(&w, 2));
		assert_int_equal(committed_at(&w, 1), committed_at(&w, 3));
		world_free(&w);
	}
}

/* ---- time ------------------------------------------------------------------------- */

static int64_t (*real_wait)(struct node *, json_t *, int);
static size_t waits;

static int64_t
counted_wait(struct node *n, json_t *entry, int peer)
{
	waits++;
	return real_wait(n, entry, peer);
}

/* The engine asks wait() about each entry that it looks at. */
static void
an_idle_node_does_not_read_its_log(void **state)
{
	struct replication_program counting;
	struct replication *r;
	struct world w;

	(void)state;
	begin(&w, 3, 1, NULL);
	world_kill(&w, 2);
	for (int i = 0; i < 2000; i++)
		send_text(&w, 1, i % 2 == 0 ? "8" : "7", 1);
	world_run(&w, 10000);
	r = replication_of(w.nodes[1].node);
	counting = *r->program;
	real_wait = counting.wait;
	counting.wait = counted_wait;
	r->program = &counting;
	world_run(&w, 10000);
	assert_int_equal(waits, 0);
	world_free(&w);
}

/* 12 MB are twenty messages. One part per question, or per round trip, would take too long. */
static void
passes_on_a_long_log_quickly(void **state)
{
	uint64_t before;
	struct world w;

	(void)state;
	begin(&w, 3, 500, NULL);
	world_partition(&w, 1 << 2);
	for (int i = 0; i < 20; i++)
		send_text(&w, 0, "8", 600000);
	world_run(&w, 10000);
	world_kill(&w, 0);
	world_partition(&w, 0);
	before = net_stats(w.net)->server_bytes;
	world_run(&w, RELAY_MS);
	assert_true(shows(&w, 2, "8", 19));
	assert_in_range(net_stats(w.net)->server_bytes - before, 0, 20 * 600000 * 3 / 2);
	world_free(&w);
}

/* With the longest latency that the node promises, nothing is overdue. */
static void
suspects_nobody_in_a_slow_network(void **state)
{
	struct world w;

	(void)state;
	begin(&w, 3, 500, NULL);
	for (int i = 0; i < 40; i++) {
		int64_t id = send_text(&w, i % 3, i % 2 == 0 ? "8" : "7", 1);

		for (int step = 0; step < 20; step++) {
			world_run(&w, 100);
			assert_int_equal(link_of(w.nodes[0].node, 1)->state, LINK_OPEN);
		}
		assert_non_null(json_object_get(world_reply(&w, id), "offset"));
	}
	world_free(&w);
}

/* One lost message makes the owner suspected. Only a second one makes it silent. */
static void
takes_sends_for_a_suspected_owner(void **state)
{
	struct world w;
	int64_t id;

	(void)state;
	begin(&w, 2, 100, NULL);
	world_partition(&w, 1);
	send_text(&w, 1, "8", 1);
	for (int step = 0; step < 300 && link_of(w.nodes[1].node, 0)->state == LINK_OPEN; step++)
		world_run(&w, 10);
	world_partition(&w, 0);
	id = send_text(&w, 1, "8", 1);
	world_run(&w, 1000);
	assert_int_equal(json_integer_value(json_object_get(world_reply(&w, id), "offset")), 1);
	world_free(&w);
}

int
main(void)
{
	static const struct CMUnitTest tests[] = {
	    cmocka_unit_test(forgets_what_all_nodes_have),
	    cmocka_unit_test(acknowledges_a_burst_at_once),
	    cmocka_unit_test(keeps_each_message_once_for_a_lost_node),
	    cmocka_unit_test(drops_replaced_commits_that_a_lost_node_lacks),
	    cmocka_unit_test(a_part_makes_up_for_the_commits_that_it_lacks),
	    cmocka_unit_test(survivors_agree_on_commits),
	    cmocka_unit_test(an_idle_node_does_not_read_its_log),
	    cmocka_unit_test(passes_on_a_long_log_quickly),
	    cmocka_unit_test(suspects_nobody_in_a_slow_network),
	    cmocka_unit_test(takes_sends_for_a_suspected_owner),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
