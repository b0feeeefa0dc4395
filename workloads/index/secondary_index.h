/* What the files of the workload index offer to each other. */
#ifndef WORKLOADS_SECONDARY_INDEX_H
#define WORKLOADS_SECONDARY_INDEX_H

#include "harness/check/check.h"
#include "harness/check/linearizable/decide.h"
#include "harness/explain/explainer.h"

/* ---- check.c ------------------------------------------------------------------- */

check_fn check_index;

/* ---- record.c ------------------------------------------------------------------ */

/* The history of one record, as that of a register. Its values are numbers that stand for attributes. */
struct index_record {
	struct register_op *puts;    /* those that may have happened, in the order of their invocations */
	struct register_op *answers; /* what gets and finds have said of it */
	size_t put_count, put_capacity, answer_count, answer_capacity;
};

/*
 * Returns whether some order of the puts fits all answers. If none does, only a few answers stay in the record, which
 * still fit no order. Each of them is needed, as far as the budget lets the search tell.
 */
enum verdict index_record_judge(struct index_record *, struct budget *);

/*
 * Of the puts that were acknowledged before a place in the history, returns the one that began last, or NULL. Only
 * those with this attribute count, unless it is REGISTER_ANY.
 */
const struct register_op *index_record_last_put(const struct index_record *, size_t before, uint32_t attribute);

/* ---- explain.c ----------------------------------------------------------------- */

finding_fn index_finding;
extern const struct meaning index_meanings[];
extern const struct meaning index_promises[];

/* ---- effects.c ----------------------------------------------------------------- */

/* What the survivors of a lasting fault must serve (harness/run/workload/effects.h). */
extern const struct workload_effects index_effects;

#endif
