/*
 * Whether acknowledged writes become visible at every node, for both transactional workloads. Models that know no real
 * time allow any read to be stale, so nodes that never replicate satisfy them, and so do nodes that store nothing.
 *
 * The demand is the least that every replicated store meets: once faults have ended, no node keeps reading a key as
 * empty if a write to it was acknowledged. Which value it reads is left open, since nodes may resolve conflicts as they
 * like, or apply writes in the order of their arrival.
 */
#ifndef TXN_VISIBILITY_H
#define TXN_VISIBILITY_H

#include "harness/run/inspection.h"
#include "harness/run/workload.h"

/* The names of the errors: a key is empty at a node that has acknowledged a write to it, or at another one. */
#define FORGOTTEN_WRITE    "forgotten-write"
#define UNREPLICATED_WRITE "unreplicated-write"

/* ---- visibility.c ---- */

extern const struct inspector txn_inspector;

/* ---- visibility_explain.c ---- */

extern const struct meaning txn_meanings[], txn_promises[];
/* Explains these two errors, and leaves all others to finding_of_txn(). */
finding_fn txn_finding;

#endif
