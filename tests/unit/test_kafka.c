/* kafka: what it answers, and that nothing acknowledged is lost, moved or repeated, whatever becomes of messages. */
#include "kafka_help.h"

#include "partition_log.h"
#include "rendezvous.h"
#include "replication.h"

#define SENDS_MAX 4096 /* as in kafka.c */

static char name[] = "kafka", acks[] = "--acks", majority[] = "majority", data_dir[] = "--data-dir", where[] = "disk";
static char *const with_majority[] = {name, acks, majority, NULL};
static char *const with_disk[] = {name, data_dir, where, NULL};
static char *const with_both[] = {name, acks, majority, data_dir, where, NULL};

static void
begin(struct world *w, int count, uint64_t seed, char *const args[])
{
	world_new(w, registry_find("kafka"), count, seed, args);
	w->latency_min_ms = w->latency_max_ms = 1;
	world_run(w, NODE_STARTUP_MS + 10); /* by then the nodes have met */
}

/* Nodes send no more than a heartbeat over each link. */
static void
assert_idle(struct world *w)
{
	uint64_t before = w->server_messages, links = (uint64_t)(w->count * (w->count - 1));

	world_run(w, 20 * REPLICATION_HEARTBEAT_MS);
	assert_in_range(w->server_messages - before, 0, 20 * links);
}

/* ---- one node ------------------------------------------------------------------ */

static void
test_answers(void **state)
{
	struct world w;

	(void)state;
	begin(&w, 1, 1, NULL);
	expect(&w, ask(&w, 0, "{\"type\":\"poll\",\"offsets\":{}}"), "{\"type\":\"poll_ok\",\"msgs\":{}}");
	expect(&w, ask(&w, 0, "{\"type\":\"poll\",\"offsets\":{\"a\":0}}"), "{\"type\":\"poll_ok\",\"msgs\":{}}");
	expect(&w, send(&w, 0, "a", 7), "{\"type\":\"send_ok\",\"offset\":0}");
	expect(&w, ask(&w, 0, "{\"type\":\"send\",\"key\":\"a\",\"msg\":{\"x\":[null]}}"),
	    "{\"type\":\"send_ok\",\"offset\":1}");
	expect(&w, send(&w, 0, "b", 8), "{\"type\":\"send_ok\",\"offset\":0}");
	expect(&w, ask(&w, 0, "{\"type\":\"poll\",\"offsets\":{\"a\":0,\"b\":0,\"c\":0}}"),
	    "{\"type\":\"poll_ok\",\"msgs\":{\"a\":[[0,7],[1,{\"x\":[null]}]],\"b\":[[0,8]]}}");
	expect(&w, ask(&w, 0, "{\"type\":\"poll\",\"offsets\":{\"a\":1,\"b\":1,\"c\":9}}"),
	    "{\"type\":\"poll_ok\",\"msgs\":{\"a\":[[1,{\"x\":[null]}]]}}");
	assert_int_equal(w.server_messages, 0);
	world_free(&w);
}

static void
test_commits(void **state)
{
	const char *list = "{\"type\":\"list_committed_offsets\",\"keys\":[\"a\",\"b\",\"z\"]}";
	struct world w;

	(void)state;
	begin(&w, 1, 1, NULL);
	expect(&w, ask(&w, 0, list), "{\"type\":\"list_committed_offsets_ok\",\"offsets\":{}}");
	expect(&w, ask(&w, 0, "{\"type\":\"commit_offsets\",\"offsets\":{\"a\":3,\"b\":0}}"),
	    "{\"type\":\"commit_offsets_ok\"}");
	expect(
	    &w, ask(&w, 0, "{\"type\":\"commit_offsets\",\"offsets\":{\"a\":2}}"), "{\"type\":\"commit_offsets_ok\"}");
	expect(&w, ask(&w, 0, list), "{\"type\":\"list_committed_offsets_ok\",\"offsets\":{\"a\":3,\"b\":0}}");
	world_free(&w);
}

