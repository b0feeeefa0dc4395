/* A node that starts empty does not act on that while a peer may know better, nor does one whose file was cut. */
#include "kafka_help.h"

#include "replication.h"

#define SEEDS 2000

static char name[] = "node", data_dir[] = "--data-dir", where[] = "disk", acks[] = "--acks", majority[] = "majority";
static char *const with_disk[] = {name, data_dir, where, NULL};
static char *const with_majority[] = {name, acks, majority, NULL};

static void
begin(struct world *w, const char *program, int count, char *const args[])
{
	world_new(w, registry_find(program), count, 1, args);
	w->latency_min_ms = w->latency_max_ms = 100;
}

static void
restart(struct world *w, int node, char *const args[])
{
	world_restart(w, w->options.program, node, args);
}

/* Returns the id of a request, once it has had the time to be answered. */
static int64_t
await(struct world *w, int64_t id)
{
	world_run(w, REPLICATION_INQUIRY_MS + 1000);
	return id;
}

/* ---- kafka: with two or three nodes n0 owns the key "8", and with three n1 owns "7" ---- */

#define FIRST_OFFSET "{\"type\":\"send_ok\",\"offset\":0}"
#define POLL         "{\"type\":\"poll\",\"offsets\":{\"8\":0}}"

static void
begin_with_a_message(struct world *w, int count, char *const args[])
{
	begin(w, "kafka", count, args);
	expect(w, await(w, send(w, 0, "8", 1)), FIRST_OFFSET);
}

static void
a_restarted_owner_refuses(void **state)
{
	struct world w;

	(void)state;
	for (int64_t idle_ms = 0; idle_ms <= 6000; idle_ms += 500) {
		int64_t own, forwarded, poll;

		begin_with_a_message(&w, 3, NULL);
		restart(&w, 0, NULL);
		world_run(&w, idle_ms);
		own = send(&w, 0, "8", 2);
		forwarded = send(&w, 1, "8", 3);
		poll = ask(&w, 0, POLL);
		world_run(&w, 10000);
		assert_int_equal(error_of(&w, own), ERROR_TEMPORARILY_UNAVAILABLE);
		assert_int_equal(error_of(&w, poll), ERROR_TEMPORARILY_UNAVAILABLE);
		assert_int_not_equal(error_of(&w, forwarded), -1);

		/* For the others it is gone. */
		assert_int_equal(error_of(&w, send(&w, 2, "8", 4)), ERROR_TEMPORARILY_UNAVAILABLE);
		expect(&w, await(&w, send(&w, 2, "7", 5)), FIRST_OFFSET);
		expect(&w, ask(&w, 2, POLL), "{\"type\":\"poll_ok\",\"msgs\":{\"8\":[[0,1]]}}");
		world_free(&w);
	}
}

/* n1 has forgotten, too, and answers much sooner than n2. */
static void
one_peer_that_remembers_is_enough(void **state)
{
	struct world w;
	int64_t id;

	(void)state;
	begin_with_a_message(&w, 3, NULL);
	restart(&w, 0, NULL);
	restart(&w, 1, NULL);
	world_pause(&w, 2, REPLICATION_INQUIRY_MS - 500);
	id = await(&w, send(&w, 0, "8", 2));
	assert_int_equal(error_of(&w, id), ERROR_TEMPORARILY_UNAVAILABLE);
	world_free(&w);
}

static void
a_retired_node_remembers_its_peers(void **state)
{
	struct world w;

	(void)state;
	begin_with_a_message(&w, 2, NULL);
	restart(&w, 1, NULL);
	world_run(&w, 5000);
	restart(&w, 0, NULL);
	assert_int_equal(error_of(&w, await(&w, send(&w, 0, "8", 2))), ERROR_TEMPORARILY_UNAVAILABLE);
	world_free(&w);
}

/* The peer knows it from its own disk, and the node keeps knowing it while it is cut off. */
static void
a_lost_disk_is_noticed(void **state)
{
	struct world w;

	(void)state;
	begin_with_a_message(&w, 2, with_disk);
	world_kill(&w, 0);
	world_tear(&w, 0, 0);
	restart(&w, 1, with_disk);
	restart(&w, 0, with_disk);
	assert_int_equal(error_of(&w, await(&w, send(&w, 0, "8", 2))), ERROR_TEMPORARILY_UNAVAILABLE);
	world_partition(&w, 1);
	restart(&w, 0, with_disk);
	assert_int_equal(error_of(&w, await(&w, send(&w, 0, "8", 3))), ERROR_TEMPORARILY_UNAVAILABLE);
	world_free(&w);
}

