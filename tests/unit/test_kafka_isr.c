/* kafka-isr: failover, restarts, bad requests, and the rules of the protocol at moments that a swarm seldom meets. */
#include "kafka_help.h"

#include "lies.h"
#include "partition_log.h"

#define LAG_MS      1000 /* the default of --replica-lag-ms */
#define SETTLE_MS   3000 /* from the start until all partitions have their ISR */
#define FAILOVER_MS 3000
#define KEYS        20

static char name[] = "kafka-isr", one[] = "--partitions=1", two[] = "--partitions=2", disk[] = "--data-dir=disk";
static char *const one_partition[] = {name, one, NULL};
static char *const one_partition_on_disk[] = {name, one, disk, NULL};

static void
begin(struct world *w, int count, char *const args[])
{
	world_new(w, registry_find(name), count, 1, args);
	w->latency_min_ms = w->latency_max_ms = 1;
	world_run(w, SETTLE_MS);
}

static void
restart(struct world *w, int node, char *const args[])
{
	world_restart(w, registry_find(name), node, args);
}

/* Runs until a request is answered, and returns its id. */
static int64_t
answered(struct world *w, int64_t id)
{
	for (int ms = 0; ms < NODE_DEADLINE_MS && world_reply(w, id) == NULL; ms += 10)
		world_run(w, 10);
	return id;
}

/* Returns the offset of an acknowledged send. */
static int64_t
offset_of(struct world *w, int64_t id)
{
	assert_int_equal(error_of(w, answered(w, id)), -1);
	return json_integer_value(json_object_get(world_reply(w, id), "offset"));
}

/* Asserts on a new reference. */
static void
assert_json(json_t *json, const char *expected)
{
	char *text = json_dumps(json, JSON_COMPACT | JSON_ENCODE_ANY);

	assert_non_null(text);
	assert_string_equal(text, expected);
	free(text);
	json_decref(json);
}

/* Returns a member of the first partition as a node describes it (a new reference). "entries" is their number. */
static json_t *
shown(struct world *w, int node, const char *member)
{
	json_auto_t *state = registry_find(name)->describe(w->nodes[node].node);
	json_t *row = json_array_get(json_object_get(state, "partitions"), 0);
	json_t *log = json_object_get(json_object_get(state, "logs"), "partition-0");

	if (strcmp(member, "entries") == 0)
		return json_integer((json_int_t)json_array_size(json_object_get(log, member)));
	return json_incref(json_object_get(strcmp(member, "committed") == 0 ? log : row, member));
}

/* ---- whole clusters -------------------------------------------------------------- */

static void
any_node_answers_all_requests(void **state)
{
	(void)state;
	for (int count = 1; count <= 5; count++) {
		struct world w;

		begin(&w, count, NULL);
		assert_int_equal(offset_of(&w, send(&w, 0, "a", 7)), 0);
		assert_int_equal(offset_of(&w, send(&w, count - 1, "b", 8)), 0);
		assert_int_equal(
		    offset_of(&w, ask(&w, count / 2, "{\"type\":\"send\",\"key\":\"a\",\"msg\":null}")), 1);
		expect(&w, answered(&w, ask(&w, 0, "{\"type\":\"commit_offsets\",\"offsets\":{\"a\":1,\"b\":0}}")),
		    "{\"type\":\"commit_offsets_ok\"}");
		answered(&w, ask(&w, 0, "{\"type\":\"commit_offsets\",\"offsets\":{\"a\":0}}"));
		for (int node = 0; node < count; node++) {
			expect(&w,
			    answered(&w, ask(&w, node, "{\"type\":\"poll\",\"offsets\":{\"a\":1,\"b\":0,\"c\":0}}")),
			    "{\"type\":\"poll_ok\",\"msgs\":{\"a\":[[1,null]],\"b\":[[0,8]]}}");
			expect(&w,
			    answered(&w,
				ask(&w, node, "{\"type\":\"list_committed_offsets\",\"keys\":[\"a\",\"b\",\"c\"]}")),
			    "{\"type\":\"list_committed_offsets_ok\",\"offsets\":{\"a\":1,\"b\":0}}");
		}
		expect(&w, ask(&w, 0, "{\"type\":\"poll\",\"offsets\":{}}"), "{\"type\":\"poll_ok\",\"msgs\":{}}");
		send(&w, count - 1, "a", 9); /* the node stops during this one */
		world_free(&w);
	}
}

