/* lin-kv-sharded on nine nodes, in three disjoint groups: what the checker cannot see. */
#include "kv_help.h"

constexpr int NODES = 9;
constexpr int KEYS = 40;
constexpr int MARK = 777000; /* key k has the value MARK + k, which can be found on a disk */

static char name[] = "node", disk[] = "--data-dir=d", often[] = "--move-every=200", never[] = "--move-every=0";
static char *const at_rest[] = {name, disk, never, NULL};
static char *const moving[] = {name, disk, often, NULL};

static void
begin(struct world *w, char *const args[])
{
	kv_begin(w, "lin-kv-sharded", NODES, args);
	for (int key = 0; key < KEYS; key++)
		kv_write(w, key % NODES, key, MARK + key);
	world_run(w, 500);
}

static void
assert_all_keys(struct world *w, int node)
{
	for (int key = 0; key < KEYS; key++)
		assert_int_equal(kv_read(w, node, key), MARK + key);
}

static bool
stores(const struct world *w, int node, int key)
{
	json_auto_t *value = json_sprintf(":%d", MARK + key);
	struct buffer bytes = {};
	bool found;

	disk_load(w->nodes[node].disk, &bytes);
	found = strstr(buffer_string(&bytes), json_string_value(value)) != NULL;
	buffer_free(&bytes);
	return found;
}

/* Returns the group that has a key on its disks. All its nodes must have it, and no other node. */
static int
group_storing(const struct world *w, int key)
{
	int group = 0;

	while (group < 2 && !stores(w, 3 * group, key))
		group++;
	for (int node = 0; node < NODES; node++)
		assert_int_equal(stores(w, node, key), node / 3 == group);
	return group;
}

static int
count_keys(const struct world *w, int group)
{
	int count = 0;

	for (int key = 0; key < KEYS; key++)
		count += group_storing(w, key) == group;
	return count;
}

static int
key_of(const struct world *w, int group)
{
	int key = 0;

	while (group_storing(w, key) != group)
		key++;
	return key;
}

static void
wipe_group(struct world *w, int group, uint32_t members, char *const args[])
{
	for (int i = 0; i < 3; i++)
		world_kill(w, 3 * group + i);
	for (int i = 0; i < 3; i++)
		world_wipe(w, 3 * group + i, members, args);
}

static void
a_node_stores_only_the_shards_of_its_group(void **)
{
	struct world w;

	begin(&w, moving);
	world_run(&w, 3000);
	for (int i = 0; i < 3; i++)
		world_restart(&w, w.options.program, i, at_rest);
	world_run(&w, 5000);
	for (int group = 0; group < 3; group++)
		assert_in_range(count_keys(&w, group), 0, KEYS * 3 / 4);
	assert_all_keys(&w, 4);
	world_free(&w);
}

static void
a_group_leaves_and_joins_as_a_whole(void **)
{
	json_auto_t *ids = json_pack("[s, s, s]", "n3", "n4", "n5");
	struct kv_request removal;
	struct world w;

	begin(&w, at_rest);
	assert_true(count_keys(&w, 1) > 0);
	removal = kv_change(&w, 8, "remove_member", 4);
	assert_true(json_equal(json_object_get(world_reply(&w, removal.msg_id), "node_ids"), ids));
	world_run(&w, 500);
	assert_int_equal(count_keys(&w, 1), 0);
	assert_all_keys(&w, 3);
	kv_change(&w, 5, "add_member", 3);
	assert_int_equal(kv_ask(&w, 0, removal), ERROR_TIMEOUT); /* a late copy */
	world_run(&w, 2000);
	assert_true(count_keys(&w, 1) > 0);
	assert_int_equal(kv_ask(&w, 7, kv_changing(&w, "remove_member", 2)), ERROR_PRECONDITION_FAILED);
	assert_all_keys(&w, 7);
	world_free(&w);
}

/* Also without disks, where a restarted node is otherwise fenced. */
static void
a_group_may_be_wiped_once_it_has_left(void **)
{
	for (int round = 0; round < 2; round++) {
		char *const *args = round == 0 ? moving : (char *[]){name, often, NULL};
		struct world w;

		begin(&w, args);
		for (int turn = 0; turn < 4; turn++) {
			const int group = 1 + turn % 2;

			kv_change(&w, 0, "remove_member", 3 * group);
			wipe_group(&w, group, 0x1ff & ~(7u << 3 * group), args);
			assert_all_keys(&w, 3 * group);
			kv_change(&w, 3 * group, "add_member", 3 * group);
		}
		assert_all_keys(&w, 0);
		world_free(&w);
	}
}

