/*
 * Requests without a reply (harness/explain/unanswered.h) that fail a run. Unless a fault excuses them, these are:
 *
 * - the last requests of a kind to a node that has stopped answering them for good;
 * - a request that its handler has dropped, once its node has begun to serve;
 * - in a simulation, any such request if the workload allows no time-out.
 *
 * A fault excuses requests from its beginning until the cluster has had its settling time.
 *
 * With --fail-on no-reply any request that no fault excuses is enough. eddy sets that flag to shrink a run.
 */
#ifndef NO_REPLY_H
#define NO_REPLY_H

#include "harness/run/run.h"

struct reminders;

#define NO_REPLY_KEY "eddy/no-reply" /* in the workload's result: the words of the signature */

/* The kinds of error in a signature. Behind a colon follows the kind of operation. */
#define NO_REPLY_SIGNATURE           "workload:" RANKS_NO_REPLY
#define NO_REPLY_FORGOTTEN_SIGNATURE "workload:" RANKS_NO_REPLY "-from-handler"

/* Adds this finding to the run's facts. Without `reminders`, which may be empty, it only serves --fail-on no-reply. */
void no_reply_check(struct run *, const struct test_options *, const struct check_options *, const struct reminders *);
/* Returns the words of the signature of a run that has failed in this way, as strings. Any other run gets nil. */
const struct value *no_reply_signature(const struct run *);
/* Returns whether a signature is that of such a run. */
bool no_reply_is_signature(const char *failure);
/* Returns whether the network is so slow that a correct node may miss a request's deadline. */
bool no_reply_may_be_latency(const struct check_options *);
/* The same for a test. */
bool no_reply_is_slow_test(const struct test_options *);

#endif
