/* Swarms: each seed draws the same run every time, with faults that the node withstands; given flags override it. */
#include "runs.h"

#include "harness/run/faults/fault.h"
#include "harness/run/workload/registry.h"
#include "harness/swarm/swarm.h"

static void
draw(struct swarm *swarm, const char *text, uint64_t seed)
{
	struct line line;

	parse(&line, COMMAND_SIM, text);
	if (!swarm_draw(swarm, &line.options, seed))
		fail_msg("%s: seed %d", text, (int)seed);
	options_free(&line.options);
}

static const char *
command(const struct swarm *swarm, struct buffer *text)
{
	text->length = 0;
	options_replay(&swarm->options, swarm->options.test.seed, text);
	return buffer_string(text);
}

static bool
has_argument(const struct options *o, const char *wanted)
{
	for (char *const *arg = o->test.cluster.node.args; *arg != NULL; arg++)
		if (strcmp(*arg, wanted) == 0)
			return true;
	return false;
}

/* ---- what is drawn ------------------------------------------------------------------ */

static void
test_the_same_each_time(void **state)
{
	struct buffer first = {0}, again = {0};
	struct swarm one, two;
	int different = 0;

	(void)state;
	for (uint64_t seed = 0; seed < 50; seed++) {
		draw(&one, "-w lin-kv --node lin-kv --swarm", seed);
		draw(&two, "-w lin-kv --node lin-kv --swarm --seeds 7..9 --jobs 2 -q", seed);
		assert_string_equal(command(&one, &first), command(&two, &again));
		swarm_free(&two);
		draw(&two, "-w lin-kv --node lin-kv --swarm", seed + 1);
		different += one.options.test.cluster.node_count != two.options.test.cluster.node_count ||
			     one.options.test.nemesis.faults != two.options.test.nemesis.faults;
		swarm_free(&one);
		swarm_free(&two);
	}
	assert_true(different > 25);
	buffer_free(&first);
	buffer_free(&again);
}

/* Some seed draws each possible value, and every drawn run can start. */
static void
test_everything_is_drawn(void **state)
{
	unsigned with = 0, without = 0, partitions = 0, dists = 0, sizes = 0, diskless = 0;
	int64_t slowest = 0;
	int leases = 0, full = 0;

	(void)state;
	for (uint64_t seed = 1; seed <= 300; seed++) {
		struct swarm swarm;
		struct options *o = &swarm.options;

		draw(&swarm, "-w lin-kv --node lin-kv --swarm", seed);
		with |= o->test.nemesis.faults;
		without |= ~o->test.nemesis.faults;
		partitions |= o->test.nemesis.partitions;
		dists |= 1u << o->test.latency.dist;
		slowest = o->test.latency.mean_ms > slowest ? o->test.latency.mean_ms : slowest;
		assert_true(o->test.check.strict);
		sizes |= 1u << o->test.cluster.node_count;
		leases += has_argument(o, "--lease");
		assert_null(o->test.workload->refuse(&swarm.arena, &o->test));
		assert_true((o->test.schedule.liveness_s > 0) != has_argument(o, "--state-bytes"));
		full += has_argument(o, "--state-bytes");
		assert_true(o->test.schedule.liveness_s > 0 || o->test.schedule.message_budget > SWARM_MESSAGE_BUDGET);
		assert_true(o->test.schedule.message_budget > 0 && o->test.concurrency >= o->test.cluster.node_count);
		if (!has_argument(o, "--data-dir"))
			diskless |= o->test.nemesis.faults;
		swarm_free(&swarm);
	}
	assert_int_equal(partitions, (1u << PARTITION_KINDS) - 1);
	for (int i = 0; i < FAULT_KINDS; i++)
		assert_true(((with & FAULT_BIT(i)) != 0) ==
				(strstr(NODE_ALL_FAULTS ",retry,membership", faults[i].name) != NULL) &&
			    (without & FAULT_BIT(i)) != 0);
	assert_int_equal(dists, 7);
	assert_int_equal(sizes, 0x7fe); /* 1 to 10 */
	assert_int_equal(slowest, 500);
	assert_true(leases > 50 && leases < 250);
	assert_in_range(full, 5, 25);
	assert_int_equal(diskless, with & ~FAULT_BIT(FAULT_KILL) & ~FAULT_BIT(FAULT_DISK));
}

