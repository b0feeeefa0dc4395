/* Scenario files: reading, writing and replaying them, and one line of error for each malformed file. */
#include "harness/exit.h"
#include "runs.h"

#include <stdio.h>

#include "harness/scenario/scenario.h"
#include "harness/search/explore/explore.h"
#include "harness/shell/shell_words.h"

#define RUN "run -w lin-kv --node lin-kv --node-count 3 --concurrency 2n --time-limit 5\n"

static bool
parses(struct scenario *scenario, const char *text, struct buffer *error)
{
	return scenario_parse(scenario, text, strlen(text), NULL, error);
}

/* ---- refused ------------------------------------------------------------------------ */

static const struct {
	const char *text, *complaint;
} malformed[] = {
    {"", "the 'run' line is missing"},
    {"# nothing\n\n", "the 'run' line is missing"},
    {"op 0 0 read [0 nil]\n", "line 1: expected 'run'"},
    {"\n\nrun\n", "line 3: expected --node PROGRAM"},
    {"run -w nothing --node echo\n", "line 1: --workload: 'nothing' is not one of"},
    {"run -w echo --node 'echo\n", "line 1: an unclosed quote"},
    {"run -w echo --node echo --help\n", "--help"},
    {"run -w echo --node echo --seeds 1..2\n", "line 1: a scenario is one run"},
    {"run -w echo --replay x\n", "line 1: a scenario is one run"},
    {RUN "run -w echo --node echo\n", "line 2: a second 'run' line"},
    {RUN "frobnicate\n",
	"line 2: 'frobnicate' is not one of format, run, end, op, final, conclude, inspect, demand, fault, choice"},
    {"format 99\n" RUN, "line 1: expected a format from 0 to 3, not '99'"},
    {RUN "format 2\n", "line 2: 'format' must come before 'run', and only once"},
    {RUN "end\n", "line 2: a time is missing"},
    {RUN "end soon\n", "line 2: 'soon' is not a time in seconds"},
    {RUN "end -1\n", "line 2: '-1' is not a time in seconds"},
    {RUN "end 1.\n", "line 2: '1.' is not a time in seconds"},
    {RUN "end 1.0000000001\n", "line 2: '1.0000000001' is not a time in seconds"},
    {RUN "end 1 2\n", "line 2: unexpected '2'"},
    {RUN "op 0\n", "line 2: a worker is missing"},
    {RUN "op 0 6 read [0 nil]\n", "line 2: expected a worker from 0 to 5, not '6'"},
    {RUN "op 0 0\n", "line 2: the operation's name is missing"},
    {RUN "op 0 0 read\n", "line 2: the operation's value is missing"},
    {RUN "op 0 0 burn [0 nil]\n", "line 2: lin-kv has no operation 'burn'"},
    {RUN "op 0 0 read [0 nil\n", "line 2: "},
    {RUN "op 0 0 read [0 nil] 5\n", "line 2: the further keys of an operation must be a map"},
    {RUN "op 0 0 read [0 nil] {} 5\n", "line 2: unexpected '5'"},
    {RUN "op 2 0 read [0 nil]\nop 1 0 read [0 nil]\n", "line 3: its time is earlier than the previous one"},
    {RUN "fault 1\n", "line 2: expected start or stop, and a fault"},
    {RUN "fault 1 start plague - {}\n", "line 2: there is no fault 'plague'"},
    {RUN "fault 1 start kill\n", "line 2: the word that says how nodes were chosen is missing"},
    {RUN "fault 1 start kill one\n", "line 2: expected a map"},
    {RUN "fault 1 start kill one {\"n7\" []}\n", "line 2: the fault names an unknown node"},
    {RUN "fault 1 start kill one {\"n1\" [5 5 5]}\n", "line 2: kill: expected a vector of 0 to 2 numbers"},
    {RUN "fault 1 start clock one {\"n1\" [0 50001]}\n", "line 2: drift-ppm: expected an integer from -50000 to 50000"},
    {RUN "fault 1 start loss one {\"n1\" [nil]}\n", "line 2: permille: expected an integer from 0 to 1000"},
    {RUN "fault 1 start partition one {\"n1\" #{\"n9\"}}\n", "line 2: the partition names an unknown node"},
    {RUN "fault 1 start partition one {\"n1\" 5}\n", "line 2: expected a map from nodes to sets of nodes"},
    {RUN "fault 1 start partition one {} 1001\n", "line 2: expected the permille of lost messages"},
    {RUN "fault 1 stop partition x\n", "line 2: unexpected 'x'"},
    {RUN "fault 1 kill\n", "line 2: 'kill' takes a node"},
    {RUN "fault 1 timer 'n0\n", "line 2: 'timer' takes a node"},
    {RUN "fault 1 restart lin-kv\n", "line 2: 'lin-kv' is not a node"},
    {RUN "fault 1 cut n0 n0\n", "line 2: 'cut' takes two different"},
    {RUN "fault 1 heal n0 n1 n2\n", "line 2: 'heal' takes two nodes"},
    {RUN "fault 1 hold c1 n0 0\n", "line 2: 'c1' is not a node"},
    {RUN "fault 1 hold lin-kv seq-kv 0\n", "line 2: services send nothing"},
    {RUN "fault 1 copy n0 lin-kv 0\n", "line 2: 'copy' takes two different"},
    {RUN "fault 1 drop n0 n0 0\n", "line 2: a node's message to itself"},
    {RUN "fault 1 release n0 n1 -1\n", "line 2: expected the number of a message"},
    {RUN "fault 1 start timer - {}\n", "line 2: a timer has no start"},
    {RUN "conclude now\n", "line 2: unexpected 'now'"},
    {RUN "choice\n", "line 2: there is no choice ''"},
    {RUN "choice fly\n", "line 2: there is no choice 'fly'"},
    {RUN "choice deliver n0 n1\n", "line 2: 'deliver' takes 3 words, not 2"},
    {RUN "choice deliver n0 n1 x\n", "line 2: expected an integer from 0 to"},
    {RUN "choice deliver n0 n1 0 0 0\n", "line 2: an unclosed quote, or too many words"},
};

