/* What the other files of the workload cache offer to its workload.c. */
#ifndef WORKLOADS_CACHE_H
#define WORKLOADS_CACHE_H

#include "harness/check/check.h"
#include "harness/explain/explainer.h"

/* ---- check.c ------------------------------------------------------------------- */

check_fn check_cache;

/* ---- explain.c ----------------------------------------------------------------- */

finding_fn cache_finding;
extern const struct meaning cache_meanings[];

/* ---- effects.c ----------------------------------------------------------------- */

/* What the survivors of a lasting fault must serve (harness/run/workload/effects.h). */
extern const struct workload_effects cache_effects;

#endif
