/* What the other files of the workload echo offer to its workload.c. */
#ifndef WORKLOADS_ECHO_H
#define WORKLOADS_ECHO_H

#include "harness/check/check.h"
#include "harness/explain/explainer.h"

/* ---- check.c ------------------------------------------------------------------- */

check_fn check_echo;

/* ---- explain.c ----------------------------------------------------------------- */

finding_fn echo_finding;
signature_fn signature_of_echo;
/* Returns whether both sides of the first error are equal: the operation failed, and that has another reason. */
bool echo_says_nothing(const struct value *errors);

#endif
