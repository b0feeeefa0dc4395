/* Judges a run that has ended: calls all checks, which append to the run's facts (facts.h), and then concludes. */
#ifndef JUDGE_H
#define JUDGE_H

#include "harness/run/run.h"

struct inspection;
struct refusal_series;
struct reminders;

/* All that judge_history() must know besides the history. A stored run keeps it (stored_facts.h). */
struct judge_terms {
	const struct workload *workload;
	struct check_options check;
	struct judging judging;
	int64_t final_from; /* the place in the history where the final phase begins; -1: there was none */
	bool is_drawn;      /* the operations were drawn at random, so any kind may be missing */
};

/* Returns what checkers must know of a test. */
struct check_options judge_options(const struct test_options *);
/* Returns the terms of its run, which needs only `final_from` and the origin of its remarks. */
struct judge_terms judge_terms(const struct run *, const struct test_options *);

/* Begins empty facts with those that the history of a test shows, before any inspection. */
void judge_history(struct facts *, const struct history *, const struct judge_terms *);
/*
 * Does that for a run that has ended without a crash. `liveness` is the result of the liveness phase; NULL: there was
 * none. `messages` are for a checker that needs them; NULL: they were too many.
 */
void judge_run(struct run *, const struct test_options *, const struct value *liveness, const struct trace *messages);
/*
 * Adds all other facts about the nodes once they have ended: recovery, the protocol, the inspection, requests without
 * a reply, and the series of refusals whose rechecks have failed, too. That may be NULL.
 */
void judge_further(struct run *, const struct test_options *, struct inspection *, const struct reminders *,
    const struct refusal_series *);
/* Adds the violations that fail a run. No checker sees the history of one that was ended early, so it gets only this.
 */
void judge_protocol(struct run *, const struct test_options *);
/* Sets the verdict and the results from the facts. Nothing else sets them. */
void judge_conclude(struct run *);

/* ---- shortcuts: whether further questions to the nodes can still change anything ---- */

/* Returns whether the facts so far are so grave that the rules (rules.h) could only repeat them. */
bool judge_has_failure(const struct run *);
/* Returns whether they prove that a kind of operation never works, and that fails the run. */
bool judge_never_succeeds(const struct run *);
/* Returns whether a node was ignored, as in Maelstrom. Then its silence needs no other explanation. */
bool judge_ignores_a_node(const struct run *);
/* Returns the run's series of refusals (refusing.h). The run needs only `final_from`. */
struct refusal_series *judge_refusal_series(struct run *, const struct test_options *);

#endif