static void
test_malformed_scenarios(void **state)
{
	(void)state;
	for (size_t i = 0; i < sizeof(malformed) / sizeof(malformed[0]); i++) {
		struct scenario scenario = {0};
		struct buffer error = {0};

		if (parses(&scenario, malformed[i].text, &error))
			fail_msg("'%s' was taken", malformed[i].text);
		if (strstr(buffer_string(&error), malformed[i].complaint) == NULL)
			fail_msg("'%s': '%s'", malformed[i].text, buffer_string(&error));
		assert_null(strchr(buffer_string(&error), '\n'));
		scenario_free(&scenario);
		buffer_free(&error);
	}
}

static void
test_exit_status_of_malformed_files(void **state)
{
	char output[4096];
	int saved, status;

	(void)state;
	assert_int_equal(run_text(RUN "op 0 0 burn nil\n", NULL, stderr, output, sizeof(output)), EXIT_ARGUMENTS);
	assert_shows(output, "line 2: lin-kv has no operation 'burn', only read, write and cas\n");
	saved = keep(stderr);
	status = run_scenario("/nowhere", NULL, NULL);
	kept(stderr, saved, output, sizeof(output));
	assert_int_equal(status, EXIT_ARGUMENTS);
	assert_string_equal(output, "eddy: /nowhere: No such file or directory\n");
}

/* ---- taken -------------------------------------------------------------------------- */

/* Checks what a text is when it is written again, and that this stays as it is. */
static void
assert_upgrade(const char *text, const char *expected)
{
	const char *const texts[] = {text, expected};

	for (int i = 0; i < 2; i++) {
		struct scenario scenario = {0};
		struct buffer error = {0}, again = {0};

		if (!parses(&scenario, texts[i], &error))
			fail_msg("%s", buffer_string(&error));
		scenario_write(&again, &scenario);
		assert_string_equal(buffer_string(&again), expected);
		scenario_free(&scenario);
		buffer_free(&again);
	}
}

