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

/* ---- effects.c ----------------------------------------------------------------- */

/* What the survivors of a lasting fault must serve (harness/run/workload/effects.h). */
extern const struct workload_effects limit_effects;

#endif
