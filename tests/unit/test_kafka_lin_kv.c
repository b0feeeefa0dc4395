/* kafka-lin-kv: what it asks the service, what it makes of each answer, and that contention and loss do no harm. */
#include "kafka_help.h"

#include "kv_cell.h"

#define CHUNK 32 /* as in the node */

/* ---- word by word ---------------------------------------------------------------- */

/* One node, whose messages to lin-kv are answered by hand. */
struct script {
	struct world w;
	int64_t asked; /* msg_id of the last question */
};

static void
begin(struct script *s)
{
	world_new(&s->w, registry_find("kafka-lin-kv"), 1, 1, NULL);
	s->w.loss = 0;
	world_run(&s->w, NODE_STARTUP_MS + 1);
	s->w.latency_min_ms = s->w.latency_max_ms = 1000000; /* nothing arrives by itself */
}

static void
end(struct script *s)
{
	world_free(&s->w);
}

/* Tags differ from run to run: of a state only its value is compared. */
static void
forget_tags(json_t *body, const char *member)
{
	json_t *state = json_object_get(body, member);

	if (json_is_array(state) && json_is_object(json_array_get(state, 1)))
		json_object_set(body, member, json_array_get(state, 0));
}

/* Asserts that the node asks this next, and takes the question off its way. */
static void
asks(struct script *s, const char *expected)
{
	json_t *body, *wanted = json_loads(expected, 0, NULL);
	struct envelope message;
	char *text;

	assert_non_null(wanted);
	if (s->w.arrival_count == 0)
		fail_msg("nothing is asked where this was expected: %s", expected);
	message = net_held_at(s->w.net, 0);
	assert_string_equal(message.dest, "lin-kv");
	body = json_loadb(message.body, message.length, 0, NULL);
	s->asked = json_integer_value(json_object_get(body, "msg_id"));
	json_object_del(body, "msg_id");
	forget_tags(body, "to");
	forget_tags(body, "from");
	text = json_dumps(body, JSON_COMPACT);
	if (!json_equal(body, wanted))
		fail_msg("%s is asked where this was expected: %s", text, expected);
	free(text);
	json_decref(body);
	json_decref(wanted);
	world_lose(&s->w, 0);
}

static void
asks_nothing(struct script *s)
{
	if (s->w.arrival_count > 0)
		fail_msg("asked: %s", net_held_at(s->w.net, 0).body);
}

static void
answer(struct script *s, const char *body)
{
	char *line;

	assert_int_not_equal(asprintf(&line, "{\"src\":\"lin-kv\",\"dest\":\"n0\",\"body\":{%s,\"in_reply_to\":%lld}}",
				 body, (long long)s->asked),
	    -1);
	world_feed(&s->w, 0, line);
	free(line);
}

#define OK           "\"type\":\"cas_ok\""
#define NOT_THAT     "\"type\":\"error\",\"code\":22,\"text\":\"no\""
#define IS_NOT_THERE "\"type\":\"error\",\"code\":20,\"text\":\"no\""
#define ROOT         "\"key\":[\"root\",\"k\"]"
#define READ_ROOT    "{\"type\":\"read\"," ROOT "}"
#define CREATE_7     "{\"type\":\"cas\"," ROOT ",\"from\":null,\"to\":[0,[7]],\"create_if_not_exists\":true}"

/* What comes while a batch is under way goes with the next one. */
static void
test_sends_go_together(void **state)
{
	struct script s;
	int64_t a, b, c;

	(void)state;
	begin(&s);
	a = send(&s.w, 0, "k", 7);
	asks(&s, CREATE_7);
	b = send(&s.w, 0, "k", 8);
	c = send(&s.w, 0, "k", 9);
	asks_nothing(&s);
	answer(&s, OK);
	expect(&s.w, a, "{\"type\":\"send_ok\",\"offset\":0}");
	asks(&s, "{\"type\":\"cas\"," ROOT ",\"from\":[0,[7]],\"to\":[0,[7,8,9]]}");
	answer(&s, OK);
	expect(&s.w, b, "{\"type\":\"send_ok\",\"offset\":1}");
	expect(&s.w, c, "{\"type\":\"send_ok\",\"offset\":2}");
	expect(&s.w, ask(&s.w, 0, "{\"type\":\"poll\",\"offsets\":{\"k\":1}}"),
	    "{\"type\":\"poll_ok\",\"msgs\":{\"k\":[[1,8],[2,9]]}}");
	asks_nothing(&s);
	end(&s);
}