static void
test_refuses_what_is_malformed(void **state)
{
	static const char *const bodies[] = {
	    "{\"type\":\"send\",\"key\":\"a\"}",
	    "{\"type\":\"send\",\"msg\":1}",
	    "{\"type\":\"send\",\"key\":1,\"msg\":1}",
	    "{\"type\":\"send\",\"key\":\"a\\u0000b\",\"msg\":1}",
	    "{\"type\":\"poll\"}",
	    "{\"type\":\"poll\",\"offsets\":[]}",
	    "{\"type\":\"poll\",\"offsets\":{\"a\":-1}}",
	    "{\"type\":\"poll\",\"offsets\":{\"a\":0.5}}",
	    "{\"type\":\"commit_offsets\",\"offsets\":{\"a\":null}}",
	    "{\"type\":\"commit_offsets\"}",
	    "{\"type\":\"list_committed_offsets\"}",
	    "{\"type\":\"list_committed_offsets\",\"keys\":[1]}",
	};
	struct world w;

	(void)state;
	begin(&w, 2, 1, NULL);
	for (size_t i = 0; i < sizeof(bodies) / sizeof(bodies[0]); i++)
		assert_int_equal(error_of(&w, ask(&w, 0, bodies[i])), ERROR_MALFORMED_REQUEST);
	expect(&w, ask(&w, 0, "{\"type\":\"list_committed_offsets\",\"keys\":[\"a\"]}"),
	    "{\"type\":\"list_committed_offsets_ok\",\"offsets\":{}}");
	world_free(&w);
}

/* A text of that length, and the quotation marks. */
static json_t *
long_message(size_t bytes)
{
	char *text = malloc(bytes - 1);
	json_t *json;

	memset(text, 'x', bytes - 2);
	text[bytes - 2] = '\0';
	json = json_string(text);
	free(text);
	return json;
}

static int64_t
send_long(struct world *w, size_t bytes)
{
	return world_ask(w, 0, json_pack("{s:s, s:s, s:o}", "type", "send", "key", "k", "msg", long_message(bytes)));
}

static void
test_limits(void **state)
{
	struct world w;
	json_t *log;

	(void)state;
	begin(&w, 1, 1, NULL);
	assert_int_equal(error_of(&w, send_long(&w, PARTITION_LOGS_MESSAGE_BYTES_MAX)), ERROR_MALFORMED_REQUEST);
	assert_int_equal(error_of(&w, send_long(&w, PARTITION_LOGS_MESSAGE_BYTES_MAX - 1)), -1);
	assert_int_equal(error_of(&w, send_long(&w, PARTITION_LOGS_MESSAGE_BYTES_MAX - 1)), -1);
	log = json_object_get(world_reply(&w, ask(&w, 0, "{\"type\":\"poll\",\"offsets\":{\"k\":0}}")), "msgs");
	assert_int_equal(json_array_size(json_object_get(log, "k")), 1); /* the second did not fit */
	for (int i = 0; i < PARTITION_LOGS_POLL_MAX + 1; i++)
		send(&w, 0, "many", i);
	log = json_object_get(
	    world_reply(&w, ask(&w, 0, "{\"type\":\"poll\",\"offsets\":{\"many\":0,\"k\":0}}")), "msgs");
	assert_int_equal(json_array_size(json_object_get(log, "many")), PARTITION_LOGS_POLL_MAX);
	assert_null(json_object_get(log, "k"));
	log = log_at(&w, 0, "many");
	assert_int_equal(json_array_size(log), PARTITION_LOGS_POLL_MAX + 1);
	json_decref(log);
	world_free(&w);
}

/* ---- replication ------------------------------------------------------------------ */

