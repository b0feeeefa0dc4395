/* What the other files of the workload broadcast offer to its workload.c. */
#ifndef WORKLOADS_BROADCAST_H
#define WORKLOADS_BROADCAST_H

#include "harness/check/check.h"
#include "harness/explain/explainer.h"

/* ---- check.c ------------------------------------------------------------------- */

check_fn check_broadcast;

/* ---- explain.c ----------------------------------------------------------------- */

why_fn why_broadcast, why_broadcast_is_slow;

#endif
