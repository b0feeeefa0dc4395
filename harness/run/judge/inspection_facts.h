/* The facts that follow from the workload's rules (rules.h), and from the inspection (inspection.h). */
#ifndef INSPECTION_FACTS_H
#define INSPECTION_FACTS_H

#include "harness/run/questions/inspection.h"

#define INSPECTION_CAUGHT_UP_KEY "eddy/late" /* in the workload's result: when all nodes had caught up */

/* Adds the nodes that were late, and the rules that are broken. It frees the inspection's review. */
void inspection_check_answers(struct run *, const struct test_options *, struct inspection *);
/* Adds why the inspection is inconclusive, if it is, and final reads that took too long for Maelstrom. */
void inspection_check_end(struct run *, const struct test_options *, const struct inspection *, bool has_followers);

#endif