static void
test_everybody_sees_everything(void **state)
{
	struct world w;

	(void)state;
	begin(&w, 3, 1, NULL);
	for (int i = 0; i < 30; i++) {
		char key[8];
		int64_t id;

		snprintf(key, sizeof(key), "k%d", i % 10);
		id = send(&w, i % 3, key, i);
		world_run(&w, 20);
		assert_int_equal(json_integer_value(json_object_get(world_reply(&w, id), "offset")), i / 10);
		/* Who sent it sees it. */
		json_decref(log_at(&w, i % 3, key));
	}
	ask(&w, 1, "{\"type\":\"commit_offsets\",\"offsets\":{\"k1\":2}}");
	world_run(&w, 1000);
	for (int node = 0; node < 3; node++)
		for (int i = 0; i < 10; i++) {
			char key[8];
			json_t *log;

			snprintf(key, sizeof(key), "k%d", i);
			log = log_at(&w, node, key);
			assert_int_equal(json_array_size(log), 3);
			assert_int_equal(json_integer_value(json_array_get(log, 2)), 20 + i);
			json_decref(log);
			expect(&w, ask(&w, node, "{\"type\":\"list_committed_offsets\",\"keys\":[\"k1\"]}"),
			    "{\"type\":\"list_committed_offsets_ok\",\"offsets\":{\"k1\":2}}");
		}
	assert_idle(&w);
	world_free(&w);
}

/* Every node gets its share, and one that is not there leaves the others' keys where they are. */
static void
test_owners(void **state)
{
	struct world five, four;
	int counts[5] = {0};
	char owners[21] = "";

	(void)state;
	begin(&five, 5, 1, NULL);
	begin(&four, 4, 1, NULL);
	for (int i = 0; i < 10000; i++) {
		char key[16];
		int owner;

		snprintf(key, sizeof(key), "%d", i);
		owner = rendezvous(five.nodes[0].node, key);
		assert_int_equal(rendezvous(five.nodes[3].node, key), owner);
		if (owner != 4)
			assert_int_equal(rendezvous(four.nodes[0].node, key), owner);
		counts[owner]++;
		if (i < 20)
			owners[i] = (char)('0' + owner);
	}
	for (int i = 0; i < 5; i++)
		assert_in_range(counts[i], 1800, 2200);
	assert_string_equal(owners, "22344001020440041032"); /* for ever: what is on disks depends on it */
	world_free(&five);
	world_free(&four);
}

/* A key that this node owns, of two: one whose send is answered at once. */
static const char *
key_of(struct world *w, int node)
{
	static char key[16];

	for (int i = 0;; i++) {
		int64_t id;

		snprintf(key, sizeof(key), "own%d-%d", node, i);
		id = send(w, node, key, -1);
		if (world_reply(w, id) != NULL)
			return key;
		world_run(w, 100);
	}
}

/* What was on its way to the owner gets nothing definite; what was not, is refused; neither is done twice. */
static void
test_owner_cut_off(void **state)
{
	const char *key;
	struct world w;
	json_t *log;
	int64_t sent, refused;

	(void)state;
	begin(&w, 2, 1, NULL);
	key = key_of(&w, 1);
	world_run(&w, 1000);
	world_partition(&w, 1);
	sent = send(&w, 0, key, 100);
	world_run(&w, 2990);
	assert_null(world_reply(&w, sent));
	world_run(&w, 20);
	assert_int_equal(error_of(&w, sent), ERROR_TIMEOUT);
	refused = send(&w, 0, key, 101);
	assert_int_equal(error_of(&w, refused), ERROR_TEMPORARILY_UNAVAILABLE);
	log = log_at(&w, 0, key); /* polls go on */
	assert_int_equal(json_array_size(log), 1);
	json_decref(log);
	world_partition(&w, 0);
	world_run(&w, 2000);
	assert_int_equal(error_of(&w, send(&w, 1, key, 102)), -1);
	world_run(&w, 2000);
	for (int node = 0; node < 2; node++) {
		log = log_at(&w, node, key);
		assert_int_equal(count_in(log, 100), 1);
		assert_int_equal(count_in(log, 101), 0);
		assert_int_equal(count_in(log, 102), 1);
		json_decref(log);
	}
	assert_idle(&w);
	world_free(&w);
}

