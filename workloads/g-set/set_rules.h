/* The rules (rules.h) of a set that only grows, for g-set and broadcast. All but a read is an add. */
#ifndef SET_RULES_H
#define SET_RULES_H

#include "harness/run/workload/rules.h"

/*
 * No read of the inspection has an element twice; the checker sees to that for all others. With the model
 * monotonic-reads, a read has all that the node's last read had.
 */
rule_fn set_judge_answers;
/* Every node has every element that was acknowledged, or that any node has in the end. */
rule_fn set_judge_end;

/* ---- effects.c ----------------------------------------------------------------- */

/* What the survivors of a lasting fault must serve (harness/run/workload/effects.h). */
extern const struct workload_effects g_set_effects;

#endif