/* Somebody else was faster: their messages are first. */
static void
test_loses_a_race(void **state)
{
	struct script s;
	int64_t id;

	(void)state;
	begin(&s);
	id = send(&s.w, 0, "k", 7);
	asks(&s, CREATE_7);
	answer(&s, NOT_THAT);
	asks(&s, READ_ROOT);
	answer(&s, "\"type\":\"read_ok\",\"value\":[[0,[1,2]],{\"n1\":5}]");
	asks(&s, "{\"type\":\"cas\"," ROOT ",\"from\":[0,[1,2]],\"to\":[0,[1,2,7]]}");
	answer(&s, OK);
	expect(&s.w, id, "{\"type\":\"send_ok\",\"offset\":2}");
	end(&s);
}

/* The first attempt was done, but its answer lost: the second fails, and what is found at the offset tells. */
static void
test_finds_out(void **state)
{
	struct script s;
	const char *tag;
	char *found;
	int64_t id;

	(void)state;
	begin(&s);
	id = send(&s.w, 0, "k", 7);
	tag = strstr(net_held_at(s.w.net, 0).body, "{\"n0\":") + 6;
	assert_int_not_equal(asprintf(&found, "\"type\":\"read_ok\",\"value\":[[0,[7,8]],{\"n1\":5,\"n0\":%.*s}]",
				 (int)strcspn(tag, "}"), tag),
	    -1);
	asks(&s, CREATE_7);
	world_run(&s.w, KV_CELL_PATIENCE_MS);
	asks(&s, CREATE_7);
	answer(&s, NOT_THAT);
	asks(&s, READ_ROOT);
	answer(&s, found);
	expect(&s.w, id, "{\"type\":\"send_ok\",\"offset\":0}");
	asks_nothing(&s);
	free(found);
	end(&s);
}

/* What is under way may be done: nothing definite. What waits behind it will not be. */
static void
test_silent_service(void **state)
{
	struct script s;
	int64_t tried, waits, poll, commit;

	(void)state;
	begin(&s);
	tried = send(&s.w, 0, "k", 7);
	waits = send(&s.w, 0, "k", 8);
	poll = ask(&s.w, 0, "{\"type\":\"poll\",\"offsets\":{\"k\":0}}");
	commit = ask(&s.w, 0, "{\"type\":\"commit_offsets\",\"offsets\":{\"k\":0}}");
	world_run(&s.w, NODE_DEADLINE_MS);
	assert_int_equal(error_of(&s.w, tried), ERROR_TIMEOUT);
	assert_int_equal(error_of(&s.w, waits), ERROR_TEMPORARILY_UNAVAILABLE);
	assert_int_equal(error_of(&s.w, poll), ERROR_TEMPORARILY_UNAVAILABLE);
	assert_int_equal(error_of(&s.w, commit), ERROR_TIMEOUT);
	end(&s);
}

#define COMMITTED "\"key\":\"committed\""

static void
test_commits(void **state)
{
	struct script s;
	int64_t id;

	(void)state;
	begin(&s);
	id = ask(&s.w, 0, "{\"type\":\"commit_offsets\",\"offsets\":{\"k\":4,\"l\":1}}");
	asks(&s,
	    "{\"type\":\"cas\"," COMMITTED ",\"from\":null,\"to\":{\"k\":4,\"l\":1},\"create_if_not_exists\":true}");
	answer(&s, NOT_THAT);
	asks(&s, "{\"type\":\"read\"," COMMITTED "}");
	answer(&s, "\"type\":\"read_ok\",\"value\":[{\"k\":2,\"l\":3},{\"n1\":5}]");
	asks(&s, "{\"type\":\"cas\"," COMMITTED ",\"from\":{\"k\":2,\"l\":3},\"to\":{\"k\":4,\"l\":3}}");
	answer(&s, OK);
	expect(&s.w, id, "{\"type\":\"commit_offsets_ok\"}");
	/* An older one: nothing to do. */
	expect(&s.w, ask(&s.w, 0, "{\"type\":\"commit_offsets\",\"offsets\":{\"k\":3}}"),
	    "{\"type\":\"commit_offsets_ok\"}");
	asks_nothing(&s);
	id = ask(&s.w, 0, "{\"type\":\"list_committed_offsets\",\"keys\":[\"k\",\"new\"]}");
	asks(&s, "{\"type\":\"read\"," COMMITTED "}");
	answer(&s, "\"type\":\"read_ok\",\"value\":[{\"k\":9,\"l\":3},{\"n1\":5}]");
	expect(&s.w, id, "{\"type\":\"list_committed_offsets_ok\",\"offsets\":{\"k\":9}}");
	end(&s);
	begin(&s);
	id = ask(&s.w, 0, "{\"type\":\"list_committed_offsets\",\"keys\":[\"k\"]}");
	asks(&s, "{\"type\":\"read\"," COMMITTED "}");
	answer(&s, IS_NOT_THERE);
	expect(&s.w, id, "{\"type\":\"list_committed_offsets_ok\",\"offsets\":{}}");
	end(&s);
}

