/* Draws what happens to a request under the fault `retry`. */
#include "client_retry.h"

constexpr int WAIT_MIN_MS = 5; /* so short that the first attempt may still be at work */

/* Only a late copy can meet a node that has forgotten the request, so that way is the most common one. */
static void
draw_mixed(struct retry_plan *plan, int64_t longest_ms, struct random *random)
{
	plan->way = (enum retry_way)ONE_OF(random, RETRY_LOSE_REQUEST, RETRY_LOSE_REPLY, RETRY_LOSE_REPLY,
	    RETRY_DELAY_REPLY, RETRY_DELAY_REQUEST, RETRY_DELAY_REQUEST, RETRY_DELAY_REQUEST, RETRY_DELAY_REQUEST);
	plan->wait_ms = WAIT_MIN_MS + (int64_t)random_below(random, 2 * (uint64_t)(RETRY_WAIT_MS - WAIT_MIN_MS));
	plan->delay_ms = plan->wait_ms + 1 + (int64_t)random_below(random, (uint64_t)longest_ms + 1);
}

struct retry_plan
retry_plan_draw(struct net_retry fault, int64_t timeout_ms, int node_count, struct random *random)
{
	struct retry_plan plan = {.attempts_left = RETRY_ATTEMPTS - 1, .wait_ms = timeout_ms / 2, .next = fault.next};

	if (fault.permille == 0)
		return (struct retry_plan){};
	if (fault.way == RETRY_MIXED)
		plan.next = random_below(random, 2) == 0 ? 0 : (int)random_below(random, (uint64_t)node_count);
	if (random_below(random, 1000) >= (uint64_t)fault.permille)
		return plan;
	if (fault.way == RETRY_MIXED) {
		draw_mixed(&plan, fault.delay_ms, random);
	} else {
		plan.way = fault.way;
		plan.wait_ms = RETRY_WAIT_MS;
		plan.delay_ms = fault.delay_ms;
	}
	return plan;
}
