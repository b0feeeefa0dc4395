/* What the files of the workload consensus share. */
#ifndef WORKLOADS_CONSENSUS_H
#define WORKLOADS_CONSENSUS_H

#include "harness/check/check.h"
#include "harness/explain/explainer.h"

/* An operation has the value [instance value]: the proposal, or in a success the decision. */
enum { CONSENSUS_INSTANCE, CONSENSUS_VALUE };

#define CONSENSUS_TRIES 3 /* a node counts as undecided only after so many failed proposals for one instance */

/* ---- check.c ------------------------------------------------------------------- */

check_fn check_consensus;

/* ---- explain.c ----------------------------------------------------------------- */

finding_fn consensus_finding;
extern const struct meaning consensus_meanings[];

/* ---- effects.c ----------------------------------------------------------------- */

/* What the survivors of a lasting fault must serve (harness/run/workload/effects.h). */
extern const struct workload_effects consensus_effects;

#endif
