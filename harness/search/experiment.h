/*
 * Finds the cause of a failure by experiment. A simulation can be run again, so nothing has to be guessed: the scenario
 * is run without any fault, without each one, with services that have no old values, without races
 * and without power failures. Something is blamed only if
 * the failure goes when it goes.
 */
#ifndef EXPERIMENT_H
#define EXPERIMENT_H

#include "harness/report/screen.h"
#include "scenario.h"

#define EXPERIMENT_FAULTS_MAX 40 /* with more, only a run without all of them is tried */

/*
 * Returns the cause in sentences, in the arena. Single faults are tried for at most `budget_s` seconds; the text says
 * if some were left, or if the deadline of budget.h has ended the experiments. Returns NULL if the scenario has no
 * failure signature (failure.h), or fails in another way than `failure`. It adds the same to the screen, with the
 * faults as rows of the timeline.
 */
const char *experiment_cause(
    struct arena *, const struct scenario *, const char *failure, double budget_s, struct screen *);

#endif
