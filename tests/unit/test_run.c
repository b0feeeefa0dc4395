/* Whole simulated tests: verdicts, faults, protocol errors, determinism, sweeps, and the output. */
#include "runs.h"

#include "harness/check/fault_free.h"
#include "harness/explain/fault_words.h"
#include "harness/report/report.h"
#include "harness/run/faults/fault.h"

/* ---- simulations ------------------------------------------------------------------ */

static void
test_right_nodes_are_valid(void **state)
{
	static const char *const pairs[][2] = {{"echo", "echo"}, {"unique-ids", "unique-ids"},
	    {"broadcast", "broadcast"}, {"broadcast", "broadcast-flood"}, {"g-set", "g-set"},
	    {"g-counter", "g-counter"}, {"g-counter", "g-counter-seq-kv"}, {"pn-counter", "pn-counter"}};

	(void)state;
	for (size_t i = 0; i < sizeof(pairs) / sizeof(pairs[0]); i++) {
		struct run run;
		char text[256];

		snprintf(text, sizeof(text),
		    "-w %s --node %s --node-count 3 --time-limit 10 --rate 20 --nemesis partition --nemesis-interval 2",
		    pairs[i][0], pairs[i][1]);
		simulate(&run, text);
		assert_int_equal(run_exit_status(&run), 0);
		assert_true(
		    run.verdict == VERDICT_VALID && !run.crashed && run.protocol.errors == 0 && run.report.length == 0);
		assert_true(run.history.count > 100 && run.net.all.received > 300 && run.hash != 0);
		assert_true(verdict_of(run.results) == VERDICT_VALID);
		assert_true(verdict_of(value_get(run.results, "protocol")) == VERDICT_VALID);
		run_free(&run);
	}
}

static void
test_wrong_nodes_are_not(void **state)
{
	static const char *const lines[] = {
	    "-w echo --node broken:echo-wrong",
	    "-w unique-ids --node broken:unique-ids-counter",
	    "-w broadcast --node broken:broadcast-forgetful",
	    "-w g-set --node broken:g-set-once --nemesis partition",
	    "-w pn-counter --node broken:counter-island",
	    "-w g-counter --node broken:counter-island",
	};

	(void)state;
	for (size_t i = 0; i < sizeof(lines) / sizeof(lines[0]); i++) {
		struct run run;
		char text[256];

		snprintf(text, sizeof(text), "%s --node-count 3 --time-limit 10 --rate 20", lines[i]);
		simulate(&run, text);
		if (run_exit_status(&run) != 1)
			fail_msg("%s: %d", text, run_exit_status(&run));
		assert_true(verdict_of(value_get(run.results, "workload")) == VERDICT_INVALID);
		run_free(&run);
	}
}

static void
test_same_seed_same_hash(void **state)
{
	uint64_t hashes[3];

	(void)state;
	for (int i = 0; i < 3; i++) {
		struct run run;

		simulate(&run, i < 2
				   ? "-w g-counter --node g-counter-seq-kv --nemesis partition --latency 10 --seed 3"
				   : "-w g-counter --node g-counter-seq-kv --nemesis partition --latency 10 --seed 4");
		hashes[i] = run.hash;
		run_free(&run);
	}
	assert_true(hashes[0] == hashes[1]);
	assert_true(hashes[0] != hashes[2]);
}

/* ---- faults ----------------------------------------------------------------------- */

/* Returns how often the nemesis did `f`. */
static int
acts(const struct run *run, const char *f)
{
	int count = 0;

	for (size_t i = 0; i < run->history.count; i++)
		count += run->history.ops[i].process == PROCESS_NEMESIS && strcmp(run->history.ops[i].f, f) == 0;
	return count / 2;
}

