/* Judges a run that has ended: calls its checkers, applies eddy's own rules, and puts the results together. */
#ifndef JUDGE_H
#define JUDGE_H

#include "harness/run/run.h"

struct inspection;
struct refusal_series;
struct reminders;

/* Returns what checkers must know of a test. */
struct check_options judge_options(const struct test_options *);
/*
 * Judges a run that has ended without a crash: sets its results and its verdict. `liveness` is the result of the
 * liveness phase; NULL: there was none. `messages` are for a checker that needs them; NULL: they were too many.
 */
void judge_run(struct run *, const struct test_options *, const struct value *liveness, const struct trace *messages);
/* The same for a run that a broken claim has ended. Its history is not whole, so no checker sees it. */
void judge_claims(struct run *);
/* Returns whether judge_run() has found something so grave that the rules (rules.h) do not apply. */
bool judge_has_failure(const struct run *);
/* Returns whether a node was ignored, as in Maelstrom. Then its silence needs no other explanation. */
bool judge_ignores_a_node(const struct run *);
/* Returns whether the results of judge_run() prove that a kind of operation never works, and that fails the run. */
bool judge_never_succeeds(const struct run *, const struct test_options *);
/* Returns the run's series of refusals (refusing.h). The run needs only `final_from`. */
struct refusal_series *judge_refusal_series(struct run *, const struct test_options *);
/*
 * Completes the results of judge_run() once the nodes have ended. It adds what Jepsen does not look for: the errors
 * that the workload's rules find (rules.h), missing final reads, requests without a reply, and the series of refusals
 * whose retries have failed, too. That may be NULL.
 */
void judge_further(struct run *, const struct test_options *, struct inspection *, const struct reminders *,
    const struct refusal_series *);
/*
 * The same for a run that was ended for another reason: `part` has it, with the verdict, and is put under the key. Both
 * are NULL if the reason is an error of the protocol.
 */
void judge_ended(struct run *, const char *key, const struct value *part);
/* The same for a run with an operation that is not valid (test_refusal()). Nothing in it proves anything. */
void judge_refused(struct run *, const char *refusal);
/* Makes the verdict unknown, also after a crash. The reason must last as long as the run (proof_doubt()). */
void judge_doubt(struct run *, const char *reason);
/* In Maelstrom's way: adds the run's storm, if it has one, to its results. That does not change the verdict. */
void judge_note_storm(struct run *);
/* Adds a warning to the results, where results_warning() finds it. */
void judge_warn(struct run *, const char *warning);
/* Returns whether the rule on answers (rules.h) finds an error. judge_further() skips it in a run that has failed. */
bool judge_has_wrong_answer(const struct run *, const struct test_options *);

#endif
