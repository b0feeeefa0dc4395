/*
 * Finds the cause of a failure by experiment. A simulation can be run again, so nothing has to be guessed. The scenario
 * is run without any fault, without each fault and each operation, and without stale reads, races and power failures.
 * Something is blamed only if the failure goes when it goes.
 */
#ifndef EXPERIMENT_H
#define EXPERIMENT_H

#include "harness/explain/cause.h"
#include "harness/scenario/scenario.h"

/*
 * Returns the cause, in the arena. Single faults and operations are tried for the work (budget_work()) that two
 * processors do in `budget_s` seconds, and other futures only if they take less than that. So the cause is the same on
 * any machine, unless the deadline of budget.h ends the experiments. Returns NULL if the scenario has no failure
 * signature (failure.h), or fails in another way than `failure`. `original` is the test from which it was shrunk, or
 * NULL.
 */
const struct cause *experiment_cause(
    struct arena *, const struct scenario *, const struct test_options *original, const char *failure, double budget_s);

#endif
