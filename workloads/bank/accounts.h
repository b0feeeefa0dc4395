/* The bank of the workload bank, as its clients, its checker and its explanation know it. */
#include "harness/check/check.h"
#include "harness/explain/explainer.h"
#include "harness/run/workload/workload.h"
#ifndef ACCOUNTS_H
#define ACCOUNTS_H

#define ACCOUNTS         10 /* 0 to 9 */
#define ACCOUNTS_BALANCE 10 /* of each at first */

struct accounts_transfer {
	int64_t from, to, amount;
};

/* Reads Jepsen's {:from 0, :to 1, :amount 5}. Returns false unless all three are integers. */
bool accounts_transfer(const struct value *, struct accounts_transfer *);

/* ---- check.c ------------------------------------------------------------------- */

check_fn check_accounts;

/* ---- explain.c ----------------------------------------------------------------- */

finding_fn bank_finding;
extern const struct meaning bank_meanings[];

/* ---- figures.c ----------------------------------------------------------------- */

extern const struct workload_figure bank_figures[];
/* ---- effects.c ----------------------------------------------------------------- */

/* What the survivors of a lasting fault must serve (harness/run/workload/effects.h). */
extern const struct workload_effects bank_effects;

#endif
