/* Measures a time scale. Only the history counts, so this works for any program and knows no protocol. */
#include "time_scale.h"

#include <sys/param.h>

#include "harness/os/status_line.h"
#include "harness/run/child/in_child.h"
#include "harness/run/run.h"

#define CUTS            3
#define PHASE_S         5 /* for the start, and for each cut: longer outages go unnoticed */
#define MESSAGES_MAX    10000
#define BRISK_OUTAGE_NS (500 * MS_NS) /* the styles were tuned on nodes that recover in about this time */

int
time_scale_of_history(const struct history *history)
{
	int64_t fault_time = 0, longest = 0;
	bool is_out = true;

	for (size_t i = 0; i < history->count; i++) {
		const struct op *op = &history->ops[i];

		if (op->process == PROCESS_NEMESIS) {
			fault_time = op->time;
			is_out = true;
		} else if (is_out && op->type == OP_OK && history->ops[op->pair].time >= fault_time) {
			longest = MAX(longest, op->time - fault_time);
			is_out = false;
		}
	}
	return (int)MAX(1, MIN(longest / BRISK_OUTAGE_NS, TIME_SCALE_MAX));
}

static const struct partition *
cut_off(struct arena *arena, int node, int node_count)
{
	struct partition *cut = partition_new(arena, node_count);

	for (int other = 0; other < node_count; other++) {
		cut->drops[node * node_count + other] = other != node;
		cut->drops[other * node_count + node] = other != node;
	}
	return cut;
}

/* Runs in the child, which frees nothing. */
static int
run_trial(void *arg)
{
	struct test_options *test = arg;
	int node_count = test->cluster.node_count, cuts = MIN(CUTS, node_count);
	struct fault_list list = {0};
	struct arena arena = {0};
	struct run run;

	for (int node = 0; node < cuts; node++) {
		struct fault_event event = {.time = (node + 1) * PHASE_S * S_NS, .kind = FAULT_PARTITION};

		if (node > 0)
			fault_list_add(&list, &event); /* the end of the cut before */
		event.start = true;
		event.partition = cut_off(&arena, node, node_count);
		fault_list_add(&list, &event);
	}
	test->nemesis = (struct nemesis_plan){.faults = FAULT_BIT(FAULT_PARTITION), .list = &list};
	test->schedule.time_limit_s = (cuts + 1) * PHASE_S;
	test->schedule.message_budget = MESSAGES_MAX;
	test->schedule.liveness_s = 0;
	test->schedule.recovery_s = 0;
	test->schedule.inspects = INSPECTS_NOTHING;
	test_silence(test, TEST_NEEDS_VERDICT);
	run_test(&run, test);
	return time_scale_of_history(&run.history);
}

int
time_scale_measure(const struct test_options *trial)
{
	struct test_options test = *trial;
	int status;

	status_set(STATUS_STEP, "measuring the time scale of the nodes");
	status = in_child_run(run_trial, &test, true);
	status_clear(STATUS_STEP);
	return status >= 1 && status <= TIME_SCALE_MAX ? status : 1;
}
