/* Minimising: the smaller run has the same failure signature as the whole one. */
#include "harness/exit.h"
#include "runs.h"

#include <stdio.h>

#include "harness/run/judge/failure.h"
#include "harness/search/explore/explore.h"
#include "harness/shrink/ddmin.h"
#include "harness/shrink/shrink.h"

#define BUDGET_S 600 /* of work; only a minimiser that spins needs as much */

/* ---- ddmin -------------------------------------------------------------------------- */

struct required {
	size_t count;
	size_t places[4];
	int calls, most; /* most: attempts that are allowed; 0: any number */
};

static bool
is_enough(struct required *needs, const bool *keep)
{
	if (++needs->calls > needs->most && needs->most > 0)
		return false;
	for (size_t i = 0; i < needs->count; i++)
		if (!keep[needs->places[i]])
			return false;
	return true;
}

static size_t
has_all(void *arg, const struct ddmin_step *step)
{
	size_t number = 0;

	for (bool keep[100]; number < step->lists; number++) {
		ddmin_list(step, number, keep);
		if (is_enough(arg, keep))
			break;
	}
	return number;
}

static void
test_ddmin(void **state)
{
	static const struct required cases[] = {{.count = 0}, {.count = 1, .places = {0}}, {.count = 1, .places = {99}},
	    {.count = 2, .places = {17, 63}}, {.count = 4, .places = {0, 1, 98, 99}},
	    {.count = 3, .places = {40, 41, 42}}};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct required needs = cases[i];
		bool keep[100];

		memset(keep, true, sizeof(keep));
		assert_int_equal(ddmin(keep, 100, SIZE_MAX, has_all, &needs), cases[i].count);
		for (size_t k = 0; k < cases[i].count; k++)
			assert_true(keep[cases[i].places[k]]);
		assert_true(needs.calls < 120);
	}
}

/* When the attempts run out, the items left out so far stay out, and all needed ones are still there. */
static void
test_ddmin_cut_short(void **state)
{
	struct required needs = {2, {17, 63}, 0, 6};
	bool keep[100];
	size_t left;

	(void)state;
	memset(keep, true, sizeof(keep));
	left = ddmin(keep, 100, SIZE_MAX, has_all, &needs);
	assert_true(left > 2 && left < 100 && keep[17] && keep[63]);
	assert_int_equal(ddmin(keep, 0, SIZE_MAX, has_all, &needs), 0);
}

/* Each half has a needed item. But half of the eighths have none. */
static void
test_ddmin_roughly(void **state)
{
	struct required rough = {.count = 4, .places = {0, 30, 60, 90}}, fine = rough;
	bool keep[100];

	(void)state;
	memset(keep, true, sizeof(keep));
	assert_int_equal(ddmin(keep, 100, 2, has_all, &rough), 100);
	assert_int_equal(rough.calls, 3);
	assert_in_range(ddmin(keep, 100, 8, has_all, &fine), 5, 16);
	for (size_t i = 0; i < fine.count; i++)
		assert_true(keep[fine.places[i]]);
}

/* Nothing can go before the first item has gone on its own. */
static size_t
follows_first(void *arg, const struct ddmin_step *step)
{
	++*(int *)arg;
	return step->first == 0 && (step->size == 1 || !step->keep[0]) ? 0 : step->lists;
}

static void
test_ddmin_gallops(void **state)
{
	bool keep[1000];
	int steps = 0;

	(void)state;
	memset(keep, true, sizeof(keep));
	assert_int_equal(ddmin(keep, 1000, SIZE_MAX, follows_first, &steps), 0);
	assert_in_range(steps, 10, 25);
}

/* ---- failures ------------------------------------------------------------------------ */

/* Each kind of error has its own signature. */
static const struct {
	const char *flags, *failure;
} wrong[] = {
    {"-w broadcast --node broken:broadcast-forgetful --node-count 3 --rate 30", "workload:lost-at-all"},
    {"-w broadcast --node broken:broadcast-once --node-count 5 --rate 20 --nemesis partition --nemesis-interval 1",
	"workload:lost-at-some"},
    {"-w g-counter --node broken:counter-island --node-count 2 --rate 20", "workload:below-at-all"},
    {"-w g-counter --node broken:counter-stale --node-count 15 --rate 60", "workload:below-at-some"},
    {"-w g-counter --node broken:counter-twice --node-count 3 --rate 20 --latency 100", "workload:above-at-all"},
    {"-w echo --node broken:echo-wrong --rate 30", "workload:other-echo"},
    {"-w echo --node broken:echo-swapped --concurrency 4n --rate 50", "workload:echo-of-another"},
    {"-w lin-kv --node broken:lin-kv-stale --node-count 2 --concurrency 4n --rate 100 --latency 10",
	"workload:stale-read"},
    {"-w lin-kv --node broken:lin-kv-denies --node-count 2 --concurrency 4n --rate 150",
	"workload:read-of-refused-write"},
    {"-w txn-list-append --node broken:txn-lost-update --node-count 3 --concurrency 8n --rate 200 --latency 50",
	"workload:lost-update"},
    {"-w echo --node echo -- --frobnicate", "crash"},
    {"-w echo --node echo", ""},
};

