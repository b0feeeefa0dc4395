/* What stars cost after the hub's death: bytes follow what a node lacks, and a node that is far behind is fed at once.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "harness/run/workload/registry.h"
#include "world.h"

#define NODES       10
#define NOTICE_MS   7000   /* the promise: four seconds to notice the hub's death, and three to ask all others */
#define QUIET_BYTES 150000 /* of the questions and answers among NODES that agree, in twice that time */

static char name[] = "node", data_dir[] = "--data-dir", where[] = "disk";
static char *const disk[] = {name, data_dir, where, NULL};

/* A log without keys, and a log with keys. */
static const char *const programs[] = {"broadcast", "txn-rw-register-hat"};

static void
begin(struct world *w, const char *program, int count, int64_t latency_ms, char *const args[])
{
	world_new(w, registry_find(program), count, 1, args);
	w->latency_min_ms = w->latency_max_ms = latency_ms;
	world_run(w, 5000);
}

static uint64_t
bytes_sent(const struct world *w)
{
	return net_stats(w->net)->server_bytes;
}

static bool
is_broadcast(const struct world *w)
{
	return strcmp(w->options.program->name, "broadcast") == 0;
}

/* Writes the value with this number, as a text of that length. */
static void
write_at(struct world *w, int node, int number, int length)
{
	json_t *value = json_sprintf("%-*d", length, number);

	if (is_broadcast(w))
		world_ask(w, node, json_pack("{s:s, s:o}", "type", "broadcast", "message", value));
	else
		world_ask(w, node, json_pack("{s:s, s:[[s, i, o]]}", "type", "txn", "txn", "w", number, value));
	json_object_clear(w->replies);
}

/* Asserts that a node shows the values from 0 to before `count`. */
static void
assert_has(struct world *w, int node, int count)
{
	json_t *txn = json_array(), *reply, *read;
	size_t shown = 0, i;

	for (int key = 0; key < count; key++)
		json_array_append_new(txn, json_pack("[s, i, n]", "r", key));
	reply = world_reply(
	    w, world_ask(w, node, json_pack("{s:s, s:o}", "type", is_broadcast(w) ? "read" : "txn", "txn", txn)));
	json_array_foreach (json_object_get(reply, "txn"), i, read)
		shown += json_is_string(json_array_get(read, 2));
	assert_int_equal(shown + json_array_size(json_object_get(reply, "messages")), count);
	json_object_clear(w->replies);
}

/* All nodes write in turn, so that each has entries of its own and entries from the hub. */
static void
fill(struct world *w, int count, int length)
{
	for (int i = 0; i < count; i++) {
		write_at(w, i % w->count, i, length);
		world_run(w, 20);
	}
}

/* Lets the survivors find each other. Returns the bytes that they have sent meanwhile. */
static uint64_t
recover(struct world *w, int count)
{
	uint64_t before = bytes_sent(w);

	world_run(w, 2 * NOTICE_MS);
	for (int node = 0; node < w->count; node++)
		if (w->nodes[node].node != NULL)
			assert_has(w, node, count);
	return bytes_sent(w) - before;
}

static void
spokes_that_agree_send_no_values(void **state)
{
	(void)state;
	for (size_t i = 0; i < 2; i++)
		for (int count = 30; count <= 300; count *= 10) {
			struct world w;

			begin(&w, programs[i], NODES, 10, NULL);
			fill(&w, count, 2000);
			world_run(&w, 4000);
			world_kill(&w, 0);
			assert_in_range(recover(&w, count), 0, QUIET_BYTES);
			world_free(&w);
		}
}

/* Each spoke has another prefix of the hub's log then. */
static void
a_hub_that_dies_while_busy_costs_only_the_last_values(void **state)
{
	(void)state;
	for (size_t i = 0; i < 2; i++) {
		struct world w;

		begin(&w, programs[i], NODES, 10, NULL);
		w.latency_max_ms = 100;
		fill(&w, 500, 1000);
		world_kill(&w, 0);
		for (int k = 400; k < 500; k += NODES) /* the hub may have taken its own last values with it */
			write_at(&w, 1, k, 1000);
		assert_in_range(recover(&w, 500), 0, QUIET_BYTES + 50 * 1000 * NODES * 2);
		world_free(&w);
	}
}

