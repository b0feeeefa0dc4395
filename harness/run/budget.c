/* Keeps the deadline, and derives the limit on messages. */
#include "budget.h"

#include <math.h>

#include "harness/os/stopwatch.h"

static double deadline; /* 0: there is none */

void
budget_set_time(double seconds)
{
	deadline = seconds > 0 ? stopwatch_seconds() + seconds : 0;
}

double
budget_time_left(void)
{
	return deadline > 0 ? deadline - stopwatch_seconds() : HUGE_VAL;
}

/* A scenario lists its operations, and is replayed to its end. */
uint64_t
budget_message_limit(const struct schedule *schedule)
{
	uint64_t limit;

	if (schedule->message_limit > 0)
		return schedule->message_limit;
	if (schedule->message_budget == 0 || schedule->operations != NULL ||
	    __builtin_mul_overflow(schedule->message_budget, BUDGET_MESSAGES_FACTOR, &limit))
		return UINT64_MAX;
	return limit > BUDGET_MESSAGES_MIN ? limit : BUDGET_MESSAGES_MIN;
}
