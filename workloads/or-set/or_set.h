/* What the other files of the workload or-set offer to its workload.c. */
#ifndef WORKLOADS_OR_SET_H
#define WORKLOADS_OR_SET_H

#include "harness/check/check.h"
#include "harness/explain/explainer.h"

/* ---- check.c ------------------------------------------------------------------- */

check_fn check_or_set;

/* ---- explain.c ----------------------------------------------------------------- */

finding_fn or_set_finding;
extern const struct meaning or_set_meanings[];
extern const struct meaning or_set_promises[];

/* ---- effects.c ----------------------------------------------------------------- */

/* What the survivors of a lasting fault must serve (harness/run/workload/effects.h). */
extern const struct workload_effects or_set_effects;

#endif
