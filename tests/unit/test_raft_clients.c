/* Raft's client sessions and its administrator, in lin-kv: repeated requests, changes of members, and wiped nodes. */
#include "kv_help.h"
#include "nodes/consensus/raft/raft_internal.h"

static char name[] = "node", disk[] = "--data-dir=d";
static char *const with_disk[] = {name, disk, NULL};

/* The beginning of lin-kv's state. */
struct store {
	bool lease;
	struct raft *raft;
};

static struct raft *
raft_of(const struct world *w, int i)
{
	return ((struct store *)node_state(w->nodes[i].node))->raft;
}

/* n0 leads, and key 0 has the value 1. */
static void
begin(struct world *w, int count, char *const args[])
{
	kv_begin(w, "lin-kv", count, args);
	kv_write(w, 0, 0, 1);
	assert_true(raft_leads(raft_of(w, 0)));
}

static void
store_snapshot(struct node *, void *raft)
{
	raft_store_snapshot(raft);
}

/* ---- sessions ------------------------------------------------------------ */

static void
a_copy_is_not_performed_by_the_next_leader(void **)
{
	struct kv_request won, lost;
	struct world w;

	begin(&w, 3, NULL);
	won = kv_swapping(&w, "c2", 0, 1, 2);
	lost = kv_swapping(&w, "c3", 0, 1, 3);
	assert_int_equal(kv_ask(&w, 0, won), KV_DONE);
	assert_int_equal(kv_ask(&w, 1, lost), ERROR_PRECONDITION_FAILED);
	kv_write(&w, 0, 0, 1);
	world_kill(&w, 0);
	world_run(&w, 2000);
	for (int node = 1; node < 3; node++) {
		assert_int_equal(kv_ask(&w, node, won), KV_DONE);
		assert_int_equal(kv_ask(&w, node, lost), ERROR_PRECONDITION_FAILED);
	}
	assert_int_equal(kv_read(&w, 1, 0), 1);
	world_free(&w);
}

static void
a_stored_snapshot_has_the_sessions(void **)
{
	struct kv_request write;
	struct world w;

	begin(&w, 1, with_disk);
	write = kv_writing(&w, "c2", 0, 2);
	assert_int_equal(kv_ask(&w, 0, write), KV_DONE);
	kv_write(&w, 0, 0, 3);
	world_call(&w, 0, store_snapshot, raft_of(&w, 0));
	world_restart(&w, w.options.program, 0, with_disk);
	assert_int_equal(kv_ask(&w, 0, write), KV_DONE);
	assert_int_equal(kv_read(&w, 0, 0), 3);
	world_free(&w);
}

static void
a_sent_snapshot_has_the_sessions(void **)
{
	struct kv_request write;
	struct world w;

	begin(&w, 3, NULL);
	raft_of(&w, 0)->limits.log_entries = 2;
	world_partition(&w, 1 << 2);
	write = kv_writing(&w, "c2", 0, 2);
	assert_int_equal(kv_ask(&w, 0, write), KV_DONE);
	for (int value = 3; value <= 12; value++)
		kv_write(&w, 0, 0, value);
	world_partition(&w, 0);
	world_run(&w, 1000);
	assert_true(raft_of(&w, 2)->log.base > 3);
	assert_int_equal(kv_ask(&w, 2, write), KV_DONE);
	assert_int_equal(kv_read(&w, 2, 0), 12);
	world_free(&w);
}

/* The same script may rightly be run twice. */
static void
a_request_without_a_session_is_performed_again(void **)
{
	struct kv_request write;
	struct world w;

	begin(&w, 3, with_disk);
	write = kv_without_session(kv_writing(&w, "c2", 0, 2));
	for (int round = 0; round < 2; round++) {
		kv_write(&w, 0, 0, 1);
		assert_int_equal(kv_ask(&w, 1, write), KV_DONE);
		assert_int_equal(kv_read(&w, 2, 0), 2);
	}
	world_free(&w);
}

