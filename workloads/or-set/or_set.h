/* What the other files of the workload or-set offer to its workload.c. */
#ifndef WORKLOADS_OR_SET_H
#define WORKLOADS_OR_SET_H

#include "harness/check/check.h"
#include "harness/explain/explainer.h"

/* ---- check.c ------------------------------------------------------------------- */

check_fn check_or_set;

/* ---- explain.c ----------------------------------------------------------------- */

why_fn why_or_set;
extern const struct meaning or_set_meanings[];
extern const struct advice or_set_advice[];

#endif
