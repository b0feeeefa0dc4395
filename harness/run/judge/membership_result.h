/* The facts about the changes of members (administrator.h). */
#ifndef MEMBERSHIP_RESULT_H
#define MEMBERSHIP_RESULT_H

#include "harness/run/run.h"

/*
 * Adds the part :membership to a run in which the administrator has asked for a change. It is a proof if the nodes
 * refused every change or every addition, or left one open for longer than --liveness allows. Without that flag an open
 * change is a doubt.
 */
void membership_check(struct run *, const struct test_options *);

#endif