/* Returns how many keys this node can read. No key may have a wrong value, or none. */
static int
count_readable(struct world *w, int node)
{
	struct kv_request reads[KEYS];
	int count = 0;

	for (int key = 0; key < KEYS; key++)
		kv_send(w, node, reads[key] = kv_request(w, "c8", json_pack("{s:s, s:i}", "type", "read", "key", key)));
	for (int key = 0; key < KEYS; key++) {
		const int code = kv_await(w, reads[key]);

		count += code == KV_DONE;
		if (code == KV_DONE)
			assert_int_equal(
			    json_integer_value(json_object_get(world_reply(w, reads[key].msg_id), "value")),
			    MARK + key);
		else
			assert_true(code == ERROR_TIMEOUT || code == ERROR_TEMPORARILY_UNAVAILABLE);
	}
	return count;
}

/* Each minority that has most nodes of some group, with disks and without. These nodes get an ordinary init. */
static void
a_group_that_has_lost_its_data_does_not_serve(void **)
{
	static const uint32_t minorities[] = {0x007, 0x003, 0x00f, 0x106, 0x038, 0x1c0, 0x0d8, 0x033};

	for (size_t i = 0; i < 2 * sizeof(minorities) / sizeof(*minorities); i++) {
		char *const *args = i % 2 == 0 ? at_rest : (char *[]){name, never, NULL};
		struct world w;

		begin(&w, args);
		for (int node = 0; node < NODES; node++)
			if (minorities[i / 2] >> node & 1)
				world_kill(&w, node);
		for (int node = 0; node < NODES; node++)
			if (minorities[i / 2] >> node & 1)
				world_wipe(&w, node, 0, args);
		world_run(&w, 5000);
		for (int node = 0; node < NODES; node += 2)
			assert_in_range(count_readable(&w, node), 0, KEYS - 1);
		world_free(&w);
	}
}

static void
a_node_that_has_lost_its_data_passes_requests_on(void **)
{
	struct world w;

	begin(&w, at_rest);
	for (int node = 0; node < NODES; node += 3)
		world_wipe(&w, node, 0, at_rest);
	world_run(&w, 5000);
	for (int node = 0; node < NODES; node += 3)
		assert_all_keys(&w, node);
	world_free(&w);
}

/* Nothing in init tells these nodes that they were wiped, or only the first one does. */
static void
a_wiped_group_needs_no_word_from_init(void **)
{
	for (int round = 0; round < 2; round++) {
		struct world w;

		begin(&w, at_rest);
		kv_change(&w, 0, "remove_member", 3);
		wipe_group(&w, 1, round == 0 ? 0 : 0x1c7, at_rest);
		for (int node = 3; node < 6; node++) {
			w.nodes[node].initial_members = 0;
			world_restart(&w, w.options.program, node, at_rest);
		}
		world_run(&w, 3000);
		assert_all_keys(&w, 4);
		kv_change(&w, 0, "add_member", 3);
		world_run(&w, 2000);
		assert_true(count_keys(&w, 1) > 0);
		assert_all_keys(&w, 5);
		world_free(&w);
	}
}

static void
a_wiped_node_learns_the_layout(void **)
{
	static char everywhere[] = "--everywhere";

	for (int node = 0; node < NODES; node += 8) {
		struct world w;

		begin(&w, (char *[]){name, disk, never, everywhere, NULL});
		kv_change(&w, 1, "remove_member", node);
		world_wipe(&w, node, 0x1ff & ~(1u << node), at_rest);
		world_run(&w, 3000);
		kv_change(&w, 1, "add_member", node);
		assert_all_keys(&w, node);
		world_free(&w);
	}
}

/* n0 asks the members of group 1 in turn, since their replies are lost. Each of them proposes the write. */
static void
a_write_without_a_session_is_performed_once(void **)
{
	struct kv_request swap;
	struct world w;
	int key;

	begin(&w, at_rest);
	key = key_of(&w, 1);
	for (int node = 3; node < 6; node++)
		w.blocked[node][0] = true;
	swap = kv_without_session(kv_swapping(&w, "c2", key, MARK + key, 1));
	kv_send(&w, 0, swap);
	world_run(&w, 100);
	for (int node = 3; node < 6; node++)
		w.blocked[node][0] = false;
	assert_int_equal(kv_await(&w, swap), KV_DONE);
	world_free(&w);
}