/* A list has no member "offsets". If a client adds one, it commits nothing. */
static void
test_list_commits_nothing(void **state)
{
	struct script s;
	int64_t id;

	(void)state;
	begin(&s);
	id = ask(&s.w, 0, "{\"type\":\"list_committed_offsets\",\"keys\":[\"k\"],\"offsets\":{\"k\":4}}");
	asks(&s, "{\"type\":\"read\"," COMMITTED "}");
	answer(&s, IS_NOT_THERE);
	expect(&s.w, id, "{\"type\":\"list_committed_offsets_ok\",\"offsets\":{}}");
	end(&s);
}

/* Rubbish in the service is no root. */
static void
test_malformed_roots(void **state)
{
	static const char *const roots[] = {"7", "null", "{}", "[]", "[7]", "[[0]]", "[[0,7],8]", "[[-32,[]],{}]"};
	struct script s;

	(void)state;
	for (size_t i = 0; i < sizeof(roots) / sizeof(roots[0]); i++) {
		char text[100];
		int64_t id;

		begin(&s);
		id = ask(&s.w, 0, "{\"type\":\"poll\",\"offsets\":{\"k\":0}}");
		asks(&s, READ_ROOT);
		snprintf(text, sizeof(text), "\"type\":\"read_ok\",\"value\":%s", roots[i]);
		answer(&s, text);
		expect(&s.w, id, "{\"type\":\"poll_ok\",\"msgs\":{}}");
		end(&s);
	}
}

static void
test_refuses_what_is_malformed(void **state)
{
	static const char *const bodies[] = {
	    "{\"type\":\"send\",\"key\":\"a\"}",
	    "{\"type\":\"send\",\"key\":\"a\\u0000b\",\"msg\":1}",
	    "{\"type\":\"poll\",\"offsets\":{\"a\":-1}}",
	    "{\"type\":\"commit_offsets\",\"offsets\":[]}",
	    "{\"type\":\"list_committed_offsets\",\"keys\":[1]}",
	};
	struct script s;

	(void)state;
	begin(&s);
	for (size_t i = 0; i < sizeof(bodies) / sizeof(bodies[0]); i++)
		assert_int_equal(error_of(&s.w, ask(&s.w, 0, bodies[i])), ERROR_MALFORMED_REQUEST);
	asks_nothing(&s);
	end(&s);
}

/* ---- with a service ------------------------------------------------------------------ */

/* Three chunks and a bit, by two nodes in turn; a third one reads it all. */
static void
test_chunks(void **state)
{
	struct world w;
	json_t *log;

	(void)state;
	world_new(&w, registry_find("kafka-lin-kv"), 3, 1, NULL);
	world_run(&w, NODE_STARTUP_MS + 1);
	for (int i = 0; i < 3 * CHUNK + 5; i++) {
		int64_t id = send(&w, i % 2, "k", i);

		world_run(&w, 10);
		assert_int_equal(json_integer_value(json_object_get(world_reply(&w, id), "offset")), i);
	}
	for (int node = 0; node < 3; node++) {
		log = log_at(&w, node, "k");
		assert_int_equal(json_array_size(log), 3 * CHUNK + 5);
		for (size_t i = 0; i < json_array_size(log); i++)
			assert_int_equal(json_integer_value(json_array_get(log, i)), i);
		json_decref(log);
	}
	assert_silence(&w);
	world_free(&w);
}

static void
test_contention_and_loss(void **state)
{
	(void)state;
	for (uint64_t seed = 1; seed <= 24; seed++)
		hostile("kafka-lin-kv", seed, NULL, seed % 2 == 0);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_sends_go_together),
	    cmocka_unit_test(test_loses_a_race),
	    cmocka_unit_test(test_finds_out),
	    cmocka_unit_test(test_silent_service),
	    cmocka_unit_test(test_commits),
	    cmocka_unit_test(test_list_commits_nothing),
	    cmocka_unit_test(test_malformed_roots),
	    cmocka_unit_test(test_refuses_what_is_malformed),
	    cmocka_unit_test(test_chunks),
	    cmocka_unit_test(test_contention_and_loss),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
