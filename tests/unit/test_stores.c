/* Quorums and channels, and what the registers and banks on them do at moments that a sweep cannot point at. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "channel.h"
#include "encode.h"
#include "harness/run/workload/registry.h"
#include "ordinal.h"
#include "quorum.h"
#include "ring.h"
#include "tables.h"
#include "task.h"
#include "world.h"

static char *disk[] = {(char[]){"node"}, (char[]){"--data-dir"}, (char[]){"disk"}, NULL};
static struct world w;

static void
begin(const struct program *program, int count)
{
	world_new(&w, program, count, 1, disk);
	w.latency_min_ms = w.latency_max_ms = 10;
	world_run(&w, NODE_STARTUP_MS + 10);
}

static int
end(void **state)
{
	(void)state;
	world_free(&w);
	return 0;
}

static void
restart(int i)
{
	world_restart(&w, w.options.program, i, disk);
}

/* Asks a node. So much later its reply, with sorted keys, must contain the words. ' stands for " in both. */
static void
ask(int i, const char *request, int64_t ms, const char *words)
{
	char text[512] = "";
	int64_t id;

	for (size_t k = 0; request[k] != '\0'; k++)
		text[k] = request[k] == '\'' ? '"' : request[k];
	id = world_ask(&w, i, json_loads(text, 0, NULL));
	world_run(&w, ms);
	strncpy(text, "nothing", sizeof(text));
	json_dumpb(world_reply(&w, id), text, sizeof(text) - 1, JSON_COMPACT | JSON_SORT_KEYS);
	for (char *at = text; (at = strchr(at, '"')) != NULL;)
		*at = '\'';
	if (strstr(text, words) == NULL)
		fail_msg("n%d answered %s with %s, without %s", i, request, text, words);
}

/* ---- quorums -------------------------------------------------------------------------- */

/* n1 finds every question malformed. */
static json_t *
say_here(struct node *n, json_t *question)
{
	(void)question;
	return node_index(n) != 1 ? json_pack("{s:s}", "type", "here") : NULL;
}

static void
tell_who(struct node *n, struct request *request, json_t *question, json_t *answers)
{
	char who[8] = "", *at = who;

	(void)question;
	for (int i = 0; i < node_count(n); i++)
		if (json_object_get(answers, node_peer(n, i)) != NULL)
			*at++ = (char)('0' + i);
	request_reply_type(request, answers != NULL ? who : "too few");
}

static void
handle_roll(struct node *n, const struct message *m)
{
	const struct quorum majority = {.answer = say_here, .done = tell_who};
	const struct quorum sloppy = {(const int[]){0, 1, 4, 3, 2}, 2, 3, 2, say_here, tell_who};

	if (strcmp(m->type, "call") == 0)
		quorum_serve(n, m, say_here);
	else
		quorum_ask(n, strcmp(m->type, "sloppy") == 0 ? &sloppy : &majority, node_defer(n, m),
		    json_pack("{s:s}", "type", "call"));
}

static void
quorums_count_each_good_answer_once(void **state)
{
	static const struct route routes[] = {
	    {"majority", handle_roll}, {"sloppy", handle_roll}, {"call", handle_roll}, {0}};
	static const struct program roll = {.name = "roll", .routes = routes};
	uint64_t sent;

	(void)state;
	begin(&roll, 5);
	w.duplication = 1000;
	ask(0, "{'type':'call'}", 0, "'code':12");
	ask(0, "{'type':'sloppy'}", QUORUM_STAND_IN_MS + 20, "'04'");
	world_partition(&w, 1 << 3 | 1 << 4);
	ask(0, "{'type':'sloppy'}", QUORUM_ANYBODY_MS + 100, "'02'");
	ask(0, "{'type':'majority'}", QUORUM_GIVE_UP_MS, "too few");
	ask(0, "{'type':'majority'}", 100, "nothing");
	world_partition(&w, 1 << 3);
	world_run(&w, 1000);
	assert_string_equal(json_string_value(json_object_get(world_reply(&w, w.next_msg_id), "type")), "024");
	sent = w.server_messages;
	world_run(&w, 5000);
	assert_int_equal(w.server_messages, sent); /* n3 is not asked any more */
}