static void
bad_requests_get_errors(void **state)
{
	static const char *const requests[] = {"{\"type\":\"send\"}", "{\"type\":\"send\",\"key\":\"a\"}",
	    "{\"type\":\"send\",\"key\":1,\"msg\":1}", "{\"type\":\"send\",\"key\":\"a\\u0000\",\"msg\":1}",
	    "{\"type\":\"poll\"}", "{\"type\":\"poll\",\"offsets\":{\"a\":-1}}", "{\"type\":\"poll\",\"offsets\":[]}",
	    "{\"type\":\"commit_offsets\",\"offsets\":{\"a\":1,\"b\":\"1\"}}", "{\"type\":\"list_committed_offsets\"}",
	    "{\"type\":\"list_committed_offsets\",\"keys\":[1]}"};
	char *huge = memory_zero(PARTITION_LOGS_MESSAGE_BYTES_MAX + 1);
	struct world w;

	(void)state;
	memset(huge, 'x', PARTITION_LOGS_MESSAGE_BYTES_MAX);
	begin(&w, 3, one_partition);
	for (size_t i = 0; i < sizeof(requests) / sizeof(requests[0]); i++)
		assert_int_equal(error_of(&w, ask(&w, 1, requests[i])), ERROR_MALFORMED_REQUEST);
	assert_int_equal(error_of(&w, send(&w, 1, huge, 1)), ERROR_MALFORMED_REQUEST);
	assert_int_equal(
	    error_of(&w, world_ask(&w, 1, json_pack("{s:s, s:{s:i}}", "type", "commit_offsets", "offsets", huge, 1))),
	    ERROR_ABORT);
	assert_int_equal(error_of(&w, ask(&w, 0, "{\"type\":\"produce\"}")), ERROR_NOT_SUPPORTED);
	world_run(&w, LAG_MS);
	assert_json(shown(&w, 0, "entries"), "0");
	world_free(&w);
	free(huge);
}

/* The largest messages that a client may send must also pass between nodes, and to the disk. */
static void
large_messages_travel_in_pieces(void **state)
{
	size_t length = PARTITION_LOGS_MESSAGE_BYTES_MAX - 10;
	char *text = memset(memory_alloc(length), 'x', length);
	json_t *log;
	struct world w;

	(void)state;
	begin(&w, 3, one_partition_on_disk);
	world_kill(&w, 2);
	for (int i = 0; i < 4; i++) {
		json_t *msg = json_stringn(text, length);

		assert_int_equal(
		    offset_of(
			&w, world_ask(&w, 1, json_pack("{s:s, s:s, s:o}", "type", "send", "key", "a", "msg", msg))),
		    i);
	}
	restart(&w, 2, one_partition_on_disk);
	world_run(&w, SETTLE_MS);
	restart(&w, 2, one_partition_on_disk);
	assert_json(shown(&w, 2, "entries"), "4");
	log = log_at(&w, 1, "a");
	assert_int_equal(json_array_size(log), 4);
	json_decref(log);
	world_free(&w);
	free(text);
}

static void
send_without_the_service(int latency_ms, char *const args[])
{
	struct world w;

	begin(&w, 5, args);
	w.latency_min_ms = w.latency_max_ms = latency_ms;
	world_run(&w, SETTLE_MS + 20 * latency_ms); /* the leaders notice the new latency */
	for (int i = 0; i < 500; i++) {
		send(&w, i % 5, (char[]){(char)('a' + i % KEYS), '\0'}, i);
		for (int ms = 0; ms < 10; ms++) {
			for (size_t place = 0; place < w.arrival_count; place++)
				assert_string_not_equal(net_held_at(w.net, place).dest, "lin-kv");
			world_run(&w, 1);
		}
	}
	assert_int_equal(offset_of(&w, w.next_msg_id), 500 / KEYS - 1);
	world_free(&w);
}

static void
a_send_does_not_ask_the_service(void **state)
{
	static char lag[] = "--replica-lag-ms=3000";

	(void)state;
	send_without_the_service(1, NULL);
	send_without_the_service(150, NULL);
	send_without_the_service(250, NULL);
	send_without_the_service(500, NULL);
	send_without_the_service(500, (char *const[]){name, lag, NULL});
}

static void
a_node_that_is_no_replica_finds_a_leader_whose_election_it_missed(void **state)
{
	struct world w;

	(void)state;
	begin(&w, 4, one_partition);
	world_partition(&w, 1 << 3);
	world_kill(&w, 0);
	world_run(&w, FAILOVER_MS);
	world_partition(&w, 0);
	assert_int_equal(offset_of(&w, send(&w, 3, "a", 1)), 0);
	world_free(&w);
}

static void
a_long_lag_delays_neither_the_start_nor_a_retry(void **state)
{
	static char lag[] = "--replica-lag-ms=60000";
	struct world w;
	int64_t id;

	(void)state;
	begin(&w, 3, (char *const[]){name, one, lag, NULL});
	w.blocked[1][0] = true;
	id = send(&w, 1, "a", 1);
	world_run(&w, 10);
	w.blocked[1][0] = false;
	assert_int_equal(offset_of(&w, id), 0);
	world_free(&w);
}

/* The follower never hears that the message is committed. */
static void
the_survivor_of_two_nodes_answers_polls(void **state)
{
	struct world w;

	(void)state;
	begin(&w, 2, one_partition_on_disk);
	restart(&w, 1, one_partition_on_disk);
	world_run(&w, SETTLE_MS + 100);
	assert_int_equal(offset_of(&w, send(&w, 0, "a", 1)), 0);
	world_kill(&w, 0);
	assert_json(shown(&w, 1, "committed"), "-1");
	world_run(&w, FAILOVER_MS);
	assert_json(log_at(&w, 1, "a"), "[1]");
	world_free(&w);
}

