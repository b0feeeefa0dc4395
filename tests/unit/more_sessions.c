/*
 * What Multi-Paxos, PBFT, HotStuff and Tendermint all promise beyond a checker's verdict: limits, catching up, and flat
 * memory.
 */
#include <malloc.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "harness/run/workload/registry.h"
#include "record_log.h"
#include "state_machine.h"
#include "world.h"

static struct world w;
static char paxos[] = "lin-kv-paxos", pbft[] = "lin-kv-pbft", flag[] = "--data-dir";
static char hotstuff[] = "lin-kv-hotstuff", tendermint[] = "lin-kv-tendermint";
static char *const args[] = {paxos, flag, paxos, NULL};

static int
begin(void **name)
{
	world_new(&w, registry_find(*name), 4, 1, args);
	return 0;
}

static int
end(void **name)
{
	(void)name;
	world_free(&w);
	return 0;
}

static int64_t
ask_write(int node, int key, json_t *value)
{
	return world_ask(&w, node, json_pack("{s:s, s:i, s:o}", "type", "write", "key", key, "value", value));
}

/* Waits for the reply, and returns its error code, or -1. */
static int
code_of(int64_t id)
{
	json_t *code;

	world_run(&w, NODE_DEADLINE_MS + 100);
	assert_non_null(world_reply(&w, id));
	code = json_object_get(world_reply(&w, id), "code");
	return code != NULL ? (int)json_integer_value(code) : -1;
}

static void
assert_reads(int node, int key, int value)
{
	int64_t id = world_ask(&w, node, json_pack("{s:s, s:i}", "type", "read", "key", key));

	assert_int_equal(code_of(id), -1);
	assert_int_equal(json_integer_value(json_object_get(world_reply(&w, id), "value")), value);
}

static void
keeps_its_limits(void **name)
{
	int64_t id = 0;

	(void)name;
	assert_int_equal(code_of(ask_write(1, 0, json_sprintf("%*s", (int)MACHINE_COMMAND_BYTES, ""))), 12);
	assert_int_equal(code_of(ask_write(1, 0, json_sprintf("%*s", (int)MACHINE_COMMAND_BYTES - 20, ""))), -1);
	for (int i = 0; i <= MACHINE_REQUESTS_MAX; i++)
		id = ask_write(1, i, json_integer(i));
	assert_int_equal(code_of(id), 11);
	assert_int_equal(code_of(id - 1), -1);
	world_partition(&w, 3);
	for (int i = 0; i < MACHINE_REQUESTS_MAX; i++)
		id = ask_write(0, 0, json_integer(i));
	assert_int_equal(code_of(id), 0);
	world_partition(&w, 0);
	assert_reads(0, 7, 7);
}

/* n3 misses more than any node keeps. Then it is needed, without the first leader, and after all have restarted. */
static void
catches_up_and_stays_small(void **name)
{
	size_t stored_max = (*name == paxos || *name == pbft ? 2 : 4) * RECORD_LOG_BYTES; /* others keep more blocks */
	int pause_ms = *name == tendermint ? 500 : 5;   /* it waits for the dead node in every fourth block */
	int writes = *name == tendermint ? 2048 : 2000; /* its halves must end equally far from a checkpoint */
	size_t used[2];
	uint64_t messages;

	(void)name;
	assert_int_equal(code_of(ask_write(3, 100, json_integer(5))), -1);
	world_kill(&w, 3);
	for (int half = 0; half < 2; half++) {
		for (int i = 0; i < writes; i++) {
			ask_write(i % 3, i % 10, json_integer(i));
			world_run(&w, pause_ms);
			json_object_clear(w.replies);
			rewind(w.log); /* it is in memory, and assertions are lines of it */
			assert_true(node_stored(w.nodes[1].node) < stored_max);
		}
		invariants_free(net_invariants(w.net));
		used[half] = mallinfo2().uordblks;
	}
	assert_true(used[1] < used[0] + 64000); /* the smallest leak in each operation takes so much */
	world_kill(&w, 0);
	for (int i = 1; i < 4; i++)
		world_restart(&w, w.options.program, i, args);
	assert_reads(3, 9, writes / 10 * 10 - 1);
	assert_reads(1, 100, 5);
	messages = w.server_messages;
	world_run(&w, 10000);
	assert_int_equal(w.server_messages, messages);
}

static void
retires_without_a_disk(void **name)
{
	world_new(&w, registry_find(*name), 3, 1, NULL);
	assert_int_equal(code_of(ask_write(0, 0, json_integer(1))), -1);
	world_restart(&w, w.options.program, 0, NULL);
	assert_reads(1, 0, 1);
	assert_int_equal(code_of(ask_write(0, 0, json_integer(2))), 11);
}

#define TEST(test, node) cmocka_unit_test_prestate_setup_teardown(test, begin, end, node)

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(keeps_its_limits, paxos),
	    TEST(keeps_its_limits, pbft),
	    TEST(keeps_its_limits, hotstuff),
	    TEST(keeps_its_limits, tendermint),
	    TEST(catches_up_and_stays_small, paxos),
	    TEST(catches_up_and_stays_small, pbft),
	    TEST(catches_up_and_stays_small, hotstuff),
	    TEST(catches_up_and_stays_small, tendermint),
	    cmocka_unit_test_prestate_setup_teardown(retires_without_a_disk, NULL, end, paxos),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