/* Two rounds in a row. The reply says how many answers each had. */
static json_t *
call_twice(struct node *n, json_t *question)
{
	json_auto_t *first = task_majority(n, say_here, json_incref(question));
	json_auto_t *second = first != NULL ? task_majority(n, say_here, json_incref(question)) : NULL;

	return json_pack("{s:o}", "type", json_sprintf("%zu+%zu", json_object_size(first), json_object_size(second)));
}

static void
handle_twice(struct node *n, const struct message *m)
{
	node_answer_by_task(n, m, call_twice, json_pack("{s:s}", "type", "call"));
}

static const struct route twice_routes[] = {{"twice", handle_twice}, {"call", handle_roll}, {0}};
static const struct program twice = {.name = "twice", .routes = twice_routes};

static void
a_task_waits_for_a_majority(void **state)
{
	(void)state;
	begin(&twice, 5);
	ask(0, "{'type':'twice'}", 100, "'3+3'");
	world_partition(&w, 1 << 3 | 1 << 4);
	ask(0, "{'type':'twice'}", QUORUM_GIVE_UP_MS + 100, "'0+0'");
	ask(0, "{'type':'twice'}", 100, "nothing");
	world_kill(&w, 0); /* the task ends in the middle of its round */
	restart(0);
	world_partition(&w, 0);
	world_run(&w, NODE_STARTUP_MS + 10);
	ask(0, "{'type':'twice'}", 100, "'3+3'");
}

static void
a_lone_node_is_its_own_majority(void **state)
{
	(void)state;
	begin(&twice, 1);
	ask(0, "{'type':'twice'}", 0, "'1+1'");
}

/* ---- records that spell a key as earlier releases did --------------------------------- */

/* Stores the records of a JSON array, in which ' stands for ". */
static void
store_records(struct node *n, void *text)
{
	json_auto_t *records = NULL;

	for (char *at = text; (at = strchr(at, '\'')) != NULL;)
		*at = '"';
	records = json_loads(text, 0, NULL);
	assert_non_null(records);
	for (size_t i = 0; i < json_array_size(records); i++)
		node_append(n, json_incref(json_array_get(records, i)));
	node_sync(n);
}

static void
restart_with(int i, char *records)
{
	world_call(&w, i, store_records, records);
	world_run(&w, 100);
	world_kill(&w, i);
	restart(i);
	world_run(&w, NODE_STARTUP_MS + 10);
}

/* One release moved such a value to today's key, and then removed the old one. */
static void
a_value_that_was_moved_already_stays(void **state)
{
	char records[] = "[['versions','0.1',[1,0,'kept']], ['versions','0.10000000000000001',[1,0,'kept']],"
			 " ['versions','0.1']]";

	(void)state;
	begin(registry_find("register-abd"), 1);
	restart_with(0, records);
	ask(0, "{'type':'read','key':0.1}", 100, "'value':'kept'");
	ask(0, "{'type':'write','key':0.1,'value':'new'}", 100, "write_ok");
	world_kill(&w, 0);
	restart(0);
	ask(0, "{'type':'read','key':0.1}", 100, "'value':'new'");
}

static void
a_migrated_key_reaches_its_homes_without_a_read(void **state)
{
	char records[] = "[['versions','0.1',[[{'n0':1},1,'old']]], ['hints','0.1',true], ['hints','0.1']]";

	(void)state;
	begin(registry_find("register-dynamo"), 3);
	restart_with(0, records);
	world_run(&w, 5000);
	world_kill(&w, 0);
	ask(1, "{'type':'read','key':0.1}", 100, "'value':'old'");
}

static void
the_keys_of_other_programs_are_left_alone(void **state)
{
	static const struct route routes[] = {{0}};
	static const struct program mine = {.name = "mine",
	    .state_size = sizeof(struct tables),
	    .start = tables_start,
	    .stop = tables_stop,
	    .routes = routes};
	char records[] = "[['versions','0.1',7]]";

	(void)state;
	begin(&mine, 1);
	restart_with(0, records);
	assert_int_equal(json_integer_value(tables_get(w.nodes[0].node, "versions", "0.1")), 7);
}