/* Returns how many of 150 seeds check progress while faults last, with or without the survivors. */
static int
count_lasting(const char *text, bool survivors)
{
	int count = 0;

	for (uint64_t seed = 1; seed <= 150; seed++) {
		struct swarm swarm;

		draw(&swarm, text, seed);
		count += test_has_core(&swarm.options.test) && test_has_survivors(&swarm.options.test) == survivors;
		swarm_free(&swarm);
	}
	return count;
}

static void
test_survivors_follow_promises(void **state)
{
	(void)state;
	assert_in_range(count_lasting("-w kafka --node kafka-isr --swarm", true), 15, 60);
	assert_in_range(count_lasting("-w broadcast --node broadcast-plumtree --swarm", true), 25, 60);
	assert_int_equal(count_lasting("-w broadcast --node broadcast-plumtree --swarm --topology line", true), 0);
	assert_int_equal(count_lasting("-w broadcast --node broadcast --swarm --core one", true), 0);
	assert_int_equal(count_lasting("-w kafka --node kafka-isr --swarm --nemesis partition", true), 0);
	assert_int_equal(count_lasting("-w lin-kv --node lin-kv-paxos --swarm -- --quorums n,1", true), 0);
	assert_int_equal(count_lasting("-w broadcast --node broken:broadcast-once --swarm", true), 0);
}

static void
test_cores_follow_promises(void **state)
{
	(void)state;
	assert_in_range(count_lasting("-w lin-kv --node lin-kv-caspaxos --swarm", false), 25, 60);
	assert_int_equal(count_lasting("-w lin-kv --node lin-kv --swarm --latency 400", false), 0);
	assert_int_equal(count_lasting("-w lin-kv --node lin-kv-paxos --swarm -- --quorums n,1", false), 0);
	assert_int_equal(count_lasting("-w broadcast --node broken:broadcast-once --swarm", false), 0);
	assert_int_equal(count_lasting("-w broadcast --node broken:broadcast-once --swarm --core one", false), 150);
}

/* HotStuff serves less latency than the usual draws have. */
static void
test_latency_stays_within_reach(void **state)
{
	int64_t slowest = 0;

	(void)state;
	for (uint64_t seed = 1; seed <= 100; seed++) {
		struct swarm swarm;

		draw(&swarm, "-w lin-kv --node lin-kv-hotstuff --swarm", seed);
		if (swarm.options.test.latency.mean_ms > slowest)
			slowest = swarm.options.test.latency.mean_ms;
		swarm_free(&swarm);
	}
	assert_int_equal(slowest, 90);
}

static void
test_flags_win(void **state)
{
	(void)state;
	for (uint64_t seed = 1; seed <= 20; seed++) {
		struct swarm swarm;

		draw(&swarm,
		    "-w broadcast --node broadcast --swarm --node-count 25 --nemesis kill --liveness 5 --latency=7 "
		    "-- --batch-ms 33",
		    seed);
		assert_int_equal(swarm.options.test.cluster.node_count, 25);
		assert_int_equal(swarm.options.test.nemesis.faults, FAULT_BIT(FAULT_KILL));
		assert_int_equal(swarm.options.test.latency.mean_ms, 7);
		assert_true(swarm.options.test.schedule.liveness_s > 4 && swarm.options.test.schedule.liveness_s < 6);
		assert_true(has_argument(&swarm.options, "33"));
		swarm_free(&swarm);
	}
}

static void
test_what_does_not_go_together(void **state)
{
	struct swarm swarm;
	struct line line;
	char output[1024];
	bool drawn;
	int saved;

	(void)state;
	parse(&line, COMMAND_SIM, "-w echo --node echo --swarm --node-count 3 --concurrency 2");
	saved = keep(stderr);
	drawn = swarm_draw(&swarm, &line.options, 1);
	kept(stderr, saved, output, sizeof(output));
	assert_false(drawn);
	assert_shows(output, "eddy: --liveness asks every node");
	swarm_free(&swarm);
	options_free(&line.options);
}

