/* What the other files of the workload lock offer to its workload.c. */
#ifndef WORKLOADS_LOCK_H
#define WORKLOADS_LOCK_H

#include "harness/check/check.h"
#include "harness/explain/explainer.h"

/* ---- check.c ------------------------------------------------------------------- */

check_fn check_lock;

/* ---- explain.c ----------------------------------------------------------------- */

extern const struct meaning lock_meanings[], lock_promises[];

#endif
