/*
 * A pool of worker processes, each of which runs one numbered task at a time.
 * If a task crashes, a new worker replaces the one that died. Workers end with
 * their parent, however that ends. SIGINT, SIGTERM and SIGHUP only reach the
 * parent, from workers_wait().
 */
#ifndef WORKER_POOL_H
#define WORKER_POOL_H

#include <stdbool.h>
#include <stdint.h>

#include "harness/report/record.h"

#define WORKERS_MAX 1024

struct worker_pool;

/* Runs a seed in a worker, and fills in its empty record. Unless the status is 0, its output becomes the report. */
typedef void workers_fn(void *arg, uint64_t seed, struct record *);

/* Starts `count` workers, each a copy of this process, which must have only one thread. */
struct worker_pool *workers_start(int count, workers_fn *, void *arg);
/* Returns whether a worker is free. */
bool workers_is_idle(const struct worker_pool *);
/* Gives a task to a free worker. */
void workers_give(struct worker_pool *, uint64_t task);

enum workers_event { WORKERS_RESULT, WORKERS_TIMEOUT, WORKERS_SIGNAL };
/*
 * Waits for the record of a task, which the caller frees; for one of the signals above, whose number becomes the
 * record's status; or until the time-out.
 */
enum workers_event workers_wait(struct worker_pool *, int timeout_ms, struct record *);

/*
 * Kills the busy workers, lets the others exit, and frees the pool. Returns false if one of the others failed as it
 * exited, as it does if a sanitizer finds leaks; its output is then copied to stdout.
 */
bool workers_stop(struct worker_pool *);

#endif
