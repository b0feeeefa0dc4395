/*
 * Judges nodes that dodge their work. A node can keep every promise about its answers by refusing the hard half of its
 * job, or by failing the final reads that would show its losses. These rules hold for every workload, so no checker can
 * forget them.
 */
#ifndef REFUSALS_H
#define REFUSALS_H

#include "harness/check/check.h"

struct named_error;
struct workload;

#define REFUSALS_ERROR "refused-request" /* the name of the error */

/*
 * Looks for errors that the workload does not allow (`allowed_errors`), and that no fault explains. They are a fact of
 * the given kind if they are systematic: they come on five separate occasions, and hit one operation in a hundred.
 * Error 11 does not count towards that if the node may have shed load, which only a recheck (rechecks.h) can tell.
 */
void refusals_check_errors(struct facts *, const struct history *, const struct workload *,
    const struct check_options *, enum fact_kind if_systematic);
/* If refusals are systematic with those errors, returns the last one for each node and kind. NULL ends the list. */
const struct op **refusals_find_shed(
    struct arena *, const struct history *, const struct workload *, const struct check_options *);
/* Returns the evidence of a fact for this error. `seen` is its sentence, without a stop. */
const struct value *refusals_evidence(struct arena *, const struct named_error *, const char *seen);

/*
 * Adds a fact if a node has failed all its final operations of some kind. Final operations are those with :final? true,
 * and all from the place `final_from` on. The workload is NULL for a model. If the program has followers (followers.h),
 * another node may stand in for one.
 */
void refusals_check_finals(
    struct facts *, const struct history *, const struct workload *, size_t final_from, bool has_followers);
/*
 * Adds any other reason why the final state could not be checked. `why` is a sentence without a stop, and `failed` the
 * index of an operation that shows it.
 */
void refusals_add_unchecked(struct facts *, enum fact_kind, const char *why, int64_t failed, bool is_minor);

#endif
