/* The node consumer-group: rebalances, a pause or a kill at every moment, long logs, and bad requests. */
#include "harness/run/workload/registry.h"
#include "value_help.h"
#include "world.h"

#define LATENCY_MS 10
#define PRODUCE    "{\"type\":\"produce\",\"partition\":%d,\"record\":\"r%d\"}"
#define FETCH      "{\"type\":\"fetch\",\"partition\":%d,\"offset\":%d}"

static int64_t __attribute__((format(printf, 3, 4))) send_to(struct world *w, int node, const char *fmt, ...)
{
	char text[512];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(text, sizeof(text), fmt, ap);
	va_end(ap);
	return world_ask(w, node, json_loads(text, 0, NULL));
}

/* Returns a member of a reply, once that has come. */
static json_t *
reply_to(struct world *w, int64_t id, const char *member)
{
	for (int ms = 0; world_reply(w, id) == NULL && ms <= NODE_DEADLINE_MS; ms += LATENCY_MS)
		world_run(w, LATENCY_MS);
	return json_object_get(world_reply(w, id), member);
}

static json_t *
fetch(struct world *w, int node, int partition, int offset)
{
	json_t *results = reply_to(w, send_to(w, node, FETCH, partition, offset), "results");

	assert_true(json_is_array(results));
	return results;
}

/* Of three nodes, n0 owns the partitions 0 and 3. */
static void
begin(struct world *w, char *const args[])
{
	world_new(w, registry_find("consumer-group"), 3, 1, args);
	w->latency_min_ms = w->latency_max_ms = LATENCY_MS;
	for (int i = 0; i < 3; i++)
		fetch(w, i, 0, 0);
	world_run(w, 1000);
}

/* Produces a record to each partition, and demands their results within this time. */
static void
expect_results(struct world *w, int node, int record, int64_t ms)
{
	for (int partition = 0; partition < 4; partition++)
		send_to(w, node, PRODUCE, partition, record);
	world_run(w, ms);
	for (int partition = 0; partition < 4; partition++)
		assert_int_equal(json_array_size(fetch(w, node, partition, 0)), record + 1);
}

/* No checker can demand this, since all faults end before the final fetches. */
static void
the_others_take_over_from_a_dead_member(void **state)
{
	struct world w;

	(void)state;
	begin(&w, NULL);
	expect_results(&w, 2, 0, 500);
	world_kill(&w, 0); /* the leader */
	expect_results(&w, 2, 1, 3500);
	world_kill(&w, 2);
	expect_results(&w, 1, 2, 3500);
	world_restart(&w, registry_find("consumer-group"), 2, NULL);
	world_run(&w, 2000);
	world_kill(&w, 1);
	expect_results(&w, 2, 3, 3500);
	world_free(&w);
}

static void
take_description(struct node *n, void *description)
{
	*(json_t **)description = registry_find("consumer-group")->describe(n);
}

/* Returns a number of the state that a node describes: its generation, or how many partitions it owns. */
static json_int_t
described(struct world *w, int node, const char *member)
{
	json_auto_t *description = NULL;

	world_call(w, node, take_description, &description);
	if (json_is_object(json_object_get(description, member)))
		return (json_int_t)json_object_size(json_object_get(description, member));
	return json_integer_value(json_object_get(description, member));
}

/* Asserts on a member of the state that a node describes, as compact JSON. */
static void
assert_described(struct world *w, int node, const char *member, const char *expected)
{
	json_auto_t *description = NULL;
	char *text;

	world_call(w, node, take_description, &description);
	text = json_dumps(json_object_get(description, member), JSON_COMPACT | JSON_ENCODE_ANY);
	assert_non_null(text);
	assert_string_equal(text, expected);
	free(text);
}

static void
the_state_names_the_leader_and_the_assignment(void **state)
{
	struct world w;

	(void)state;
	begin(&w, NULL);
	expect_results(&w, 0, 0, 10000);
	assert_described(&w, 0, "role", "\"leader\"");
	assert_described(&w, 2, "role", "\"member\"");
	assert_described(&w, 2, "leader", "\"n0\"");
	world_pause(&w, 0, 3500);
	world_run(&w, 3400);
	assert_described(&w, 1, "role", "\"leader\"");
	assert_described(&w, 2, "leader", "\"n1\"");
	assert_described(&w, 2, "assignment",
	    "{\"partition 0\":\"n1\",\"partition 1\":\"n2\",\"partition 2\":\"n1\",\"partition 3\":\"n2\"}");
	world_free(&w);
}

static void
only_a_change_of_members_begins_a_generation(void **state)
{
	struct world w;

	(void)state;
	begin(&w, NULL);
	expect_results(&w, 0, 0, 10000);
	assert_int_equal(described(&w, 2, "generation"), 1);
	assert_int_equal(described(&w, 0, "positions"), 2);
	world_pause(&w, 1, 3500);
	world_run(&w, 3400);
	assert_int_equal(described(&w, 2, "generation"), 2);
	assert_int_equal(described(&w, 2, "positions"), 2);
	expect_results(&w, 0, 1, 10000);
	assert_int_equal(described(&w, 1, "generation"), 3);
	assert_int_equal(described(&w, 1, "positions"), 1);
	assert_int_equal(described(&w, 2, "positions"), 1);
	world_free(&w);
}

