/* Judges a history of any origin: chooses what to judge it as, and reads it as that needs it. */
#ifndef CHECK_JUDGE_H
#define CHECK_JUDGE_H

#include "harness/options/options.h"

/* What came of one way to read a history. All is in the arena. */
struct judgement {
	struct facts facts;
	struct judging judging;
	const struct value *results; /* NULL until check_review() has written them */
	const char *name;            /* of the workload or model; NULL: nothing was judged */
	const struct recognition
	    *histories;                /* what that one knows; NULL: nothing was judged, or by a program outside */
	const struct history *history; /* as it was judged, but with its keys where they were */
	const char *const *keys;       /* the fields by which it was split; NULL: none */
	bool has_pairs;                /* it was split by the keys in its values */
	bool is_workload;              /* it had all checkers of a run */
	bool has_run_facts;            /* the facts include those that its run has kept */
};

/* Judges the history in the order of its lines, and as check->reading says otherwise. */
struct judgement check_judge(
    struct arena *, const struct history *, const struct options *, const struct check_options *check);

/* One that has the results {:workload {:valid? :unknown, :error why}, :valid? :unknown}. */
struct judgement check_unknown(struct arena *, const struct history *, const char *why);
/* The same, with "nothing was judged: " in front. */
struct judgement check_unjudged(struct arena *, const struct history *, const char *why);

#endif
