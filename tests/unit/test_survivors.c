/* The survivors of a lasting fault: which faults a promise covers, which are drawn, and what a run then demands. */
#include "runs.h"

#include "harness/run/faults/lasting.h"

#define CLUSTER_MAX 7

#define HUB_DIES  "fault 5 pause n0\n"
#define HUB_DEAF  "fault 5 start partition - {\"n0\" #{\"n1\" \"n2\" \"n3\"}}\n"
#define HUB_ALONE "fault 5 cut n0 n1\nfault 5 cut n0 n2\nfault 5 cut n0 n3\n"

static char output[65536];

/* Runs a scenario with four nodes. Returns the exit status. */
static int
run_lasting(const char *flags, const char *core, const char *lines)
{
	char text[1024];

	snprintf(text, sizeof(text),
	    "format 2\nrun --node-count 4 --concurrency 2n --transit 200 --nemesis partition,pause --liveness 20 "
	    "--minimise-budget 0 --core %s %s\nend 30\nconclude\n%s",
	    core, flags, lines);
	return run_text(text, NULL, stdout, output, sizeof(output));
}

/* ---- faults ---------------------------------------------------------------- */

static void
test_a_promise_covers_what_is_drawn_for_it(void **state)
{
	static const bool no_liars[CLUSTER_MAX];
	static const unsigned allowed[] = {CORE_FAULTS, FAULT_BIT(FAULT_PARTITION), FAULT_BIT(FAULT_PAUSE)};
	struct random random;
	unsigned drawn = 0;

	(void)state;
	random_seed(&random, 1, "test", 0);
	for (int round = 0; round < 3000; round++) {
		struct arena arena = {0};
		struct lasting_draw draw = {.allowed = allowed[round % 3],
		    .onset_ns = LASTING_ONSET_MS * MS_NS,
		    .random = &random,
		    .arena = &arena};
		const int n = 2 + (int)random_below(&random, CLUSTER_MAX - 1);
		const enum lasting_kind kind = lasting_draw_kind(LASTING_ALL, &random);
		struct fault_list list = {0};
		struct outage outage;

		draw.promise =
		    (struct core_promise){.size = (enum core_size)(1 + random_below(&random, CORE_SIZES - 1)),
			.clean = round % 5 == 0,
			.spares_first = round % 7 == 0,
			.survives = LASTING_BIT(kind)};
		if (lasting_possible(draw.promise, draw.allowed, n, 0) == 0)
			continue;
		outage = outage_none(n, no_liars, &arena);
		for (int step = 1; step <= (kind == LASTING_SECOND_DEATH ? 2 : 1); step++) {
			size_t next = list.count;

			lasting_draw(&list, &draw, &outage, kind, (LASTING_REPAIR_S + 1) * S_NS * step);
			while (next < list.count)
				outage_note(&outage, &list.events[next++]);
		}
		assert_int_equal(outage.open & ~draw.allowed, 0);
		assert_non_null(lasting_survivors(&list, &outage, draw.promise, &arena));
		drawn |= LASTING_BIT(kind);
		free(list.events);
		arena_free(&arena);
	}
	assert_int_equal(drawn, LASTING_ALL);
}