/* ---- promises -------------------------------------------------------------------------- */

static void
test_promises(void **state)
{
	const struct workload *lin_kv = workload_find("lin-kv");

	(void)state;
	assert_true(promise_includes(promise_find(lin_kv, "lin-kv"), "kill"));
	assert_true(promise_includes(promise_find(lin_kv, "lin-kv"), "partition"));
	assert_false(promise_includes(promise_find(lin_kv, "lin-kv"), "part"));
	assert_false(promise_includes(promise_find(lin_kv, "lin-kv"), "ill"));
	assert_true(promise_includes(promise_find(lin_kv, "broken:lin-kv-stale"), "partition"));
	assert_false(promise_includes(promise_find(lin_kv, "broken:lin-kv-stale"), "kill"));
	assert_ptr_equal(promise_find(lin_kv, "kafka"), &promise_unlisted);
	assert_null(promise_of_node("broken:kafka-reuses"));
}

/* Flags that a promise needs are left out under the fault that breaks it, and give way to the user's. */
static void
test_promised_flags_are_spared(void **state)
{
	struct swarm swarm;
	int seen[2] = {0};

	(void)state;
	for (uint64_t seed = 1; seed <= 50; seed++) {
		bool clock;

		draw(&swarm, "-w unique-ids --node unique-ids-hlc --swarm", seed);
		clock = (swarm.options.test.nemesis.faults & FAULT_BIT(FAULT_CLOCK)) != 0;
		assert_int_equal(swarm.options.test.check.ordered_ids_ms, clock ? 0 : 1);
		seen[clock]++;
		swarm_free(&swarm);
		draw(&swarm, "-w unique-ids --node unique-ids-hlc --swarm --ordered-ids 7", seed);
		assert_int_equal(swarm.options.test.check.ordered_ids_ms, 7);
		swarm_free(&swarm);
	}
	assert_true(seen[0] > 5 && seen[1] > 5);
}

/* Arguments of a node are not drawn together with a fault that breaks their promises. */
static void
test_variants_are_spared(void **state)
{
	(void)state;
	for (uint64_t seed = 1; seed <= 200; seed++) {
		struct swarm swarm;
		bool clocks = false;

		draw(&swarm, "-w lin-kv --node lin-kv --swarm", seed);
		for (int i = 0; i < FAULT_KINDS; i++)
			clocks |= strcmp(faults[i].name, "clock") == 0 &&
				  (swarm.options.test.nemesis.faults & FAULT_BIT(i)) != 0;
		assert_false(clocks && has_argument(&swarm.options, "--lease"));
		swarm_free(&swarm);
	}
}

/* Arguments with a weaker promise come with its model, and never with the user's arguments or models. */
static void
test_variants_bring_their_models(void **state)
{
	static const char *const lines[] = {"--node consumer-group --swarm",
	    "--node consumer-group --swarm -c exactly-once",
	    "--node consumer-group --swarm -- --semantics exactly-once"};

	(void)state;
	for (size_t i = 0; i < sizeof(lines) / sizeof(lines[0]); i++) {
		int weaker = 0;

		for (uint64_t seed = 1; seed <= 30; seed++) {
			struct swarm swarm;
			bool is_weaker;

			draw(&swarm, lines[i], seed);
			is_weaker = has_argument(&swarm.options, "at-most-once");
			assert_int_equal(check_has_model(&swarm.options.test.check, "at-most-once"), is_weaker);
			weaker += is_weaker;
			swarm_free(&swarm);
		}
		assert_int_equal(weaker > 0, i == 0);
	}
}

/* ---- runs --------------------------------------------------------------------------------- */

static uint64_t
hash_of(const char *text)
{
	const char *hash = strstr(text, "\nhash ");

	assert_non_null(hash);
	return strtoull(hash + 6, NULL, 16);
}