/* A killed node is no crash, and what it has stored, or sent to others, is still there afterwards. */
static void
test_kills(void **state)
{
	struct run run;
	const struct op *last;

	(void)state;
	simulate(&run,
	    "-w lin-kv --node lin-kv --node-count 3 --concurrency 4n --time-limit 20 --rate 20 --nemesis kill "
	    "--nemesis-interval 2 -- --data-dir disk");
	assert_int_equal(run_exit_status(&run), 0);
	assert_in_range(acts(&run, "kill"), 3, 20);
	assert_in_range(acts(&run, "kill") - acts(&run, "start"), 0, 1);
	assert_int_equal(run.fault_count, acts(&run, "kill") + acts(&run, "start"));
	run_free(&run);

	simulate(&run, "-w g-counter --node g-counter-seq-kv --node-count 3 --time-limit 20 --rate 20 --nemesis kill "
		       "--nemesis-interval 2");
	assert_int_equal(run_exit_status(&run), 0);
	last = &run.history.ops[run.history.count - 1];
	while (last->process != PROCESS_NEMESIS)
		last--;
	assert_string_equal(last->f, "start"); /* all are alive at the end */
	assert_int_equal(last->value->count, 6);
	run_free(&run);

	/* Nobody is accused of having answered no client. */
	simulate(
	    &run, "-w echo --node echo --node-count 3 --time-limit 3 --rate 5 --nemesis kill --nemesis-interval 1");
	assert_true(acts(&run, "kill") > 0 && run.report.length == 0);
	run_free(&run);
}

/* A paused node answers nothing, and loses nothing. */
/* Where others must notice kills, a quarter of them last, and no other fault does then. */
static void
test_long_kills(void **state)
{
	int kills = 0, lasting = 0;
	struct run run;

	(void)state;
	simulate(&run, "-w members --node members-heartbeat --node-count 3 --time-limit 2000 --rate 1 --nemesis "
		       "kill,partition,loss --nemesis-interval 2");
	assert_int_equal(run_exit_status(&run), 0);
	for (size_t i = 0; i < run.fault_count; i++) {
		const struct fault_event *kill = &run.faults[i], *next = kill + 1;

		if (kill->kind != FAULT_KILL || !kill->start)
			continue;
		while (next < run.faults + run.fault_count && next->time == kill->time)
			next++;
		kills++;
		lasting += next < run.faults + run.fault_count && next->time - kill->time >= LONG_KILL_S * S_NS;
	}
	assert_in_range(lasting, 20, 80);
	assert_in_range(kills, 3 * lasting, 5 * lasting);
	run_free(&run);
}

static void
test_pauses(void **state)
{
	struct run run;

	(void)state;
	simulate(&run, "-w g-set --node g-set --node-count 3 --time-limit 60 --rate 20 --nemesis pause,partition "
		       "--nemesis-interval 8");
	assert_int_equal(run_exit_status(&run), 0);
	assert_in_range(acts(&run, "pause"), 2, 20);
	assert_in_range(acts(&run, "start-partition"), 2, 20);
	assert_int_equal(acts(&run, "kill"), 0);
	assert_true(result(&run, "stats", "info-count")->integer > 0);
	run_free(&run);
}

/* A failing disk is no crash. With all faults at once the same seed still gives the same run. */
static void
test_all_faults(void **state)
{
	uint64_t hashes[3];
	struct run run;

	(void)state;
	simulate(&run,
	    "-w lin-kv --node lin-kv --node-count 3 --concurrency 4n --time-limit 30 --rate 30 --nemesis disk "
	    "--nemesis-interval 1 --seed 4 -- --data-dir disk");
	assert_int_equal(run_exit_status(&run), 0);
	assert_true(acts(&run, "start-disk") > 5);
	assert_true(result(&run, "stats", "info-count")->integer > 0); /* of those who died with it */
	run_free(&run);

	for (int i = 0; i < 3; i++) {
		char text[512], kinds[256] = "";

		for (int kind = 0; kind < FAULT_KINDS; kind++)
			if (kind != FAULT_LIE)
				snprintf(
				    kinds + strlen(kinds), sizeof(kinds) - strlen(kinds), ",%s", faults[kind].name);
		snprintf(text, sizeof(text),
		    "-w lin-kv --node lin-kv --node-count 5 --concurrency 2n --time-limit 20 "
		    "--rate 20 --latency 5 --latency-dist exponential --nemesis %s --partitions "
		    "one,majority,minority-third,majorities-ring,one-way,flaky --nemesis-interval 1.5 "
		    "--seed %d -- --data-dir disk",
		    kinds + 1, 5 + i / 2);
		simulate(&run, text);
		assert_int_equal(run_exit_status(&run) & ~1, 0); /* :stats may be invalid where little succeeds */
		assert_true(verdict_of(value_get(run.results, "workload")) == VERDICT_VALID);
		assert_int_equal(run.protocol.errors, 0);
		for (int kind = 0; kind < FAULT_KINDS; kind++)
			if (kind != FAULT_LIE) /* Raft does not withstand it: tests/scripts/more/nodes/lies.sh */
				assert_true(acts(&run, faults[kind].start_f) > 1);
		hashes[i] = run.hash;
		run_free(&run);
	}
	assert_true(hashes[0] == hashes[1]);
	assert_true(hashes[0] != hashes[2]);
}