static void
a_send_whose_response_is_lost_is_appended_once(void **state)
{
	struct world w;
	int64_t id;

	(void)state;
	begin(&w, 4, one_partition);
	w.blocked[0][3] = true;
	id = send(&w, 3, "a", 1);
	world_run(&w, 2 * LAG_MS);
	assert_null(world_reply(&w, id));
	w.blocked[0][3] = false;
	assert_int_equal(offset_of(&w, id), 0);
	assert_json(log_at(&w, 3, "a"), "[1]");
	world_free(&w);
}

/* Sends to all keys at once, through the living nodes in turn. Each message must get this offset in time. */
static void
send_to_all_keys(struct world *w, int64_t offset, int64_t within_ms)
{
	int64_t ids[KEYS];

	for (int key = 0, node = 0; key < KEYS; key++, node++) {
		node += w->nodes[node % w->count].node == NULL;
		ids[key] = send(w, node % w->count, (char[]){(char)('a' + key), '\0'}, offset);
	}
	world_run(w, within_ms);
	for (int key = 0; key < KEYS; key++) {
		assert_non_null(world_reply(w, ids[key]));
		assert_int_equal(offset_of(w, ids[key]), offset);
	}
}

static void
all_keys_outlive_any_node(void **state)
{
	(void)state;
	for (int count = 3; count <= 5; count += 2)
		for (int victim = 0; victim < count; victim++) {
			struct world w;

			begin(&w, count, NULL);
			send_to_all_keys(&w, 0, 10);
			world_kill(&w, victim);
			send_to_all_keys(&w, 1, FAILOVER_MS);
			send_to_all_keys(&w, 2, 10);
			world_free(&w);
		}
}

static void
the_first_leader_may_die_before_it_leads(void **state)
{
	struct world w;

	(void)state;
	world_new(&w, registry_find(name), 3, 1, NULL);
	world_kill(&w, 0);
	world_run(&w, 2 * NODE_STARTUP_MS + FAILOVER_MS);
	send_to_all_keys(&w, 0, 10);
	world_free(&w);
}

static void
the_isr_keeps_its_minimum(void **state)
{
	struct world w;

	(void)state;
	begin(&w, 2, one_partition_on_disk);
	assert_int_equal(offset_of(&w, send(&w, 0, "a", 1)), 0);
	world_kill(&w, 1);
	assert_int_equal(error_of(&w, answered(&w, send(&w, 0, "a", 2))), ERROR_TIMEOUT);
	assert_json(shown(&w, 0, "isr"), "[\"n0\",\"n1\"]");
	assert_json(log_at(&w, 0, "a"), "[1]");
	restart(&w, 1, one_partition_on_disk);
	assert_int_equal(offset_of(&w, send(&w, 0, "a", 3)), 2);
	world_free(&w);
}

static void
a_node_that_is_cut_off_deposes_nobody(void **state)
{
	struct world w;

	(void)state;
	begin(&w, 3, one_partition);
	world_partition(&w, 1 << 2);
	world_run(&w, 20 * LAG_MS);
	assert_json(shown(&w, 0, "epoch"), "1");
	assert_int_equal(error_of(&w, answered(&w, ask(&w, 2, "{\"type\":\"poll\",\"offsets\":{\"a\":0}}"))),
	    ERROR_TEMPORARILY_UNAVAILABLE);
	world_partition(&w, 0);
	world_run(&w, LAG_MS);
	assert_json(shown(&w, 0, "isr"), "[\"n0\",\"n1\",\"n2\"]");
	world_free(&w);
}

static void
without_a_disk_nodes_may_restart_in_turn(void **state)
{
	struct world w;

	(void)state;
	begin(&w, 3, NULL);
	for (int round = 0; round < 6; round++) {
		send_to_all_keys(&w, round, 10);
		restart(&w, round % 3, NULL);
		world_run(&w, 2 * SETTLE_MS);
	}
	assert_json(log_at(&w, 0, "a"), "[0,1,2,3,4,5]");
	world_free(&w);
}

static void
a_node_that_has_lost_its_log_is_not_elected(void **state)
{
	struct world w;

	(void)state;
	begin(&w, 3, one_partition);
	assert_int_equal(offset_of(&w, send(&w, 0, "a", 1)), 0);
	for (int node = 0; node < 3; node++)
		restart(&w, node, one_partition);
	world_run(&w, 10 * LAG_MS);
	assert_int_equal(error_of(&w, answered(&w, send(&w, 0, "a", 2))), ERROR_TIMEOUT);
	assert_json(shown(&w, 0, "epoch"), "1");
	world_free(&w);
}

/* The clients' commits go with the messages. */
static void
an_unclean_election_trades_data_for_progress(void **state)
{
	static char unclean[] = "--unclean-leader-election", alone[] = "--min-insync-replicas=1";
	char *const args[] = {name, one, disk, unclean, alone, NULL};
	struct world w;

	(void)state;
	begin(&w, 2, args);
	answered(&w, ask(&w, 0, "{\"type\":\"commit_offsets\",\"offsets\":{\"a\":0}}"));
	world_kill(&w, 1);
	answered(&w, ask(&w, 0, "{\"type\":\"commit_offsets\",\"offsets\":{\"a\":5}}"));
	assert_int_equal(offset_of(&w, send(&w, 0, "a", 1)), 0);
	world_kill(&w, 0);
	restart(&w, 1, args);
	world_run(&w, 8 * LAG_MS);
	assert_int_equal(offset_of(&w, send(&w, 1, "a", 2)), 0);
	restart(&w, 0, args);
	world_run(&w, SETTLE_MS);
	world_kill(&w, 1);
	world_run(&w, FAILOVER_MS);
	assert_json(log_at(&w, 0, "a"), "[2]");
	expect(&w, answered(&w, ask(&w, 0, "{\"type\":\"list_committed_offsets\",\"keys\":[\"a\"]}")),
	    "{\"type\":\"list_committed_offsets_ok\",\"offsets\":{\"a\":0}}");
	world_free(&w);
}