/* More sends than a node keeps, while the owner does not answer. What was kept may be done later, and then once. */
static void
test_overload(void **state)
{
	int64_t ids[SENDS_MAX];
	const char *key;
	struct world w;
	json_t *log;

	(void)state;
	begin(&w, 2, 1, NULL);
	key = key_of(&w, 1);
	world_run(&w, 1000);
	world_partition(&w, 1);
	for (int i = 0; i < SENDS_MAX; i++)
		ids[i] = send(&w, 0, key, i);
	assert_int_equal(error_of(&w, send(&w, 0, key, SENDS_MAX)), ERROR_TEMPORARILY_UNAVAILABLE);
	world_run(&w, 4100);
	for (int i = 0; i < SENDS_MAX; i++)
		assert_int_equal(error_of(&w, ids[i]), ERROR_TIMEOUT);
	world_partition(&w, 0);
	world_run(&w, 3000);
	log = log_at(&w, 1, key);
	assert_int_equal(json_array_size(log), 1 + SENDS_MAX);
	json_decref(log);
	assert_idle(&w);
	world_free(&w);
}

static void
test_majority(void **state)
{
	const char *key;
	struct world w;
	int64_t id;

	(void)state;
	begin(&w, 3, 1, with_majority);
	w.latency_min_ms = w.latency_max_ms = 20;
	for (int i = 0; i < 3; i++) {
		id = send(&w, i, "k", i);
		world_run(&w, 30);
		assert_null(world_reply(&w, id)); /* one way there and one back */
		world_run(&w, 90);
		assert_int_equal(error_of(&w, id), -1);
	}
	world_run(&w, 1000);
	world_partition(&w, 1); /* n0 is alone */
	key = "alone";
	id = send(&w, 0, key, 5);
	world_run(&w, 4000);
	assert_int_not_equal(error_of(&w, id), -1);
	assert_int_equal(error_of(&w, send(&w, 0, key, 6)), ERROR_TEMPORARILY_UNAVAILABLE);
	world_free(&w);
}

/* ---- faults that last: with three nodes n0 owns the key "8", and n1 "7" --------------- */

static json_int_t
open_sends(struct world *w, int node)
{
	json_auto_t *description = w->options.program->describe(w->nodes[node].node);

	return json_integer_value(json_object_get(description, "open_sends"));
}

/* The owner keeps probing, but hears nobody. Its sends neither take the room of other keys nor pile up. */
static void
test_deaf_owner(void **state)
{
	struct world w;

	(void)state;
	begin(&w, 3, 1, NULL);
	world_run(&w, 2000);
	w.blocked[1][0] = w.blocked[2][0] = true;
	send(&w, 0, "8", -1);
	world_run(&w, 2000);
	for (int i = 0; i < SENDS_MAX; i++)
		send(&w, 1, "8", i);
	assert_int_equal(error_of(&w, send(&w, 1, "7", 0)), -1);
	world_run(&w, 4000);
	for (int i = 0; i < 20; i++) {
		assert_int_equal(error_of(&w, send(&w, 1, "8", -2)), ERROR_TEMPORARILY_UNAVAILABLE);
		world_run(&w, 100);
	}
	assert_int_equal(open_sends(&w, 1), 0);
	world_free(&w);
}

/* n0 and n1 commit the same offset and die. n2 got n0's commit second, but must not leave it out of n0's log. */
static void
test_relays_known_commits(void **state)
{
	const char *commit = "{\"type\":\"commit_offsets\",\"offsets\":{\"k\":5}}";
	struct world w;

	(void)state;
	begin(&w, 4, 1, with_disk);
	world_run(&w, 2000);
	w.blocked[0][3] = w.blocked[1][3] = true;
	ask(&w, 1, commit);
	world_run(&w, 50);
	ask(&w, 0, commit);
	world_run(&w, 200);
	world_kill(&w, 0);
	world_kill(&w, 1);
	world_restart(&w, w.options.program, 2, with_disk);
	world_tell(&w, "n3", 2, json_pack("{s:s, s:{s:i}}", "type", "log", "wanted", "n0", 0));
	world_run(&w, NODE_STARTUP_MS + 10);
	expect(&w, ask(&w, 3, "{\"type\":\"list_committed_offsets\",\"keys\":[\"k\"]}"),
	    "{\"type\":\"list_committed_offsets_ok\",\"offsets\":{\"k\":5}}");
	world_free(&w);
}

