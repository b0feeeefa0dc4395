/*
 * In eddy's way, a run is invalid only with a proof. Jepsen also rejects a run that shows too little: one in which a
 * kind of operation never succeeded, or no transaction met another. These functions tell the two apart.
 */
#ifndef PROOF_H
#define PROOF_H

#include "harness/check/check.h"

struct workload;

#define PROOF_KEY   "undecided" /* the part of the results that says why eddy's own rules leave the verdict unknown */
#define PROOF_BLAME 5           /* so much proof_blame() shows that a kind of operation does not work */

/*
 * Weighs the failures of a kind of operation. A malformed reply, and an error which says that the request is unknown,
 * count as PROOF_BLAME. Any other failure counts as 1 if the cluster had had its settling time since its start and
 * since the last fault, unless some such operation got a correct answer such as "no such key".
 */
uint64_t proof_blame(const struct history *, const struct workload *, const struct check_options *, const char *f);
/* Returns whether a kind of operation has no success in the results of check_all(), and that much blame. */
bool proof_blames_program(
    const struct value *results, const struct history *, const struct workload *, const struct check_options *);

/* Returns results whose verdict is unknown for this reason. It must name what would decide the run. */
const struct value *proof_doubt(struct arena *, const struct value *results, const char *reason);
/* Does that to the results of check_all() if they are invalid only for lack of evidence. */
const struct value *proof_judge(struct arena *, const struct value *results, const struct history *,
    const struct workload *, const struct check_options *);
/* Does it to valid results if a subkind of operation (workload.h) was tried, and never succeeded. */
const struct value *proof_judge_subkinds(
    struct arena *, const struct value *results, const struct history *, const struct workload *);

/*
 * Returns the history for a checker. If a kind of final operation has succeeded at no node, that is a copy which lacks
 * its end, so that no value counts as lost for want of a read. `final_from` is as for refusals_judge_finals().
 */
const struct history *proof_history(struct arena *, const struct history *, size_t final_from);
/* Returns whether the operations before this time have an anomaly that no later operation could make good. */
bool proof_is_early(const struct history *, const struct workload *, const struct check_options *, int64_t time_ns);

#endif
