/*
 * A budget is a bound on a figure of a run: `--budgets peers<=3`. A run that is otherwise valid fails if it misses one.
 * Its results then have the first such budget under FINDING_BUDGETS_KEY:
 *
 *	{:valid? false, :figure "peers", :title "...", :seen "...", :promised "...", :ops [...], :messages [...]}
 */
#ifndef BUDGETS_H
#define BUDGETS_H

#include "harness/explain/trace.h"
#include "harness/run/run.h"

/*
 * A correct node may miss a bound on a ratio in a part of a run, and a lower bound even without the faults. The
 * signature of such a failure has one of these words, which say what shrinking must keep.
 */
#define BUDGETS_OF_ALL_OPERATIONS "budgets:of-all-operations"
#define BUDGETS_OF_WHOLE_RUN      "budgets:of-whole-run"

/* Returns whether a budget of the test is measured from messages. If not, an empty trace will do for judging. */
bool budgets_need_messages(const struct test_options *);
/*
 * Adds the first missed budget to the run's facts, or else a doubt if the run lacks a figure. The trace is NULL if the
 * messages were too many to keep.
 */
void budgets_check(struct run *, const struct test_options *, const struct trace *);
/* Returns whether a run has missed a budget for which shrinking must keep all that the run has. */
bool budgets_need_all(const struct run *);
/* Returns the test's budgets that a failure signature names, in the arena, or NULL. */
const char *const *budgets_of_failure(struct arena *, const struct test_options *, const char *failure);

/* Returns whether eddy or the workload measures a figure of this name. Any other must be in the checkers' results. */
bool budgets_know(const struct workload *, const char *name);
/* Returns all such names, with commas between them. */
const char *budgets_known(struct arena *, const struct workload *);

#endif
