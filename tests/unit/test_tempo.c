/* The tempo of a program: how it is measured, and how a swarm stretches its times by it. */
#include "runs.h"

#include "harness/swarm/swarm.h"
#include "harness/swarm/time_scale.h"

#define CUT(ms)      "{:type :info, :process :nemesis, :f :start-partition, :time " #ms "000000}"
#define INVOKE(ms)   "{:type :invoke, :process 0, :f :read, :time " #ms "000000}"
#define END(how, ms) "{:type :" #how ", :process 0, :f :read, :time " #ms "000000}"
#define READ(ms)     INVOKE(ms) END(ok, ms)

static int
time_scale_of(const char *text)
{
	struct history history = {0};
	struct buffer error = {0};
	int time_scale;

	assert_true(history_parse(&history, text, strlen(text), &error));
	time_scale = time_scale_of_history(&history);
	history_free(&history);
	buffer_free(&error);
	return time_scale;
}

static void
test_the_longest_outage_counts(void **state)
{
	(void)state;
	assert_int_equal(time_scale_of(""), 1);
	assert_int_equal(time_scale_of(READ(999)), 1);
	assert_int_equal(time_scale_of(READ(1600) READ(4000)), 3);
	assert_int_equal(time_scale_of(READ(1600) CUT(5000) READ(7100) CUT(10000) READ(10001)), 4);
	assert_int_equal(time_scale_of(READ(60000)), TIME_SCALE_MAX);
}

static void
test_only_a_new_success_ends_an_outage(void **state)
{
	(void)state;
	assert_int_equal(time_scale_of(INVOKE(1) END(fail, 2) READ(1100)), 2);
	assert_int_equal(time_scale_of(READ(1) INVOKE(4999) CUT(5000) END(ok, 5001) READ(6100)), 2);
	/* A node that waits for the end of a fault is not slow. */
	assert_int_equal(time_scale_of(READ(1) CUT(5000) INVOKE(5001) END(info, 9000) CUT(10000) READ(10001)), 1);
}

static int
measure(const char *command)
{
	struct line line;
	int time_scale;

	parse(&line, COMMAND_SIM, command);
	time_scale = swarm_time_scale(&line.options);
	options_free(&line.options);
	return time_scale;
}

/* lin-kv-plain elects a leader after one to two seconds, and lin-kv within a third of one. */
static void
test_programs_are_measured(void **state)
{
	(void)state;
	assert_int_equal(measure("-w lin-kv --node lin-kv --swarm"), 1);
	assert_in_range(measure("-w lin-kv --node lin-kv-plain --swarm --nemesis kill --rate 1"), 2, 4);
	assert_in_range(measure("-w lin-kv --node lin-kv-plain --swarm --nodes a"), 2, 4);
	assert_int_equal(measure("-w echo --node broken:echo-crashes --swarm"), 1);
}

/* Returns whether the run of a seed is stretched threefold. Otherwise it must be the same as without a tempo. */
static bool
is_stretched(struct options *options, uint64_t seed)
{
	struct swarm brisk, slow;
	const struct test_options *was = &brisk.options.test, *is = &slow.options.test;
	int factor;

	options->time_scale = 1;
	assert_true(swarm_draw(&brisk, options, seed));
	options->time_scale = 3;
	assert_true(swarm_draw(&slow, options, seed));
	factor = is->schedule.time_limit_s == was->schedule.time_limit_s ? 1 : 3;
	assert_int_equal(is->schedule.time_limit_s, factor * was->schedule.time_limit_s);
	assert_float_equal(is->nemesis.interval_s / was->nemesis.interval_s, factor, 0.02);
	assert_float_equal(was->schedule.rate / is->schedule.rate, factor, 0.02);
	assert_int_equal(is->nemesis.faults, was->nemesis.faults);
	swarm_free(&brisk);
	swarm_free(&slow);
	return factor == 3;
}

static void
test_most_runs_are_stretched(void **state)
{
	struct line line;
	int stretched = 0;

	(void)state;
	parse(&line, COMMAND_SIM, "-w lin-kv --node lin-kv --swarm");
	for (uint64_t seed = 1; seed <= 100; seed++)
		stretched += is_stretched(&line.options, seed);
	assert_in_range(stretched, 50, 75);
	options_free(&line.options);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_the_longest_outage_counts),
	    cmocka_unit_test(test_only_a_new_success_ends_an_outage),
	    cmocka_unit_test(test_programs_are_measured),
	    cmocka_unit_test(test_most_runs_are_stretched),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