/* ---- channels: n0 sends 0, 1, 2, ... to n1 -------------------------------------------- */

static json_int_t
count_one(struct node *n)
{
	json_t *count = json_object_get(channel_state(n), "count");

	json_integer_set(count, json_integer_value(count) + 1);
	return json_integer_value(count) - 1;
}

static void
take_number(struct node *n, int from, json_t *message)
{
	assert_int_equal(from, 0);
	assert_int_equal(json_integer_value(message), count_one(n));
}

static void
handle_burst(struct node *n, const struct message *m)
{
	for (int i = 0; i < CHANNEL_WINDOW / 3; i++)
		channel_send(n, 1, json_integer(count_one(n)));
	channel_step(n);
	node_reply_type(n, m, "burst_ok");
}

/* The padding makes the records so long that they are rewritten. */
static void
start_counting(struct node *n)
{
	channel_start(n, json_pack("{s:i, s:o}", "count", 0, "padding", json_sprintf("%16000s", "")), take_number);
}

static void
channels_keep_order_through_losses_and_kills(void **state)
{
	static const struct route routes[] = {{"burst", handle_burst}, CHANNEL_ROUTES, {0}};
	static const struct program counting = {.name = "counting",
	    .state_size = sizeof(struct channels),
	    .start = start_counting,
	    .stop = channel_stop,
	    .routes = routes};

	(void)state;
	begin(&counting, 2);
	w.latency_max_ms = 500;
	w.loss = w.duplication = 300;
	for (int i = 0; i < 30; i++) {
		ask(0, "{'type':'burst'}", 200, "burst_ok");
		if (i % 7 == 1)
			restart(i % 2);
	}
	world_run(&w, 30000);
	assert_int_equal(count_one(w.nodes[1].node), 30 * (CHANNEL_WINDOW / 3));
	assert_int_equal(channel_backlog(w.nodes[0].node, 1), 0);
	assert_true(node_stored(w.nodes[0].node) < 30 * 16000);
}

/* ---- registers ------------------------------------------------------------------------ */

static bool
has(int i, const char *table)
{
	return tables_get(w.nodes[i].node, table, "7") != NULL;
}

static void
find_preference_list(int order[5])
{
	int taken[5] = {0};
	struct ring ring;

	ring_init(&ring, 5);
	for (int i = 0; i < 5; i++)
		order[i] = ring_place(&ring, "7", taken, 1);
	ring_free(&ring);
}

static void
a_stand_in_hands_off_for_a_dead_writer(void **state)
{
	int order[5];

	(void)state;
	find_preference_list(order);
	begin(registry_find("register-dynamo"), 5);
	world_partition(&w, 1U << order[3] | 1U << order[4]);
	ask(order[4], "{'type':'write','key':7,'value':1}", 1500, "write_ok");
	ask(order[0], "{'type':'read','key':7}", 100, "'value':null");
	world_kill(&w, order[4]);
	restart(order[3]);
	world_partition(&w, 0);
	world_run(&w, 5000);
	for (int i = 0; i < 4; i++)
		assert_true(has(order[i], "versions") == (i < 3) && !has(order[i], "hints"));
}

static void
a_read_repairs(void **state)
{
	(void)state;
	begin(registry_find("register-dynamo"), 3);
	world_partition(&w, 1 << 2);
	ask(0, "{'type':'write','key':7,'value':1}", 100, "write_ok");
	world_partition(&w, 1 << 0);
	world_run(&w, 3000);
	assert_false(has(2, "versions"));
	ask(1, "{'type':'read','key':7}", 100, "'value':1");
	assert_true(has(2, "versions"));
	ask(1, "{'type':'write','key':7}", 0, "'code':12");
}