/* Runs the command that was printed behind `mark`, and returns the hash of its run. */
static uint64_t
again(const char *output, const char *mark)
{
	const char *start = strstr(output, mark);
	char words[2048], text[16384];
	struct line line;
	int saved;

	assert_non_null(start);
	start = strstr(start, " sim ");
	assert_non_null(start);
	strlcpy(words, start + 5, sizeof(words));
	*strchr(words, '\n') = '\0';
	parse(&line, COMMAND_SIM, words);
	saved = keep(stdout);
	assert_int_equal(run_wanted(&line.options, NULL), 1);
	kept(stdout, saved, text, sizeof(text));
	options_free(&line.options);
	return hash_of(text);
}

/* Two commands repeat a run: the swarm's, and the one that was drawn. */
static void
test_failing_seeds_can_be_run_again(void **state)
{
	char output[16384];

	(void)state;
	assert_int_equal(
	    sweep("-w g-set --node broken:g-set-once --swarm --nemesis partition --minimise-budget 0 --seeds 1..100",
		NULL, output, sizeof(output)),
	    1);
	assert_shows(output, "drawn: ");
	assert_true(again(output, "again with: ") == hash_of(output));
	assert_true(again(output, "drawn: ") == hash_of(output));
}

static void
test_what_fails_is_minimised(void **state)
{
	char words[512], output[16384], path[128];
	struct line line;
	int saved;

	(void)state;
	snprintf(path, sizeof(path), "%s/scenario", directory);
	snprintf(words, sizeof(words),
	    "-w g-set --node broken:g-set-overwrites --swarm --seed 1 --minimise --scenario %s -q", path);
	parse(&line, COMMAND_SIM, words);
	saved = keep(stdout);
	assert_int_equal(run_wanted(&line.options, NULL), 1);
	kept(stdout, saved, output, sizeof(output));
	options_free(&line.options);
	assert_shows(output, "\nminimised in ");
	assert_null(strstr(strstr(output, "\nminimised in ") + 1, "\nminimised in "));
	assert_int_equal(access(path, R_OK), 0);
}

static void
test_right_nodes_survive(void **state)
{
	char output[16384];

	(void)state;
	if (sweep("-w lin-kv --node lin-kv-proxy --swarm --nemesis partition,kill --seeds 1..20", NULL, output,
		sizeof(output)) != 0)
		fail_msg("%s", output);
	if (sweep("-w unique-ids --node unique-ids --swarm --seeds 1..20", NULL, output, sizeof(output)) != 0)
		fail_msg("%s", output);
}

/* For a node without promises only partitions are drawn, and eddy says why. */
static void
test_unknown_nodes_are_explained(void **state)
{
	static const struct {
		const char *command;
		bool explained;
	} cases[] = {
	    {"-w lin-kv --node broken:lin-kv-stale --swarm", true},
	    {"-w lin-kv --node broken:lin-kv-stale --swarm --nemesis kill", false},
	    {"-w lin-kv --node broken:lin-kv-stale --swarm -q", false},
	    {"-w lin-kv --node lin-kv --swarm", false},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		char output[1024];
		struct line line;
		int saved;

		parse(&line, COMMAND_SIM, cases[i].command);
		saved = keep(stderr);
		swarm_explain(&line.options);
		kept(stderr, saved, output, sizeof(output));
		options_free(&line.options);
		if (cases[i].explained)
			assert_shows(output, "--nemesis partition,loss,duplicate,slow,service,clock,disk,pause,kill\n");
		else
			assert_string_equal(output, "");
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_the_same_each_time),
	    cmocka_unit_test(test_everything_is_drawn),
	    cmocka_unit_test(test_survivors_follow_promises),
	    cmocka_unit_test(test_cores_follow_promises),
	    cmocka_unit_test(test_latency_stays_within_reach),
	    cmocka_unit_test(test_flags_win),
	    cmocka_unit_test(test_what_does_not_go_together),
	    cmocka_unit_test(test_promises),
	    cmocka_unit_test(test_promised_flags_are_spared),
	    cmocka_unit_test(test_variants_are_spared),
	    cmocka_unit_test(test_variants_bring_their_models),
	    cmocka_unit_test(test_unknown_nodes_are_explained),
	    cmocka_unit_test(test_failing_seeds_can_be_run_again),
	    cmocka_unit_test(test_what_fails_is_minimised),
	    cmocka_unit_test(test_right_nodes_survive),
	};

	return cmocka_run_group_tests(tests, make_directory, remove_directory);
}
