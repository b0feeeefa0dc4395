/*
 * Tries seeds until a failure recurs. Only the gravest kind of error counts, since chance decides which others come
 * with it.
 */
#include "recurrence.h"

#include <inttypes.h>

#include "harness/cluster/interrupt.h"
#include "harness/options/checked_options.h"
#include "harness/os/status_line.h"
#include "harness/os/stopwatch.h"
#include "harness/os/trouble.h"
#include "harness/present/checked_run.h"
#include "harness/run/budget.h"
#include "harness/shrink/rerun.h"

#define SEEDS_AFTER_PARTLY 5 /* so many more may still have the very same failure */

static void
first_word(char word[FAILURE_MAX], const char *failure)
{
	snprintf(word, FAILURE_MAX, "%.*s", (int)strcspn(failure, " "), failure);
}

/* A word may go on with the last words of a node, which only one of the two runs may have. */
static enum likeness
likeness_of(const struct rerun *rerun, const struct real_run *real)
{
	char wanted[FAILURE_MAX], found[FAILURE_MAX];

	if (real->is_only_ignored && rerun->has_late_reply && !rerun->is_cut)
		return LIKENESS_SAME;
	if (rerun->valid || rerun->is_cut)
		return LIKENESS_NONE;
	if (failure_has(rerun->failure, FAILURE_ERROR_IN_C))
		return LIKENESS_ERROR_IN_C;
	first_word(wanted, real->failure);
	first_word(found, rerun->failure);
	if (!real->has_failed || strcmp(wanted, found) == 0 || failure_is_same(wanted, found) ||
	    failure_has(wanted, found) || failure_has(found, wanted) ||
	    (wanted[0] != '\0' && strcmp(wanted, rerun->last_words) == 0))
		return LIKENESS_SAME;
	return failure_has(rerun->failure, wanted) ? LIKENESS_PARTLY : LIKENESS_OTHER;
}

static void
try_seed(struct recurrence *r, struct rerun *rerun, const struct test_options *test, const struct real_run *real)
{
	status_set(STATUS_STEP, "looking for the failure: seed %" PRIu64, test->seed);
	rerun->obstacle[0] = '\0';
	rerun_test(rerun, test);
	r->tried++;
	r->valid += rerun->valid;
	if (likeness_of(rerun, real) <= r->likeness)
		return;
	r->likeness = likeness_of(rerun, real);
	r->seed = test->seed;
	strlcpy(r->failure, rerun->failure, sizeof(r->failure));
	strlcpy(r->obstacle, rerun->obstacle, sizeof(r->obstacle));
}

/* As in a sweep, the first seeds are checked. One that fails is checked when it is shown. */
static bool
has_error_in_c(const struct options *o, uint64_t seed)
{
	const enum checked_extent extent = checked_run_extent(o, seed);
	struct options checked = *o;

	if (extent == CHECK_NOTHING || checked_options_program(o) == NULL)
		return false;
	checked.test.seed = seed;
	checked_options_use(&checked);
	return checked_run_try(&checked, extent) == CHECKED_FAILS;
}

struct recurrence
recurrence_find(const struct options *o, const struct real_run *real)
{
	const uint64_t last = o->sweep ? o->last_seed : o->test.seed + (o->seed_given ? 0 : RECURRENCE_SEEDS - 1);
	const bool has_own_limit = o->sweep || o->time_budget_s > 0;
	const double start = stopwatch_seconds();
	struct test_options test = o->test;
	struct recurrence r = {0};
	struct buffer error = {0};
	struct rerun *rerun = rerun_new(&error);

	if (rerun == NULL)
		trouble_err("tmpfile");
	budget_set_time(o->time_budget_s);
	for (; !r.is_out_of_time && interrupt_signal() == 0; test.seed++) {
		if (has_error_in_c(o, test.seed)) {
			r = (struct recurrence){.likeness = LIKENESS_ERROR_IN_C, .seed = test.seed};
			break;
		}
		try_seed(&r, rerun, &test, real);
		if (test.seed == last || r.likeness >= LIKENESS_SAME || r.obstacle[0] != '\0' ||
		    (r.likeness == LIKENESS_PARTLY && test.seed - r.seed >= SEEDS_AFTER_PARTLY))
			break;
		r.is_out_of_time =
		    has_own_limit ? budget_time_left() <= 0 : stopwatch_seconds() - start > RECURRENCE_TIME_S;
	}
	budget_set_time(0);
	status_clear(STATUS_STEP);
	rerun_free(rerun);
	return r;
}
