/* Gives seeds to idle workers, and keeps their results in a ring until it is their turn. */
#include "seed_loop.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/param.h>

#include "harness/explain/silence.h"
#include "harness/os/os.h"
#include "harness/os/status_line.h"
#include "harness/os/trouble.h"
#include "harness/run/budget.h"
#include "memory.h"

#define AHEAD_MAX 1024 /* seeds that may be started before the first one under way is done */
#define TICK_MS   100  /* the longest wait */

struct seed_slot {
	bool done;
	struct seed_result result;
};

static bool
may_give(const struct seed_loop *loop)
{
	if (loop->signal != 0 || loop->given - loop->taken == AHEAD_MAX ||
	    (loop->pool != NULL && !workers_is_idle(loop->pool)))
		return false;
	return loop->given == 0 || (loop->given <= loop->last - loop->first && budget_time_left() > 0);
}

static void
give(struct seed_loop *loop)
{
	struct seed_slot *slot = &loop->ahead[loop->given % AHEAD_MAX];
	const uint64_t seed = loop->first + loop->given++;

	slot->done = loop->recall != NULL && loop->recall(loop->arg, seed, &slot->result);
	if (!slot->done)
		workers_give(loop->pool, seed);
}

/* Gives up the seeds that are under way. Later ones may have finished, and failed. */
static void
give_up(struct seed_loop *loop, const char *why)
{
	for (uint64_t i = loop->taken; i < loop->given; i++) {
		struct seed_slot *slot = &loop->ahead[i % AHEAD_MAX];

		if (slot->done)
			continue;
		*slot = (struct seed_slot){.done = true, .result = {.seed = loop->first + i, .figures.cut = CUT_TIME}};
		strlcpy(slot->result.figures.warning, why, sizeof(slot->result.figures.warning));
	}
}

static void
await(struct seed_loop *loop)
{
	struct seed_result result;
	const enum workers_event event = workers_wait(loop->pool, TICK_MS, &result);

	if (event == WORKERS_RESULT) {
		loop->ahead[(result.seed - loop->first) % AHEAD_MAX] =
		    (struct seed_slot){.done = true, .result = result};
	} else if (event == WORKERS_SIGNAL) {
		give_up(loop, "it was interrupted");
		loop->signal = result.status;
	} else if (budget_time_left() < -BUDGET_GRACE_S) {
		give_up(loop, "--time-budget ended " BUDGET_COMPUTING);
	}
	if (loop->tick != NULL)
		loop->tick(loop->arg, event == WORKERS_RESULT ? &result : NULL);
	trouble_check();
}

void
seed_loop_run(struct seed_loop *loop)
{
	loop->ahead = memory_zero(AHEAD_MAX * sizeof(*loop->ahead));
	if (loop->run != NULL)
		loop->pool = workers_start(
		    MIN(loop->jobs > 0 ? loop->jobs : os_processors(), WORKERS_MAX), loop->run, loop->arg);
	for (bool goes_on = true; goes_on;) {
		struct seed_slot *next = &loop->ahead[loop->taken % AHEAD_MAX];

		if (loop->tick == NULL && loop->taken <= loop->last - loop->first)
			status_set(
			    STATUS_STEP, "run %" PRIu64 " of %" PRIu64, loop->taken + 1, loop->last - loop->first + 1);
		if (next->done) {
			next->done = false;
			loop->taken++;
			goes_on = loop->take(loop->arg, &next->result);
			seed_result_free(&next->result);
		} else if (may_give(loop)) {
			give(loop);
		} else if (loop->taken < loop->given) {
			await(loop);
		} else {
			goes_on = false;
		}
	}
	status_erase();
}

bool
seed_loop_end(struct seed_loop *loop)
{
	for (uint64_t i = loop->taken; i < loop->given; i++)
		seed_result_free(&loop->ahead[i % AHEAD_MAX].result);
	free(loop->ahead);
	status_clear(STATUS_STEP);
	return loop->pool == NULL || workers_stop(loop->pool);
}

/* ---- one seed ----------------------------------------------------------------------- */

/* Takes the checker's first warning, or else one of the protocol. Right nodes also send errors, and talk too early. */
static void
note_warning(struct workers_figures *figures, const struct value *results)
{
	const struct value *breaches = value_get(value_get(results, "protocol"), "warnings");

	if (results_warning(results) != NULL)
		strlcpy(figures->warning, results_warning(results), sizeof(figures->warning));
	for (size_t i = 0; figures->warning[0] == '\0' && breaches != NULL && i < breaches->count; i++) {
		const struct value *breach = breaches->items[i], *rule = value_get(breach, "rule");

		if (!value_is_keyword(rule, "error") && !value_is_keyword(rule, "early"))
			snprintf(figures->warning, sizeof(figures->warning), "%s %s", value_get(breach, "node")->text,
			    value_get(breach, "cause")->text);
	}
	figures->warning[strcspn(figures->warning, "\n")] = '\0';
}

int
seed_loop_measure(struct workers_figures *figures, const struct run *run, const struct test_options *test)
{
	figures->messages = run->net.all.received;
	figures->late = run->late > 0;
	figures->silent = value_get(value_get(run->results, "workload"), SILENCE_KEY) != NULL;
	figures->in_flight = run->in_flight != NULL;
	figures->workload_failed = run->workload_failed;
	figures->tried = tried_of_run(run, test);
	if (run->results != NULL)
		note_warning(figures, run->results);
	if (run->cut == CUT_NONE || run_exit_status(run) != verdict_exit_status(VERDICT_UNKNOWN))
		return run_exit_status(run);
	figures->cut = run->cut;
	strlcpy(figures->warning, results_unknown_reason(run->results), sizeof(figures->warning));
	return 0;
}

void
seed_result_free(struct seed_result *result)
{
	buffer_free(&result->report);
	buffer_free(&result->explanation);
}
