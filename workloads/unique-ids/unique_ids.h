/* What the other files of the workload unique-ids offer to its workload.c. */
#ifndef WORKLOADS_UNIQUE_IDS_H
#define WORKLOADS_UNIQUE_IDS_H

#include "harness/check/check.h"
#include "harness/explain/explainer.h"

/* ---- check.c ------------------------------------------------------------------- */

check_fn check_unique_ids;

/* ---- explain.c ----------------------------------------------------------------- */

finding_fn unique_ids_finding;
signature_fn signature_of_unique_ids;
extern const struct meaning unique_ids_meanings[], unique_ids_promises[];

#endif
