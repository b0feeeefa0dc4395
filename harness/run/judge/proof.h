/*
 * In eddy's way, a run is invalid only with a proof. Jepsen also rejects a run that shows too little: one in which a
 * kind of operation never succeeded, or no transaction met another. These functions tell the two apart.
 */
#ifndef PROOF_H
#define PROOF_H

#include "harness/check/check.h"

struct workload;

#define PROOF_BLAME 5 /* so much proof_blame() shows that a kind of operation does not work */

/*
 * Weighs the failures of a kind of operation. A malformed reply, and an error which says that the request is unknown,
 * count as PROOF_BLAME. Any other failure counts as 1 if the cluster had had its settling time since its start and
 * since the last fault, unless some such operation got a correct answer such as "no such key".
 */
uint64_t proof_blame(const struct history *, const struct workload *, const struct check_options *, const char *f);
/* Adds a fact for each kind of operation that has no success according to facts_add_checkers(), and that much blame. */
void proof_check_successes(
    struct facts *, const struct history *, const struct workload *, const struct check_options *);
/* Adds one for each subkind of operation (workload.h) that was tried, and never succeeded. */
void proof_check_subkinds(struct facts *, const struct history *, const struct workload *);

/*
 * Returns the history for a checker. If a kind of final operation has succeeded at no node, that is a copy which lacks
 * its end, so that no value counts as lost for want of a read. `final_from` is as for refusals_check_finals().
 */
const struct history *proof_history(struct arena *, const struct history *, size_t final_from);
/* Returns whether the operations before this time have an anomaly that no later operation could make good. */
bool proof_is_early(const struct history *, const struct workload *, const struct check_options *, int64_t time_ns);

#endif