static void
test_failures(void **state)
{
	(void)state;
	for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++) {
		char failure[FAILURE_MAX], text[256];
		struct run run;

		/* The flags of eddy come first, since those behind -- are the node's. */
		snprintf(text, sizeof(text), "--time-limit 3 %s", wrong[i].flags);
		simulate(&run, text);
		failure_of_run(failure, &run);
		run_free(&run);
		if (strncmp(failure, wrong[i].failure, strlen(wrong[i].failure)) != 0 ||
		    (wrong[i].failure[0] == '\0') != (failure[0] == '\0'))
			fail_msg("%s: %s", wrong[i].flags, failure);
	}
}

/* A signature leaves out numbers and names that differ between runs. */
static void
test_ends(void **state)
{
	static const struct {
		int status;
		enum watchdog_finding finding;
		const char *said, *failure;
	} ends[] = {
	    {128 + SIGABRT, WATCHDOG_NOTHING,
		"noise\neddy: raft: invariant broken: leader of term (5, 0) is 3 at n1 and 2 elsewhere\n",
		"signal:6:leader-of-term"},
	    {128 + SIGABRT, WATCHDOG_NOTHING,
		"eddy: n1: invariant broken: caspaxos: chosen after 3 of 0 is 7, and 9 elsewhere\n",
		"signal:6:caspaxos-chosen-after-of-is"},
	    {128 + SIGSEGV, WATCHDOG_NOTHING, "", "signal:11"},
	    {EXIT_CRASH, WATCHDOG_NEVER_RETURNS, "noise\n", "crash:never-returns"},
	    {EXIT_CRASH, WATCHDOG_TIME_STANDS_STILL, "", "crash:and-others-answer-each-other-without-end"},
	    {EXIT_CRASH, WATCHDOG_EXIT, "", "crash:has-called-exit"},
	    {EXIT_CRASH, WATCHDOG_NOTHING, "", "crash"},
	};
	char failure[FAILURE_MAX];

	(void)state;
	for (size_t i = 0; i < sizeof(ends) / sizeof(ends[0]); i++) {
		failure_of_end(failure, ends[i].status, ends[i].finding, ends[i].said);
		assert_string_equal(failure, ends[i].failure);
	}
}

static void
test_same_failures(void **state)
{
	(void)state;
	assert_true(failure_has("workload:lost availability", "availability"));
	assert_false(failure_has("workload:lost availability", "avail"));
	assert_true(failure_is_same("workload:lost", "workload:lost"));
	assert_true(failure_is_same("workload:lost protocol", "workload:lost"));
	assert_false(failure_is_same("workload:lost protocol", "protocol"));
	assert_false(failure_is_same("workload:lost", "workload:lost protocol"));
	assert_false(failure_is_same("workload:lost", "workload:los"));
	assert_false(failure_is_same("workload:lost", ""));
	assert_false(failure_is_same("", ""));
	assert_true(failure_is_same("workload:lost-write", "workload:false-error"));
	assert_true(failure_is_same("workload:cas-of-another-value", "workload:stale-read workload:false-error"));
	assert_false(failure_is_same("workload:lost-write", "workload:stale-read"));
	assert_false(failure_is_same("workload:lost-write", "workload:stale-read workload:false-error"));
	assert_false(failure_is_same("workload:false-error", "workload:read-of-refused-write"));
}

/* ---- runs ---------------------------------------------------------------------------- */

/* Asserts that the minimised run has this failure, and has it again when it is repeated. */
static void
assert_still(const struct shrunk *minimised, const char *failure)
{
	char found[FAILURE_MAX];
	struct run run;

	run_test(&run, &minimised->scenario.options.test);
	failure_of_run(found, &run);
	run_free(&run);
	assert_string_equal(minimised->failure, failure);
	assert_true(failure_is_same(failure, found));
}

static void
shrink_within(struct shrunk *minimised, const char *text, struct shrink_limits limits)
{
	struct buffer error = {0};
	struct line line;

	parse(&line, COMMAND_SIM, text);
	if (!shrink(minimised, &line.options, NULL, NULL, limits, &error))
		fail_msg("%s: %s", text, buffer_string(&error));
	options_free(&line.options);
}