static void
test_older_formats_keep_their_defaults(void **state)
{
	(void)state;
	assert_upgrade("run -w echo --node echo --node-count 1\n",
	    "format 3\nrun -w echo --node echo --seed 1 --node-count 1 --transit 0 --strict-start\n"
	    "inspect none\n");
	assert_upgrade("format 2\nrun -w echo --bin x --node-count 1 --nemesis disk\n",
	    "format 3\nrun -w echo --bin x --processors legacy --machine-model legacy --writeback never --seed 1 "
	    "--date 2020-01-01 --node-count 1 --transit 0 --nemesis disk\ninspect none\n");
	assert_upgrade("format 2\nrun -w echo --bin x --node-count 1 --date 2030-01-01 --transit 200 --processors 4 "
		       "--machine-model standard --disk-model ordered --linking safe --strict\ninspect all\n",
	    "format 3\nrun -w echo --bin x --seed 1 --date 2030-01-01 --node-count 1\n");
	assert_upgrade("format 3\nrun -w echo --node echo --node-count 1 --strict=false -- --linking x\n",
	    "format 3\nrun -w echo --node echo --seed 1 --node-count 1 -- --linking x\n");
	assert_upgrade("format 3\nrun -w echo --node echo --node-count 1 --as-maelstrom --strict\n",
	    "format 3\nrun -w echo --node echo --seed 1 --node-count 1 --as-maelstrom\n");
}

static void
test_broadcast_with_direct_is_a_node_now(void **)
{
	assert_upgrade("format 3\nrun -w broadcast --node broadcast --node-count 1 -- --direct --batch-ms 9\n",
	    "format 3\nrun -w broadcast --node broadcast-direct --seed 1 --node-count 1 -- --batch-ms 9\n");
	assert_upgrade(
	    "format 3\nrun -w broadcast --bin build/bin/broadcast --date 2030-01-01 --node-count 1 -- --direct\n",
	    "format 3\nrun -w broadcast --bin build/bin/broadcast-direct --seed 1 --date 2030-01-01 --node-count 1\n");
	assert_upgrade("format 3\nrun -w broadcast --bin ./broadcast --date 2030-01-01 --node-count 1 -- --direct\n",
	    "format 3\nrun -w broadcast --bin ./broadcast --seed 1 --date 2030-01-01 --node-count 1 -- --direct\n");
}

static void
test_what_is_read_is_written(void **state)
{
	static const char text[] =
	    "format 3\nrun -w lin-kv --node lin-kv --seed 7 --node-count 3 --concurrency 6 --time-limit 5 --nemesis "
	    "partition,kill "
	    "-- --data-dir 'a b'\n"
	    "end 2.100000000\n"
	    "op 0.000000000 0 read [0 nil]\n"
	    "op 0.000000001 5 cas [0 [1 \"a\"]] {:x #{1}}\n"
	    "final 12.000000000 1 write [0 nil]\n"
	    "conclude\n"
	    "fault 1.000000000 start partition majority {\"n0\" #{\"n1\" \"n2\"}, \"n1\" #{\"n0\"}, \"n2\" #{}}\n"
	    "fault 1.250000000 start kill - {\"n1\" []}\n"
	    "fault 1.500000000 stop partition\n"
	    "fault 1.750000000 start partition flaky {\"n0\" #{}, \"n1\" #{}, \"n2\" #{\"n1\"}} 500\n"
	    "choice op 0\n"
	    "choice deliver n0 n1 3\n"
	    "choice crash n2\n"
	    "choice wait\n";
	struct scenario scenario = {0};
	struct buffer error = {0}, again = {0};

	(void)state;
	if (!parses(&scenario, text, &error))
		fail_msg("%s", buffer_string(&error));
	assert_int_equal(scenario.options.test.seed, 7);
	assert_string_equal(scenario.options.test.cluster.node.args[1], "a b");
	assert_int_equal(scenario.operations.count, 3);
	assert_int_equal(scenario.operations.end, 2100 * MS_NS);
	assert_true(scenario.operations.ops[2].final_phase && !scenario.operations.ops[2].flagged);
	assert_int_equal(scenario.faults.count, 4);
	assert_true(scenario.faults.events[0].partition->drops[0 * 3 + 2] &&
		    !scenario.faults.events[0].partition->drops[2 * 3]);
	assert_int_equal(scenario.faults.events[1].targets[0].node, 1);
	assert_null(scenario.faults.events[1].spec);
	assert_int_equal(scenario.faults.events[3].partition->permille, 500);
	assert_int_equal(scenario.choices.count, 4);
	scenario_write(&again, &scenario);
	assert_string_equal(buffer_string(&again), text);
	scenario_free(&scenario);
	buffer_free(&again);
}

