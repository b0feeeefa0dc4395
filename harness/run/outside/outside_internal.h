/* What the modules of a workload outside the tree share. */
#ifndef OUTSIDE_INTERNAL_H
#define OUTSIDE_INTERNAL_H

#include "answers.h"
#include "dialogue.h"
#include "harness/check/models.h"
#include "outside.h"

/*
 * The index of the first operation that is generated after those of a scenario. A scenario does not say which indexes
 * its operations had, and no run comes this far.
 */
#define OUTSIDE_LATE_INDEX 1000000000

/* Keys that eddy adds to the workload's result: its folder, and the name of its model if it has one. */
#define OUTSIDE_FOLDER_KEY "eddy/workload"
#define OUTSIDE_MODEL_KEY  "eddy/model"

struct outside {
	struct workload workload; /* the first member, so that a workload is its `struct outside` */
	struct arena arena;       /* for this struct, and all that it points to */
	struct dialogue *dialogue;

	struct description description;
	struct check_model model;       /* that of description.model, or a workload's checker in its form */
	struct proposed_op first_final; /* its kind is NULL if there is no final phase */

	/* The lists that `workload` points to. */
	struct op_kind ops[WORKLOAD_KINDS_MAX + 1];
	const char *read_only[WORKLOAD_KINDS_MAX + 1];
	const char *probed[WORKLOAD_KINDS_MAX + 1];
	struct subkind unprobed[WORKLOAD_KINDS_MAX + 1];
};

static inline const struct outside *
outside_of(const struct workload *workload)
{
	return (const struct outside *)workload;
}

/* ---- outside_interview.c ---- */

/* Fills in all that follows from the program's first answers. Returns false if the dialogue has failed. */
bool outside_interview(struct outside *);

/* ---- outside_operations.c ---- */

/* Sets the members of `workload` that generate operations and do them. */
void outside_set_operations(struct outside *);

/* ---- outside_judge.c ---- */

check_fn outside_check;

/* ---- outside_explain.c ---- */

finding_fn outside_finding;

#endif