static void
a_malformed_session_is_refused(void **)
{
	struct kv_request write;
	struct world w;

	begin(&w, 1, NULL);
	write = kv_writing(&w, "c2", 0, 2);
	write.session = -5;
	assert_int_equal(kv_ask(&w, 0, write), ERROR_MALFORMED_REQUEST);
	assert_int_equal(kv_read(&w, 0, 0), 1);
	world_free(&w);
}

static void
a_restarted_node_applies_its_log_only_once_more(void **)
{
	struct world w;

	begin(&w, 1, with_disk);
	for (int i = 0; i < RAFT_REPLAYED_ENTRIES; i++)
		kv_write(&w, 0, 0, i);
	world_restart(&w, w.options.program, 0, with_disk);
	world_run(&w, 1000);
	world_restart(&w, w.options.program, 0, with_disk);
	assert_true(raft_of(&w, 0)->log.base > RAFT_REPLAYED_ENTRIES);
	assert_int_equal(kv_read(&w, 0, 0), RAFT_REPLAYED_ENTRIES - 1);
	world_free(&w);
}

/* ---- the administrator --------------------------------------------------- */

static void
all_members_but_the_last_can_be_removed(void **)
{
	struct world w;

	begin(&w, 3, NULL);
	kv_change(&w, 1, "add_member", 1);
	kv_change(&w, 1, "remove_member", 0);
	world_kill(&w, 0);
	world_run(&w, 1000);
	kv_change(&w, 1, "remove_member", 1);
	world_kill(&w, 1);
	world_run(&w, 1000);
	kv_change(&w, 2, "remove_member", 1);
	assert_int_equal(kv_ask(&w, 2, kv_changing(&w, "remove_member", 2)), ERROR_PRECONDITION_FAILED);
	assert_int_equal(kv_ask(&w, 2, kv_changing(&w, "add_member", 7)), ERROR_NODE_NOT_FOUND);
	kv_write(&w, 2, 0, 2);
	world_free(&w);
}

static void
an_unfinished_change_is_not_acknowledged(void **)
{
	struct kv_request add;
	struct world w;

	begin(&w, 3, NULL);
	kv_change(&w, 0, "remove_member", 2);
	world_partition(&w, 1 << 2);
	add = kv_changing(&w, "add_member", 2);
	assert_int_equal(kv_ask(&w, 1, add), ERROR_TIMEOUT);
	world_partition(&w, 0);
	world_run(&w, 1000);
	assert_int_equal(kv_ask(&w, 0, add), KV_DONE);
	assert_true(raft_is_voter(raft_of(&w, 0), 2));
	world_free(&w);
}

static void
an_administrator_needs_no_session(void **)
{
	struct world w;

	begin(&w, 3, NULL);
	assert_int_equal(kv_ask(&w, 1, kv_without_session(kv_changing(&w, "remove_member", 2))), KV_DONE);
	assert_false(raft_is_voter(raft_of(&w, 0), 2));
	world_free(&w);
}

static void
clients_cannot_make_an_administrators_session_expire(void **)
{
	struct kv_request removal;
	struct world w;

	begin(&w, 2, NULL);
	removal = kv_change(&w, 0, "remove_member", 1);
	for (int i = 0; i < CLIENT_SESSIONS_MAX; i++) {
		json_auto_t *client = json_sprintf("c%d", 10000 + i);

		kv_send(&w, 0, kv_writing(&w, json_string_value(client), 0, i));
	}
	world_run(&w, 100);
	assert_int_equal(kv_ask(&w, 0, removal), KV_DONE);
	kv_change(&w, 0, "add_member", 1);
	world_free(&w);
}

/* Neither a late copy of the removal undoes the addition, nor its entries when they are applied after a restart. */
static void
an_old_change_undoes_nothing(void **)
{
	struct kv_request removal;
	struct world w;

	begin(&w, 3, with_disk);
	removal = kv_change(&w, 0, "remove_member", 2);
	kv_change(&w, 1, "add_member", 2);
	assert_int_equal(kv_ask(&w, 0, removal), ERROR_TIMEOUT);
	for (int i = 0; i < 3; i++)
		world_restart(&w, w.options.program, i, with_disk);
	world_run(&w, 5000);
	kv_write(&w, 0, 0, 2);
	for (int i = 0; i < 3; i++)
		assert_true(raft_is_voter(raft_of(&w, i), 2));
	world_free(&w);
}

