/* Progress while faults last: which nodes are in a core, which faults are drawn to last, and what a run then demands.
 */
#include "runs.h"

#include "harness/run/faults/healthy_core.h"

#define CLUSTER_MAX 7

static const bool no_liars[CLUSTER_MAX];
static const struct core_promise majority = {.size = CORE_MAJORITY};

static void
cut_both_ways(struct outage *outage, int a, int b)
{
	outage->deaf[a * outage->node_count + b] = outage->deaf[b * outage->node_count + a] = true;
}

/* Returns the nodes that are in some core, as bits. */
static unsigned
in_cores(const struct outage *outage, struct core_promise promise, struct arena *arena)
{
	unsigned nodes = 0;

	for (int node = 0; node < outage->node_count; node++)
		nodes |= (unsigned)(core_find(outage, promise, node, arena) != NULL) << node;
	return nodes;
}

/* ---- finding --------------------------------------------------------------- */

static void
test_quorums(void **state)
{
	(void)state;
	assert_int_equal(core_quorum(CORE_ONE, 5), 1);
	assert_int_equal(core_quorum(CORE_MAJORITY, 4), 3);
	assert_int_equal(core_quorum(CORE_MAJORITY, 5), 3);
	assert_int_equal(core_quorum(CORE_TWO_THIRDS, 4), 3);
	assert_int_equal(core_quorum(CORE_TWO_THIRDS, 5), 4);
	assert_int_equal(core_quorum(CORE_ALL_BUT_ONE, 5), 4);
	assert_int_equal(core_quorum(CORE_ALL_BUT_ONE, 2), 2);
	assert_int_equal(core_quorum(CORE_ALL, 5), 5);
}

static void
test_cores_of_three_nodes(void **state)
{
	const struct core_promise clean = {.size = CORE_MAJORITY, .clean = true};
	struct arena arena = {0};
	struct outage outage = outage_none(3, no_liars, &arena);

	(void)state;
	cut_both_ways(&outage, 0, 1); /* n2 is a bridge */
	assert_int_equal(in_cores(&outage, majority, &arena), 07);
	assert_int_equal(in_cores(&outage, clean, &arena), 0);
	outage.deaf[0 * 3 + 2] = true; /* n0 is still heard */
	assert_int_equal(in_cores(&outage, majority, &arena), 06);
	assert_int_equal(in_cores(&outage, clean, &arena), 0);
	outage.killed[0] = true;
	assert_int_equal(in_cores(&outage, clean, &arena), 06);
	outage.paused[1] = true;
	assert_int_equal(in_cores(&outage, majority, &arena), 0);
	assert_int_equal(in_cores(&outage, (struct core_promise){.size = CORE_ONE}, &arena), 04);
	arena_free(&arena);
}

static bool
is_healthy(const struct outage *outage, unsigned set)
{
	const int n = outage->node_count;

	for (int a = 0; a < n; a++)
		for (int b = 0; b < n; b++)
			if ((set >> a & set >> b & 1) != 0 &&
			    (outage->deaf[a * n + b] || outage->killed[a] || outage->paused[a] || outage->liars[a]))
				return false;
	return true;
}

static void
test_the_search_agrees_with_trying_all_sets(void **state)
{
	struct random random;

	(void)state;
	random_seed(&random, 1, "test", 0);
	for (int round = 0; round < 2000; round++) {
		const int n = 1 + round % CLUSTER_MAX;
		const struct core_promise promise = {.size = (enum core_size)random_below(&random, CORE_SIZES)};
		bool liars[CLUSTER_MAX] = {random_below(&random, 5) == 0};
		struct arena arena = {0};
		struct outage outage = outage_none(n, liars, &arena);
		unsigned expected = 0;

		for (int link = 0; link < n * n; link++)
			outage.deaf[link] = link / n != link % n && random_below(&random, 8) == 0;
		outage.killed[n - 1] = random_below(&random, 4) == 0;
		for (unsigned set = 1; set < 1u << n; set++)
			if (__builtin_popcount(set) >= core_quorum(promise.size, n) && is_healthy(&outage, set))
				expected |= set;
		assert_int_equal(in_cores(&outage, promise, &arena), expected);
		arena_free(&arena);
	}
}

/* ---- drawing --------------------------------------------------------------- */

