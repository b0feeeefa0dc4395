/* Lists of operations: recorded from a run, drawn in advance, or shortened. A recorded list repeats its run. */
#include "runs.h"

#include "harness/scenario/scenario.h"

#define EVERY_FAULT                                                                                            \
	"-w lin-kv --node lin-kv --node-count 3 --concurrency 2n --time-limit 8 --rate 50 --nemesis "          \
	"partition,kill,pause,loss,duplicate,clock,slow,disk --nemesis-interval 1 --partitions one-way,flaky " \
	"--liveness 5 -- --data-dir x"

static const char *const lines[] = {
    "-w echo --node echo --time-limit 5",
    "-w unique-ids --node unique-ids --time-limit 5 --rate 50",
    "-w broadcast --node broadcast --time-limit 8 --rate 20 --nemesis partition --nemesis-interval 2",
    "-w g-set --node g-set --time-limit 8 --rate 20 --latency 10 --latency-dist exponential",
    "-w g-counter --node g-counter --time-limit 8 --rate 20",
    "-w pn-counter --node pn-counter --time-limit 8 --rate 20",
    "-w lin-kv --node lin-kv --node-count 3 --concurrency 2n --time-limit 8 --rate 50 --nemesis partition",
    "-w lin-kv --node broken:lin-kv-denies --node-count 2 --concurrency 4n --rate 150 --time-limit 6",
    "-w kafka --node kafka --node-count 2 --concurrency 2n --time-limit 8 --rate 50",
    "-w txn-list-append --node txn-list-append --node-count 3 --time-limit 8 --rate 50 --latency 5",
    "-w txn-rw-register --node txn-rw-register --node-count 3 --time-limit 8 --rate 50 --seed 5",
    EVERY_FAULT,
    "-w echo --node echo --rate 0 --time-limit 3",
};

/* Reads the lines that a run has recorded as a scenario. */
static void
read_recording(FILE *recording, const struct options *options, struct scenario *scenario)
{
	struct buffer text = {0}, error = {0};
	char chunk[4096];
	size_t got;

	scenario_write_run(&text, options);
	rewind(recording);
	while ((got = fread(chunk, 1, sizeof(chunk), recording)) > 0)
		buffer_append(&text, chunk, got);
	if (!scenario_parse(scenario, text.bytes, text.length, NULL, &error))
		fail_msg("%s", buffer_string(&error));
	buffer_free(&text);
	buffer_free(&error);
}

static void
test_recorded_runs_are_the_same(void **state)
{
	(void)state;
	for (size_t i = 0; i < sizeof(lines) / sizeof(lines[0]); i++) {
		struct scenario scenario = {0};
		struct run first, second;
		struct line line;
		FILE *file = tmpfile();
		struct recorder recorder;

		parse(&line, COMMAND_SIM, lines[i]);
		recorder = scenario_recorder(file);
		line.options.test.schedule.recorder = &recorder;
		line.options.test.is_short = true;
		run_test(&first, &line.options.test);
		read_recording(file, &line.options, &scenario);
		assert_int_equal(scenario.faults.count, first.fault_count);
		run_test(&second, &scenario.options.test);
		if (first.hash != second.hash || first.history.count != second.history.count)
			fail_msg("%s: %zu operations became %zu", lines[i], first.history.count, second.history.count);
		assert_int_equal(first.verdict, second.verdict);
		run_free(&second);
		run_free(&first);
		fclose(file);
		scenario_free(&scenario);
		options_free(&line.options);
	}
}

static enum verdict
liveness_of(const struct options *options)
{
	enum verdict verdict;
	struct run run;

	run_test(&run, &options->test);
	verdict = verdict_of(value_get(run.results, "liveness"));
	run_free(&run);
	return verdict;
}

