/*
 * In some correct programs only a leader serves, and the other nodes answer error 11, as the workload allows. Then it
 * is enough that some node recovers, or shows the final state. But a node that a fault has left stuck may answer in the
 * same way. Only a run without faults tells the two apart.
 */
#ifndef FOLLOWERS_H
#define FOLLOWERS_H

#include "harness/run/run.h"

#define FOLLOWERS_KEY "eddy/followers?" /* the workload's result has it if they have decided the verdict */

/* Returns whether a completion is error 11, and the workload allows that for any such operation. */
bool followers_refuse(const struct workload *, const struct op *);
/*
 * Returns whether, without faults, one node keeps refusing a kind of operation that another node serves. If a fault has
 * happened in this run, that takes a short and silent run without faults. The nodes of this run must have ended.
 */
bool followers_exist(const struct run *, const struct test_options *);

#endif