#define SECOND_OFFSET "{\"type\":\"send_ok\",\"offset\":1}"
#define COMMIT        "{\"type\":\"commit_offsets\",\"offsets\":{\"8\":0}}"

/* Asserts that a node refuses sends for its own key and for another node's, and commits. */
static void
expect_no_writes(struct world *w, int node)
{
	const int64_t ids[] = {send(w, node, "8", 98), send(w, node, "7", 99), ask(w, node, COMMIT)};

	await(w, 0);
	for (size_t i = 0; i < sizeof(ids) / sizeof(ids[0]); i++)
		assert_int_equal(error_of(w, ids[i]), ERROR_TEMPORARILY_UNAVAILABLE);
}

static void
no_time_out_ends_the_wait(void **state)
{
	struct world w;

	(void)state;
	for (int count = 2; count <= 5; count++) {
		begin(&w, "kafka", count, NULL);
		await(&w, ask(&w, 0, COMMIT));
		world_partition(&w, 1);
		restart(&w, 0, NULL);
		for (int i = 0; i < 10; i++) {
			expect_no_writes(&w, 0);
			assert_int_equal(error_of(&w, ask(&w, 0, POLL)), ERROR_TEMPORARILY_UNAVAILABLE);
		}
		world_partition(&w, 0);
		expect_no_writes(&w, 0);
		assert_true(replication_is_retired(w.nodes[0].node));
		world_free(&w);
	}
}

/* Returns whether n0 takes a commit while it reaches only the nodes in `side`. */
static bool
commits_among(struct world *w, uint32_t side)
{
	world_partition(w, side);
	world_run(w, 5000);
	return error_of(w, await(w, ask(w, 0, COMMIT))) == -1;
}

/* Otherwise two incarnations could each have met half of the peers. No restart skips the wait, or repeats it. */
static void
more_than_half_of_the_peers_must_answer(void **state)
{
	struct world w;

	(void)state;
	for (int count = 2; count <= 7; count++) {
		const uint32_t half = (2u << (count - 1) / 2) - 1, more = 2 * half + 1; /* both with n0 */

		begin(&w, "kafka", count, with_disk);
		assert_false(commits_among(&w, half));
		restart(&w, 0, with_disk);
		assert_false(commits_among(&w, half));
		assert_true(commits_among(&w, more));
		restart(&w, 0, with_disk);
		assert_true(commits_among(&w, 1));
		world_free(&w);
	}
}

/* n0 has lost its disk. It gets entries from n4, which has never met it, and is then started again. */
static void
copies_do_not_prove_a_first_incarnation(void **state)
{
	struct world w;

	(void)state;
	begin(&w, "kafka", 5, with_disk);
	w.blocked[0][4] = w.blocked[4][0] = true;
	await(&w, ask(&w, 0, COMMIT));
	assert_int_equal(
	    error_of(&w, await(&w, ask(&w, 4, "{\"type\":\"commit_offsets\",\"offsets\":{\"x\":1}}"))), -1);
	world_kill(&w, 0);
	world_tear(&w, 0, 0);
	world_partition(&w, 1 | 1 << 4);
	restart(&w, 0, with_disk);
	world_run(&w, 10000);
	restart(&w, 0, with_disk);
	expect_no_writes(&w, 0);
	world_free(&w);
}

/* Maelstrom's first partition begins as soon as all nodes have answered init, and may last for the whole test. */
static void
a_new_cluster_meets_before_it_answers_init(void **state)
{
	struct world w;

	(void)state;
	for (int count = 2; count <= 5; count++) {
		begin(&w, "kafka", count, NULL);
		for (int64_t init = 1; init <= count; init++)
			while (world_reply(&w, init) == NULL && w.now_ms < 10000)
				world_run(&w, 1);
		assert_true(w.now_ms < NODE_STARTUP_MS + REPLICATION_INQUIRY_MS);
		world_partition(&w, 1);
		for (int node = 0; node < count; node++)
			assert_int_equal(error_of(&w, ask(&w, node, COMMIT)), -1);
		world_free(&w);
	}
}

static void
init_is_answered_without_any_peer(void **state)
{
	struct world w;

	(void)state;
	begin(&w, "kafka", 3, NULL);
	world_partition(&w, 1);
	world_run(&w, NODE_STARTUP_MS + REPLICATION_INQUIRY_MS);
	expect(&w, 1, "{\"type\":\"init_ok\"}");
	world_free(&w);
}