/* The writer dies with its hint. The lagging home answers a read only after the client has its reply. */
static void
a_read_repairs_the_home_that_answers_last(void **state)
{
	int order[5];

	(void)state;
	find_preference_list(order);
	begin(registry_find("register-dynamo"), 5);
	world_partition(&w, 1U << order[0]);
	ask(order[4], "{'type':'write','key':7,'value':1}", 100, "write_ok");
	world_kill(&w, order[4]);
	ask(order[3], "{'type':'read','key':7}", 100, "'value':1");
	assert_false(has(order[0], "versions"));
	world_partition(&w, 0);
	world_run(&w, 1000);
	assert_true(has(order[0], "versions"));
}

static size_t
siblings_after(const char *client, const char *type)
{
	world_ask_from(&w, client, 0, json_pack("{s:s, s:i, s:s}", "type", type, "key", 7, "value", client));
	return json_array_size(tables_get(w.nodes[0].node, "versions", "7"));
}

static void
a_write_replaces_only_what_its_client_saw(void **state)
{
	(void)state;
	begin(registry_find("register-dynamo"), 1);
	assert_int_equal(siblings_after("c1", "write"), 1);
	assert_int_equal(siblings_after("c2", "write"), 2);
	assert_int_equal(siblings_after("c2", "write"), 2);
	assert_int_equal(siblings_after("c3", "read"), 2);
	assert_int_equal(siblings_after("c3", "write"), 1);
	restart(0);
	assert_int_equal(siblings_after("c1", "write"), 2);
	ask(0, "{'type':'read','key':7}", 0, "'value':'c1'");
}

static void
clients_that_have_left_take_no_room(void **state)
{
	size_t sizes[2];

	(void)state;
	begin(registry_find("register-dynamo"), 1);
	for (int i = 0; i < 200; i++) {
		char client[16];

		snprintf(client, sizeof(client), "c%d", 100 + i);
		siblings_after(client, "read");
		assert_int_equal(siblings_after(client, "write"), 1);
		sizes[i / 100] = encode_length(((struct tables *)node_state(w.nodes[0].node))->all);
	}
	assert_int_equal(sizes[1], sizes[0]);
}

static void
hints_for_a_silent_home_wait(void **state)
{
	uint64_t sent;

	(void)state;
	begin(registry_find("register-dynamo"), 3);
	world_partition(&w, 1 << 2);
	for (int key = 200; key > 0; key--)
		world_ask(&w, 0, json_pack("{s:s, s:i, s:i}", "type", "write", "key", key, "value", 1));
	world_run(&w, 10000);
	sent = w.server_messages;
	world_run(&w, 30000);
	assert_in_range(w.server_messages - sent, 1, 15);
	world_partition(&w, 0);
	world_run(&w, 4000);
	assert_true(has(2, "versions") && !has(0, "hints"));
}

/* ---- sizes ---------------------------------------------------------------------------- */

/* Asks n0 with a request in which K stands for the key and V for a text. Returns the code of its error, or 0. */
static int
outcome(const char *request, int key, int length)
{
	struct buffer text = {0};
	int64_t id;

	for (const char *at = request; *at != '\0'; at++)
		if (*at == 'K')
			buffer_printf(&text, "%d", key);
		else if (*at == 'V')
			buffer_printf(&text, "\"%*d\"", length, key);
		else
			buffer_append_char(&text, *at == '\'' ? '"' : *at);
	id = world_ask(&w, 0, json_loads(buffer_string(&text), 0, NULL));
	buffer_free(&text);
	while (world_reply(&w, id) == NULL)
		world_run(&w, 50);
	assert_int_not_equal(ordinal(world_reply(&w, id), "code"), ERROR_TIMEOUT);
	return (int)json_integer_value(json_object_get(world_reply(&w, id), "code"));
}

static void
restart_with_limit(const char *limit)
{
	char option[64];

	snprintf(option, sizeof(option), "--state-bytes=%s", limit);
	for (int i = 0; i < w.count; i++)
		world_restart(&w, w.options.program, i, (char *[]){disk[0], disk[1], disk[2], option, NULL});
	world_run(&w, 8000);
}

