/* What the other files of the workload members offer to its workload.c. */
#ifndef WORKLOADS_MEMBERS_H
#define WORKLOADS_MEMBERS_H

#include "harness/check/check.h"
#include "harness/explain/explainer.h"

/* ---- check.c ------------------------------------------------------------------- */

check_fn check_members;

/* ---- explain.c ----------------------------------------------------------------- */

finding_fn members_finding;
extern const struct meaning members_meanings[];

/* ---- effects.c ----------------------------------------------------------------- */

/* What the survivors of a lasting fault must serve (harness/run/workload/effects.h). */
extern const struct workload_effects members_effects;

#endif
