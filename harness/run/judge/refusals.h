/*
 * Judges nodes that dodge their work. A node can keep every promise about its answers by refusing the hard half of its
 * job, or by failing the final reads that would show its losses. These rules hold for every workload, so no checker can
 * forget them.
 *
 * Each takes the results of check_all() or check_one(), and returns them with what it has found under :workload. If
 * `decides` is false, the verdict must stay Jepsen's, and they only add a warning.
 */
#ifndef REFUSALS_H
#define REFUSALS_H

#include "harness/check/check.h"

struct named_error;
struct workload;

#define REFUSALS_ERROR "refused-request" /* the name of the error */

/*
 * Looks for errors that the workload does not allow (`allowed_errors`), and that no fault explains. Any of them gets a
 * warning that shows the request. They make the verdict invalid if they are systematic: they come on five separate
 * occasions, and hit one operation in a hundred.
 */
const struct value *refusals_judge_errors(struct arena *, const struct value *results, const struct history *,
    const struct workload *, const struct check_options *, bool decides);
/* Returns a workload's result that is invalid for this error. `seen` is its sentence, without a stop. */
const struct value *refusals_with_error(
    struct arena *, const struct value *result, const struct named_error *, const char *seen);

/*
 * Makes the verdict unknown if a node has failed all its final operations of some kind. Final operations are those with
 * :final? true, and all from the place `final_from` on. The workload is NULL for a model. If the
 * results say that the program has followers (followers.h), another node may stand in for one.
 */
const struct value *refusals_judge_finals(struct arena *, const struct value *results, const struct history *,
    const struct workload *, size_t final_from, bool decides);

/*
 * Does the same for any other reason why the final state could not be checked. `why` is a sentence without a stop, and
 * `failed` the index of an operation that shows it.
 */
const struct value *refusals_unchecked(
    struct arena *, const struct value *results, const char *why, int64_t failed, bool decides);

#endif
