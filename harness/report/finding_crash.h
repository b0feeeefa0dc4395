/* The findings that only a run which has just ended can give, since its results do not have them. */
#ifndef FINDING_CRASH_H
#define FINDING_CRASH_H

#include "harness/explain/finding.h"
#include "harness/run/run.h"

/* Of a node that crashed, hung, was not set up or never answered. Returns false if the run has no such mishap. */
bool finding_of_crash(struct finding *, const struct run *);
/* Returns the advice that the run's report has for its mishap, in the arena, or NULL. */
const char *finding_crash_advice(struct arena *, const struct run *);
/*
 * Adds the source lines of both accesses to the finding of a data race. It reads no file for a cooperative node: in a
 * lab that is a student's program, which may print any path.
 */
void finding_add_race_source(struct finding *, const struct run *, const struct node_options *);
/* Of a claim that is broken. */
void finding_of_claim(struct finding *, const struct claims *);
/*
 * An exception may end only one thread. Adds the first one that a node has printed, or else its runtime's first
 * warning, unless lines are there already.
 */
void finding_add_exception(struct finding *, const struct run *, const struct cluster_options *);
/* Adds the end of a node's log, without the lines that only log a message, unless lines are there already. */
void finding_add_last_lines(struct finding *, const struct run *, const char *node);

#endif