static void
test_flags_beside_it(void **state)
{
	char trace[] = "--trace", quiet[] = "-q", *extra[] = {trace, quiet, NULL};
	struct scenario scenario = {0};
	struct buffer error = {0};

	(void)state;
	assert_true(scenario_parse(&scenario, RUN, strlen(RUN), extra, &error));
	assert_true(scenario.options.test.trace && scenario.options.test.quiet);
	assert_int_equal(scenario.options.test.cluster.node_count, 3);
	scenario_free(&scenario);
}

/* Flags of the command line override those in the file, and so do arguments of the node. */
static void
test_another_node(void **state)
{
	static const char text[] = "run -w broadcast --node broken:broadcast-once --seed 3 -- --numbers 5\n";
	char flag[] = "--node", node[] = "broadcast", end[] = "--", argument[] = "--patience";
	char *extra[] = {flag, node, NULL, argument, NULL};
	struct scenario scenario = {0};
	struct buffer error = {0};

	(void)state;
	assert_true(scenario_parse(&scenario, text, strlen(text), extra, &error));
	assert_string_equal(scenario.options.test.program_name, "broadcast");
	assert_int_equal(scenario.options.test.seed, 3);
	assert_string_equal(scenario.options.test.cluster.node.args[0], "--numbers");
	scenario_free(&scenario);
	extra[2] = end;
	assert_true(scenario_parse(&scenario, text, strlen(text), extra, &error));
	assert_string_equal(scenario.options.test.program_name, "broadcast");
	assert_string_equal(scenario.options.test.cluster.node.args[0], "--patience");
	assert_null(scenario.options.test.cluster.node.args[1]);
	scenario_free(&scenario);
}

static void
test_words(void **state)
{
	static const char line[] = "a 'b c' d\\'e ''  f'g'h";
	static const char *const expected[] = {"a", "b c", "d'e", "", "fgh"};
	struct arena arena = {0};
	char *words[8];

	(void)state;
	assert_int_equal(shell_words_split(&arena, line, strlen(line), words, 8), 5);
	for (int i = 0; i < 5; i++)
		assert_string_equal(words[i], expected[i]);
	assert_int_equal(shell_words_split(&arena, line, strlen(line), words, 4), -1);
	assert_int_equal(shell_words_split(&arena, "'a", 2, words, 8), -1);
	assert_int_equal(shell_words_split(&arena, " \t", 2, words, 8), 0);
	arena_free(&arena);
}

/* ---- replayed ----------------------------------------------------------------------- */

#define FORGETFUL                                                                       \
	"run -w broadcast --node broken:broadcast-once --node-count 2 --recovery 0.5\n" \
	"op 0.2 0 broadcast 1\n"                                                        \
	"op 0.5 1 broadcast 2\n"                                                        \
	"final 1 0 read nil\n"                                                          \
	"final 1.1 1 read nil\n"

static uint64_t
replay(const char *text, int status, size_t missed)
{
	struct scenario scenario = {0};
	struct buffer error = {0};
	struct run run;
	uint64_t hash;

	if (!parses(&scenario, text, &error))
		fail_msg("%s", buffer_string(&error));
	run_test(&run, &scenario.options.test);
	assert_int_equal(run_exit_status(&run), status);
	assert_true(run.history.count >= 8);
	assert_int_equal(scenario.choices.missed, missed);
	hash = run.hash;
	run_free(&run);
	scenario_free(&scenario);
	return hash;
}

static void
test_same_scenario_same_hash(void **state)
{
	static const char lost[] = FORGETFUL "choice op 0\nchoice drop n0 n1 0\n";
	static const char kept_all[] = FORGETFUL "choice op 0\nchoice deliver n0 n1 0\n";
	static const char cut_off[] = FORGETFUL "fault 0.1 start partition one {\"n1\" #{\"n0\"}}\n";

	(void)state;
	assert_true(replay(lost, 1, 0) == replay(lost, 1, 0));
	assert_true(replay(kept_all, 0, 0) != replay(lost, 1, 0));
	assert_true(replay(FORGETFUL, 0, 0) == replay(FORGETFUL, 0, 0));
	assert_true(replay(cut_off, 1, 0) == replay(cut_off, 1, 0));
	/* Impossible choices are skipped. */
	replay(FORGETFUL "choice op 0\nchoice deliver n1 n0 0\nchoice op 0\nchoice deliver n0 n1 7\n", 0, 3);
}