/* Its peers have all of its records, but it cannot know that. */
static void
a_shortened_file_retires_its_node(void **state)
{
	bool fits = true;

	(void)state;
	for (size_t lost = 1; fits; lost += 7) {
		struct world w;

		begin_with_a_message(&w, 3, with_disk);
		await(&w, send(&w, 0, "7", 2));
		expect(&w, await(&w, send(&w, 1, "8", 3)), SECOND_OFFSET);
		world_kill(&w, 0);
		fits = world_shorten(&w, 0, lost);
		world_partition(&w, lost % 2);
		for (int i = 0; i < 2; i++) {
			restart(&w, 0, with_disk);
			expect_no_writes(&w, 0);
			assert_int_equal(error_of(&w, ask(&w, 0, POLL)), ERROR_TEMPORARILY_UNAVAILABLE);
		}
		expect(&w, ask(&w, 2, POLL), "{\"type\":\"poll_ok\",\"msgs\":{\"8\":[[0,1],[1,3]]}}");
		world_free(&w);
	}
}

/* The file does not show that its torn record was synced. A restart during the wait makes it look whole. */
static void
a_torn_record_that_a_peer_has_retires_its_node(void **state)
{
	struct world w;

	(void)state;
	begin_with_a_message(&w, 3, with_disk);
	expect(&w, await(&w, send(&w, 0, "8", 2)), SECOND_OFFSET);
	world_kill(&w, 0);
	world_tear(&w, 0, disk_size(w.nodes[0].disk) - 5);
	world_partition(&w, 1);
	for (int i = 0; i < 2; i++) {
		restart(&w, 0, with_disk);
		expect_no_writes(&w, 0);
	}
	world_partition(&w, 0);
	expect_no_writes(&w, 0);
	assert_true(replication_is_retired(w.nodes[0].node));
	world_free(&w);
}

static void
a_power_failure_heals_while_a_minority_stays_dead(void **state)
{
	struct world w;

	(void)state;
	begin_with_a_message(&w, 3, with_disk);
	for (int node = 0; node < w.count; node++) {
		world_kill(&w, node);
		world_leave_unfinished(&w, node);
	}
	restart(&w, 0, with_disk);
	expect(&w, ask(&w, 0, POLL), "{\"type\":\"poll_ok\",\"msgs\":{\"8\":[[0,1]]}}");
	restart(&w, 1, with_disk);
	expect(&w, await(&w, send(&w, 0, "8", 2)), SECOND_OFFSET);
	expect(&w, await(&w, send(&w, 1, "7", 3)), FIRST_OFFSET);
	world_free(&w);
}

static int
below(struct world *w, int bound)
{
	return (int)random_below(&w->random, (uint64_t)bound);
}

/* Notes which message a node has shown at an offset. It must be the only one there. */
static void
note_offset(json_t *shown, const char *key, json_t *offset, json_int_t message)
{
	char place[32];

	snprintf(place, sizeof(place), "%s %lld", key, (long long)json_integer_value(offset));
	if (json_object_get(shown, place) != NULL)
		assert_int_equal(json_integer_value(json_object_get(shown, place)), message);
	json_object_set_new(shown, place, json_integer(message));
}

/*
 * Any node but one is killed at any time, and messages overtake each other and come twice. The first round trip with
 * the survivor may be the only trace of an incarnation. Returns the number of acknowledged sends.
 */
static int
kill_all_but_one(uint64_t seed)
{
	static const char *const keys[] = {"a", "b", "c", "d", "e"};
	json_auto_t *shown = json_object();
	int64_t ids[SENDS];
	struct world w;
	int survivor, acknowledged = 0;

	world_new(&w, registry_find("kafka"), 2 + (int)(seed % 4), seed, seed % 3 == 0 ? with_majority : NULL);
	w.latency_max_ms = seed % 5 == 0 ? 500 : 30;
	w.duplication = 50;
	survivor = below(&w, w.count);
	await(&w, ask(&w, survivor, POLL));
	for (int i = 0; i < SENDS / 3; i++) {
		int node = below(&w, w.count);

		if (node != survivor && below(&w, 8) == 0) {
			world_kill(&w, node);
			world_run(&w, below(&w, 2) * below(&w, 5000));
			restart(&w, node, seed % 3 == 0 ? with_majority : NULL);
		}
		ids[i] = send(&w, node, keys[i % 5], i);
		world_run(&w, below(&w, 200));
	}
	world_run(&w, 5000);
	for (int i = 0; i < SENDS / 3; i++) {
		json_t *offset = json_object_get(world_reply(&w, ids[i]), "offset");

		if (offset != NULL)
			note_offset(shown, keys[i % 5], offset, i);
		acknowledged += offset != NULL;
	}
	for (int k = 0; k < 5; k++) {
		json_auto_t *log = log_at(&w, survivor, keys[k]);

		for (size_t i = 0; i < json_array_size(log); i++) {
			json_auto_t *offset = json_integer((json_int_t)i);

			note_offset(shown, keys[k], offset, json_integer_value(json_array_get(log, i)));
		}
	}
	world_free(&w);
	return acknowledged;
}