/* A relayed part counts only if it continues a peer's log, and only once. */
static void
test_relayed_parts(void **state)
{
	static const struct {
		const char *writer;
		int from;
	} parts[] = {{"n7", 0}, {"n2", 0}, {"n0", 1}, {"n0", 0}, {"n0", 0}};
	struct world w;

	(void)state;
	begin(&w, 3, 1, NULL);
	world_kill(&w, 0);
	for (int i = 0; i < 5; i++)
		world_tell(&w, "n1", 2,
		    json_pack("{s:s, s:s, s:i, s:i, s:[i], s:[[s, i, [s, i, i]]]}", "type", "log", "writer",
			parts[i].writer, "from", parts[i].from, "to", parts[i].from + 1, "places", parts[i].from,
			"entries", "8", i, "n0", 1, 1));
	expect(&w, ask(&w, 2, "{\"type\":\"poll\",\"offsets\":{\"8\":0}}"),
	    "{\"type\":\"poll_ok\",\"msgs\":{\"8\":[[0,3]]}}");
	world_free(&w);
}

/* ---- a hostile world ----------------------------------------------------------------- */

static void
test_loss_and_repetition(void **state)
{
	(void)state;
	for (uint64_t seed = 1; seed <= 24; seed++)
		hostile("kafka", seed, seed % 2 == 0 ? NULL : with_majority, false);
}

static void
test_restarts(void **state)
{
	(void)state;
	for (uint64_t seed = 1; seed <= 24; seed++)
		hostile("kafka", seed, seed % 2 == 0 ? with_disk : with_both, true);
}

/* Nothing that a peer says crashes a node, or gets into a log that is not its own: n0 owns the key "8", and n1 "k". */
static void
test_malformed_peers(void **state)
{
	static const char *const entries[] = {"1", "null", "[]", "[\"k\"]", "{\"k\":-1}", "{\"k\":\"x\"}",
	    "[\"k\",1,2]", "[\"k\",1,[1,2,3]]", "[\"k\",1,[\"n1\",2]]", "[\"k\",1,[\"n1\",2,3],4]",
	    "[\"k\",1,[\"n1\",2,3],\"n7\"]", "[7,1,[\"n1\",2,3],\"n0\"]", "[\"8\",1,[\"n1\",2,3]]",
	    "[\"8\",1,[\"n1\",2,3],\"n1\"]"};
	struct world w;

	(void)state;
	begin(&w, 2, 1, NULL);
	for (size_t i = 0; i < sizeof(entries) / sizeof(entries[0]); i++) {
		char text[256];

		snprintf(text, sizeof(text),
		    "{\"type\":\"log\",\"log\":[%lld,%zu,%zu,0,0,0,0],\"places\":[%zu],\"entries\":[%s]}",
		    (long long)replication_incarnation(w.nodes[1].node), i, i + 1, i, entries[i]);
		for (const char *const *src = (const char *const[]){"n1", "n7", "n0", NULL}; *src != NULL; src++)
			world_ask_from(&w, *src, 0, json_loads(text, 0, NULL));
	}
	world_run(&w, 100);
	expect(
	    &w, ask(&w, 0, "{\"type\":\"poll\",\"offsets\":{\"k\":0,\"8\":0}}"), "{\"type\":\"poll_ok\",\"msgs\":{}}");
	expect(&w, ask(&w, 0, "{\"type\":\"list_committed_offsets\",\"keys\":[\"k\"]}"),
	    "{\"type\":\"list_committed_offsets_ok\",\"offsets\":{}}");
	world_free(&w);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_answers),
	    cmocka_unit_test(test_commits),
	    cmocka_unit_test(test_refuses_what_is_malformed),
	    cmocka_unit_test(test_limits),
	    cmocka_unit_test(test_everybody_sees_everything),
	    cmocka_unit_test(test_owners),
	    cmocka_unit_test(test_owner_cut_off),
	    cmocka_unit_test(test_overload),
	    cmocka_unit_test(test_majority),
	    cmocka_unit_test(test_deaf_owner),
	    cmocka_unit_test(test_relays_known_commits),
	    cmocka_unit_test(test_relayed_parts),
	    cmocka_unit_test(test_loss_and_repetition),
	    cmocka_unit_test(test_restarts),
	    cmocka_unit_test(test_malformed_peers),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