/* Runs a scenario with or without `conclude`, and returns how many operations `f` succeed. */
static int
count_successes(const char *lines, const char *f, bool concludes)
{
	struct scenario scenario = {0};
	struct buffer error = {0}, text = {0};
	struct run run;
	int count = 0;

	buffer_printf(&text, "%s%s", lines, concludes ? "conclude\n" : "");
	if (!parses(&scenario, buffer_string(&text), &error))
		fail_msg("%s", buffer_string(&error));
	run_test(&run, &scenario.options.test);
	assert_int_equal(run_exit_status(&run), 0);
	for (size_t i = 0; i < run.history.count; i++)
		count += run.history.ops[i].type == OP_OK && strcmp(run.history.ops[i].f, f) == 0;
	run_free(&run);
	scenario_free(&scenario);
	buffer_free(&text);
	return count;
}

/* With `conclude` a run continues like any other. Without it only the listed operations are done. */
static void
test_conclude(void **state)
{
	static const char set[] =
	    "run -w g-set --node g-set --node-count 2 --recovery 1\nop 1 0 add 5\nop 2 0 read nil\n";
	static const char log[] = "run -w kafka --node kafka --node-count 2 --recovery 1\n"
				  "op 1 0 send [[:send \"12\" 3]]\n"
				  "op 2 0 assign [\"12\"]\n"
				  "op 2 0 poll [[:poll]]\n";
	static const char txn[] = "run -w txn-list-append --node txn-list-append --node-count 3 --liveness 10\n"
				  "end 2\n"
				  "op 1 0 txn [[:append 14 3]]\n"
				  "op 3 1 txn [[:append 14 4] [:r 14 nil]]\n";

	(void)state;
	assert_int_equal(count_successes(set, "read", false), 1);
	assert_int_equal(count_successes(set, "read", true), 3);
	assert_int_equal(count_successes(log, "assign", false), 1);
	assert_int_equal(count_successes(log, "assign", true), 3);
	assert_int_equal(count_successes(txn, "txn", false), 2);
	assert_true(count_successes(txn, "txn", true) >= 4); /* of each node one, behind the main phase */
}

static void
test_trace(void **state)
{
	static const char text[] = "run -w broadcast --node broadcast-flood --node-count 2 --recovery 5\n"
				   "op 0.2 0 broadcast 1\n"
				   "op 0.3 1 broadcast 2\n"
				   "fault 0.1 start partition one {\"n1\" #{\"n0\"}}\n"
				   "final 5 1 read nil\n";
	char trace[] = "--trace", *extra[] = {trace, NULL};
	char output[16384];

	(void)state;
	assert_int_equal(run_text(text, extra, stdout, output, sizeof(output)), 0);
	assert_shows(output, "op      process 0 invoke broadcast 1\n");
	assert_shows(output, "op      process 0 ok broadcast 1\n");
	assert_shows(output, "deliver n1 -> n0  {\"type\":\"log\"");
	assert_shows(output, "fault   start-partition :one\n");
	assert_shows(output, "drop    n0 -> n1  {\"type\":\"log\"");
	assert_shows(output, "timer   n0\n");
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_malformed_scenarios),
	    cmocka_unit_test(test_exit_status_of_malformed_files),
	    cmocka_unit_test(test_what_is_read_is_written),
	    cmocka_unit_test(test_older_formats_keep_their_defaults),
	    cmocka_unit_test(test_broadcast_with_direct_is_a_node_now),
	    cmocka_unit_test(test_flags_beside_it),
	    cmocka_unit_test(test_another_node),
	    cmocka_unit_test(test_words),
	    cmocka_unit_test(test_same_scenario_same_hash),
	    cmocka_unit_test(test_conclude),
	    cmocka_unit_test(test_trace),
	};

	return cmocka_run_group_tests(tests, make_directory, remove_directory);
}