/* Whatever was wrong before, some faults last, they are of allowed kinds, and they leave a core. */
static void
test_drawn_faults_leave_a_core(void **state)
{
	static const unsigned kinds[] = {
	    CORE_FAULTS, FAULT_BIT(FAULT_PARTITION), FAULT_BIT(FAULT_KILL), FAULT_BIT(FAULT_PAUSE)};
	struct random random;

	(void)state;
	random_seed(&random, 2, "test", 0);
	for (int round = 0; round < 2000; round++) {
		const int n = 4 + (int)random_below(&random, CLUSTER_MAX - 3);
		const unsigned allowed = kinds[round % 4];
		const struct core_promise promise = {
		    .size = (enum core_size)(1 + random_below(&random, CORE_SIZES - 1)), .clean = round % 3 == 0};
		struct arena arena = {0};
		struct outage outage = outage_none(n, no_liars, &arena);
		struct fault_list list = {0};

		if ((allowed & FAULT_BIT(FAULT_KILL)) != 0) {
			outage.open = FAULT_BIT(FAULT_KILL);
			memset(outage.killed, true, (size_t)n);
		}
		core_draw(&list, &outage, promise, allowed, &random, &arena);
		for (size_t i = 0; i < list.count; i++)
			outage_note(&outage, &list.events[i]);
		assert_int_not_equal(outage_lasting(&outage), 0);
		assert_int_equal(outage_lasting(&outage) & ~allowed, 0);
		assert_true(__builtin_popcount(in_cores(&outage, promise, &arena)) >= core_quorum(promise.size, n));
		free(list.events);
		arena_free(&arena);
	}
}

/* ---- runs ------------------------------------------------------------------ */

static char output[8192];

/* n0 leads when the fault begins. Returns the exit status. */
static int
with_lasting(const char *node, const char *core, const char *fault)
{
	char text[512];

	snprintf(text, sizeof(text),
	    "format 2\nrun -w lin-kv --node %s --node-count 3 --concurrency 2n --transit 200 --nemesis partition,kill "
	    "--liveness 20 --core %s --minimise-budget 0 -- --data-dir any\nend 6\nconclude\nfault 5 start %s\n",
	    node, core, fault);
	return run_text(text, NULL, stdout, output, sizeof(output));
}

static void
test_a_run_demands_what_is_promised(void **state)
{
	const char *deaf_leader = "partition - {\"n0\" #{\"n1\" \"n2\"}}";

	(void)state;
	assert_int_equal(with_lasting("lin-kv-plain", "majority", deaf_leader), 1);
	assert_shows(output, "<<healthy-node-stuck>>");
	assert_shows(output, "<<stall-core nodes=n1 and n2>>.");
	assert_int_equal(with_lasting("lin-kv-plain", "majority,clean", deaf_leader), 0);
	assert_int_equal(with_lasting("lin-kv-plain", "all", deaf_leader), 0);
	assert_int_equal(with_lasting("lin-kv", "majority", deaf_leader), 0);
	assert_int_equal(with_lasting("lin-kv", "majority", "kill - {\"n0\" [], \"n1\" []}"), 0);
	assert_int_equal(with_lasting("lin-kv", "one", "kill - {\"n0\" [], \"n1\" []}"), 1);
	assert_shows(output, "(--core one)");
	assert_shows(output, "<<stall-core nodes=n2>>.");
}

static void
test_refusals(void **state)
{
	static const struct {
		const char *flags, *says;
	} rows[] = {
	    {"--core majority --nemesis kill", "add --liveness"},
	    {"--core majority --liveness 5 --nemesis slow", "add partition, kill or pause"},
	    {"--core most", "majority"},
	    {"--core majority,tidy", "',clean'"},
	    {"--core one,death --liveness 5 --nemesis partition", "needs kill or pause"},
	    {"--core survivors", "begin with a size"},
	    {"--core one,", "',survivors'"},
	    {"--core all,death", "take a smaller size"},
	    {"--core one,read-only", "add ',survivors'"},
	    {"--core one,clean,cut-link", "leave it out"},
	};
	char text[256];

	(void)state;
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		snprintf(text, sizeof(text), "run -w echo --node echo %s\n", rows[i].flags);
		assert_int_equal(run_text(text, NULL, stderr, output, sizeof(output)), 254);
		assert_shows(output, rows[i].says);
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_quorums),
	    cmocka_unit_test(test_cores_of_three_nodes),
	    cmocka_unit_test(test_the_search_agrees_with_trying_all_sets),
	    cmocka_unit_test(test_drawn_faults_leave_a_core),
	    cmocka_unit_test(test_a_run_demands_what_is_promised),
	    cmocka_unit_test(test_refusals),
	};

	return cmocka_run_group_tests(tests, make_directory, remove_directory);
}
