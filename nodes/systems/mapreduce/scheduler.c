/* Which worker gets which task, and when a task gets a backup (3.1 and 3.6). */
#include <assert.h>

#include "mapreduce_internal.h"

/* ---- attempts ----------------------------------------------------------------- */

static json_t *
locations_of(const struct mapreduce *mr, const struct job *job)
{
	json_t *locations = json_array();

	for (int i = 0; i < job->counts[TASK_MAP]; i++) {
		int holder = job->tasks[TASK_MAP][i].location;

		json_array_append_new(
		    locations, holder != NOBODY ? json_string(node_peer(mr->node, holder)) : json_null());
	}
	return locations;
}

/* Each order for a reduce task has the current locations. So a repeated one also tells of re-executed map tasks. */
void
mapreduce_order(struct mapreduce *mr, struct job *job, enum task_kind kind, int number, struct attempt *attempt)
{
	struct mapreduce_message order = {.job = job->id, .ms = job->ms};

	attempt->sent_ms = node_now_ms(mr->node);
	if (kind == TASK_MAP) {
		order.map = number;
		order.reducers = job->counts[TASK_REDUCE];
		order.split = json_string_value(json_array_get(job->splits, (size_t)number));
		mapreduce_send(mr, attempt->worker, RUN_MAP, &order);
	} else {
		order.reduce = number;
		order.locations = locations_of(mr, job);
		mapreduce_send(mr, attempt->worker, RUN_REDUCE, &order);
		json_decref(order.locations);
	}
}

void
mapreduce_end_attempt(struct mapreduce *mr, enum task_kind kind, struct attempt *attempt)
{
	if (attempt->worker != NOBODY)
		mr->workers[attempt->worker].busy[kind] = false;
	attempt->worker = NOBODY;
}

/* Returns a free worker, or NOBODY. The search begins at random, since other coordinators use the same workers. */
static int
find_worker(struct mapreduce *mr, const struct job *job, enum task_kind kind)
{
	int count = node_count(mr->node), first = (int)node_random(mr->node, (uint64_t)count);

	if (kind == TASK_MAP && job->maps_here)
		return mr->workers[node_index(mr->node)].busy[kind] ? NOBODY : node_index(mr->node);
	for (int step = 0; step < count; step++) {
		int i = (first + step) % count;

		if (!mr->workers[i].busy[kind] && !mr->workers[i].has_failed && !job->excluded[i])
			return i;
	}
	return NOBODY;
}

/* Returns false if no worker is free. */
static bool
begin_attempt(struct mapreduce *mr, struct job *job, enum task_kind kind, int number)
{
	struct task *task = &job->tasks[kind][number];
	struct attempt *attempt = &task->attempts[task->attempts[0].worker == NOBODY ? 0 : 1];
	int worker = find_worker(mr, job, kind);

	assert(task->location == NOBODY && attempt->worker == NOBODY);
	if (worker == NOBODY)
		return false;
	*attempt = (struct attempt){.worker = worker, .began_ms = node_now_ms(mr->node)};
	mr->workers[worker].busy[kind] = true;
	job->involved[worker] = true;
	mapreduce_order(mr, job, kind, number, attempt);
	return true;
}

/* ---- which tasks need one ------------------------------------------------------- */

typedef bool need_fn(const struct mapreduce *, const struct job *, const struct task *);

static bool
is_idle(const struct mapreduce *, const struct job *, const struct task *task)
{
	return task->location == NOBODY && task->attempts[0].worker == NOBODY && task->attempts[1].worker == NOBODY;
}

/* Only one attempt runs, and it is overdue. Nobody can tell whether its worker is slow or dead, and nobody needs to. */
static bool
needs_backup(const struct mapreduce *mr, const struct job *job, const struct task *task)
{
	const struct attempt *first = &task->attempts[0], *second = &task->attempts[1];
	const struct attempt *running = first->worker != NOBODY ? first : second;

	if ((first->worker != NOBODY) == (second->worker != NOBODY))
		return false;
	return node_now_ms(mr->node) - running->began_ms >= 2 * job->ms + BACKUP_MS;
}

/* Older jobs come first. Reduce tasks begin when all map tasks are completed. */
static void
serve(struct mapreduce *mr, need_fn *needs_attempt)
{
	struct job *job;

	TAILQ_FOREACH (job, &mr->jobs, entry) {
		enum task_kind kind = job->completed[TASK_MAP] < job->counts[TASK_MAP] ? TASK_MAP : TASK_REDUCE;

		for (int i = 0; i < job->counts[kind]; i++)
			if (needs_attempt(mr, job, &job->tasks[kind][i]) && !begin_attempt(mr, job, kind, i))
				break;
	}
}

void
mapreduce_schedule(struct mapreduce *mr)
{
	serve(mr, is_idle);
	if (!mr->config.no_backups)
		serve(mr, needs_backup);
}