static size_t
count_served_shards(const struct world *w, int node, const char *group)
{
	json_auto_t *described = node_describe(w->nodes[node].node);

	return json_array_size(json_object_get(json_object_get(json_object_get(described, "groups"), group), "serves"));
}

/* The group has forgotten which steps it took before it left. */
static void
a_step_for_an_earlier_era_is_refused(void **)
{
	struct world w;

	begin(&w, at_rest);
	kv_change(&w, 0, "remove_member", 3);
	kv_change(&w, 0, "add_member", 3);
	for (int shard = 0; shard < 8; shard++)
		world_tell(&w, "n0", 3,
		    json_pack("{s:s, s:i, s:i, s:i, s:{s:i, s:{s:b, s:{}, s:i}}}", "type", "shard_request", "msg_id",
			shard, "group", 1, "era", 0, "command", "shard", shard, "move", "serves", true, "values",
			"step", 2));
	world_run(&w, 1000);
	assert_int_equal(count_served_shards(&w, 3, "g1.1"), 2);
	world_free(&w);
}

/* Returns the controller's plans as n0 has them, as a new reference. */
static json_t *
plans_of(const struct world *w)
{
	json_auto_t *described = node_describe(w->nodes[0].node);

	return json_incref(json_object_get(described, "shards"));
}

static void
propose_plan(struct world *w, int shard, int to)
{
	world_tell(w, "n8", 0,
	    json_pack("{s:s, s:i, s:i, s:{s:i, s:{s:i, s:i, s:i}}}", "type", "shard_request", "msg_id", 1, "group", 8,
		"command", "shard", shard, "move", "step", 1, "from", 0, "to", to));
	world_run(w, 500);
}

/* A new leader may plan a move before it has applied its predecessor's plan with the same number. */
static void
the_first_plan_for_a_move_stands(void **)
{
	json_auto_t *first = NULL;
	json_auto_t *second = NULL;
	struct world w;

	begin(&w, at_rest);
	propose_plan(&w, 0, 1);
	first = plans_of(&w);
	assert_int_equal(json_integer_value(json_object_get(json_object_get(first, "step"), "0")), 1);
	propose_plan(&w, 0, 2);
	second = plans_of(&w);
	assert_true(json_equal(first, second));
	world_free(&w);
}

static void
a_restarted_group_needs_no_controller(void **)
{
	struct world w;
	int key;

	begin(&w, at_rest);
	kv_change(&w, 0, "remove_member", 3);
	wipe_group(&w, 1, 0x1c7, at_rest);
	kv_change(&w, 0, "add_member", 3);
	world_run(&w, 3000);
	key = key_of(&w, 1);
	for (int i = 0; i < 3; i++) {
		world_kill(&w, i);
		world_restart(&w, w.options.program, 3 + i, at_rest);
	}
	world_run(&w, 4000);
	assert_int_equal(kv_read(&w, 4, key), MARK + key);
	world_free(&w);
}

static void
sessions_move_with_their_shard(void **)
{
	struct kv_request swap;
	struct world w;
	int key;

	begin(&w, at_rest);
	key = key_of(&w, 1);
	swap = kv_swapping(&w, "c2", key, MARK + key, 1);
	assert_int_equal(kv_ask(&w, 0, swap), KV_DONE);
	kv_write(&w, 0, key, MARK + key);
	kv_change(&w, 0, "remove_member", 3);
	wipe_group(&w, 1, 0x1c7, at_rest);
	assert_int_equal(kv_ask(&w, 6, swap), KV_DONE);
	assert_int_equal(kv_read(&w, 6, key), MARK + key);
	world_free(&w);
}

/* Group 2 joins but is dead, so the first move there does not end. Only that shard waits: its old owner serves others.
 */
static void
other_shards_are_served_during_a_move(void **)
{
	struct kv_request addition;
	int groups[KEYS];
	int served[2] = {};
	struct world w;

	begin(&w, at_rest);
	kv_change(&w, 0, "remove_member", 6);
	world_run(&w, 500);
	for (int key = 0; key < KEYS; key++)
		groups[key] = group_storing(&w, key);
	for (int i = 6; i < NODES; i++)
		world_kill(&w, i);
	addition = kv_changing(&w, "add_member", 6);
	assert_int_equal(kv_ask(&w, 0, addition), ERROR_TIMEOUT);
	for (int key = 0; key < KEYS; key++)
		served[groups[key]] += kv_read(&w, 4, key) == MARK + key;
	assert_true(served[0] > 0 && served[1] > 0);
	assert_in_range(served[0] + served[1], KEYS * 3 / 4, KEYS - 1);
	for (int i = 6; i < NODES; i++)
		world_restart(&w, w.options.program, i, at_rest);
	world_run(&w, 8000);
	assert_int_equal(kv_ask(&w, 0, addition), KV_DONE);
	assert_all_keys(&w, 0);
	world_free(&w);
}