/* What was taken stays, and what was refused stays refused, also if the log is loaded under another limit. */
static void
a_full_store_refuses_to_grow(void **state)
{
	static const char write[] = "{'type':'write','key':K,'value':V}", read[] = "{'type':'read','key':K}";
	static const struct {
		const char *node, *request;
		int most; /* values of 1000 bytes */
		bool overwrites;
	} stores[] = {
	    {"lin-kv", write, 6, true},
	    {"lin-kv-chain", write, 6, true},
	    {"lin-kv-epaxos", write, 6, true},
	    {"lin-kv-paxos", write, 6, true},
	    {"lin-kv-pbft", write, 6, true},
	    {"lin-kv-hotstuff", write, 6, true},
	    {"lin-kv-tendermint", write, 6, true},
	    {"lin-kv-sharded", write, 8 * 6, true},
	    {"txn-rw-register", "{'type':'txn','txn':[['w',K,V]]}", 6, true},
	    {"txn-rw-register-hat", "{'type':'txn','txn':[['w',K,V]]}", 6, true},
	    {"txn-list-append", "{'type':'txn','txn':[['append',0,V]]}", 6, false},
	    {"txn-list-append-spanner", "{'type':'txn','txn':[['append',0,V]]}", 6, false},
	    {"txn-list-append-calvin", "{'type':'txn','txn':[['append',0,V]]}", 6, false},
	    {"g-set", "{'type':'add','element':V}", 6, false},
	    {"or-set", "{'type':'add','element':V}", 6, false},
	    {"broadcast", "{'type':'broadcast','message':V}", 6, false},
	    {"broadcast-flood", "{'type':'broadcast','message':V}", 6, false},
	    {"broadcast-plumtree", "{'type':'broadcast','message':V}", 6, false},
	    {"causal-vector", "{'type':'post','post':V}", 2, false},
	    {"causal-total", "{'type':'post','post':V}", 2, false},
	};

	for (size_t i = 0; i < sizeof(stores) / sizeof(stores[0]); i++) {
		const char *request = stores[i].request;
		int taken = 0;

		begin(registry_find(stores[i].node), 3);
		restart_with_limit("6500");
		while (taken <= stores[i].most && outcome(request, taken, 1000) == 0)
			taken++;
		assert_in_range(taken, stores[i].most < 6 ? stores[i].most : 6, stores[i].most);
		restart_with_limit("6500");
		assert_int_equal(outcome(request, taken, 1000), ERROR_ABORT);
		restart_with_limit("10");
		assert_true(request != write || outcome(read, taken - 1, 0) == 0);
		assert_true(!stores[i].overwrites || outcome(request, 0, 900) == 0);
		restart_with_limit("100000");
		assert_true(request != write || outcome(read, taken, 0) == ERROR_KEY_DOES_NOT_EXIST);
		assert_int_equal(outcome(request, taken, 1000), 0);
		end(state);
	}
}

/* An add stores what it tells. Removes make room for later adds, and leave nothing else. */
static void
an_add_costs_the_same_in_a_large_set(void **state)
{
	size_t parts[2];

	(void)state;
	begin(registry_find("or-set"), 1);
	for (int round = 0; round < 2; round++) {
		json_auto_t *described = NULL;

		for (int i = 0; i < 500; i++) {
			size_t before = node_stored(w.nodes[0].node);

			outcome("{'type':'add','element':K}", round * 500 + i, 0);
			assert_true(node_stored(w.nodes[0].node) < before + 300);
		}
		for (int i = 0; i < 500; i++)
			outcome("{'type':'remove','element':K}", round * 500 + i, 0);
		restart(0);
		ask(0, "{'type':'read'}", 0, "'value':[]");
		described = node_describe(w.nodes[0].node);
		parts[round] = (size_t)json_integer_value(json_object_get(described, "parts"));
		assert_true(parts[round] > 0);
	}
	assert_int_equal(parts[1], parts[0]);
}

/* ---- banks ---------------------------------------------------------------------------- */

