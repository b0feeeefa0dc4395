/* What the other files of the workload register offer to its workload.c. */
#ifndef WORKLOADS_REGISTERS_H
#define WORKLOADS_REGISTERS_H

#include "harness/check/check.h"
#include "harness/explain/explainer.h"

/* ---- check.c ------------------------------------------------------------------- */

check_fn check_registers;

/* ---- explain.c ----------------------------------------------------------------- */

finding_fn registers_finding;
extern const struct meaning register_meanings[];

/* ---- effects.c ----------------------------------------------------------------- */

/* What the survivors of a lasting fault must serve (harness/run/workload/effects.h). */
extern const struct workload_effects register_effects;

#endif