static void
with_acks_1_a_send_is_acknowledged_before_polls_see_it(void **state)
{
	static char acks[] = "--acks=1";
	char *const args[] = {name, one, acks, NULL};
	struct world w;

	(void)state;
	begin(&w, 2, args);
	world_kill(&w, 1);
	assert_int_equal(offset_of(&w, send(&w, 0, "a", 1)), 0);
	assert_json(log_at(&w, 0, "a"), "[]");
	world_free(&w);
}

static void
data_needs_its_options_and_its_service(void **state)
{
	static const char older_state[] = "{\"type\":\"write\",\"msg_id\":999,\"key\":\"partition-0\","
					  "\"value\":[{\"leader\":\"n0\",\"leader_epoch\":1,\"isr\":{}},{}]}";
	char *const others[] = {name, two, disk, NULL};
	struct world w;

	(void)state;
	begin(&w, 2, one_partition_on_disk);
	restart(&w, 0, one_partition_on_disk);
	assert_int_equal(offset_of(&w, send(&w, 0, "a", 1)), 0); /* in epoch 2 */
	w.nodes[0].fails = w.nodes[1].fails = true;
	restart(&w, 1, others);
	assert_int_equal(net_send(w.net, "c1", "lin-kv", older_state, strlen(older_state)), NET_OK);
	world_run(&w, SETTLE_MS);
	fflush(w.log);
	assert_non_null(strstr(w.log_text, "the data was written with --partitions 1 --replication-factor 2"));
	assert_non_null(strstr(w.log_text, "a new service needs a new --data-dir"));
	world_free(&w);
}

static void
no_message_is_lost_in_a_hostile_network(void **state)
{
	char *const args[] = {name, disk, NULL};

	(void)state;
	for (uint64_t seed = 1; seed <= 8; seed++)
		hostile(name, seed, args, true);
}

/* ---- shortened files -------------------------------------------------------------- */

/* Leaves so many bytes of the victim's file. The others may be down for a while, too. Returns the file's former size.
 */
static size_t
survive_cut(int count, int victim, size_t left, bool all_stop)
{
	json_auto_t *leader = NULL;
	struct world w;
	size_t size;

	begin(&w, count, one_partition_on_disk);
	for (int i = 0; i < 3; i++)
		assert_int_equal(offset_of(&w, send(&w, 0, "a", i)), i);
	for (int node = 0; node < count; node++)
		if (all_stop || node == victim)
			world_kill(&w, node);
	size = world_tear(&w, victim, left);
	restart(&w, victim, one_partition_on_disk);
	world_run(&w, 2 * SETTLE_MS);
	for (int node = 0; node < count; node++)
		if (all_stop && node != victim)
			restart(&w, node, one_partition_on_disk);
	world_run(&w, 2 * SETTLE_MS);
	assert_int_equal(offset_of(&w, send(&w, victim, "a", 3)), 3);
	assert_json(log_at(&w, victim, "a"), "[0,1,2,3]");
	world_run(&w, LAG_MS);
	leader = shown(&w, victim, "leader");
	assert_json(shown(&w, json_string_value(leader)[1] - '0', "isr"),
	    count == 2 ? "[\"n0\",\"n1\"]" : "[\"n0\",\"n1\",\"n2\"]");
	world_free(&w);
	return size;
}

static void
one_shortened_file_loses_nothing(void **state)
{
	(void)state;
	for (int count = 2; count <= 3; count++)
		for (int victim = 0; victim < count; victim++)
			for (size_t left = 0; left < survive_cut(count, victim, left, false); left += 70)
				survive_cut(count, victim, left, true);
}

/* The cut undoes a truncation. So the damaged log ends with a later epoch than that of the committed message. */
static void
a_shortened_file_does_not_win_by_an_entry_that_it_had_dropped(void **state)
{
	struct world w;
	size_t size;

	(void)state;
	begin(&w, 2, one_partition_on_disk);
	world_partition(&w, 1);
	send(&w, 0, "a", 1);
	world_run(&w, FAILOVER_MS);
	send(&w, 1, "a", 2);
	world_run(&w, 10);
	world_kill(&w, 1);
	assert_json(shown(&w, 0, "leader"), "\"n1\"");
	world_run(&w, FAILOVER_MS);
	assert_json(shown(&w, 0, "committed"), "-1"); /* n0 leads again, and n1 lacks its entry */
	world_partition(&w, 0);
	restart(&w, 1, one_partition_on_disk);
	size = disk_size(w.nodes[1].disk);
	world_run(&w, SETTLE_MS);
	assert_json(log_at(&w, 0, "a"), "[1]");
	world_kill(&w, 0);
	world_kill(&w, 1);
	world_tear(&w, 1, size);
	for (int node = 0; node < 2; node++)
		restart(&w, node, one_partition_on_disk);
	world_run(&w, 2 * SETTLE_MS);
	assert_json(log_at(&w, 0, "a"), "[1]");
	world_free(&w);
}

