/* What the files of the workload consumer-group offer to each other. */
#ifndef WORKLOADS_CONSUMER_GROUP_H
#define WORKLOADS_CONSUMER_GROUP_H

#include "harness/check/check.h"
#include "harness/explain/explainer.h"

#define GROUP_PARTITIONS 4

/* ---- operations.c -------------------------------------------------------------- */

/* The value of a produce is [partition record]. That of a fetch is [partition offset], and then its results. */
struct group_op {
	bool is_produce;
	int partition;
	const struct value *record;  /* of a produce */
	int64_t offset;              /* of a fetch */
	const struct value *results; /* of a fetch that has succeeded */
};

/* Decodes a client's operation. Returns false if it is neither a produce nor a fetch with such a value. */
bool group_op_decode(const struct op *, struct group_op *);
/* Returns the result that a record must get: the same string, with its letters a to z in capitals. */
const struct value *group_result_of(struct arena *, const struct value *record);

/* ---- check.c ------------------------------------------------------------------- */

check_fn check_consumer_group;

/* Return whether the consistency model forbids a second result of a record, and a record without a result. */
bool group_forbids_repeats(const struct check_options *);
bool group_forbids_losses(const struct check_options *);

/* ---- explain.c ----------------------------------------------------------------- */

finding_fn group_finding;
measures_fn group_measures;
extern const struct meaning group_meanings[];
extern const struct meaning group_promises[];

/* ---- effects.c ----------------------------------------------------------------- */

/* What the survivors of a lasting fault must serve (harness/run/workload/effects.h). */
extern const struct workload_effects group_effects;

#endif