/* The explanations and the checkers know each kind of fault from its row alone. */
static void
test_each_fault_has_words_and_an_end(void **state)
{
	(void)state;
	for (int kind = 0; kind < FAULT_KINDS; kind++) {
		struct fault_free fault_free = fault_free_begin(&(struct check_options){0});
		struct arena arena = {0};
		int starts = 0, stops = 0;
		struct run run;
		char text[256];

		snprintf(text, sizeof(text), "-w g-set --node g-set --time-limit 20 --nemesis %s --nemesis-interval 1",
		    faults[kind].name);
		simulate(&run, text);
		for (struct op *op = run.history.ops; op < run.history.ops + run.history.count; op++) {
			op->extra = NULL; /* as if each fault had touched something */
			fault_free_note(&fault_free, op);
			starts += fault_is_start(op);
			stops += fault_is_stop(op);
			if (fault_is_start(op) || fault_is_stop(op))
				assert_true(strlen(fault_words(&arena, &run.history, op)) > 0);
		}
		assert_true(starts > 0 && stops > 0);
		assert_int_equal(fault_free.lasting != 0, kind == FAULT_LIE);
		arena_free(&arena);
		run_free(&run);
	}
}

/* An invariant that a node asserts counts only once the node has stored it: it may be killed, or its disk fail, before.
 */
static void
test_invariants_on_bad_disks(void **state)
{
	(void)state;
	for (int seed = 26; seed <= 30; seed++) {
		struct run run;
		char text[512];

		snprintf(text, sizeof(text),
		    "-w lin-kv --node lin-kv --nodes a,b,c --concurrency 6 --rate 20 --time-limit 20 --latency 5 "
		    "--latency-dist exponential --nemesis disk,kill --nemesis-interval 2 --seed %d -- --data-dir x",
		    seed);
		simulate(&run, text); /* a broken invariant would abort here */
		assert_true(verdict_of(value_get(run.results, "workload")) == VERDICT_VALID);
		run_free(&run);
	}
}

/* Adding a kind of fault changes neither the times nor the targets of the others. */
static void
test_faults_are_drawn_apart(void **state)
{
	static const char *const lists[] = {"kill", "partition,loss,duplicate,slow,clock,disk,pause,kill"};
	struct fault_event events[2][8];
	int counts[2] = {0};

	(void)state;
	for (int i = 0; i < 2; i++) {
		struct run run;
		char text[256];

		snprintf(text, sizeof(text), "-w echo --node echo --time-limit 20 --nemesis-interval 2 --nemesis %s",
		    lists[i]);
		simulate(&run, text);
		for (size_t k = 0; k < run.fault_count && counts[i] < 8; k++)
			if (run.faults[k].kind == FAULT_KILL)
				events[i][counts[i]++] = run.faults[k];
		for (int k = 0; k < counts[i]; k++)
			events[i][k].targets = NULL;
		run_free(&run);
	}
	assert_int_equal(counts[0], counts[1]);
	assert_true(counts[0] >= 4);
	for (int k = 0; k < counts[0]; k++) {
		assert_int_equal(events[0][k].time, events[1][k].time);
		assert_int_equal(events[0][k].target_count, events[1][k].target_count);
	}
}

