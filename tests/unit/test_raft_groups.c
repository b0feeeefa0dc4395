/*
 * Several Raft groups in one node: they share its messages and its disk, and nothing else. The program keeps two sums,
 * each in a group of its own.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "nodes/consensus/raft/raft_internal.h"
#include "world.h"

#define NODES 3

/* ---- the program --------------------------------------------------------- */

struct sum {
	json_int_t value;
	struct raft *raft;
};

struct sums {
	bool only_one, old; /* options */
	struct raft_groups *groups;
	struct sum apples, pears;
};

static json_t *
apply(void *state, json_t *command)
{
	struct sum *sum = state;

	sum->value += json_integer_value(command);
	return json_pack("{s:s, s:I}", "type", "add_ok", "value", sum->value);
}

static json_t *
snapshot(void *state)
{
	return json_integer(((struct sum *)state)->value);
}

static bool
restore(void *state, json_t *value)
{
	((struct sum *)state)->value = json_integer_value(value);
	return json_is_integer(value);
}

static const struct raft_group_machine machine = {apply, apply, snapshot, restore};

/* The same for a program with one group, as it was before there were others. */

static json_t *
old_apply(struct node *n, json_t *command)
{
	return apply(&((struct sums *)node_state(n))->apples, command);
}

static json_t *
old_snapshot(struct node *n)
{
	return snapshot(&((struct sums *)node_state(n))->apples);
}

static bool
old_restore(struct node *n, json_t *value)
{
	return restore(&((struct sums *)node_state(n))->apples, value);
}

static const struct raft_machine old_machine = {old_apply, old_apply, old_snapshot, old_restore};

/* The apples are in the group without a name. */
static void
start(struct node *n)
{
	struct sums *sums = node_state(n);
	const struct raft_options options = {0};

	if (sums->old) {
		sums->apples.raft = raft_new(n, &old_machine, &options);
		return;
	}
	sums->groups = raft_groups_new(n);
	sums->apples.raft = raft_groups_add(sums->groups, NULL, &machine, &sums->apples, &options);
	if (!sums->only_one)
		sums->pears.raft = raft_groups_add(sums->groups, "pears", &machine, &sums->pears, &options);
}

static void
stop(struct node *n)
{
	struct sums *sums = node_state(n);

	raft_groups_free(sums->groups);
	if (sums->old)
		raft_free(sums->apples.raft);
}

static void
handle_add(struct node *n, const struct message *m)
{
	struct sums *sums = node_state(n);
	int pears;
	json_t *delta;

	if (node_unpack(n, m, "{s:b, s:o}", "pears", &pears, "delta", &delta))
		raft_propose(pears ? sums->pears.raft : sums->apples.raft, node_defer(n, m), json_incref(delta));
}

static void
handle_raft(struct node *n, const struct message *m)
{
	struct sums *sums = node_state(n);

	if (sums->old)
		raft_receive(sums->apples.raft, m);
	else
		raft_groups_receive(sums->groups, m);
}

static const struct route routes[] = {{"add", handle_add}, RAFT_ROUTES(handle_raft), {NULL, NULL}};

static const struct option_spec options[] = {
    {.name = "only-one", .help = "no pears", .type = OPTION_FLAG, .offset = offsetof(struct sums, only_one)},
    {.name = "old", .help = "one group, by raft_new()", .type = OPTION_FLAG, .offset = offsetof(struct sums, old)},
    {.name = NULL},
};

static const struct program program = {
    .name = "sums",
    .summary = "two sums in two groups",
    .state_size = sizeof(struct sums),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = options,
};

/* ---- helpers ------------------------------------------------------------- */

static char name[] = "sums", disk[] = "--data-dir=disk", only_one[] = "--only-one", old[] = "--old",
	    quiet[] = "--log-level=error";
static char *const both_args[] = {name, quiet, disk, NULL};
static char *const one_args[] = {name, quiet, disk, only_one, NULL};
static char *const old_args[] = {name, quiet, disk, old, NULL};

static struct sums *
sums_of(const struct world *w, int i)
{
	return node_state(w->nodes[i].node);
}

