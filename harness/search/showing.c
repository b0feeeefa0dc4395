/* Takes the least of the limits that apply. */
#include "showing.h"

#include <sys/param.h>

#include <math.h>
#include <stdlib.h>
#include <unistd.h>

#include "harness/os/stopwatch.h"
#include "harness/run/budget.h"
#include "harness/value/decimal.h"

#define MINUTE_S "60"
#define LEAST_S  1 /* for a failure that is found at the very end of --time-budget */

/* Of that time. The rest is for a run that cannot stop at once, and for printing. */
#define WORKING_SHARE 0.9

/* Returns how long a person may wait, or HUGE_VAL. */
static double
longest_wait(const struct options *o)
{
	const char *text = getenv(SHOWING_VARIABLE);
	double seconds;

	if (text == NULL && !o->minimise_s_given && isatty(STDOUT_FILENO) == 1)
		text = MINUTE_S;
	return text != NULL && decimal_real(text, &seconds) ? seconds : HUGE_VAL;
}

void
showing_begin(const struct options *o)
{
	const double now = stopwatch_seconds();
	const double budget = o->minimise_s_given && o->minimise_s > 0 ? HUGE_VAL : budget_deadline();
	double deadline = MIN(budget, now + longest_wait(o) * WORKING_SHARE);

	if (o->minimise_by_clock && o->minimise_s > 0)
		deadline = now + o->minimise_s;
	budget_set_deadline(MAX(deadline, now + LEAST_S));
}

void
showing_is_awaited(void)
{
	setenv(SHOWING_VARIABLE, MINUTE_S, 0);
}

bool
showing_has_source(const struct options *o)
{
	return o->test.transcript || (!o->test.quiet && !o->test.trace && !options_forbid_minimising(o));
}
