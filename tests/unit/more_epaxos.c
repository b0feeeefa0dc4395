/* What lin-kv-epaxos promises beyond a checker's verdict: flat memory, catching up, silence, and retiring. */
#include <malloc.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "harness/run/workload/registry.h"
#include "record_log.h"
#include "world.h"

#define WRITES 1000 /* in each half of a run */

static struct world w;
static char name[] = "lin-kv-epaxos", flag[] = "--data-dir";
static char *const args[] = {name, flag, name, NULL};

static int
end(void **state)
{
	(void)state;
	world_free(&w);
	return 0;
}

static int64_t
ask_write(int node, int key, int value)
{
	return world_ask(&w, node, json_pack("{s:s, s:i, s:i}", "type", "write", "key", key, "value", value));
}

/* Waits for the reply, and returns one of its members, or -1. */
static int64_t
replied(int64_t id, const char *member)
{
	json_t *number;

	world_run(&w, NODE_DEADLINE_MS + 100);
	assert_non_null(world_reply(&w, id));
	number = json_object_get(world_reply(&w, id), member);
	return number != NULL ? json_integer_value(number) : -1;
}

static int64_t
read_at(int node, int key)
{
	return replied(world_ask(&w, node, json_pack("{s:s, s:i}", "type", "read", "key", key)), "value");
}

/* n2 misses more than any node keeps. Then it is needed for a majority, after all have restarted. */
static void
catches_up_and_stays_small(void **state)
{
	size_t used[2];
	uint64_t messages;

	(void)state;
	world_new(&w, registry_find(name), 3, 1, args);
	assert_int_equal(replied(ask_write(2, 100, 5), "code"), -1);
	world_kill(&w, 2);
	for (int half = 0; half < 2; half++) {
		for (int i = 0; i < WRITES; i++) {
			ask_write(i % 2, i % 10, i);
			world_run(&w, 5);
			json_object_clear(w.replies);
			assert_true(node_stored(w.nodes[1].node) < 2 * RECORD_LOG_BYTES);
		}
		invariants_free(net_invariants(w.net));
		used[half] = mallinfo2().uordblks;
	}
	assert_true(used[1] < used[0] + 32 * WRITES); /* the smallest leak in each operation takes so much */
	world_kill(&w, 0);
	for (int i = 1; i < 3; i++)
		world_restart(&w, w.options.program, i, args);
	assert_int_equal(read_at(2, 9), WRITES - 1);
	assert_int_equal(read_at(1, 100), 5);
	messages = w.server_messages;
	world_run(&w, 10000);
	assert_int_equal(w.server_messages, messages);
}

static void
retires_without_a_disk(void **state)
{
	(void)state;
	world_new(&w, registry_find(name), 3, 1, NULL);
	assert_int_equal(replied(ask_write(0, 0, 1), "code"), -1);
	world_restart(&w, w.options.program, 0, NULL);
	assert_int_equal(replied(ask_write(0, 0, 2), "code"), ERROR_TIMEOUT);
	assert_int_equal(read_at(1, 0), 1);
	assert_int_equal(replied(ask_write(0, 0, 3), "code"), ERROR_TEMPORARILY_UNAVAILABLE);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_teardown(catches_up_and_stays_small, end),
	    cmocka_unit_test_teardown(retires_without_a_disk, end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