static void
the_only_replica_refuses_a_visibly_shortened_file(void **state)
{
	struct world w;

	(void)state;
	begin(&w, 1, one_partition_on_disk);
	assert_int_equal(offset_of(&w, send(&w, 0, "a", 1)), 0);
	restart(&w, 0, one_partition_on_disk);
	world_kill(&w, 0);
	world_tear(&w, 0, disk_size(w.nodes[0].disk) - 1);
	w.nodes[0].fails = true;
	restart(&w, 0, one_partition_on_disk);
	fflush(w.log);
	assert_non_null(strstr(w.log_text, "is damaged"));
	world_free(&w);
}

/* One answer does not bring all that the follower has lost, and then the leader dies for a while. */
static void
a_half_repaired_follower_does_not_lead(void **state)
{
	size_t length = PARTITION_LOGS_MESSAGE_BYTES_MAX - 10, empty;
	char *key = memset(memory_zero(length + 1), 'x', length);
	struct world w;

	(void)state;
	begin(&w, 2, one_partition_on_disk);
	empty = disk_size(w.nodes[1].disk);
	assert_int_equal(offset_of(&w, send(&w, 0, key, 0)), 0);
	assert_int_equal(offset_of(&w, send(&w, 0, "a", 1)), 0);
	world_kill(&w, 1);
	world_tear(&w, 1, empty);
	restart(&w, 1, one_partition_on_disk);
	for (int ms = 0; ms < SETTLE_MS && disk_size(w.nodes[1].disk) < length; ms++)
		world_run(&w, 1);
	world_kill(&w, 0);
	world_run(&w, FAILOVER_MS);
	assert_json(shown(&w, 1, "entries"), "1");
	restart(&w, 0, one_partition_on_disk);
	world_run(&w, 2 * SETTLE_MS);
	assert_json(log_at(&w, 1, "a"), "[1]");
	world_free(&w);
	free(key);
}

/* The leader was alone in its ISR, so nobody can verify its log. */
static void
a_follower_never_drops_what_it_knows_to_be_committed(void **state)
{
	static char alone[] = "--min-insync-replicas=1";
	char *const args[] = {name, one, disk, alone, NULL};
	struct world w;

	(void)state;
	begin(&w, 2, args);
	assert_int_equal(offset_of(&w, send(&w, 0, "a", 1)), 0);
	world_run(&w, LAG_MS);
	world_partition(&w, 1);
	world_run(&w, FAILOVER_MS);
	world_kill(&w, 0);
	world_tear(&w, 0, disk_size(w.nodes[0].disk) - 1);
	world_partition(&w, 0);
	restart(&w, 0, args);
	world_run(&w, 2 * SETTLE_MS);
	assert_json(shown(&w, 1, "entries"), "1");
	world_free(&w);
}

/* ---- one node, whose peers are played by the test -------------------------------- */

static void
fetch_from(struct world *w, int leader, const char *follower, int epoch, int offset, int last_epoch)
{
	world_tell(w, follower, leader,
	    json_pack("{s:s, s:i, s:i, s:i, s:i, s:i, s:i}", "type", "fetch", "partition", 0, "leader_epoch", epoch,
		"fetch_offset", offset, "last_fetched_epoch", last_epoch, "incarnation", follower[1], "process", 1));
}

/* Repeats a fetch for so long. */
static void
keep_fetching(struct world *w, const char *follower, int epoch, int offset, int last_epoch, int64_t ms)
{
	for (; ms > 0; ms -= 50) {
		fetch_from(w, 0, follower, epoch, offset, last_epoch);
		world_run(w, 50);
	}
}

/* n0 leads epoch 1, and the ISR is n0 and n1. */
static void
begin_as_leader(struct world *w)
{
	world_new(w, registry_find(name), 3, 1, one_partition_on_disk);
	w->latency_min_ms = w->latency_max_ms = 1;
	world_kill(w, 1);
	world_kill(w, 2);
	world_run(w, SETTLE_MS);
	keep_fetching(w, "n1", 1, 0, 0, LAG_MS / 2);
	assert_json(shown(w, 0, "isr"), "[\"n0\",\"n1\"]");
}

/* Runs until a compare-and-set is on its way. The service performs it, and its answer is lost. */
static void
lose_answer_to_cas(struct world *w)
{
	for (int ms = 0; ms < LAG_MS; ms++) {
		for (size_t place = 0; place < w->arrival_count; place++) {
			struct envelope message = net_held_at(w->net, place);

			if (memmem(message.body, message.length, "cas_ok", strlen("cas_ok")) != NULL) {
				world_lose(w, place);
				return;
			}
		}
		world_run(w, 1);
	}
	fail_msg("no compare-and-set has succeeded");
}