static void
each_group_may_lose_a_node(void **)
{
	struct world w;

	begin(&w, moving);
	for (int group = 0; group < 3; group++)
		world_kill(&w, 3 * group);
	world_run(&w, 3000);
	for (int node = 1; node < NODES; node += 3)
		assert_all_keys(&w, node);
	world_free(&w);
}

/* The network may deliver a copy of the call later, when the group has a leader again. */
static void
a_refusal_of_another_group_is_not_definite(void **)
{
	struct world w;
	int key;

	begin(&w, at_rest);
	key = key_of(&w, 1);
	world_kill(&w, 3);
	world_kill(&w, 4);
	world_run(&w, 2000);
	assert_int_equal(kv_ask(&w, 5, kv_writing(&w, "c1", key, 1)), ERROR_TEMPORARILY_UNAVAILABLE);
	assert_int_equal(kv_ask(&w, 8, kv_writing(&w, "c1", key, 1)), ERROR_TIMEOUT);
	world_free(&w);
}

/* Five nodes have every group. A round trip takes a second, and each group's answer takes one or two. */
static void
a_node_leaves_all_groups_on_a_slow_network(void **)
{
	struct kv_request removal;
	struct world w;
	int attempts = 0;

	kv_begin(&w, "lin-kv-sharded", 5, at_rest);
	w.latency_min_ms = w.latency_max_ms = 500;
	world_run(&w, 30000);
	removal = kv_changing(&w, "remove_member", 0);
	while (kv_ask(&w, attempts % 5, removal) != KV_DONE)
		assert_in_range(++attempts, 1, 10);
	world_free(&w);
}

/* Returns the messages between servers for 1000 operations in 10 s, of which a third are reads. */
static uint64_t
count_messages(const char *program)
{
	struct world w;
	uint64_t count;

	kv_begin(&w, program, NODES, NULL);
	count = w.server_messages;
	for (int i = 0; i < 1000; i++) {
		const int64_t due_ms = w.now_ms + 10;
		json_auto_t *client = json_sprintf("c%d", 100 + i);
		json_t *body = json_pack("{s:s, s:i}", "type", i % 3 == 0 ? "read" : "write", "key", i % 41);

		if (i % 3 != 0)
			json_object_set_new(body, "value", json_integer(i));
		world_ask_from(&w, json_string_value(client), (int)random_below(&w.random, NODES), body);
		world_run(&w, due_ms - w.now_ms);
	}
	count = w.server_messages - count;
	assert_true(json_object_size(w.replies) > 1000);
	world_free(&w);
	return count;
}

static void
an_operation_costs_at_most_half_the_messages_of_one_group(void **)
{
	assert_in_range(count_messages("lin-kv-sharded"), 1, count_messages("lin-kv") / 2);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_node_stores_only_the_shards_of_its_group),
	    cmocka_unit_test(a_group_leaves_and_joins_as_a_whole),
	    cmocka_unit_test(a_group_may_be_wiped_once_it_has_left),
	    cmocka_unit_test(a_group_that_has_lost_its_data_does_not_serve),
	    cmocka_unit_test(a_node_that_has_lost_its_data_passes_requests_on),
	    cmocka_unit_test(a_wiped_group_needs_no_word_from_init),
	    cmocka_unit_test(a_wiped_node_learns_the_layout),
	    cmocka_unit_test(a_write_without_a_session_is_performed_once),
	    cmocka_unit_test(a_step_for_an_earlier_era_is_refused),
	    cmocka_unit_test(the_first_plan_for_a_move_stands),
	    cmocka_unit_test(a_restarted_group_needs_no_controller),
	    cmocka_unit_test(sessions_move_with_their_shard),
	    cmocka_unit_test(other_shards_are_served_during_a_move),
	    cmocka_unit_test(each_group_may_lose_a_node),
	    cmocka_unit_test(a_refusal_of_another_group_is_not_definite),
	    cmocka_unit_test(a_node_leaves_all_groups_on_a_slow_network),
	    cmocka_unit_test(an_operation_costs_at_most_half_the_messages_of_one_group),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
