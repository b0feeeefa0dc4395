/*
 * Workers (workers.h) that run scenarios. A worker's process lasts for many runs, since starting an interpreter costs
 * more than a small run does. Scenarios reach it as text, so what it runs is exactly what a file would hold. The `arg`
 * of each worker is the struct rerun with the outcome of its last run.
 */
#ifndef RERUN_WORKERS_H
#define RERUN_WORKERS_H

#include "harness/os/workers.h"
#include "rerun.h"

/* Returns false, with one line in `error`, if there is no scratch file. Call rerun_workers_close() in either case. */
bool rerun_workers_open(struct worker_pool *, int count, struct buffer *error);
void rerun_workers_close(struct worker_pool *);

/* Gives an idle worker a run of these parts, which the caller may free at once. */
void rerun_workers_give(struct worker *, const struct parts *);
/* Waits at most for one tick. Returns a worker whose run has ended, or NULL. */
struct worker *rerun_workers_wait(struct worker_pool *);

#endif
