/* Decides how a run is shown: for a terminal or for a pipe, shrunk or whole, and how long that may take. */
#include "present_internal.h"

#include <sys/param.h>

#include <math.h>
#include <stdlib.h>
#include <unistd.h>

#include "harness/cluster/interrupt.h"
#include "harness/os/stopwatch.h"
#include "harness/run/budget.h"
#include "harness/run/judge/failure.h"
#include "harness/value/decimal.h"

#define UNASKED_S 8 /* the budget for shrinking a single run without --minimise */

#define SHOWING_VARIABLE "EDDY_SHOW_WITHIN" /* seconds */
#define MINUTE_S         "60"
#define LEAST_S          1 /* for a failure that is found at the very end of --time-budget */

/* Of that time. The rest is for a run that cannot stop at once, and for printing. */
#define WORKING_SHARE 0.9

/* ---- the form ---------------------------------------------------------------------- */

bool
present_is_only_screen(const struct options *o)
{
	return !o->test.verbose && !o->test.quiet && !o->test.called_maelstrom && isatty(STDOUT_FILENO) == 1;
}

bool
present_has_source(const struct options *o)
{
	return o->test.transcript || (!o->test.quiet && !o->test.trace && !options_forbid_minimising(o));
}

/* ---- shrunk or whole --------------------------------------------------------------- */

/* Returns whether the user has asked for the scenario of a failure. Then not even -q prevents it. */
static bool
wants_scenario(const struct options *o)
{
	return o->minimise || o->scenario != NULL;
}

/* A seed is also shrunk unasked, for the sake of its cause, unless the user wants to read the whole run or nothing. */
bool
present_may_shrink(const struct shown_run *shown)
{
	const struct options *o = shown->given;

	if (shown->is_empty || (shown->has_run && shown->run.mishap.ending.kind == ENDING_NOT_STARTED))
		return false;
	if (wants_scenario(o) || shown->origin == SHOWN_FOUND)
		return true;
	if (shown->origin == SHOWN_REPLAY || o->test.quiet || o->test.transcript || options_forbid_minimising(o))
		return false;
	return shown->origin == SHOWN_SWEEP || (o->command == COMMAND_SIM && !o->test.trace);
}

static bool
has_signature(const struct run *run)
{
	char failure[FAILURE_MAX];

	failure_of_run(failure, run);
	return failure[0] != '\0';
}

static bool
is_focused(const struct shown_run *shown)
{
	return shown->focus.kind != FOCUS_NONE;
}

/* Returns whether a run has come to its end, and has failed because of its nodes. */
static bool
is_shrinkable(const struct run *run)
{
	return run_exit_status(run) != 0 && !run->workload_failed && run->cut == CUT_NONE && run->signal == 0 &&
	       interrupt_signal() == 0;
}

/* Each run of a node that hangs takes as long as the limit on a turn. */
static bool
has_crashed_quickly(const struct run *run)
{
	const struct ending *ending = &run->mishap.ending;

	return ending->is_error_in_c ||
	       (run->mishap.at_work &&
		   (ending->kind == ENDING_EXITED || ending->kind == ENDING_SIGNALLED || ending->kind == ENDING_RACE));
}

/* Unasked, a single run is shrunk only if it breaks a promise, lacks a reply or crashes, and with a small budget. */
static void
plan_single(struct shown_run *shown, const struct options *o, const struct run *run)
{
	shown->shrinks &= is_shrinkable(run) && run->mishap.ending.kind != ENDING_NO_NODE &&
			  (wants_scenario(o) || has_crashed_quickly(run) || is_focused(shown) ||
			      run_exit_status(run) == verdict_exit_status(VERDICT_INVALID));
	shown->is_deferred = shown->shrinks && (has_signature(run) || is_focused(shown));
	shown->has_source = present_has_source(o);
	if (!o->minimise && !o->minimise_s_given)
		shown->budget_s = UNASKED_S;
}

/* A scenario is usually small already, so it gets its cause without being shrunk. */
static void
plan_replay(struct shown_run *shown, const struct options *o, const struct run *run)
{
	shown->shrinks &= is_shrinkable(run);
	shown->is_deferred = wants_scenario(o);
	shown->has_source = !wants_scenario(o) && present_has_source(o);
	shown->has_cause = !o->test.quiet && !o->minimise && !options_forbid_minimising(o) && run->signal == 0 &&
			   !run->workload_failed;
}

void
present_plan(struct shown_run *shown)
{
	const struct options *o = shown->given;

	shown->only_screen = present_is_only_screen(o);
	shown->shrinks = present_may_shrink(shown);
	shown->is_asked = wants_scenario(o) || o->sweep || o->explore.wanted;
	shown->budget_s = o->minimise_s;
	if (shown->has_run && shown->shrinks)
		shown->focus = unanswered_focus_of(&shown->run, &shown->options->test);
	if (shown->origin == SHOWN_SINGLE)
		plan_single(shown, o, &shown->run);
	else if (shown->origin == SHOWN_REPLAY)
		plan_replay(shown, o, &shown->run);
	else
		shown->is_deferred =
		    shown->shrinks && shown->has_run && (has_signature(&shown->run) || is_focused(shown));
}

/* ---- the time ---------------------------------------------------------------------- */

/* Returns how long a person may wait, or HUGE_VAL. */
static double
longest_wait(const struct options *o)
{
	const char *text = getenv(SHOWING_VARIABLE);
	double seconds;

	if (text == NULL && !o->minimise_s_given)
		text = MINUTE_S;
	return text != NULL && decimal_real(text, &seconds) ? seconds : HUGE_VAL;
}

void
present_set_deadline(const struct options *o)
{
	const double now = stopwatch_seconds();
	const double budget = o->minimise_s_given && o->minimise_s > 0 ? HUGE_VAL : budget_deadline();
	double deadline = MIN(budget, now + longest_wait(o) * WORKING_SHARE);

	if (o->minimise_by_clock && o->minimise_s > 0)
		deadline = now + o->minimise_s;
	budget_set_deadline(MAX(deadline, now + LEAST_S));
}

void
present_is_awaited(void)
{
	setenv(SHOWING_VARIABLE, MINUTE_S, 0);
}
