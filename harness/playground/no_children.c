/*
 * Stands in for in_child.c and workers.c, so that eddy's own minimiser, experiments and series work without processes.
 * What a child would do is done in this one. That is enough for the node of script.h, whose crash does not end eddy.
 */
#include <stdlib.h>
#include <unistd.h>

#include "harness/cluster/watchdog.h"
#include "harness/os/workers.h"
#include "harness/run/child/in_child.h"
#include "memory.h"

int
in_child_run(child_fn *fn, void *arg, bool)
{
	const int status = fn(arg);

	watchdog_report_to(NULL);
	return status;
}

/* A child would redirect only its own stderr, so eddy's stays as it is. */
int
dup2(int, int to)
{
	return to;
}

void
in_child_exit(int status)
{
	exit(status);
}

void
in_child_finish(int status)
{
	exit(status);
}

void *
in_child_memory(size_t size)
{
	return memory_zero(size);
}

void
in_child_free(void *memory, size_t)
{
	free(memory);
}

void
workers_open(struct worker_pool *workers)
{
	workers->count = 1;
	workers->all = memory_zero(sizeof(*workers->all));
}

bool
workers_close(struct worker_pool *workers, struct buffer *)
{
	buffer_free(&workers->all->task);
	buffer_free(&workers->all->answer);
	free(workers->all);
	return true;
}

struct worker *
workers_idle(const struct worker_pool *workers)
{
	return workers->all->is_busy ? NULL : workers->all;
}

void
worker_give(struct worker *worker, const void *task, size_t length)
{
	worker->is_busy = true;
	worker->task.length = worker->answer.length = 0;
	buffer_append(&worker->task, task, length);
}

struct worker *
workers_wait(struct worker_pool *workers, int)
{
	struct worker *worker = workers->all;

	workers->run(worker->arg, &worker->task, &worker->answer);
	worker->has_answered = true;
	worker->is_busy = false;
	return worker;
}

void
worker_tell_end(const struct worker *worker, struct buffer *to)
{
	(void)worker, (void)to;
}
