/* What the other files of the workload limit offer to its workload.c. */
#ifndef WORKLOADS_LIMIT_H
#define WORKLOADS_LIMIT_H

#include "harness/check/check.h"
#include "harness/explain/explainer.h"

/* ---- check.c ------------------------------------------------------------------- */

check_fn check_limit;

/* ---- explain.c ----------------------------------------------------------------- */

finding_fn limit_finding;
extern const struct meaning limit_meanings[];

#endif
