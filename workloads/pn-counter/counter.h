/* What the two counter workloads share: operations and client (maelstrom.workload.pn-counter). */
#ifndef COUNTER_H
#define COUNTER_H

#include "harness/run/generator/op_list.h"
#include "harness/run/workload/workload.h"

/* The largest delta of a scenario. Clients read 64 bits, and no sum of its deltas exceeds those. */
#define COUNTER_DELTA_MAX (INT64_MAX / OP_LIST_MAX)

/* Draws a read, or an add of -5 to 4. */
void counter_draw(struct random *, struct arena *, struct op_template *);
void counter_invoke(struct call *);
/* Adds that raise the counter, and those that lower it. A node without any state can acknowledge an add of 0. */
extern const struct subkind counter_subkinds[];

/* ---- rules.c ---- */

/* A read lies within what the adds so far allow. With the model monotonic-reads, a counter that only grows never
 * shrinks. */
rule_fn counter_judge_answers;
/* Every node returns a possible sum, and all return the same one. */
rule_fn counter_judge_end;

/* ---- effects.c ----------------------------------------------------------------- */

/* What the survivors of a lasting fault must serve (harness/run/workload/effects.h). */
extern const struct workload_effects counter_effects;

#endif