static void
a_follower_counts_while_its_joining_has_no_answer(void **state)
{
	struct world w;
	int64_t id;

	(void)state;
	begin_as_leader(&w);
	fetch_from(&w, 0, "n2", 1, 0, 0);
	lose_answer_to_cas(&w);
	w.loss = 1000;
	id = send(&w, 0, "a", 1);
	keep_fetching(&w, "n1", 1, 1, 1, 2 * LAG_MS);
	assert_null(world_reply(&w, id));
	fetch_from(&w, 0, "n2", 1, 1, 1);
	assert_int_equal(offset_of(&w, id), 0);
	world_free(&w);
}

static void
a_follower_counts_until_its_removal_has_an_answer(void **state)
{
	struct world w;
	int64_t id;

	(void)state;
	begin_as_leader(&w);
	w.loss = 1000;
	id = send(&w, 0, "a", 1);
	keep_fetching(&w, "n2", 1, 1, 1, 2 * LAG_MS);
	assert_null(world_reply(&w, id));
	w.loss = 0;
	keep_fetching(&w, "n2", 1, 1, 1, 4 * LAG_MS);
	assert_json(shown(&w, 0, "isr"), "[\"n0\",\"n2\"]");
	assert_json(shown(&w, 0, "committed"), "0");
	world_free(&w);
}

/* A restarted leader has an old high watermark. It must neither show that, nor measure a new member by it. */
static void
a_new_epoch_begins_with_all_that_may_be_committed(void **state)
{
	struct world w;
	int64_t id, poll, list;

	(void)state;
	begin_as_leader(&w);
	id = send(&w, 0, "a", 1);
	fetch_from(&w, 0, "n1", 1, 1, 1);
	assert_int_equal(offset_of(&w, id), 0);
	restart(&w, 0, one_partition_on_disk);
	world_run(&w, SETTLE_MS);
	assert_json(shown(&w, 0, "epoch"), "2");
	assert_json(shown(&w, 0, "committed"), "-1");
	poll = ask(&w, 0, "{\"type\":\"poll\",\"offsets\":{\"a\":0}}");
	list = ask(&w, 0, "{\"type\":\"list_committed_offsets\",\"keys\":[\"a\"]}");
	fetch_from(&w, 0, "n1", 2, 1, 1); /* without the marker, it commits nothing */
	assert_json(shown(&w, 0, "committed"), "-1");
	keep_fetching(&w, "n2", 2, 0, 0, LAG_MS);
	assert_json(shown(&w, 0, "isr"), "[\"n0\",\"n1\"]");
	assert_null(world_reply(&w, poll));
	assert_null(world_reply(&w, list));
	keep_fetching(&w, "n2", 2, 2, 2, LAG_MS);
	expect(&w, answered(&w, poll), "{\"type\":\"poll_ok\",\"msgs\":{\"a\":[[0,1]]}}");
	world_free(&w);
}

/* The follower is always one entry behind, and so it keeps up. But the last entry that it lacks is committed. */
static void
a_follower_joins_only_with_all_committed_entries(void **state)
{
	struct world w;
	int64_t id;

	(void)state;
	begin_as_leader(&w);
	fetch_from(&w, 0, "n1", 1, 0, 0);
	id = send(&w, 0, "a", 1);
	fetch_from(&w, 0, "n2", 1, 0, 0);
	send(&w, 0, "a", 2);
	fetch_from(&w, 0, "n1", 1, 2, 1);
	assert_int_equal(offset_of(&w, id), 0);
	fetch_from(&w, 0, "n2", 1, 1, 1);
	for (int ms = 0; ms < LAG_MS / 2; ms++) {
		world_run(&w, 1);
		assert_json(shown(&w, 0, "isr"), "[\"n0\",\"n1\"]");
	}
	world_free(&w);
}

static void
only_a_matching_fetch_of_the_right_incarnation_commits(void **state)
{
	struct world w;

	(void)state;
	begin_as_leader(&w);
	send(&w, 0, "a", 1);
	fetch_from(&w, 0, "n1", 0, 1, 1);
	fetch_from(&w, 0, "n1", 2, 1, 1);
	fetch_from(&w, 0, "n1", 1, 2, 1);
	fetch_from(&w, 0, "n1", 1, 1, 2);
	world_tell(&w, "n1", 0,
	    json_pack("{s:s, s:i, s:i, s:i, s:i, s:i, s:i}", "type", "fetch", "partition", 0, "leader_epoch", 1,
		"fetch_offset", 1, "last_fetched_epoch", 1, "incarnation", 7, "process", 1));
	assert_json(shown(&w, 0, "committed"), "-1");
	fetch_from(&w, 0, "n1", 1, 1, 1);
	assert_json(shown(&w, 0, "committed"), "0");
	world_free(&w);
}

/* The test plays n1's first process, whose fetches keep arriving after the second one has joined. */
static void
a_dead_process_does_not_displace_the_living_one(void **state)
{
	struct world w;

	(void)state;
	begin_as_leader(&w);
	restart(&w, 1, one_partition);
	world_run(&w, SETTLE_MS);
	w.blocked[1][0] = true;
	keep_fetching(&w, "n1", 1, 0, 0, LAG_MS / 2);
	world_kill(&w, 0);
	world_run(&w, FAILOVER_MS);
	assert_json(shown(&w, 1, "leader"), "\"n1\"");
	world_free(&w);
}