/* Adds to a sum, and returns what it is then. */
static json_int_t
add(struct world *w, int i, bool pears, int delta)
{
	int64_t id = world_ask(w, i, json_pack("{s:s, s:b, s:i}", "type", "add", "pears", pears, "delta", delta));

	world_run(w, 2000);
	assert_non_null(world_reply(w, id));
	assert_string_equal(json_string_value(json_object_get(world_reply(w, id), "type")), "add_ok");
	return json_integer_value(json_object_get(world_reply(w, id), "value"));
}

/* How many records on that node's disk contain the text. */
static int
count_records(const struct world *w, int i, const char *text)
{
	struct buffer bytes = {0};
	int count = 0;

	disk_load(w->nodes[i].disk, &bytes);
	for (const char *at = buffer_string(&bytes); (at = strstr(at, text)) != NULL; at++)
		count++;
	buffer_free(&bytes);
	return count;
}

/* ---- tests --------------------------------------------------------------- */

/* Each group has a log, terms and a leader of its own. */
static void
groups_are_independent(void **state)
{
	struct world w;
	struct raft *apples, *pears;
	int leader, heir;

	(void)state;
	world_new(&w, &program, NODES, 1, NULL);
	assert_int_equal(add(&w, 0, false, 5), 5);
	assert_int_equal(add(&w, 1, true, 70), 70);
	assert_int_equal(add(&w, 2, false, 1), 6);
	leader = sums_of(&w, 0)->pears.raft->leader;
	heir = (leader + 1) % NODES;
	if (heir == sums_of(&w, 0)->apples.raft->leader)
		heir = (heir + 1) % NODES;
	raft_transfer(sums_of(&w, leader)->pears.raft, heir);
	world_run(&w, 1000);
	for (int i = 0; i < NODES; i++) {
		apples = sums_of(&w, i)->apples.raft;
		pears = sums_of(&w, i)->pears.raft;
		assert_int_equal(pears->leader, heir);
		assert_int_not_equal(apples->leader, heir);
		assert_int_equal(pears->term, apples->term + 1);
	}
	assert_int_equal(add(&w, 0, true, 7), 77);
	assert_int_equal(add(&w, 0, false, 1), 7);
	world_free(&w);
}

/* n0 leads the pears, and makes n2 their only voter. */
static void
give_pears_away(struct node *n, void *arg)
{
	(void)arg;
	assert_true(raft_reconfigure(((struct sums *)node_state(n))->pears.raft, (int[]){2}, 1));
}

/* Each group has voters of its own, and keeps them on the disk. */
static void
groups_have_their_own_voters(void **state)
{
	struct world w;

	(void)state;
	world_new(&w, &program, NODES, 1, both_args);
	assert_int_equal(add(&w, 0, true, 70), 70);
	raft_transfer(sums_of(&w, sums_of(&w, 0)->pears.raft->leader)->pears.raft, 0);
	world_run(&w, 1000);
	world_call(&w, 0, give_pears_away, NULL);
	world_run(&w, 1000);
	for (int i = 0; i < NODES; i++) {
		world_restart(&w, &program, i, both_args);
		assert_true(raft_is_voter(sums_of(&w, i)->apples.raft, 0));
		assert_false(raft_is_voter(sums_of(&w, i)->pears.raft, 0));
	}
	world_partition(&w, 1 << 2);
	assert_int_equal(add(&w, 2, true, 7), 77);
	assert_int_equal(add(&w, 0, false, 5), 5);
	world_free(&w);
}

/* This program proposes whatever its client sends. That is a command, even if it looks like a configuration. */
static void
clients_cannot_change_the_voters(void **state)
{
	struct world w;

	(void)state;
	world_new(&w, &program, NODES, 1, NULL);
	for (int i = 0; i < NODES; i++) {
		int64_t id = world_ask(
		    &w, i, json_pack("{s:s, s:b, s:{s:[s]}}", "type", "add", "pears", false, "delta", "voters", "n0"));

		world_run(&w, 2000);
		assert_string_equal(json_string_value(json_object_get(world_reply(&w, id), "type")), "add_ok");
		assert_true(raft_is_voter(sums_of(&w, i)->apples.raft, 1));
	}
	world_free(&w);
}