/* All faults work in clusters of any size. */
static void
test_faults_of_any_cluster(void **state)
{
	static const int sizes[] = {1, 2, 1000};

	(void)state;
	for (size_t i = 0; i < sizeof(sizes) / sizeof(sizes[0]); i++) {
		struct run run;
		char text[256];

		snprintf(text, sizeof(text),
		    "-w echo --node echo --node-count %d --concurrency 2 --time-limit 4 --nemesis-interval 0.5 "
		    "--nemesis "
		    "partition,loss,duplicate,slow,clock,disk,pause,kill --partitions one-way,flaky,one",
		    sizes[i]);
		simulate(&run, text);
		assert_false(run.crashed);
		assert_int_equal(run.protocol.errors, 0);
		assert_true(run.fault_count > 8);
		run_free(&run);
	}
}

/* A killed node without a disk forgets, and the checkers find what is lost. */
static void
test_kills_lose_memory(void **state)
{
	struct run run;

	(void)state;
	simulate(
	    &run, "-w g-set --node g-set --node-count 1 --time-limit 30 --rate 50 --nemesis kill --nemesis-interval 1");
	assert_true(result(&run, "workload", "lost-count")->integer > 10);
	assert_int_equal(run_exit_status(&run), 1);
	run_free(&run);
}

static void
test_breaches_are_counted(void **state)
{
	struct run run;
	const struct value *errors;

	(void)state;
	simulate(&run, "-w echo --node broken:echo-stranger --time-limit 10 --rate 10");
	assert_int_equal(run_exit_status(&run), 1);
	assert_true(run.protocol.errors > 50);
	assert_int_equal(result(&run, "protocol", "count")->integer, run.protocol.errors);
	errors = result(&run, "protocol", "errors");
	assert_int_equal(errors->count, 5); /* one a node */
	assert_int_equal(value_get(errors->items[0], "node")->text[0], 'n');
	assert_non_null(strstr(value_get(errors->items[0], "cause")->text, "nobody"));
	assert_true(value_get(errors->items[0], "line")->length <= PROTOCOL_LINE_MAX);
	assert_true(value_get(errors->items[0], "count")->integer > 5);
	assert_true(verdict_of(value_get(run.results, "workload")) == VERDICT_VALID);
	run_free(&run);
}

/* A reply to a client that has been replaced is a protocol error. */
static void
test_late_answers(void **state)
{
	struct run run;

	(void)state;
	simulate(&run, "-w echo --node broken:echo-late --time-limit 30");
	assert_true(run.protocol.errors > 0);
	assert_int_equal(run_exit_status(&run), 1);
	run_free(&run);
}

/* Late replies of paused nodes are counted, but are no errors. */
static void
test_late_answers_of_paused_nodes(void **state)
{
	struct run run;

	(void)state;
	simulate(&run, "-w echo --node broken:echo-late --time-limit 30 --nemesis pause --nemesis-interval 100");
	assert_true(run.protocol.errors == 0 && run.late > 0);
	assert_int_equal(result(&run, "protocol", "late-replies")->integer, (int64_t)run.late);
	assert_true(verdict_of(value_get(run.results, "protocol")) == VERDICT_VALID);
	run_free(&run);

	simulate(&run, "-w echo --node broken:echo-late --time-limit 30 --nemesis partition");
	assert_true(run.protocol.errors > 0 && run.late == 0);
	assert_null(result(&run, "protocol", "late-replies"));
	run_free(&run);
}

/* A malformed reply ends the operation as :info with an exception. That fails the test only in eddy's way. */
static void
test_malformed_answers(void **state)
{
	struct run run;

	(void)state;
	simulate(&run, "-w echo --node broken:echo-extra-key --time-limit 20 --rate 20 --as-maelstrom");
	assert_int_equal(run_exit_status(&run), 0);
	assert_true(result(&run, "stats", "info-count")->integer > 10);
	assert_int_equal(result(&run, "exceptions", "exceptions")->count, 1);
	assert_int_equal(run.protocol.errors, 0);
	run_free(&run);
	simulate(&run, "-w echo --node broken:echo-extra-key --time-limit 20 --rate 20");
	assert_int_equal(run_exit_status(&run), 1);
	assert_true(run.protocol.errors > 10);
	run_free(&run);
}