static void
a_replica_outside_the_isr_verifies_no_log(void **state)
{
	struct world w;

	(void)state;
	begin_as_leader(&w);
	restart(&w, 0, one_partition_on_disk);
	keep_fetching(&w, "n2", 2, 0, 0, 2 * SETTLE_MS);
	assert_json(shown(&w, 0, "isr"), "[\"n0\",\"n1\"]");
	world_free(&w);
}

/* A new incarnation cannot be elected, so the leader must not wait for it to take over. */
static void
a_member_that_lost_its_file_verifies_any_log(void **state)
{
	struct world w;

	(void)state;
	begin(&w, 2, one_partition_on_disk);
	world_kill(&w, 1);
	restart(&w, 0, one_partition_on_disk);
	world_run(&w, SETTLE_MS);
	fetch_from(&w, 0, "n1", 2, 1, 1);
	assert_json(log_at(&w, 0, "a"), "[]");
	world_free(&w);
}

/* Tells n1 an answer to a fetch, in the name of n0 and in epoch 3. Steals the body. */
static void
answer_n1(struct world *w, int offset, int last_epoch, json_t *body)
{
	json_object_update_new(body, json_pack("{s:i, s:i, s:i, s:i}", "partition", 0, "leader_epoch", 3,
					 "fetch_offset", offset, "last_fetched_epoch", last_epoch));
	world_tell(w, "n0", 1, body);
}

static json_t *
fetched(int epoch, int sequence)
{
	return json_pack("{s:s, s:i, s:i, s:[{s:i, s:s, s:i, s:i, s:s, s:i}]}", "type", "fetched", "verified", 0,
	    "high_watermark", 0, "entries", "epoch", epoch, "node", "n0", "producer", 1, "sequence", sequence, "key",
	    "a", "msg", sequence);
}

static json_t *
diverging(int epoch, int end_offset)
{
	return json_pack("{s:s, s:i, s:i}", "type", "diverging", "epoch", epoch, "end_offset", end_offset);
}

static void
produce_at_n1(struct world *w, int sequence)
{
	world_tell(w, "n0", 1,
	    json_pack("{s:s, s:i, s:i, s:i, s:i, s:s, s:i}", "type", "produce", "partition", 0, "leader_epoch", 4,
		"producer", 1, "sequence", sequence, "key", "a", "msg", sequence));
}

static void
a_follower_truncates_exactly_and_once(void **state)
{
	struct world w;

	(void)state;
	begin(&w, 2, one_partition_on_disk);
	for (int epoch = 2; epoch <= 3; epoch++) {
		restart(&w, 0, one_partition_on_disk);
		assert_json(log_at(&w, 0, "a"), "[]");
	}
	world_run(&w, LAG_MS);
	world_kill(&w, 0);
	answer_n1(&w, 0, 0, fetched(1, 1));
	answer_n1(&w, 1, 1, fetched(1, 2));
	answer_n1(&w, 2, 1, fetched(2, 3));
	answer_n1(&w, 3, 2, diverging(1, 5)); /* the leader has more of epoch 1, and nothing of epoch 2 */
	assert_json(shown(&w, 1, "entries"), "2");
	answer_n1(&w, 2, 1, diverging(1, 1)); /* or less */
	assert_json(shown(&w, 1, "entries"), "1");
	answer_n1(&w, 1, 1, fetched(3, 4));
	answer_n1(&w, 1, 1, fetched(3, 4));
	answer_n1(&w, 2, 1, diverging(1, 1));
	answer_n1(&w, 2, 3, fetched(2, 5));
	answer_n1(&w, 2, 3, fetched(4, 5));
	assert_json(shown(&w, 1, "entries"), "2");
	restart(&w, 1, one_partition_on_disk);
	assert_json(shown(&w, 1, "entries"), "2");

	/* As the next leader, it recognises the entries that it has kept, and takes a truncated one anew. */
	world_run(&w, NODE_STARTUP_MS + FAILOVER_MS);
	fetch_from(&w, 1, "n0", 4, 2, 3);
	produce_at_n1(&w, 1);
	produce_at_n1(&w, 4);
	assert_json(shown(&w, 1, "entries"), "2");
	produce_at_n1(&w, 2);
	assert_json(shown(&w, 1, "entries"), "3");
	world_free(&w);
}

static void
an_answer_to_a_dead_process_verifies_no_log(void **state)
{
	json_t *answer = fetched(3, 1);
	struct world w;

	(void)state;
	begin(&w, 2, one_partition_on_disk);
	for (int node = 0; node < 2; node++) {
		restart(&w, node, one_partition_on_disk);
		world_run(&w, SETTLE_MS);
	}
	world_kill(&w, 0);
	restart(&w, 1, one_partition_on_disk);
	world_run(&w, FAILOVER_MS / 3); /* n1 still follows n0 */
	json_object_set_new(answer, "verified", json_integer(1));
	answer_n1(&w, 0, 0, answer);
	world_run(&w, FAILOVER_MS);
	produce_at_n1(&w, 2);
	assert_json(shown(&w, 1, "entries"), "1");
	world_free(&w);
}

/* Most lies get a header that fits, so that they reach their handlers. */
static json_t *
add_header(struct world *w, json_t *body)
{
	json_object_set_new(body, "partition", json_integer(random_below(&w->random, 9) > 0 ? 0 : lie_number(w)));
	json_object_set_new(body, "leader_epoch", json_integer(random_below(&w->random, 9) > 0 ? 1 : lie_number(w)));
	return body;
}

