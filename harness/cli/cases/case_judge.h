/* Compares the results of a run with what its test case expects. */
#ifndef CASE_JUDGE_H
#define CASE_JUDGE_H

#include "casefile.h"

/* Why a run with late replies does not pass. */
#define CASE_LATE_REPLY "a node answered a client that was gone"

/* Returns what an exit status of `eddy test`, `eddy sim` or `maelstrom test` stands for. */
enum outcome outcome_of_status(int exit_status);

/*
 * Returns whether a run has the expected outcome and anomalies. If not, appends the reason to `why`, in one line.
 * `results` is NULL if the run left none, which is right only for a crash. A valid run must have no late replies, even
 * if its faults excuse them.
 */
bool case_judge(const struct test_case *, enum outcome, const struct value *results, struct buffer *why);

/* Returns the first figure of the case that the results miss, or NULL. */
const struct figure *case_first_missed(const struct test_case *, const struct value *results);
/* Returns whether the results meet all figures of the case. If not, appends those that they miss, in one line. */
bool case_figures(const struct test_case *, const struct value *results, struct buffer *missed);

#endif
