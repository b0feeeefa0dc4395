/*
 * ./run.sh draws new seeds each time, so its cases must not depend on luck. Each is simulated with SEEDS seeds, and
 * must end as its line says, with all its anomalies, in 995 of 1,000. `make soak` takes 1,000 seeds.
 */
#include "runs.h"

#include "harness/cli/cases/case_judge.h"
#include "harness/shell/shell_words.h"

#define CASES_MAX 200

static void
test_case(void **state)
{
	int seeds = getenv("SEEDS") != NULL ? atoi(getenv("SEEDS")) : 25, missed = 0;
	struct arena arena = {0};
	struct buffer why = {0}, line = {0};
	char *words[SHELL_WORDS_MAX] = {NULL}, *text = arena_printf(&arena, "%s", (char *)*state);
	const struct test_case *c;

	for (int i = 0; (words[i] = strtok(i == 0 ? text : NULL, " ")) != NULL; i++)
		;
	c = case_parse(&arena, words[0], words + 1, &why);
	assert_non_null(c);
	for (int seed = 1; seed <= seeds; seed++) {
		struct run run;

		line.length = 0;
		buffer_printf(&line, "-w %s --node %s --time-limit 10 --recovery 5", c->workload, c->node);
		for (char **flag = c->flags; *flag != NULL; flag++)
			buffer_printf(&line, " %s", *flag);
		buffer_printf(&line, " -q --seed %d --", seed);
		for (char **arg = c->node_args; *arg != NULL; arg++)
			buffer_printf(&line, " %s", *arg);
		simulate(&run, buffer_string(&line));
		why.length = 0;
		if (!case_judge(c, outcome_of_status(run_exit_status(&run)), run.results, &why) && missed++ == 0)
			print_message("%s: eddy sim %s\n", buffer_string(&why), buffer_string(&line));
		run_free(&run);
	}
	print_message("%s %s: %d of %d\n", c->workload, c->node, seeds - missed, seeds);
	assert_in_range(missed, 0, seeds * 5 / 1000);
	buffer_free(&why);
	buffer_free(&line);
	arena_free(&arena);
}

/* An argument selects the cases whose line contains it. */
int
main(int argc, char *argv[])
{
	static struct CMUnitTest tests[CASES_MAX];
	static char lines[CASES_MAX][512];
	FILE *list = popen("\"${BUILD:-build}/bin/eddy\" cases --list --brief", "r");
	size_t count = 0;

	while (list != NULL && count < CASES_MAX && fgets(lines[count], sizeof(lines[0]), list) != NULL) {
		char *line = strtok(lines[count], "\n");

		if (argc == 1 || strstr(line, argv[1]) != NULL)
			tests[count++] =
			    (struct CMUnitTest){.name = line, .test_func = test_case, .initial_state = line};
	}
	if (list == NULL || pclose(list) != 0 || count == 0)
		return 1;
	return _cmocka_run_group_tests("the cases of run.sh", tests, count, NULL, NULL);
}
