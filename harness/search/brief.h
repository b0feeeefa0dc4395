/* What `eddy sim` and `eddy test` show of a failure on a terminal: its screen (screen.h), in place of the report. */
#ifndef BRIEF_H
#define BRIEF_H

#include "harness/options/options.h"
#include "harness/report/screen.h"
#include "harness/run/run.h"

#define BRIEF_STORE "store" /* gets the run that is shown, if the options name no store */

/* Returns whether stdout is a terminal, and neither -v, -q nor the name `maelstrom` asks for another form. */
bool brief_is_wanted(const struct options *);

/* Prints the first line of a failure, and an empty one. `rest` follows the word. */
void brief_print_verdict(const struct test_options *, enum screen_mood, const char *word, const char *rest);

/*
 * Prints the verdict and the screen of a run that has failed, and writes its pages. A simulation without a store is
 * repeated in BRIEF_STORE, so that it has a diagram. Prints nothing and returns false if the run has not failed, or
 * cannot be stored: then it is for report_run().
 */
bool brief_report(const struct options *, const struct run *);

#endif
