/* Nodes behind late messages: none answers a client that may be gone, and all answer those that are there. */
#include "runs.h"

#define SEEDS 10
#define FLAGS "--node-count 3 --concurrency 2n --rate 20 --time-limit 20 --latency-dist exponential"

static void
simulate_node(struct run *run, const char *workload, const char *node, int latency, int seed, const char *flags)
{
	char text[512];

	snprintf(text, sizeof(text), "-w %s --node %s " FLAGS " --latency %d --seed %d %s", workload, node, latency,
	    seed, flags);
	simulate(run, text);
	assert_false(run->crashed);
}

static void
nobody_answers_who_is_gone(void **unused)
{
	struct arena arena = {0};
	int nodes = 0;

	(void)unused;
	for (const struct workload *const *w = workloads; *w != NULL; w++)
		for (const char **node = promise_nodes(&arena, *w); *node != NULL; node++, nodes++)
			for (int seed = 1; seed <= SEEDS; seed++) {
				struct run run;

				simulate_node(
				    &run, (*w)->name, *node, 500, seed, "--nemesis partition --nemesis-interval 5");
				if (run.protocol.errors > 0)
					fail_msg("%s, seed %d: %s", *node, seed, run.protocol.entries[0].cause);
				run_free(&run);
			}
	assert_true(nodes > 0);
	arena_free(&arena);
}

static void
everybody_else_is_answered(void **unused)
{
	static const char *const nodes[][2] = {{"broadcast", "broadcast"}, {"broadcast", "broadcast-flood"},
	    {"g-counter", "g-counter"}, {"g-counter", "g-counter-seq-kv"}, {"g-set", "g-set"},
	    {"pn-counter", "pn-counter"}};

	(void)unused;
	for (size_t i = 0; i < sizeof(nodes) / sizeof(nodes[0]); i++)
		for (int seed = 1; seed <= 2 * SEEDS; seed++) {
			struct run run;

			simulate_node(&run, nodes[i][0], nodes[i][1], seed % 2 * 100, seed, "--availability total");
			if (run.verdict != VERDICT_VALID)
				fail_msg("%s, seed %d: not everybody was answered", nodes[i][1], seed);
			run_free(&run);
		}
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(nobody_answers_who_is_gone),
	    cmocka_unit_test(everybody_else_is_answered),
	};

	return cmocka_run_group_tests(tests, make_directory, remove_directory);
}