/* A node is killed and started again: its disk has both groups. */
static void
both_come_back(void **state)
{
	struct world w;

	(void)state;
	world_new(&w, &program, NODES, 1, both_args);
	for (int i = 0; i < 20; i++) {
		assert_int_equal(add(&w, i % NODES, false, 1), i + 1);
		assert_int_equal(add(&w, i % NODES, true, 10), 10 * (i + 1));
		sums_of(&w, 0)->apples.raft->limits.stored_bytes = 200; /* so that records are rewritten */
	}
	assert_int_equal(count_records(&w, 0, "\"snapshot\""), 2);
	world_kill(&w, 1); /* n2 needs n0 for a majority */
	world_restart(&w, &program, 0, both_args);
	assert_true(sums_of(&w, 0)->apples.value > 0 && sums_of(&w, 0)->pears.value > 0);
	assert_int_equal(add(&w, 0, false, 1), 21);
	assert_int_equal(add(&w, 2, true, 10), 210);
	world_free(&w);
}

static void
store_apples(struct node *n, void *arg)
{
	(void)arg;
	raft_store_snapshot(((struct sums *)node_state(n))->apples.raft);
}

/* A node that is alone cannot tell which of its entries are committed. But it has what was in its snapshot. */
static void
stores_a_snapshot_when_asked(void **state)
{
	struct world w;

	(void)state;
	world_new(&w, &program, NODES, 1, both_args);
	assert_int_equal(add(&w, 0, false, 5), 5);
	world_call(&w, 0, store_apples, NULL);
	assert_int_equal(add(&w, 0, false, 1), 6);
	world_partition(&w, 1);
	world_restart(&w, &program, 0, both_args);
	assert_int_equal(sums_of(&w, 0)->apples.value, 5);
	world_free(&w);
}

/* A node does without one of its groups for a while. What the group has promised there is kept, also by a rewrite. */
static void
one_comes_back_later(void **state)
{
	struct world w;
	int64_t term, last;

	(void)state;
	world_new(&w, &program, NODES, 1, both_args);
	assert_int_equal(add(&w, 0, true, 10), 10);
	term = sums_of(&w, 0)->pears.raft->term;
	last = log_last(&sums_of(&w, 0)->pears.raft->log);
	world_restart(&w, &program, 0, one_args);
	sums_of(&w, 0)->apples.raft->limits.stored_bytes = 200;
	for (int i = 0; i < 20; i++)
		assert_int_equal(add(&w, 0, false, 1), i + 1);
	assert_int_equal(count_records(&w, 0, "\"snapshot\""), 1);
	assert_true(count_records(&w, 0, "\"group\":\"pears\"") >= 2);
	world_kill(&w, 1);
	world_kill(&w, 2);
	world_restart(&w, &program, 0, both_args);
	assert_int_equal(sums_of(&w, 0)->pears.raft->term, term);
	assert_int_equal(log_last(&sums_of(&w, 0)->pears.raft->log), last);
	world_restart(&w, &program, 1, both_args);
	assert_int_equal(add(&w, 0, true, 1), 11);
	assert_int_equal(add(&w, 0, false, 1), 21);
	world_free(&w);
}

/* The group without a name takes up what a program with one group has left. That program refuses other groups. */
static void
old_records_go_on(void **state)
{
	struct world w;

	(void)state;
	world_new(&w, &program, NODES, 1, old_args);
	assert_int_equal(add(&w, 0, false, 5), 5);
	assert_int_equal(count_records(&w, 0, "\"group\""), 0);
	for (int i = 0; i < NODES; i++)
		world_kill(&w, i);
	for (int i = 0; i < NODES; i++)
		world_restart(&w, &program, i, both_args);
	assert_int_equal(add(&w, 1, false, 1), 6);
	assert_int_equal(add(&w, 1, true, 1), 1);
	w.nodes[0].fails = true;
	world_restart(&w, &program, 0, old_args);
	assert_true(node_has_failed(w.nodes[0].node));
	world_free(&w);
}

/* ---- groups with members of their own ------------------------------------ */