/* The hub acknowledges n1's value while it holds its own log back from n1. n2 has all that n1 has of that log. */
static void
a_value_that_only_the_dead_hub_had_acknowledged_spreads(void **state)
{
	(void)state;
	for (size_t i = 0; i < 2; i++) {
		struct world w;

		begin(&w, programs[i], 3, 10, NULL);
		write_at(&w, 0, 0, 10);
		world_run(&w, 4000);
		world_partition(&w, 1 << 2);
		w.blocked[0][1] = true;
		write_at(&w, 0, 2, 5000); /* the hub will take this value with it */
		write_at(&w, 1, 1, 10);
		world_run(&w, 10000);
		w.blocked[0][1] = false;
		w.blocked[1][0] = true;
		world_run(&w, 3000);
		world_kill(&w, 0);
		world_partition(&w, 0);
		recover(&w, 2);
		world_free(&w);
	}
}

static void
spokes_remember_through_a_restart_what_they_share(void **state)
{
	(void)state;
	for (size_t i = 0; i < 2; i++) {
		struct world w;

		begin(&w, programs[i], NODES, 10, disk);
		fill(&w, 100, 2000);
		world_run(&w, 8000);
		world_kill(&w, 0);
		for (int node = 1; node < NODES; node++)
			world_restart(&w, w.options.program, node, disk);
		assert_in_range(recover(&w, 100), 0, QUIET_BYTES);
		world_free(&w);
	}
}

/* Each value must reach eight nodes. Without the prefixes of spokes' logs, every pair would exchange it. */
static void
a_value_reaches_each_spoke_about_once_without_the_hub(void **state)
{
	const int count = 200, length = 5000;

	(void)state;
	for (size_t i = 0; i < 2; i++) {
		uint64_t before;
		struct world w;

		begin(&w, programs[i], NODES, 10, NULL);
		world_kill(&w, 0);
		before = bytes_sent(&w);
		for (int k = 0; k < count; k++) {
			write_at(&w, 1 + k % (NODES - 1), k, length);
			world_run(&w, 50);
		}
		recover(&w, count);
		assert_in_range(bytes_sent(&w) - before, 0, (NODES - 2) * count * length * 3 / 2);
		world_free(&w);
	}
}

/* 12 MB are four parts that double, and would be twelve that do not. Every other spoke could send them. */
static void
one_spoke_feeds_a_spoke_that_is_far_behind(void **state)
{
	const int count = 120, length = 100000;
	uint64_t before;
	struct world w;

	(void)state;
	begin(&w, "broadcast", 5, 500, NULL);
	world_partition(&w, 1 << 4);
	for (int i = 0; i < count; i++)
		write_at(&w, 0, i, length);
	world_run(&w, 15000);
	world_kill(&w, 0);
	world_run(&w, NOTICE_MS);
	before = bytes_sent(&w);
	world_partition(&w, 0);
	world_run(&w, 7000);
	assert_has(&w, 4, count);
	world_run(&w, NOTICE_MS);
	assert_in_range(bytes_sent(&w) - before, 0, count * length * 3 / 2);
	world_free(&w);
}

/* The hub pauses for two seconds between its batches, but not between the parts of one. */
static void
the_hub_feeds_a_spoke_without_pauses(void **state)
{
	char batch[] = "--batch-ms", ms[] = "2000";
	struct world w;

	(void)state;
	begin(&w, "broadcast", 2, 10, (char *[]){name, batch, ms, NULL});
	world_partition(&w, 1);
	for (int i = 0; i < 50; i++)
		write_at(&w, 0, i, 100000);
	world_run(&w, 10000);
	world_partition(&w, 0);
	world_run(&w, 1700);
	assert_has(&w, 1, 50);
	world_free(&w);
}

int
main(void)
{
	static const struct CMUnitTest tests[] = {
	    cmocka_unit_test(spokes_that_agree_send_no_values),
	    cmocka_unit_test(a_hub_that_dies_while_busy_costs_only_the_last_values),
	    cmocka_unit_test(a_value_that_only_the_dead_hub_had_acknowledged_spreads),
	    cmocka_unit_test(spokes_remember_through_a_restart_what_they_share),
	    cmocka_unit_test(a_value_reaches_each_spoke_about_once_without_the_hub),
	    cmocka_unit_test(one_spoke_feeds_a_spoke_that_is_far_behind),
	    cmocka_unit_test(the_hub_feeds_a_spoke_without_pauses),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