/* Without operations (--rate 0) :stats is valid. */
static void
test_rate_zero(void **state)
{
	struct run run;

	(void)state;
	simulate(&run, "-w echo --node echo --rate 0");
	assert_int_equal(run_exit_status(&run), 0);
	assert_int_equal(run.history.count, 0);
	assert_int_equal(run.duration_ns / S_NS, 60);
	run_free(&run);
}

static void
test_message_budget(void **state)
{
	struct run run;

	(void)state;
	simulate(&run, "-w g-set --node g-set --rate 100 --message-budget 500");
	assert_int_equal(run_exit_status(&run), 0);
	assert_true(run.net.all.received >= 500 && run.duration_ns < 20 * S_NS);
	assert_true(run.history.count < 700);
	run_free(&run);
}

static void
test_bad_node_arguments(void **state)
{
	struct run run;

	(void)state;
	simulate(&run, "-w echo --node echo -- --frobnicate");
	assert_int_equal(run_exit_status(&run), 255);
	assert_says(&run, "node n");
	assert_null(run.results);
	run_free(&run);
}

static void
test_simulation_with_a_store(void **state)
{
	struct run run;
	char text[256], path[256];

	(void)state;
	snprintf(text, sizeof(text), "-w echo --node echo --time-limit 2 --store %s/sim", directory);
	simulate(&run, text);
	snprintf(path, sizeof(path), "%s/sim/echo/latest/results.edn", directory);
	assert_int_equal(access(path, R_OK), 0);
	snprintf(path, sizeof(path), "%s/sim/latest/node-logs/n1.log", directory);
	assert_int_equal(access(path, R_OK), 0);
	run_free(&run);
	simulate(&run, "-w echo --node echo --time-limit 2 --store /dev/null/x");
	assert_int_equal(run_exit_status(&run), 255);
	assert_says(&run, "Not a directory");
	run_free(&run);
}

/* ---- sweeps ------------------------------------------------------------------------ */

static void
test_sweep(void **state)
{
	char output[8192];

	(void)state;
	assert_int_equal(sweep("-w g-set --node g-set --time-limit 3 --nemesis partition --seeds 5..14 -q", NULL,
			     output, sizeof(output)),
	    0);
	assert_int_equal(strncmp(output, "seeds 5..14: 10 runs, ", 22), 0);
	assert_non_null(strstr(output, "all valid"));
}

/* The verdict of a sweep ignores :stats, since a short run may have no successful cas. */
static void
test_sweep_leaves_stats_out(void **state)
{
	char output[8192];

	(void)state;
	assert_int_equal(sweep("-w lin-kv --node lin-kv --node-count 1 --concurrency 2 --time-limit 4 --seeds 1..20 -q",
			     NULL, output, sizeof(output)),
	    0);
}

static void
test_sweep_finds_and_replays(void **state)
{
	char output[16384], *command, *end;
	struct run run;

	(void)state;
	assert_int_equal(sweep("-w g-set --node broken:g-set-once --time-limit 5 --rate 5 --nemesis partition "
			       "--nemesis-interval 2 --message-budget 1000 --seeds 1..200 -q",
			     NULL, output, sizeof(output)),
	    1);
	command = strstr(output, "again with: ");
	assert_non_null(command);
	command = strstr(command, " sim ") + 5;
	end = strchr(command, '\n');
	*end = '\0';
	simulate(&run, command);
	assert_int_equal(run_exit_status(&run), 1);
	run_free(&run);
	assert_non_null(strstr(end + 1, "not valid"));
}

static void
test_sweep_keeps_its_time(void **state)
{
	char flags[128], output[8192];
	double budget_s = 0.05;
	int status;

	(void)state;
	/* A busy machine may finish no seed in that time, and then gets more. */
	do {
		snprintf(flags, sizeof(flags),
		    "-w echo --node echo --time-limit 1 --seeds 0..18446744073709551615 --time-budget %g -q", budget_s);
		status = sweep(flags, NULL, output, sizeof(output));
		budget_s *= 4;
	} while (status == 2 && strstr(output, ": 0 runs,") != NULL && budget_s < 60);
	assert_int_equal(status, 0);
	assert_non_null(strstr(output, "all valid"));
}