static void
no_offset_is_used_twice(void **state)
{
	int acknowledged = 0;

	(void)state;
	for (uint64_t seed = 1; seed <= SEEDS; seed++)
		acknowledged += kill_all_but_one(seed);
	assert_true(acknowledged > SEEDS * SENDS / 3 / 4);
}

/* ---- txn-rw-register-hat, which gets its state back ----------------------------------- */

#define WRITE      "{\"type\":\"txn\",\"txn\":[[\"w\",1,7]]}"
#define READ       "{\"type\":\"txn\",\"txn\":[[\"r\",1,null]]}"
#define READ_FOUND "{\"type\":\"txn_ok\",\"txn\":[[\"r\",1,7]]}"

static void
the_first_read_sees_what_peers_have(void **state)
{
	struct world w;

	(void)state;
	begin(&w, "txn-rw-register-hat", 3, NULL);
	await(&w, ask(&w, 1, WRITE));
	for (int node = 0; node < w.count; node++) {
		int64_t id;

		restart(&w, node, NULL);
		id = ask(&w, node, READ);
		world_run(&w, 1000);
		expect(&w, id, READ_FOUND);
	}
	world_free(&w);
}

static void
a_lonely_node_waits_only_once(void **state)
{
	struct world w;
	int64_t id;

	(void)state;
	begin(&w, "txn-rw-register-hat", 3, NULL);
	world_partition(&w, 1 << 1);
	ask(&w, 1, WRITE);
	id = ask(&w, 1, READ);
	world_run(&w, REPLICATION_INQUIRY_MS);
	expect(&w, id, READ_FOUND);
	expect(&w, ask(&w, 1, READ), READ_FOUND);
	world_free(&w);
}

static void
a_write_after_a_restart_wins(void **state)
{
	struct world w;

	(void)state;
	begin(&w, "txn-rw-register-hat", 2, NULL);
	for (int i = 0; i < 3; i++)
		await(&w, ask(&w, 0, "{\"type\":\"txn\",\"txn\":[[\"w\",1,5]]}"));
	restart(&w, 1, NULL);
	await(&w, ask(&w, 1, WRITE));
	for (int node = 0; node < w.count; node++)
		expect(&w, ask(&w, node, READ), READ_FOUND);
	world_free(&w);
}

static void
a_write_wins_also_if_no_peer_answers(void **state)
{
	struct world w;

	(void)state;
	for (int victim = 0; victim < 3; victim++) {
		begin(&w, "txn-rw-register-hat", 3, NULL);
		for (int i = 0; i < 20; i++)
			await(&w, ask(&w, 1, "{\"type\":\"txn\",\"txn\":[[\"w\",1,5]]}"));
		world_partition(&w, 1u << victim);
		restart(&w, victim, NULL);
		assert_int_equal(error_of(&w, await(&w, ask(&w, victim, WRITE))), -1);
		world_partition(&w, 0);
		world_run(&w, 10000);
		for (int node = 0; node < w.count; node++)
			expect(&w, ask(&w, node, READ), READ_FOUND);
		world_free(&w);
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_restarted_owner_refuses),
	    cmocka_unit_test(one_peer_that_remembers_is_enough),
	    cmocka_unit_test(a_retired_node_remembers_its_peers),
	    cmocka_unit_test(a_lost_disk_is_noticed),
	    cmocka_unit_test(no_time_out_ends_the_wait),
	    cmocka_unit_test(more_than_half_of_the_peers_must_answer),
	    cmocka_unit_test(copies_do_not_prove_a_first_incarnation),
	    cmocka_unit_test(a_new_cluster_meets_before_it_answers_init),
	    cmocka_unit_test(init_is_answered_without_any_peer),
	    cmocka_unit_test(a_shortened_file_retires_its_node),
	    cmocka_unit_test(a_torn_record_that_a_peer_has_retires_its_node),
	    cmocka_unit_test(a_power_failure_heals_while_a_minority_stays_dead),
	    cmocka_unit_test(no_offset_is_used_twice),
	    cmocka_unit_test(the_first_read_sees_what_peers_have),
	    cmocka_unit_test(a_lonely_node_waits_only_once),
	    cmocka_unit_test(a_write_after_a_restart_wins),
	    cmocka_unit_test(a_write_wins_also_if_no_peer_answers),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