static void
shrink_flags(struct shrunk *minimised, const char *text)
{
	shrink_within(minimised, text, (struct shrink_limits){.seconds = BUDGET_S});
}

static void
test_operations_nodes_and_faults_go(void **state)
{
	struct shrunk minimised;

	(void)state;
	shrink_flags(&minimised,
	    "-w broadcast --node broken:broadcast-once --node-count 5 --rate 20 --time-limit 6 --nemesis "
	    "partition --nemesis-interval 1");
	assert_still(&minimised, "workload:lost-at-some");
	assert_false(minimised.ended);
	assert_int_equal(minimised.before.nodes, 5);
	assert_true(minimised.before.operations > 80 && minimised.before.faults > 1);
	assert_int_equal(minimised.after.nodes, 2);
	assert_in_range(minimised.after.operations, 1, 4);
	assert_int_equal(minimised.after.faults, 1);
	shrunk_free(&minimised);
}

static void
test_liveness_failures(void **state)
{
	struct shrunk minimised;

	(void)state;
	shrink_flags(&minimised,
	    "-w lin-kv --node broken:lin-kv-frozen --node-count 3 --concurrency 2n --rate 20 --time-limit 6 "
	    "--nemesis partition --nemesis-interval 1 --liveness 10");
	assert_still(&minimised, "liveness:read liveness:write liveness:cas");
	assert_true(minimised.after.operations < minimised.before.operations);
	shrunk_free(&minimised);
}

/* A node without a disk, and an adversary that restarts it dozens of times. */
#define RESTARTS                                                                                          \
	"-w register --node register-abd --node-count 3 --rate 20 --time-limit 10 --latency 5 --nemesis " \
	"kill,duplicate --adversary restart --nemesis-interval 1"

/* Operations of the liveness phase are not left behind in the scenario, either. */
static void
test_one_write_and_one_kill(void **state)
{
	static const char *const runs[] = {RESTARTS, RESTARTS " --liveness 10"};

	(void)state;
	for (size_t i = 0; i < sizeof(runs) / sizeof(runs[0]); i++) {
		struct shrunk minimised;

		shrink_flags(&minimised, runs[i]);
		assert_still(&minimised, "workload:lost-write");
		assert_true(minimised.before.faults > 20);
		assert_in_range(minimised.after.operations, 1, 2);
		assert_int_equal(minimised.after.faults, 1);
		assert_true(minimised.runs < 500);
		assert_int_equal(minimised.limit, SHRINK_LIMIT_NONE);
		assert_false(minimised.damage_known);
		shrunk_free(&minimised);
	}
}

/* A run that breaks off records no end of its main phase. A shorter one must not be taken for longer than it is. */
static void
test_runs_that_break_off(void **state)
{
	struct shrunk minimised;

	(void)state;
	shrink_flags(&minimised, "-w echo --node broken:echo-crashes --node-count 2 --rate 1 --nemesis loss,slow "
				 "--nemesis-interval 0.02 -- --mistake exit");
	assert_true(minimised.failure[0] != '\0' && minimised.before.faults > 64);
	assert_int_equal(minimised.after.faults, 0);
	assert_true(minimised.runs < 500);
	shrunk_free(&minimised);
}

/* The lost write is the work of the last kill that is left. Only some budgets leave a large run, and time to cut it. */
static void
test_point_of_no_return(void **state)
{
	int known = 0;

	(void)state;
	for (int hundredths = 2; hundredths <= 6; hundredths++) {
		struct shrunk minimised;
		const struct fault_list *list = &minimised.scenario.faults;
		size_t last = 0;

		shrink_within(&minimised, RESTARTS, (struct shrink_limits){.seconds = hundredths / 100.0});
		for (size_t i = 0; i < list->count; i++)
			last = list->events[i].start ? i : last;
		if (minimised.damage_known) {
			assert_int_equal(list->events[last].time, minimised.damage_time);
			assert_int_equal(list->events[last].kind, FAULT_KILL);
			known++;
		}
		shrunk_free(&minimised);
	}
	assert_true(known > 0);
}

/* Not even if the work runs out in the middle of a series of attempts. */
static void
test_jobs_do_not_matter(void **state)
{
	static const double budgets_s[] = {BUDGET_S, 0.03};

	(void)state;
	for (size_t i = 0; i < sizeof(budgets_s) / sizeof(budgets_s[0]); i++) {
		struct shrunk one, many;
		struct buffer texts[2] = {{0}};

		shrink_within(&one, RESTARTS, (struct shrink_limits){.seconds = budgets_s[i], .jobs = 1});
		shrink_within(&many, RESTARTS, (struct shrink_limits){.seconds = budgets_s[i], .jobs = 5});
		scenario_write(&texts[0], &one.scenario);
		scenario_write(&texts[1], &many.scenario);
		assert_string_equal(buffer_string(&texts[0]), buffer_string(&texts[1]));
		assert_int_equal(one.runs, many.runs);
		assert_int_equal(many.limit, i == 0 ? SHRINK_LIMIT_NONE : SHRINK_LIMIT_WORK);
		assert_int_equal(many.ended, i > 0);
		buffer_free(&texts[0]);
		buffer_free(&texts[1]);
		shrunk_free(&one);
		shrunk_free(&many);
	}
}

