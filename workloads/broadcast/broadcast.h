/* What the other files of the workload broadcast offer to its workload.c. */
#ifndef WORKLOADS_BROADCAST_H
#define WORKLOADS_BROADCAST_H

#include "harness/check/check.h"

/* ---- check.c ------------------------------------------------------------------- */

check_fn check_broadcast;

/* ---- effects.c ----------------------------------------------------------------- */

/* What the survivors of a lasting fault must serve (harness/run/workload/effects.h). */
extern const struct workload_effects broadcast_effects;

#endif