static void
no_node_dies_of_a_faulty_peer(void **state)
{
	static const struct lie_type types[] = {
	    {"produce", {{"producer", LIE_NUMBER}, {"sequence", LIE_NUMBER}, {"key", LIE_TEXT}, {"msg", LIE_LIST}}},
	    {"produce", {{"producer", LIE_NUMBER}, {"sequence", LIE_NUMBER}, {"offsets", LIE_OBJECT}}},
	    {"consume", {{"producer", LIE_NUMBER}, {"sequence", LIE_NUMBER}, {"offsets", LIE_OBJECT}}},
	    {"offset_fetch", {{"producer", LIE_NUMBER}, {"sequence", LIE_NUMBER}, {"offsets", LIE_OBJECT}}},
	    {"response", {{"producer", LIE_NUMBER}, {"sequence", LIE_NUMBER}, {"result", LIE_OBJECT}}},
	    {"fetch", {{"fetch_offset", LIE_NUMBER}, {"last_fetched_epoch", LIE_NUMBER}, {"incarnation", LIE_NUMBER},
			  {"process", LIE_NUMBER}}},
	    {"fetched", {{"fetch_offset", LIE_NUMBER}, {"last_fetched_epoch", LIE_NUMBER}, {"entries", LIE_ENTRIES},
			    {"high_watermark", LIE_NUMBER}, {"verified", LIE_NUMBER}}},
	    {"diverging", {{"fetch_offset", LIE_NUMBER}, {"last_fetched_epoch", LIE_NUMBER}, {"epoch", LIE_NUMBER},
			      {"end_offset", LIE_NUMBER}}},
	};
	struct world w;

	(void)state;
	world_new(&w, registry_find(name), 4, 1, one_partition_on_disk);
	lie_without_invariants(&w);
	world_run(&w, SETTLE_MS);
	for (int i = 0; i < 4000; i++) {
		lie_tell(&w, types, sizeof(types) / sizeof(types[0]), add_header);
		world_run(&w, 1);
	}
	for (int node = 0; node < w.count; node++) {
		restart(&w, node, one_partition_on_disk);
		assert_int_equal(error_of(&w, ask(&w, node, "{\"type\":\"poll\",\"offsets\":{}}")), -1);
	}
	world_free(&w);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(any_node_answers_all_requests),
	    cmocka_unit_test(bad_requests_get_errors),
	    cmocka_unit_test(large_messages_travel_in_pieces),
	    cmocka_unit_test(a_send_does_not_ask_the_service),
	    cmocka_unit_test(a_node_that_is_no_replica_finds_a_leader_whose_election_it_missed),
	    cmocka_unit_test(a_long_lag_delays_neither_the_start_nor_a_retry),
	    cmocka_unit_test(the_survivor_of_two_nodes_answers_polls),
	    cmocka_unit_test(a_send_whose_response_is_lost_is_appended_once),
	    cmocka_unit_test(all_keys_outlive_any_node),
	    cmocka_unit_test(the_first_leader_may_die_before_it_leads),
	    cmocka_unit_test(the_isr_keeps_its_minimum),
	    cmocka_unit_test(a_node_that_is_cut_off_deposes_nobody),
	    cmocka_unit_test(without_a_disk_nodes_may_restart_in_turn),
	    cmocka_unit_test(a_node_that_has_lost_its_log_is_not_elected),
	    cmocka_unit_test(an_unclean_election_trades_data_for_progress),
	    cmocka_unit_test(with_acks_1_a_send_is_acknowledged_before_polls_see_it),
	    cmocka_unit_test(data_needs_its_options_and_its_service),
	    cmocka_unit_test(no_message_is_lost_in_a_hostile_network),
	    cmocka_unit_test(one_shortened_file_loses_nothing),
	    cmocka_unit_test(a_shortened_file_does_not_win_by_an_entry_that_it_had_dropped),
	    cmocka_unit_test(the_only_replica_refuses_a_visibly_shortened_file),
	    cmocka_unit_test(a_half_repaired_follower_does_not_lead),
	    cmocka_unit_test(a_follower_never_drops_what_it_knows_to_be_committed),
	    cmocka_unit_test(a_follower_counts_while_its_joining_has_no_answer),
	    cmocka_unit_test(a_follower_counts_until_its_removal_has_an_answer),
	    cmocka_unit_test(a_new_epoch_begins_with_all_that_may_be_committed),
	    cmocka_unit_test(a_follower_joins_only_with_all_committed_entries),
	    cmocka_unit_test(only_a_matching_fetch_of_the_right_incarnation_commits),
	    cmocka_unit_test(a_dead_process_does_not_displace_the_living_one),
	    cmocka_unit_test(a_replica_outside_the_isr_verifies_no_log),
	    cmocka_unit_test(a_member_that_lost_its_file_verifies_any_log),
	    cmocka_unit_test(a_follower_truncates_exactly_and_once),
	    cmocka_unit_test(an_answer_to_a_dead_process_verifies_no_log),
	    cmocka_unit_test(no_node_dies_of_a_faulty_peer),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
