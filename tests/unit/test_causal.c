/* The nodes of the workload causal: an answer that overtakes the question has to wait for it, also through a kill. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "harness/run/workload/registry.h"
#include "world.h"

#define QUIET 10000 /* ms, and all nodes show the same posts */

static char *disk_args[] = {(char[]){"node"}, (char[]){"--data-dir"}, (char[]){"disk"}, NULL};

static void
post(struct world *w, int i, const char *text, const char *answers)
{
	json_t *body =
	    json_pack("{s:s, s:s, s:o}", "type", "post", "post", text, "answers", json_loads(answers, 0, NULL));
	int64_t id = world_ask(w, i, body);

	if (w->options.program == registry_find("causal-vector")) /* the other one waits until it shows the post */
		assert_non_null(world_reply(w, id));
}

static void
assert_shows(struct world *w, int i, const char *posts)
{
	json_t *expected = json_loads(posts, 0, NULL);
	json_t *reply = world_reply(w, world_ask(w, i, json_pack("{s:s}", "type", "read")));

	if (!json_equal(json_object_get(reply, "posts"), expected))
		fail_msg("n%d does not show %s, but %s", i, posts, json_dumps(reply, 0));
	json_decref(expected);
}

/* n2 cannot hear n0, and so it has the answer without the question, until it suspects n0 and asks n1. */
static void
check_early_answer(const struct program *program)
{
	struct world w;

	world_new(&w, program, 3, 1, disk_args);
	w.latency_min_ms = 1;
	w.latency_max_ms = 200;
	w.duplication = 200;
	world_run(&w, QUIET);
	world_restart(&w, program, 2, disk_args); /* so n2 trusts n0 for the next seconds */
	post(&w, 0, "why?", "[]");
	w.blocked[0][2] = true;
	world_run(&w, 500);
	post(&w, 1, "because", "[\"why?\"]");
	world_run(&w, 500);
	assert_shows(&w, 2, "[]");
	world_restart(&w, program, 2, disk_args);
	assert_shows(&w, 2, "[]");
	world_run(&w, QUIET);
	for (int i = 0; i < 3; i++)
		assert_shows(&w, i, "[\"why?\", \"because\"]");
	world_free(&w);
}

static void
test_early_answer(void **state)
{
	(void)state;
	check_early_answer(registry_find("causal-vector"));
	check_early_answer(registry_find("causal-total"));
}

/* Neither node knows of the other's post. */
static void
post_on_both_sides(struct world *w, const char *name)
{
	world_new(w, registry_find(name), 2, 1, disk_args);
	world_run(w, QUIET);
	world_partition(w, 1);
	post(w, 1, "right", "[]");
	post(w, 0, "left", "[]");
	world_run(w, QUIET);
	assert_string_equal(json_string_value(json_object_get(world_reply(w, w->next_msg_id), "type")), "post_ok");
}

static void
heal(struct world *w)
{
	world_partition(w, 0);
	world_run(w, QUIET);
}

/* Their orders may differ, but no node changes its own. */
static void
test_two_orders(void **state)
{
	struct world w;

	(void)state;
	post_on_both_sides(&w, "causal-vector");
	assert_shows(&w, 0, "[\"left\"]");
	assert_shows(&w, 1, "[\"right\"]");
	heal(&w);
	assert_shows(&w, 0, "[\"left\", \"right\"]");
	assert_shows(&w, 1, "[\"right\", \"left\"]");
	world_restart(&w, registry_find("causal-vector"), 1, disk_args);
	assert_shows(&w, 1, "[\"right\", \"left\"]");
	world_free(&w);
}

/* Nobody can know whether the other side has an earlier post. Equal times are ordered by the nodes. */
static void
test_one_order(void **state)
{
	struct world w;

	(void)state;
	post_on_both_sides(&w, "causal-total");
	assert_shows(&w, 0, "[]");
	assert_shows(&w, 1, "[]");
	heal(&w);
	assert_shows(&w, 0, "[\"left\", \"right\"]");
	assert_shows(&w, 1, "[\"left\", \"right\"]");
	world_free(&w);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_early_answer),
	    cmocka_unit_test(test_two_orders),
	    cmocka_unit_test(test_one_order),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
