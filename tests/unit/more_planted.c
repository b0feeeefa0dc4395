/*
 * Minimises the failure of every planted bug that the cases find. The smaller run
 * must fail in the same way, and every right node of the workload must pass it:
 * then the bug is the cause, and not something that was left out. `make gallery`
 * does the same with patches of the right nodes, and with searches.
 */
#include "runs.h"

#include <stdio.h>

#include "harness/cli/cases/casefile.h"
#include "harness/run/judge/failure.h"
#include "harness/shell/shell_words.h"
#include "harness/shrink/shrink.h"

#define BUDGET_S 600 /* no run is made small by the clock */

/* These are no cases that fail: that would need a liveness phase, or clocks that disagree, with real processes, too. */
static const char *const simulated[][2] = {
    {"broken:clock-lazy", "-w clock --nemesis clock -- --mistake trusting"},
    {"broken:lin-kv-frozen", "-w lin-kv --concurrency 2n --nemesis partition --liveness 10"},
    {"broken:or-set-last-writer", "-w or-set --nemesis clock --seed 3"},
};

/* Replays a scenario with another node, and returns its failure. */
static void
replay(char failure[FAILURE_MAX], const struct buffer *text, const char *node)
{
	char flag[] = "--node", name[64], *extra[] = {flag, name, NULL};
	struct scenario scenario = {0};
	struct buffer error = {0};
	struct run run;

	strlcpy(name, node, sizeof(name));
	if (!scenario_parse(&scenario, text->bytes, text->length, extra, &error))
		fail_msg("%s: %s", buffer_string(&error), text->bytes);
	if (strncmp(node, "broken:", strlen("broken:")) != 0) /* the arguments chose the bug */
		scenario.options.test.cluster.node.args = NULL;
	run_test(&run, &scenario.options.test);
	failure_of_run(failure, &run);
	if (failure[0] == '\0' && run_exit_status(&run) != 0)
		fail_msg("%s: exit status %d: %s", node, run_exit_status(&run), text->bytes);
	run_free(&run);
	scenario_free(&scenario);
}

static void
check_scenario(const struct shrunk *minimised, const char *node)
{
	const struct workload *workload = minimised->scenario.options.test.workload;
	struct arena arena = {0};
	char failure[FAILURE_MAX];
	struct buffer text = {0};
	int passed = 0;

	scenario_write(&text, &minimised->scenario);
	buffer_string(&text);
	replay(failure, &text, node);
	if (!failure_is_same(minimised->failure, failure))
		fail_msg("%s, but %s: %s", minimised->failure, failure, buffer_string(&text));
	for (const char **right = promise_nodes(&arena, workload); *right != NULL; right++) {
		if (promise_of_node(*right)->model != NULL)
			continue;
		replay(failure, &text, *right);
		if (failure[0] != '\0')
			fail_msg("%s: %s: %s", *right, failure, buffer_string(&text));
		passed++;
	}
	arena_free(&arena);
	assert_true(passed > 0);
	buffer_free(&text);
}

static void
check_run(const struct options *options, const char *node)
{
	struct shrunk minimised;
	struct buffer error = {0};

	if (!shrink(&minimised, options, NULL, NULL, (struct shrink_limits){.seconds = BUDGET_S}, &error))
		fail_msg("%s: %s", node, buffer_string(&error));
	if (minimised.failure[0] == '\0')
		fail_msg("%s: nothing is wrong", node);
	assert_true(minimised.after.operations < minimised.before.operations);
	check_scenario(&minimised, node);
	shrunk_free(&minimised);
}

/* A case's flags are those of `eddy sim`. */
static void
check_case(struct arena *arena, const struct test_case *test)
{
	char text[1024], *words[40];
	struct options options = {0};
	struct buffer complaint = {0};
	int count;

	snprintf(text, sizeof(text), "-w %s --node %s", test->workload, test->node);
	count = shell_words_split(arena, text, strlen(text), words, 40);
	for (char **flag = test->flags; *flag != NULL && count < 40; flag++)
		words[count++] = *flag;
	assert_true(count < 40);
	words[count++] = arena_printf(arena, "--");
	for (char **arg = test->node_args; *arg != NULL && count < 40; arg++)
		words[count++] = *arg;
	if (options_parse(&options, COMMAND_SIM, count, words, &complaint) != PARSE_OK)
		fail_msg("%s: %s", text, buffer_string(&complaint));
	check_run(&options, test->node);
	options_free(&options);
}

static void
test_cases(void **state)
{
	struct arena arena = {0};
	int checked = 0;

	(void)state;
	for (int i = 0; workloads[i] != NULL; i++) {
		struct case_list list = STAILQ_HEAD_INITIALIZER(list);
		struct buffer error = {0};
		struct test_case *test;

		if (!casefile_read(&arena, arena_printf(&arena, "workloads/%s/cases", workloads[i]->name),
			workloads[i]->name, &list, &error))
			fail_msg("%s", buffer_string(&error));
		STAILQ_FOREACH (test, &list, link) {
			if (!case_is_broken(test) || test->expected != OUTCOME_INVALID)
				continue;
			check_case(&arena, test);
			checked++;
		}
	}
	assert_true(checked > 30);
	arena_free(&arena);
}

static void
test_simulated(void **state)
{
	struct line line;
	char text[256];

	(void)state;
	for (size_t i = 0; i < sizeof(simulated) / sizeof(simulated[0]); i++) {
		snprintf(text, sizeof(text),
		    "--node %s --node-count 3 --rate 20 --time-limit 6 --nemesis-interval 1 %s", simulated[i][0],
		    simulated[i][1]);
		parse(&line, COMMAND_SIM, text);
		check_run(&line.options, simulated[i][0]);
		options_free(&line.options);
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(test_cases), cmocka_unit_test(test_simulated)};

	return cmocka_run_group_tests(tests, make_directory, remove_directory);
}