/* Stops a record's owner at each step. Returns a set with a bit for each number of results that it has then got. */
static unsigned
counts_of_results(const char *semantics, bool kills)
{
	char name[] = "consumer-group", option[32], *args[] = {name, option, NULL};
	unsigned counts = 0;

	snprintf(option, sizeof(option), "--semantics=%s", semantics);
	for (int ms = 0; ms < 400; ms += LATENCY_MS) {
		struct world w;

		begin(&w, args);
		send_to(&w, 1, PRODUCE, 0, 1);
		world_run(&w, ms);
		if (kills)
			world_restart(&w, registry_find(name), 0, args);
		else
			world_pause(&w, 0, 3500);
		world_run(&w, 6000);
		counts |= 1U << json_array_size(fetch(&w, 1, 0, 0));
		world_free(&w);
	}
	return counts;
}

static void
each_order_fails_in_its_own_way(void **state)
{
	enum { NEVER = 1, ONCE = 2, TWICE = 4 };

	(void)state;
	assert_int_equal(counts_of_results("at-most-once", true), NEVER | ONCE);
	assert_int_equal(counts_of_results("at-most-once", false), ONCE);
	assert_int_equal(counts_of_results("at-least-once", true), ONCE | TWICE);
	assert_int_equal(counts_of_results("at-least-once", false), ONCE | TWICE);
	assert_int_equal(counts_of_results("exactly-once", true), ONCE);
	assert_int_equal(counts_of_results("exactly-once", false), ONCE);
}

static void
a_full_producer_refuses_and_a_long_log_has_every_offset(void **state)
{
	enum { BURST = 40, BURSTS = 4 };
	json_auto_t *expected = json_array();
	struct world w;

	(void)state;
	begin(&w, NULL);
	for (int first = 0; first < BURSTS * BURST; first += BURST) {
		int64_t ids[BURST];

		for (int i = 0; i < BURST; i++)
			ids[i] = send_to(&w, 1, PRODUCE, 0, first + i);
		for (int i = 0; i < BURST; i++)
			if (reply_to(&w, ids[i], "code") == NULL)
				json_array_append_new(expected, json_sprintf("R%d", first + i));
		assert_int_equal(json_integer_value(reply_to(&w, ids[BURST - 1], "code")), 11);
	}
	world_run(&w, 2000);
	assert_true(json_array_size(expected) >= (size_t)BURSTS * 32);
	for (size_t offset = 0; offset <= json_array_size(expected); offset++) {
		const json_t *results = fetch(&w, 2, 0, (int)offset);

		assert_int_equal(json_array_size(results) > 0, offset < json_array_size(expected));
		for (size_t i = 0; i < json_array_size(results); i++)
			assert_true(json_equal(json_array_get(results, i), json_array_get(expected, offset + i)));
	}
	world_free(&w);
}

static void
bad_requests_get_errors(void **state)
{
	static const char *const requests[] = {"{\"type\":\"produce\"}", "{\"type\":\"produce\",\"partition\":0}",
	    "{\"type\":\"produce\",\"partition\":0,\"record\":7}",
	    "{\"type\":\"produce\",\"partition\":4,\"record\":\"a\"}",
	    "{\"type\":\"produce\",\"partition\":-1,\"record\":\"a\"}",
	    "{\"type\":\"produce\",\"partition\":4294967296,\"record\":\"a\"}", "{\"type\":\"fetch\",\"offset\":0}",
	    "{\"type\":\"fetch\",\"partition\":0}", "{\"type\":\"fetch\",\"partition\":4,\"offset\":0}",
	    "{\"type\":\"fetch\",\"partition\":0,\"offset\":-1}",
	    "{\"type\":\"fetch\",\"partition\":0,\"offset\":0.5}"};
	static const char sized[] = "{\"type\":\"produce\",\"partition\":0,\"record\":\"%0*d\"}";
	struct world w;

	(void)state;
	begin(&w, NULL);
	for (size_t i = 0; i < sizeof(requests) / sizeof(requests[0]); i++)
		assert_int_equal(json_integer_value(reply_to(&w, send_to(&w, 0, "%s", requests[i]), "code")), 12);
	assert_int_equal(json_integer_value(reply_to(&w, send_to(&w, 0, sized, 257, 0), "code")), 12);
	assert_int_equal(json_integer_value(reply_to(&w, send_to(&w, 0, "{\"type\":\"heartbeat\"}"), "code")), 10);
	assert_null(reply_to(&w, send_to(&w, 0, sized, 256, 0), "code"));
	world_run(&w, 1000);
	assert_int_equal(json_array_size(fetch(&w, 0, 0, 0)), 1);
	assert_int_equal(json_string_length(json_array_get(fetch(&w, 0, 0, 0), 0)), 256);
	assert_int_equal(json_array_size(fetch(&w, 0, 0, INT32_MAX)), 0);
	send_to(&w, 0, PRODUCE, 0, 1); /* the node stops during this one */
	world_free(&w);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(the_others_take_over_from_a_dead_member),
	    cmocka_unit_test(the_state_names_the_leader_and_the_assignment),
	    cmocka_unit_test(only_a_change_of_members_begins_a_generation),
	    cmocka_unit_test(each_order_fails_in_its_own_way),
	    cmocka_unit_test(a_full_producer_refuses_and_a_long_log_has_every_offset),
	    cmocka_unit_test(bad_requests_get_errors),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
