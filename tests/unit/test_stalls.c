/* Tests the pace of starts on a busy machine, and which failed cases are repeated. No test reads a clock. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>
#undef run_test /* cmocka's, in the way of eddy's */

#include "harness/cli/cases/case_store.h"
#include "harness/run/machine_stalls.h"
#include "harness/run/store/output_file.h"

/* Returns how many jobs start in a minute in which each timer is so late. */
static int
count_starts(struct pace *pace, int late_ms)
{
	int count = 0;

	for (int ms = 0; ms < 60000; ms += PACE_TICK_MS + late_ms) {
		pace_waited(pace, PACE_TICK_MS + late_ms);
		if (pace_allows(pace)) {
			pace_started(pace, 10);
			count++;
		}
	}
	return count;
}

static void
later_timers_start_fewer_jobs(void **unused)
{
	struct pace pace = {0};

	(void)unused;
	assert_true(count_starts(&pace, 0) > 2000);
	assert_in_range(count_starts(&pace, 5), 20, 100);
	assert_in_range(count_starts(&pace, 100), 0, 2);
	pace_waited(&pace, 3600 * 1000);
	assert_true(count_starts(&pace, 0) > 2000);
}

/* Returns how often a case runs that must be valid, if each run is invalid and has these stalls. */
static int
count_runs(struct machine_stalls stalls)
{
	const struct case_run_options options = {.eddy = "eddy", .bin_dir = "bin"};
	char *none[] = {NULL};
	const struct test_case c = {.workload = "echo", .node = "echo", .flags = none, .node_args = none};
	struct arena arena = {0};
	struct buffer error = {0};
	const char *folder = case_store_create(&arena, NULL), *latest = arena_printf(&arena, "%s/latest", folder);
	struct case_run *run = case_run_new(&arena, &options, &c, ENGINE_TEST, folder);
	int count = 1;

	assert_true(output_folder(latest, &error));
	assert_true(output_json(latest, MACHINE_STALLS_FILE, machine_stalls_value(&arena, stalls), &error));
	for (run->job.status = 1; count < 10 && case_run_ended(run); count++)
		assert_true(run->job.is_alone);
	assert_false(run->passed);
	case_store_remove(folder);
	arena_free(&arena);
	return count;
}

static void
only_a_lack_of_progress_in_a_stall_is_repeated(void **unused)
{
	(void)unused;
	assert_int_equal(count_runs((struct machine_stalls){0}), 1);
	assert_int_equal(count_runs((struct machine_stalls){.count = 1, .total_ms = 900}), 1);
	assert_int_equal(count_runs((struct machine_stalls){.count = 1, .total_ms = 900, .only_progress = true}), 2);
}

/* The first job runs a second time, alone. The pool then has no other job that runs. */
static bool
repeat_first_alone(void *arg, struct job *job)
{
	const struct pool *pool = arg;

	if (job->is_alone) {
		assert_int_equal(pool->jobs[1]->state, JOB_DONE);
		assert_int_equal(pool->jobs[2]->state, JOB_WAITING);
		return false;
	}
	job->is_alone = job == pool->jobs[0];
	return job->is_alone;
}

static void
a_repeated_job_has_the_pool_to_itself(void **unused)
{
	char program[] = "sleep", brief[] = "0", longer[] = "0.3";
	struct job first = {
	    .argv = (char *[]){program, brief, NULL}, .output = "/dev/null", .weight = 2, .limit_ms = 600000};
	struct job beside = first, behind = first, *jobs[] = {&first, &beside, &behind};
	struct pool pool = {.jobs = jobs, .count = 3, .capacity = 3, .ended = repeat_first_alone, .arg = &pool};

	(void)unused;
	beside.argv = (char *[]){program, longer, NULL};
	beside.weight = 1;
	assert_int_equal(pool_run(&pool), 0);
	assert_true(first.is_alone);
	assert_int_equal(behind.state, JOB_DONE);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(later_timers_start_fewer_jobs),
	    cmocka_unit_test(only_a_lack_of_progress_in_a_stall_is_repeated),
	    cmocka_unit_test(a_repeated_job_has_the_pool_to_itself),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
