/* The verdict on the changes of members (administrator.h). */
#ifndef MEMBERSHIP_RESULT_H
#define MEMBERSHIP_RESULT_H

#include "harness/run/run.h"

/*
 * Adds the part :membership to the results of a run in which the administrator has asked for a change. The run is
 * invalid if the nodes refused every change, or left one open for longer than --liveness allows. Without that flag an
 * open change proves nothing, and the verdict is unknown.
 */
void membership_judge(struct run *, const struct test_options *);

#endif