static void
participants_wait_for_a_dead_coordinator(void **state)
{
	(void)state;
	begin(registry_find("bank-2pc"), 3);
	for (int decided = 0; decided <= 1; decided++) {
		ask(0, "{'type':'transfer','from':1,'to':2,'amount':3}", decided ? 25 : 15,
		    decided ? "_ok" : "nothing");
		world_partition(&w, 1);
		world_kill(&w, 0);
		restart(1);
		world_run(&w, 10000);
		ask(1, "{'type':'transfer','from':1,'to':4,'amount':1}", 3500, "'code':11");
		ask(1, "{'type':'transfer','from':4,'to':5,'amount':1}", 100, "transfer_ok");
		world_partition(&w, 0);
		restart(0);
		ask(0, "{'type':'read'}", 1000, decided ? "'1':7,'2':13" : "'1':10,'2':10");
	}
	ask(0, "{'type':'transfer','from':1,'to':2,'amount':8}", 100, "'code':22");
	ask(0, "{'type':'transfer','from':1,'to':1,'amount':1}", 0, "'code':12");
	ask(0, "{'type':'transfer','from':1,'to':10,'amount':1}", 0, "'code':12");
	ask(0, "{'type':'transfer','from':1,'to':2,'amount':-1}", 0, "'code':12");
}

static void
sagas_are_seen_under_way_and_undone(void **state)
{
	(void)state;
	begin(registry_find("bank-saga"), 2);
	ask(0, "{'type':'transfer','from':0,'to':1,'amount':9}", 5, "nothing");
	ask(1, "{'type':'snapshot'}", 100, "'under_way':{'1':9},'value':{'0':1,'1':10,");
	ask(0, "{'type':'transfer','from':2,'to':1,'amount':2}", 100, "'code':14");
	ask(1, "{'type':'snapshot'}", 100, "'under_way':{},'value':{'0':1,'1':19,'2':10,");
}

static void
sagas_that_wait_for_a_dead_node_leave_room_for_others(void **state)
{
	static const char from_dead[] = "{'type':'transfer','from':2,'to':1,'amount':1}";

	(void)state;
	world_new(&w, registry_find("bank-saga"), 3, 1, NULL);
	world_kill(&w, 2);
	for (int i = 0; i < 250; i++)
		ask(0, from_dead, 0, "nothing");
	ask(0, from_dead, 0, "'code':11");
	ask(0, "{'type':'transfer','from':0,'to':1,'amount':1}", 1000, "transfer_ok");
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_teardown(quorums_count_each_good_answer_once, end),
	    cmocka_unit_test_teardown(a_task_waits_for_a_majority, end),
	    cmocka_unit_test_teardown(a_lone_node_is_its_own_majority, end),
	    cmocka_unit_test_teardown(a_value_that_was_moved_already_stays, end),
	    cmocka_unit_test_teardown(a_migrated_key_reaches_its_homes_without_a_read, end),
	    cmocka_unit_test_teardown(the_keys_of_other_programs_are_left_alone, end),
	    cmocka_unit_test_teardown(channels_keep_order_through_losses_and_kills, end),
	    cmocka_unit_test_teardown(a_stand_in_hands_off_for_a_dead_writer, end),
	    cmocka_unit_test_teardown(a_read_repairs, end),
	    cmocka_unit_test_teardown(a_read_repairs_the_home_that_answers_last, end),
	    cmocka_unit_test_teardown(a_write_replaces_only_what_its_client_saw, end),
	    cmocka_unit_test_teardown(clients_that_have_left_take_no_room, end),
	    cmocka_unit_test_teardown(hints_for_a_silent_home_wait, end),
	    cmocka_unit_test_teardown(an_add_costs_the_same_in_a_large_set, end),
	    cmocka_unit_test(a_full_store_refuses_to_grow),
	    cmocka_unit_test_teardown(participants_wait_for_a_dead_coordinator, end),
	    cmocka_unit_test_teardown(sagas_are_seen_under_way_and_undone, end),
	    cmocka_unit_test_teardown(sagas_that_wait_for_a_dead_node_leave_room_for_others, end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
