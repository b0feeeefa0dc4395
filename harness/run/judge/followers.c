/* A follower has never served the kind of operation, so a node that stops serving is none. */
#include "followers.h"

#include "harness/check/fault_free.h"
#include "harness/run/workload/workload.h"
#include "judge.h"
#include "liveness.h"

#define REFUSALS_MIN 3 /* after another node has served; a single one may have crossed the news of a leader */
#define CLIENT_RATE  2 /* operations per second and client, in the run without faults */

bool
followers_refuse(const struct workload *workload, const struct op *op)
{
	return op_error_is(op, "temporarily-unavailable") &&
	       workload_allows(workload, ERROR_TEMPORARILY_UNAVAILABLE, op->f, false);
}

static bool
is_follower(const struct history *h, const struct workload *workload, const char *node, const char *f)
{
	const struct op *served = NULL;
	int refusals = 0;

	for (size_t i = 0; i < h->count; i++) {
		const struct op *op = &h->ops[i];

		if (!op_is_client(op) || op->type == OP_INVOKE || strcmp(op->f, f) != 0)
			continue;
		if (strcmp(op->node, node) != 0)
			served = served == NULL && liveness_is_answer(workload, op) ? op : served;
		else if (liveness_is_answer(workload, op))
			return false;
		else
			refusals += served != NULL && served < op_partner(h, op) && followers_refuse(workload, op);
	}
	return refusals >= REFUSALS_MIN;
}

static bool
has_follower(const struct history *history, const struct test_options *test)
{
	for (const char *const *f = test->workload->liveness.kinds; f != NULL && *f != NULL; f++)
		for (int node = 0; node < test->cluster.node_count; node++)
			if (is_follower(history, test->workload, test->cluster.nodes[node], *f))
				return true;
	return false;
}

/* It lasts for the settling time, and asks nothing that could lead to a further run. */
static struct test_options
without_faults(const struct test_options *test)
{
	const struct check_options options = judge_options(test);
	struct test_options fault_free = {.workload = test->workload,
	    .program_name = test->program_name,
	    .cluster = test->cluster,
	    .latency = test->latency,
	    .transit_us = test->transit_us,
	    .seed = test->seed,
	    .concurrency = test->concurrency,
	    .schedule = {.rate = CLIENT_RATE * test->concurrency,
		.time_limit_s = fault_free_begin(&options).settle_ns / S_NS,
		.inspects = INSPECTS_NOTHING},
	    .topology = test->topology,
	    .key_count = test->key_count,
	    .max_txn_length = test->max_txn_length,
	    .max_writes_per_key = test->max_writes_per_key,
	    .check = test->check,
	    .is_short = true};

	test_silence(&fault_free, TEST_NEEDS_VERDICT);
	return fault_free;
}

bool
followers_exist(const struct run *run, const struct test_options *test)
{
	struct test_options options;
	struct run fault_free;
	bool exist;

	if (test->scheduler == NULL && !history_excuses(&run->history, EXCUSE_ERROR))
		return has_follower(&run->history, test);
	options = without_faults(test);
	run_test(&fault_free, &options);
	exist = has_follower(&fault_free.history, test);
	run_free(&fault_free);
	return exist;
}