/* ---- what is printed ---------------------------------------------------------------------- */

static void
show(const char *text, char *output, size_t size)
{
	struct line line;
	int saved;

	parse(&line, COMMAND_SIM, text);
	line.options.minimise_s = 0;
	saved = keep(stdout);
	run_wanted(&line.options, NULL);
	kept(stdout, saved, output, size);
	options_free(&line.options);
}

static void
test_print(void **state)
{
	char output[16384];

	(void)state;
	show("-w g-counter --node g-counter --time-limit 5", output, sizeof(output));
	assert_shows(output, "workload       valid");
	assert_shows(output, ":acceptable ([");
	assert_shows(output, "ok-fraction 1\n");
	assert_shows(output, "messages per operation ");
	assert_shows(output, "\nValid: ");
	assert_shows(output, "\nhash ");

	show("-w echo --node broken:echo-stranger --time-limit 10 --rate 10", output, sizeof(output));
	assert_shows(output, "protocol       invalid  errors ");
	assert_shows(output, "dest \"nobody\" does not exist");
	assert_shows(output, " times)\n");
	assert_shows(output, "\nInvalid: ");

	show("-w echo --node broken:echo-extra-key --time-limit 10 --rate 10", output, sizeof(output));
	assert_shows(output, " like \"indeterminate: Malformed RPC response.");

	assert_null(strstr(output, "faults "));
	show(
	    "-w g-set --node g-set --time-limit 10 --nemesis kill,loss --nemesis-interval 100", output, sizeof(output));
	assert_shows(output, "\n  faults                  loss 1, kill 1; messages dropped ");
	assert_shows(output, ", replies to clients that had given up 0\n");
	/* The history has six kills and six partitions. One kill chose no node, and one node cannot be cut off. */
	show("-w g-set --node g-set --node-count 1 --time-limit 10 --nemesis kill,partition --nemesis-interval 1 "
	     "--seed 1",
	    output, sizeof(output));
	assert_shows(output, "\n  faults                  partition 0, kill 5; ");

	show("-w echo --node echo --time-limit 1 -q", output, sizeof(output));
	assert_int_equal(strncmp(output, "Valid: ", 7), 0);
	show("-w echo --node echo --store /dev/null/x", output, sizeof(output));
	assert_shows(output, "Crashed: ");
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_right_nodes_are_valid),
	    cmocka_unit_test(test_wrong_nodes_are_not),
	    cmocka_unit_test(test_each_fault_has_words_and_an_end),
	    cmocka_unit_test(test_same_seed_same_hash),
	    cmocka_unit_test(test_kills),
	    cmocka_unit_test(test_long_kills),
	    cmocka_unit_test(test_pauses),
	    cmocka_unit_test(test_all_faults),
	    cmocka_unit_test(test_invariants_on_bad_disks),
	    cmocka_unit_test(test_faults_are_drawn_apart),
	    cmocka_unit_test(test_faults_of_any_cluster),
	    cmocka_unit_test(test_kills_lose_memory),
	    cmocka_unit_test(test_breaches_are_counted),
	    cmocka_unit_test(test_late_answers),
	    cmocka_unit_test(test_late_answers_of_paused_nodes),
	    cmocka_unit_test(test_malformed_answers),
	    cmocka_unit_test(test_rate_zero),
	    cmocka_unit_test(test_message_budget),
	    cmocka_unit_test(test_bad_node_arguments),
	    cmocka_unit_test(test_simulation_with_a_store),
	    cmocka_unit_test(test_sweep),
	    cmocka_unit_test(test_sweep_leaves_stats_out),
	    cmocka_unit_test(test_sweep_finds_and_replays),
	    cmocka_unit_test(test_sweep_keeps_its_time),
	    cmocka_unit_test(test_print),
	};

	return cmocka_run_group_tests(tests, make_directory, remove_directory);
}
