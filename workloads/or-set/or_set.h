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

#endif