/* The liveness phase does the listed operations, and a node need not prove what it was not asked to do. */
static void
test_liveness_by_list(void **state)
{
	struct scenario scenario = {0};
	FILE *file = tmpfile();
	struct recorder recorder;
	struct line line;

	(void)state;
	parse(&line, COMMAND_SIM,
	    "-w lin-kv --node broken:lin-kv-frozen --node-count 3 --concurrency 2n --rate 20 "
	    "--nemesis partition --nemesis-interval 2 --time-limit 6 --liveness 3");
	recorder = scenario_recorder(file);
	line.options.test.schedule.recorder = &recorder;
	assert_int_equal(liveness_of(&line.options), VERDICT_INVALID);
	read_recording(file, &line.options, &scenario);
	assert_int_equal(liveness_of(&scenario.options), VERDICT_INVALID);
	while (scenario.operations.ops[scenario.operations.count - 1].time > scenario.operations.end)
		scenario.operations.count--;
	assert_int_equal(liveness_of(&scenario.options), VERDICT_VALID);
	fclose(file);
	scenario_free(&scenario);
	options_free(&line.options);
}

/* With a shortened list only what is left is done, by the same workers and at the same times. */
static void
test_a_part_of_a_list(void **state)
{
	const struct value *nil = &value_nil;
	struct listed_op ops[] = {
	    {.time = 0, .worker = 1, .f = "echo", .value = nil},
	    {.time = 5 * MS_NS, .worker = 0, .f = "echo", .value = nil},
	    {.time = 5 * MS_NS, .worker = 1, .f = "echo", .value = nil},
	};
	const struct op_list list = {.ops = ops, .count = 3, .end = -1};
	struct line line;
	struct run run;

	(void)state;
	parse(&line, COMMAND_SIM, "-w echo --node echo --node-count 2");
	line.options.test.schedule.operations = &list;
	run_test(&run, &line.options.test);
	assert_int_equal(run.history.count, 6);
	assert_int_equal(run.history.ops[0].process, 1);
	assert_int_equal(run.history.ops[0].time, 0);
	assert_int_equal(run.history.ops[2].process, 0);
	assert_int_equal(run.history.ops[2].time, 5 * MS_NS);
	assert_true(run.duration_ns < S_NS);
	run_free(&run);
	options_free(&line.options);
}

/* The main phase does as many operations as were drawn in advance; the workload adds the final phase. */
static void
test_drawn_operations(void **state)
{
	struct line line;
	struct run run;
	size_t final = 0;

	(void)state;
	parse(&line, COMMAND_SIM, "-w g-set --node g-set --node-count 3");
	line.options.test.schedule.draw_ops = 10;
	run_test(&run, &line.options.test);
	assert_int_equal(run_exit_status(&run), 0);
	assert_int_equal(run.history.count, 2 * (10 + 3));
	for (size_t i = 0; i < run.history.count; i++)
		final += run.history.ops[i].type == OP_INVOKE && run.history.ops[i].time > 9 * S_NS;
	assert_int_equal(final, 3);
	run_free(&run);
	options_free(&line.options);
}

static void
test_cursor(void **state)
{
	struct op_list list = {0};
	struct op_cursor cursor;
	struct listed_op op = {.f = "read", .value = &value_nil};

	(void)state;
	for (int i = 0; i < 100; i++) {
		op.worker = i % 3 == 0;
		op.final_phase = i >= 90;
		assert_true(op_list_add(&list, &op));
	}
	op_cursor_init(&cursor, &list, 3);
	for (int i = 0; i < 30; i++) {
		assert_ptr_equal(op_cursor_peek(&cursor, 1, false), &list.ops[3 * i]);
		op_cursor_advance(&cursor, 1);
	}
	assert_null(op_cursor_peek(&cursor, 1, false));
	assert_ptr_equal(op_cursor_peek(&cursor, 1, true), &list.ops[90]);
	/* A worker that is asked for its final operations skips what it has left in the main phase. */
	assert_ptr_equal(op_cursor_peek(&cursor, 0, true), &list.ops[91]);
	assert_null(op_cursor_peek(&cursor, 0, false));
	assert_null(op_cursor_peek(&cursor, 2, false));
	op_cursor_free(&cursor);
	op_list_free(&list);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_recorded_runs_are_the_same),
	    cmocka_unit_test(test_liveness_by_list),
	    cmocka_unit_test(test_a_part_of_a_list),
	    cmocka_unit_test(test_drawn_operations),
	    cmocka_unit_test(test_cursor),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
