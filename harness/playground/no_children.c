/*
 * Stands in for in_child.c, runner.c and worker_pool.c, so that eddy's own minimiser, experiments and series work
 * without processes. What a child would do is done at once. That is enough for the node of script.h, whose crash does
 * not end eddy.
 */
#include <stdlib.h>
#include <unistd.h>

#include "harness/run/child/in_child.h"
#include "harness/search/series/worker_pool.h"
#include "harness/shrink/runner.h"
#include "memory.h"

int
in_child_run(in_child_fn *fn, void *arg, bool quiet)
{
	const int status = fn(arg);

	(void)quiet;
	watchdog_report_to(NULL);
	return status;
}

/* A child would redirect only its own stderr, so eddy's stays as it is. */
int
dup2(int from, int to)
{
	(void)from;
	return to;
}

void
in_child_exit(int status)
{
	exit(status);
}

void *
in_child_memory(size_t size)
{
	return memory_zero(size);
}

void
in_child_free(void *memory, size_t size)
{
	(void)size;
	free(memory);
}

bool
runner_init(struct runner *runner, int job, int jobs, struct buffer *error)
{
	*runner = (struct runner){.rerun = rerun_new(error), .job = job, .jobs = jobs};
	return runner->rerun != NULL;
}

void
runner_free(struct runner *runner)
{
	rerun_free(runner->rerun);
}

void
runner_begin(struct runner *runner, const struct parts *parts)
{
	struct buffer error = {0};
	struct scenario scenario = {0};

	runner->rerun->obstacle[0] = '\0';
	rerun_forget(runner->rerun);
	if (parts_to_scenario(parts, &scenario, &error)) {
		struct parts written = parts_of(&scenario, &scenario.arena);

		written.drawn = parts->drawn;
		written.options.test.nemesis.plans_seed = parts->options.test.nemesis.plans_seed;
		rerun_parts(runner->rerun, &written);
		parts_free(&written);
	}
	runner->socket = fileno(runner->rerun->output); /* a file is always readable */
	runner->is_busy = true;
	scenario_free(&scenario);
	buffer_free(&error);
}

void
runner_await(struct runner *runner)
{
	runner->is_busy = false;
}

double
runner_processor_s(const struct runner *runner)
{
	(void)runner;
	return 0;
}

struct worker_pool {
	workers_fn *run;
	void *arg;
	bool is_busy;
	uint64_t task;
};

struct worker_pool *
workers_start(int count, workers_fn *run, void *arg)
{
	struct worker_pool *pool = memory_alloc(sizeof(*pool));

	(void)count;
	*pool = (struct worker_pool){.run = run, .arg = arg};
	return pool;
}

bool
workers_is_idle(const struct worker_pool *pool)
{
	return !pool->is_busy;
}

void
workers_give(struct worker_pool *pool, uint64_t task)
{
	pool->is_busy = true;
	pool->task = task;
}

enum workers_event
workers_wait(struct worker_pool *pool, int timeout_ms, struct record *record)
{
	(void)timeout_ms;
	*record = (struct record){.seed = pool->task};
	pool->run(pool->arg, pool->task, record);
	pool->is_busy = false;
	return WORKERS_RESULT;
}

bool
workers_stop(struct worker_pool *pool)
{
	free(pool);
	return true;
}