/* ---- wiped nodes --------------------------------------------------------- */

/* Each node in turn, under a leader that knows how long its log was, with and without disks. */
static void
every_node_can_be_replaced(void **)
{
	for (int round = 0; round < 2; round++) {
		char *const *args = round == 0 ? with_disk : NULL;
		struct world w;

		begin(&w, 3, args);
		for (int turn = 0; turn < 6; turn++) {
			const int node = 2 - turn % 3;

			assert_int_equal(kv_ask(&w, node, kv_swapping(&w, "c2", 0, 0, 0)), ERROR_PRECONDITION_FAILED);
			kv_change(&w, (node + 1) % 3, "remove_member", node);
			world_wipe(&w, node, 7 & ~(1u << node), args);
			kv_write(&w, node, 1, turn);
			kv_change(&w, node, "add_member", node);
		}
		world_kill(&w, 1);
		world_run(&w, 2000);
		assert_int_equal(kv_read(&w, 0, 0), 1);
		assert_int_equal(kv_read(&w, 2, 1), 5);
		world_free(&w);
	}
}

/* n0 misses that n3 and n4 are removed and wiped. Then it meets only them: a majority of the voters that it knows. */
static void
strand_with_two_wiped(struct world *w, bool as_leader)
{
	begin(w, 5, with_disk);
	if (as_leader)
		world_pause(w, 0, 3000);
	else
		world_kill(w, 0);
	world_partition(w, 1 << 0);
	world_run(w, 1000);
	kv_change(w, 1, "remove_member", 3);
	kv_change(w, 1, "remove_member", 4);
	world_partition(w, 1 << 1 | 1 << 2);
	world_wipe(w, 3, 0x17, with_disk);
	world_wipe(w, 4, 0x07, with_disk);
	kv_write(w, 1, 0, 2);
}

static void
wiped_nodes_elect_no_stale_candidate(void **)
{
	struct world w;

	strand_with_two_wiped(&w, false);
	world_restart(&w, w.options.program, 0, with_disk);
	world_run(&w, 10000);
	assert_int_equal(kv_read(&w, 0, 0), -ERROR_TEMPORARILY_UNAVAILABLE);
	world_free(&w);
}

static void
wiped_nodes_keep_no_stale_leader(void **)
{
	struct world w;

	strand_with_two_wiped(&w, true);
	for (int i = 0; i < 5; i++)
		raft_of(&w, 0)->peers[i].detour.direct_ms =
		    w.now_ms + 10000; /* so that it does not step down by itself */
	world_run(&w, 2500);
	assert_int_equal(raft_of(&w, 3)->leader, 0);
	assert_int_equal(kv_read(&w, 0, 0), -ERROR_TEMPORARILY_UNAVAILABLE);
	assert_int_equal(kv_read(&w, 3, 0), -ERROR_TEMPORARILY_UNAVAILABLE);
	world_free(&w);
}

/* Among three voters a follower commits and reads by itself. A wiped one must not, whatever its stale leader says. */
static void
a_wiped_node_is_no_pair_with_a_stale_leader(void **)
{
	struct world w;

	begin(&w, 3, with_disk);
	world_pause(&w, 0, 3000);
	world_partition(&w, 1 << 0);
	world_run(&w, 1000);
	kv_change(&w, 1, "remove_member", 0);
	kv_change(&w, 1, "remove_member", 2);
	world_run(&w, 500);
	kv_write(&w, 1, 0, 2);
	world_partition(&w, 1 << 1);
	world_wipe(&w, 2, 1 << 1, with_disk);
	raft_of(&w, 0)->peers[1].detour.direct_ms = w.now_ms + 10000;
	world_run(&w, 2500);
	assert_int_equal(raft_of(&w, 2)->leader, 0);
	assert_int_equal(kv_read(&w, 2, 0), -ERROR_TEMPORARILY_UNAVAILABLE);
	world_free(&w);
}

