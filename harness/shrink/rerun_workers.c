/* A task is a struct request and the text of a scenario. It needs no answer, since the outcome is in shared memory. */
#include "rerun_workers.h"

#include <string.h>

#include "harness/os/stopwatch.h"
#include "harness/run/budget.h"
#include "harness/run/child/in_child.h"

#define PROCESS_S 5 /* of real time; the processor time of a worker's process is only known when that has ended */

/* What the text does not say. */
struct request {
	uint64_t drawn;
	uint64_t plans_seed;
};

/* A text that is no scenario has no outcome. */
static bool
run_task(void *rerun, const struct buffer *task, struct buffer *)
{
	static double began; /* the parent never sets it */
	struct scenario scenario = {0};
	struct buffer error = {0};
	struct request request;
	bool goes_on = true;

	if (began <= 0)
		began = stopwatch_seconds();
	memcpy(&request, task->bytes, sizeof(request));
	if (scenario_parse(&scenario, task->bytes + sizeof(request), task->length - sizeof(request), NULL, &error)) {
		struct parts parts = parts_of(&scenario, &scenario.arena);

		parts.drawn = request.drawn != 0;
		parts.options.test.nemesis.plans_seed = request.plans_seed;
		goes_on = rerun_in_worker(rerun, &parts);
		parts_free(&parts);
	}
	scenario_free(&scenario);
	buffer_free(&error);
	return goes_on && stopwatch_seconds() - began < PROCESS_S;
}

bool
rerun_workers_open(struct worker_pool *workers, int count, struct buffer *error)
{
	*workers = (struct worker_pool){
	    .run = run_task, .end = in_child_finish, .count = count, .deadline = budget_kill_time()};
	workers_open(workers);
	for (int i = 0; i < workers->count; i++)
		if ((workers->all[i].arg = rerun_new(error)) == NULL)
			return false;
	return true;
}

/* A process keeps its own mapping of the shared memory, so the parent's can be freed first. */
void
rerun_workers_close(struct worker_pool *workers)
{
	for (int i = 0; i < workers->count; i++)
		rerun_free(workers->all[i].arg);
	workers_close(workers, NULL);
}

void
rerun_workers_give(struct worker *worker, const struct parts *parts)
{
	const struct request request = {.drawn = parts->drawn, .plans_seed = parts->options.test.nemesis.plans_seed};
	struct rerun *rerun = worker->arg;
	struct buffer task = {0};

	rerun_forget(rerun);
	rerun->obstacle[0] = '\0';
	buffer_append(&task, (const char *)&request, sizeof(request));
	parts_write(&task, parts);
	worker_give(worker, task.bytes, task.length);
	buffer_free(&task);
}

struct worker *
rerun_workers_wait(struct worker_pool *workers)
{
	struct worker *worker = workers_wait(workers, CHILD_TICK_MS);

	if (worker != NULL && !worker->has_answered) {
		const size_t length = worker->printed.length;

		rerun_note_end(worker->arg, worker->child.is_late ? IN_CHILD_LATE : worker->child.status,
		    buffer_string(&worker->printed) + (length > RERUN_OUTPUT_MAX ? length - RERUN_OUTPUT_MAX : 0));
	}
	return worker;
}