static void
test_no_time(void **state)
{
	struct shrunk minimised;

	(void)state;
	shrink_within(&minimised, RESTARTS, (struct shrink_limits){.by_clock = true});
	assert_still(&minimised, "workload:lost-write");
	assert_int_equal(minimised.runs, 0);
	assert_int_equal(minimised.limit, SHRINK_LIMIT_CLOCK);
	assert_false(minimised.damage_known);
	shrunk_free(&minimised);
}

static void
test_nothing_to_minimise(void **state)
{
	struct shrunk minimised;

	(void)state;
	shrink_flags(&minimised, "-w echo --node echo --time-limit 3");
	assert_string_equal(minimised.failure, "");
	assert_int_equal(minimised.runs, 0);
	shrunk_free(&minimised);
}

/* ---- for people ------------------------------------------------------------------------ */

/* A sweep writes a scenario of its first failure, and prints how to replay it; with --quiet it does neither. */
static void
test_sweep_leaves_a_scenario(void **state)
{
	char text[512], path[128], output[8192];
	struct line line;
	int saved;

	(void)state;
	snprintf(path, sizeof(path), "%s/scenario", directory);
	for (int quiet = 1; quiet >= 0; quiet--) {
		snprintf(text, sizeof(text),
		    "-w broadcast --node broken:broadcast-forgetful --node-count 3 --rate 30 --time-limit 3 --seeds "
		    "1..3 "
		    "--scenario %s%s",
		    path, quiet ? " -q" : "");
		parse(&line, COMMAND_SIM, text);
		saved = keep(stdout);
		assert_int_equal(run_sweep(&line.options), 1);
		kept(stdout, saved, output, sizeof(output));
		assert_int_equal(access(path, R_OK), 0);
		if (quiet)
			assert_int_equal(unlink(path), 0);
		options_free(&line.options);
	}
	assert_shows(output, "minimised in ");
	snprintf(text, sizeof(text), " sim %s --transcript\n", path);
	assert_shows(output, text);
	saved = keep(stdout);
	assert_int_equal(run_scenario(path, NULL, NULL), 1);
	kept(stdout, saved, output, sizeof(output));
	assert_shows(output, "lost");
}

/* A search does the same. */
static void
test_search_leaves_a_scenario(void **state)
{
	char text[512], path[128], output[8192];
	struct line line;
	int saved;

	(void)state;
	snprintf(path, sizeof(path), "%s/found it", directory);
	parse(&line, COMMAND_SIM, "-w txn-list-append --node broken:txn-lost-update --node-count 3 --explore");
	line.options.scenario = path;
	saved = keep(stdout);
	assert_int_equal(run_explore(&line.options, NULL), 1);
	kept(stdout, saved, output, sizeof(output));
	options_free(&line.options);
	assert_shows(output, "departures from the usual order");
	assert_shows(output, "deliver n1 n0 0");
	snprintf(text, sizeof(text), " sim '%s' --transcript\n", path);
	assert_shows(output, text);
	saved = keep(stdout);
	assert_int_equal(run_scenario(path, NULL, NULL), 1);
	kept(stdout, saved, output, sizeof(output));
	assert_shows(output, ":anomaly-types (:G-single-item");
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_ddmin),
	    cmocka_unit_test(test_ddmin_cut_short),
	    cmocka_unit_test(test_ddmin_roughly),
	    cmocka_unit_test(test_ddmin_gallops),
	    cmocka_unit_test(test_failures),
	    cmocka_unit_test(test_ends),
	    cmocka_unit_test(test_same_failures),
	    cmocka_unit_test(test_operations_nodes_and_faults_go),
	    cmocka_unit_test(test_liveness_failures),
	    cmocka_unit_test(test_one_write_and_one_kill),
	    cmocka_unit_test(test_runs_that_break_off),
	    cmocka_unit_test(test_point_of_no_return),
	    cmocka_unit_test(test_jobs_do_not_matter),
	    cmocka_unit_test(test_no_time),
	    cmocka_unit_test(test_nothing_to_minimise),
	    cmocka_unit_test(test_sweep_leaves_a_scenario),
	    cmocka_unit_test(test_search_leaves_a_scenario),
	};

	return cmocka_run_group_tests(tests, make_directory, remove_directory);
}