static void
a_wiped_node_takes_no_old_answer_for_a_new_one(void **)
{
	struct kv_request write;
	struct world w;
	json_int_t old_id;

	begin(&w, 3, with_disk);
	kv_write(&w, 2, 0, 2);
	old_id = raft_of(&w, 2)->clients.next_forward;
	kv_change(&w, 0, "remove_member", 2);
	world_wipe(&w, 2, 3, with_disk);
	world_run(&w, 1000);
	w.blocked[2][0] = true;
	write = kv_writing(&w, "c1", 0, 3);
	kv_send(&w, 2, write);
	world_tell(&w, "n0", 2,
	    json_pack("{s:s, s:I, s:i, s:{s:s}}", "type", "raft_forward_ok", "id", old_id, "term", 1, "body", "type",
		"write_ok"));
	assert_int_equal(kv_await(&w, write), ERROR_TIMEOUT);
	world_free(&w);
}

static void
wiped_nodes_begin_no_cluster_of_their_own(void **)
{
	struct world w;

	begin(&w, 3, with_disk);
	kv_change(&w, 0, "remove_member", 1);
	kv_change(&w, 0, "remove_member", 2);
	world_partition(&w, 1 << 0);
	world_wipe(&w, 1, 1, with_disk);
	world_wipe(&w, 2, 1, with_disk);
	world_run(&w, 5000);
	world_restart(&w, w.options.program, 1, with_disk);
	world_restart(&w, w.options.program, 2, with_disk);
	world_run(&w, 5000);
	assert_int_equal(kv_read(&w, 1, 0), -ERROR_TEMPORARILY_UNAVAILABLE);
	assert_int_equal(raft_of(&w, 1)->role, ROLE_FOLLOWER);
	world_free(&w);
}

/* The earlier server may have performed it as leader. After a refusal its sender would take it for undone. */
static void
a_wiped_node_refuses_no_old_request(void **)
{
	struct world w;
	uint64_t sent;

	begin(&w, 3, with_disk);
	kv_change(&w, 1, "remove_member", 0);
	world_kill(&w, 1);
	world_kill(&w, 2);
	world_wipe(&w, 0, 6, with_disk);
	world_run(&w, 3000);
	sent = w.server_messages;
	world_tell(&w, "n1", 0,
	    json_pack("{s:s, s:i, s:i, s:b, s:{}, s:i, s:i}", "type", "raft_forward", "id", 1, "incarnation", 0,
		"query", false, "command", "term", 1, "match", 0));
	world_run(&w, 100);
	assert_int_equal(w.server_messages, sent);
	world_free(&w);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_copy_is_not_performed_by_the_next_leader),
	    cmocka_unit_test(a_stored_snapshot_has_the_sessions),
	    cmocka_unit_test(a_sent_snapshot_has_the_sessions),
	    cmocka_unit_test(a_request_without_a_session_is_performed_again),
	    cmocka_unit_test(a_malformed_session_is_refused),
	    cmocka_unit_test(a_restarted_node_applies_its_log_only_once_more),
	    cmocka_unit_test(all_members_but_the_last_can_be_removed),
	    cmocka_unit_test(an_unfinished_change_is_not_acknowledged),
	    cmocka_unit_test(an_administrator_needs_no_session),
	    cmocka_unit_test(clients_cannot_make_an_administrators_session_expire),
	    cmocka_unit_test(an_old_change_undoes_nothing),
	    cmocka_unit_test(every_node_can_be_replaced),
	    cmocka_unit_test(wiped_nodes_elect_no_stale_candidate),
	    cmocka_unit_test(wiped_nodes_keep_no_stale_leader),
	    cmocka_unit_test(a_wiped_node_is_no_pair_with_a_stale_leader),
	    cmocka_unit_test(a_wiped_node_takes_no_old_answer_for_a_new_one),
	    cmocka_unit_test(wiped_nodes_begin_no_cluster_of_their_own),
	    cmocka_unit_test(a_wiped_node_refuses_no_old_request),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