/* The plain star survives none of these faults, so it fails just where the words cover them. */
static void
test_only_covered_faults_are_judged(void **state)
{
	static const struct {
		const char *faults, *covers, *does_not;
	} rows[] = {
	    {HUB_DIES, "one,death", "one,isolation,cut-link,deaf-node"},
	    {HUB_DIES, "one,survivors", "one"},
	    {HUB_DIES, "majority,clean,survivors", "one,survivors,spare-first"},
	    {HUB_DEAF, "one,deaf-node", "one,second-death,isolation,cut-link"},
	    {HUB_DEAF, "one,survivors", "one,clean,survivors"},
	    {HUB_ALONE, "one,isolation", "one,second-death,cut-link,deaf-node"},
	    {"fault 5 cut n0 n1\n", "majority,cut-link", "one,survivors,spare-first"},
	    {"fault 5 cut n0 n1\nfault 5 cut n2 n3\n", "one,survivors", "one,cut-link"},
	    {HUB_DIES "fault 25 pause n1\n", "one,second-death", "one,death"},
	    {HUB_DIES "fault 25 pause n1\n", "one,survivors", "majority,survivors"},
	    {HUB_DIES "fault 10 pause n1\n", "one,survivors", "one,second-death"},
	    {"fault 4.8 cut n0 n1\n" HUB_DIES, "one,death", "one,cut-link"},
	    {"fault 1 cut n0 n1\n" HUB_DIES, "one,survivors", "one,death"},
	    {"fault 1 pause n1\nfault 2 resume n1\n" HUB_DIES, "one,survivors", "one,death"},
	    {"fault 1 pause n1\nfault 2 resume n1\nfault 20 pause n0\n", "one,death", "one,isolation"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		if (run_lasting("-w broadcast --node broadcast-plain", rows[i].covers, rows[i].faults) != 1)
			fail_msg("--core %s passes:\n%s%s", rows[i].covers, rows[i].faults, output);
		assert_shows(output, "<<survivor-lacks-value>>");
		if (run_lasting("-w broadcast --node broadcast-plain", rows[i].does_not, rows[i].faults) != 0)
			fail_msg("--core %s fails:\n%s%s", rows[i].does_not, rows[i].faults, output);
	}
}

/* ---- promises -------------------------------------------------------------- */

/* The first node of each pair needs the one that stops, and the second does not. */
static void
test_failover_is_demanded(void **state)
{
	static const struct {
		const char *without, *with, *says;
	} rows[] = {
	    {"-w g-counter --node g-counter-retry", "-w g-counter --node g-counter-plain",
		"<<survivor-counter limit=least>>"},
	    {"-w kafka --node kafka-plain", "-w kafka --node kafka-lin-kv",
		"stuck-key: <<survivor-fails kind=send subject=key ...>>"},
	    {"-w causal --node causal-total", "-w causal --node causal-matrix",
		"missing-at-survivor: <<survivor-lacks-value value=post ...>>"},
	    {"-w bank --node bank-2pc", "-w bank --node bank-events", "stuck-key: <<survivor-fails>>"},
	    {"-w register --node register-parity", "-w register --node register-abd",
		"stuck-key: <<survivor-fails kind=write subject=key ...>>"},
	    {"-w cache --node cache", NULL, "stuck-key: <<survivor-fails>>"},
	    {"-w gfs --node gfs", NULL, "stuck-key: <<survivor-fails kind=append subject=file ...>>"},
	    {"-w limit --node limit-bucket", NULL, "liveness       invalid"},
	    {"-w index --node index-by-document", NULL, "stuck-key: <<survivor-fails>>"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		assert_int_equal(run_lasting(rows[i].without, "majority,death", HUB_DIES), 1);
		assert_shows(output, rows[i].says);
		if (rows[i].with != NULL)
			assert_int_equal(run_lasting(rows[i].with, "majority,death", HUB_DIES), 0);
	}
	assert_int_equal(run_lasting("-w kafka --node kafka-plain", "majority,death,read-only", HUB_DIES), 0);
}

/* n0 is no survivor, but n1 can still forward sends to it. */
static void
test_a_read_only_key_may_work_at_a_node_with_more_links(void **state)
{
	(void)state;
	assert_int_equal(run_lasting("-w kafka --node kafka", "majority,survivors,read-only",
			     "fault 5 cut n0 n2\nfault 5 cut n0 n3\n"),
	    0);
	assert_int_equal(run_lasting("-w kafka --node kafka", "majority,survivors,read-only",
			     "fault 5 start partition - {\"n0\" #{\"n2\" \"n3\"}, \"n1\" #{\"n0\"}}\n"),
	    0);
}

/* This node tells only its own writes. A later write to the key would hide the difference. */
static void
test_a_lost_nodes_write_reaches_all_or_none(void **state)
{
	const char *flags = "-w txn-rw-register --node txn-rw-register-plain --consistency-models read-committed";

	(void)state;
	assert_int_equal(
	    run_lasting(flags, "one,survivors", "op 6 0 txn [[:w 9 7]]\n" HUB_ALONE "fault 9 pause n0\n"), 0);
	assert_int_equal(
	    run_lasting(flags, "one,survivors", "op 6 0 txn [[:w 9 7]]\nfault 5 cut n0 n2\nfault 9 pause n0\n"), 1);
	assert_shows(output, "<<survivors-disagree one=n1 other=n2 key=key 9>>");
	assert_shows(output, "<<stall-survivors who=<<stall-survivors-were>> nodes=n1, n2 and n3>>.");
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_a_promise_covers_what_is_drawn_for_it),
	    cmocka_unit_test(test_only_covered_faults_are_judged),
	    cmocka_unit_test(test_failover_is_demanded),
	    cmocka_unit_test(test_a_read_only_key_may_work_at_a_node_with_more_links),
	    cmocka_unit_test(test_a_lost_nodes_write_reaches_all_or_none),
	};

	return cmocka_run_group_tests(tests, make_directory, remove_directory);
}
