/* Makes, describes and frees one node's coordinator and worker. */
#include <stdlib.h>

#include "mapreduce_internal.h"
#include "memory.h"
#include "shapes.h"

struct mapreduce *
mapreduce_new(struct node *n, const struct mapreduce_config *config)
{
	struct mapreduce *mr = memory_zero(sizeof(*mr));

	assert(config->reducers >= 1 && config->reducers <= MAPREDUCE_REDUCERS_MAX);
	mr->node = n;
	mr->config = *config;
	mr->own_messages = json_array();
	mr->pinged_ms = node_now_ms(n);
	mr->workers = memory_zero((size_t)node_count(n) * sizeof(*mr->workers));
	for (int i = 0; i < node_count(n); i++)
		mr->workers[i].asked_ms = -1;
	TAILQ_INIT(&mr->jobs);
	TAILQ_INIT(&mr->work);
	return mr;
}

void
mapreduce_free(struct mapreduce *mr)
{
	struct job *job, *next_job;
	struct work *work, *next_work;

	if (mr == NULL)
		return;
	TAILQ_FOREACH_SAFE (job, &mr->jobs, entry, next_job)
		mapreduce_free_job(mr, job);
	TAILQ_FOREACH_SAFE (work, &mr->work, entry, next_work)
		mapreduce_free_work(mr, work);
	json_decref(mr->own_messages);
	free(mr->workers);
	free(mr);
}

/* ---- for people -------------------------------------------------------------------- */

static const char *const kind_names[] = {[TASK_MAP] = "map", [TASK_REDUCE] = "reduce"};

static json_t *
describe_task(const struct node *n, const struct task *task)
{
	int first = task->attempts[0].worker, second = task->attempts[1].worker;

	if (task->location != NOBODY)
		return json_sprintf("%s ✓", node_peer(n, task->location));
	if (first == NOBODY && second == NOBODY)
		return json_string("idle");
	if (first == NOBODY || second == NOBODY)
		return json_sprintf("at %s", node_peer(n, first != NOBODY ? first : second));
	return json_sprintf("at %s and %s", node_peer(n, first), node_peer(n, second));
}

static json_t *
describe_job(const struct node *n, const struct job *job)
{
	json_t *described = json_pack("{s:o}", "job", shape_digest((uint64_t)job->id));

	for (enum task_kind kind = 0; kind < TASK_KINDS; kind++) {
		json_t *tasks = json_array();

		for (int i = 0; i < job->counts[kind]; i++)
			json_array_append_new(tasks, describe_task(n, &job->tasks[kind][i]));
		json_object_set_new(described, kind_names[kind], tasks);
	}
	return described;
}

static json_t *
describe_work(const struct work *work)
{
	json_auto_t *job = shape_digest((uint64_t)work->job);

	return json_sprintf("%s %d of job %s", kind_names[work->kind], work->number, json_string_value(job));
}

json_t *
mapreduce_describe(const struct mapreduce *mr)
{
	json_t *jobs = json_array(), *failed = json_array(), *description;
	const struct job *job;
	size_t count = 0;

	TAILQ_FOREACH (job, &mr->jobs, entry)
		if (count++ < SHAPE_ROWS)
			json_array_append_new(jobs, describe_job(mr->node, job));
	for (int i = 0; i < node_count(mr->node); i++)
		if (mr->workers[i].has_failed)
			json_array_append_new(failed, json_string(node_peer(mr->node, i)));
	description = json_pack("{s:s, s:o?, s:i, s:o}", "role", count > 0 ? "coordinator" : "worker", "running",
	    mr->running != NULL ? describe_work(mr->running) : NULL, "tasks_kept", mr->work_count, "failed_workers",
	    failed);
	return shape_add_some(description, "jobs", jobs, count);
}
