/*
 * TrueTime (Spanner §3): the time as an interval that is sure to contain the true time.
 *
 * In the paper a daemon polls time masters. Between two polls the local clock drifts, and so the uncertainty, epsilon,
 * grows: a sawtooth from 1 to 7 ms. Here the wall clock stands for the masters. But the nodes of a test share one wall
 * clock, and with equal intervals everywhere nothing would need commit wait. So the drift is modelled: each node polls
 * at its own times, and after each poll its clock runs off at a new random rate.
 */
#include <inttypes.h>

#include "spanner_internal.h"

constexpr int POLL_MS = 1000; /* the paper has 30 s, longer than many tests */
constexpr int RATE_MAX = 1000;
constexpr int SLACK_MS = 100; /* for rounding, and for timestamps that a group has counted up by one */

void
truetime_init(struct truetime *tt, struct node *node, const struct spanner_options *options)
{
	*tt = (struct truetime){.node = node, .options = *options, .poll = -1};
	tt->phase_ms = (int64_t)node_random(node, POLL_MS);
}

struct tt_interval
truetime_now(struct truetime *tt)
{
	int64_t ms = node_now_ms(tt->node) + tt->phase_ms;
	int64_t worst_drift = tt->options.clock_drift_ms * MS_US * (ms % POLL_MS) / POLL_MS;
	int64_t epsilon = tt->options.clock_error_ms * MS_US + worst_drift;
	int64_t local;

	if (tt->poll != ms / POLL_MS) {
		tt->poll = ms / POLL_MS;
		tt->rate = (int64_t)node_random(tt->node, 2 * RATE_MAX + 1) - RATE_MAX;
	}
	local = node_wall_ms(tt->node) * MS_US + worst_drift * tt->rate / RATE_MAX;
	/* The wall clock rounds down to milliseconds. */
	return (struct tt_interval){.earliest = local - epsilon, .latest = local + epsilon + MS_US};
}

/*
 * Timestamps come from some node's `latest`, which is at most two epsilons ahead of the true time. This node's
 * `earliest` is at most two behind. So a longer wait than four proves that a clock has left its bound.
 */
static int64_t
longest_wait_ms(const struct truetime *tt)
{
	return 4 * (tt->options.clock_error_ms + tt->options.clock_drift_ms) + SLACK_MS;
}

static void
warn_once(struct truetime *tt, int64_t ahead_ms)
{
	if (!tt->has_warned)
		node_log(tt->node, LOG_LEVEL_WARN,
		    "spanner: a timestamp is %" PRId64 " ms ahead, so a clock has left its bound: reads may be stale",
		    ahead_ms);
	tt->has_warned = true;
}

bool
truetime_wait_after(struct truetime *tt, int64_t s)
{
	int64_t earliest;

	while ((earliest = truetime_now(tt).earliest) <= s) {
		int64_t wait_ms = (s - earliest) / MS_US + 1;

		if (wait_ms > longest_wait_ms(tt)) {
			warn_once(tt, wait_ms);
			break;
		}
		if (task_sleep(tt->node, wait_ms) != TASK_OK)
			return false;
	}
	return true;
}