/* n0 to n2 have the apples, and n3 to n5 the pears. */
static void
start_apart(struct node *n)
{
	struct sums *sums = node_state(n);
	const struct raft_options usual = {0};

	sums->groups = raft_groups_new(n);
	if (node_index(n) >= 3 && sums->only_one) /* the mistake: this group expects all six */
		sums->pears.raft = raft_groups_add(sums->groups, "pears", &machine, &sums->pears, &usual);
	else if (node_index(n) >= 3)
		sums->pears.raft =
		    raft_groups_add_among(sums->groups, "pears", (int[]){5, 3, 4}, 3, &machine, &sums->pears, &usual);
	else
		sums->apples.raft =
		    raft_groups_add_among(sums->groups, "apples", (int[]){0, 1, 2}, 3, &machine, &sums->apples, &usual);
}

static const struct program apart = {
    .name = "apart",
    .summary = "two sums on different nodes",
    .state_size = sizeof(struct sums),
    .start = start_apart,
    .stop = stop,
    .routes = routes,
    .options = options,
};

static void
a_group_needs_only_its_own_majority(void **)
{
	struct world w;

	world_new(&w, &apart, 6, 1, both_args);
	assert_int_equal(add(&w, 0, false, 5), 5);
	assert_int_equal(count_records(&w, 4, "apples"), 0);
	for (int i = 0; i < 4; i++)
		world_kill(&w, i);
	world_run(&w, 3000);
	assert_int_equal(add(&w, 4, true, 70), 70);
	assert_int_equal(add(&w, 5, true, 7), 77);
	world_free(&w);
}

static void
a_member_that_lost_its_memory_is_fenced(void **)
{
	struct world w;

	world_new(&w, &apart, 6, 1, NULL);
	assert_int_equal(add(&w, 3, true, 70), 70);
	world_restart(&w, &apart, 5, NULL);
	world_run(&w, 5000);
	assert_true(sums_of(&w, 5)->pears.raft->incarnations->is_fenced);
	assert_int_equal(add(&w, 4, true, 7), 77);
	world_free(&w);
}

static void
a_missing_majority_is_logged(void **)
{
	struct world w;

	world_new(&w, &apart, 6, 1, (char *[]){name, only_one, NULL});
	world_run(&w, 10000);
	fflush(w.log);
	assert_non_null(strstr(w.log_text, "raft pears: lacks a majority of its 6 voters; no answer from n0 n1 n2\n"));
	assert_null(strstr(w.log_text, "raft apples: lacks"));
	world_free(&w);
}

static void
remove_pears(struct node *n, void *)
{
	raft_groups_remove(((struct sums *)node_state(n))->pears.raft);
}

static void
a_removed_group_leaves_nothing(void **)
{
	struct world w;
	int64_t id;

	world_new(&w, &program, NODES, 1, both_args);
	assert_int_equal(add(&w, 0, true, 70), 70);
	assert_int_equal(add(&w, 0, false, 5), 5);
	world_partition(&w, 1);
	id = world_ask(&w, 0, json_pack("{s:s, s:b, s:i}", "type", "add", "pears", true, "delta", 1));
	world_call(&w, 0, remove_pears, NULL);
	world_partition(&w, 0);
	world_run(&w, 100);
	assert_string_equal(json_string_value(json_object_get(world_reply(&w, id), "type")), "error");
	assert_int_equal(count_records(&w, 0, "pears"), 0);
	assert_int_equal(add(&w, 0, false, 1), 6);
	world_free(&w);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(groups_are_independent),
	    cmocka_unit_test(groups_have_their_own_voters),
	    cmocka_unit_test(clients_cannot_change_the_voters),
	    cmocka_unit_test(both_come_back),
	    cmocka_unit_test(stores_a_snapshot_when_asked),
	    cmocka_unit_test(one_comes_back_later),
	    cmocka_unit_test(old_records_go_on),
	    cmocka_unit_test(a_group_needs_only_its_own_majority),
	    cmocka_unit_test(a_member_that_lost_its_memory_is_fenced),
	    cmocka_unit_test(a_missing_majority_is_logged),
	    cmocka_unit_test(a_removed_group_leaves_nothing),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
