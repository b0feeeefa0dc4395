/* A job from its beginning to its result: which outputs count, and what is done again after a failure (3.3). */
#include <stdlib.h>
#include <string.h>

#include "mapreduce_internal.h"
#include "memory.h"

/* ---- the end of a job ----------------------------------------------------------- */

static void
end_attempts(struct mapreduce *mr, enum task_kind kind, struct task *task)
{
	for (int a = 0; a < ATTEMPTS; a++)
		mapreduce_end_attempt(mr, kind, &task->attempts[a]);
}

void
mapreduce_free_job(struct mapreduce *mr, struct job *job)
{
	TAILQ_REMOVE(&mr->jobs, job, entry);
	mr->job_count--;
	for (enum task_kind kind = 0; kind < TASK_KINDS; kind++) {
		for (int i = 0; i < job->counts[kind]; i++)
			end_attempts(mr, kind, &job->tasks[kind][i]);
		free(job->tasks[kind]);
	}
	json_decref(job->splits);
	json_decref(job->result);
	free(job->involved);
	free(job->excluded);
	free(job);
}

/* The client has its answer. Workers may drop the job's outputs, and stop the attempts that have lost. */
static void
end_job(struct mapreduce *mr, struct job *job)
{
	const struct mapreduce_message forget = {.job = job->id};

	for (int i = 0; i < node_count(mr->node); i++)
		if (job->involved[i])
			mapreduce_send(mr, i, FORGET, &forget);
	mapreduce_free_job(mr, job);
	if (mr->job_count == 0)
		node_cancel(mr->node, mr->ticker);
}

/* ---- the atomic commit ------------------------------------------------------------ */

/* Returns the job if it is still running and has such a task, or else NULL. */
static struct job *
find_job(struct mapreduce *mr, int64_t id, enum task_kind kind, int number)
{
	struct job *job;

	TAILQ_FOREACH (job, &mr->jobs, entry)
		if (job->id == id)
			return number < job->counts[kind] ? job : NULL;
	return NULL;
}

/* The first attempt to report wins, even if it was given up. Returns whether this is the one. */
static bool
commit(struct mapreduce *mr, struct job *job, enum task_kind kind, int number, int worker)
{
	struct task *task = &job->tasks[kind][number];

	if (task->location != NOBODY)
		return false;
	end_attempts(mr, kind, task);
	task->location = worker;
	job->completed[kind]++;
	return true;
}

/* Reduce tasks that are in progress wait for a re-executed map task. They need not wait for the next repetition. */
static void
notify_reducers(struct mapreduce *mr, struct job *job)
{
	for (int i = 0; i < job->counts[TASK_REDUCE]; i++) {
		struct attempt *attempts = job->tasks[TASK_REDUCE][i].attempts;

		for (int a = 0; a < ATTEMPTS; a++)
			if (attempts[a].worker != NOBODY)
				mapreduce_order(mr, job, TASK_REDUCE, i, &attempts[a]);
	}
}

void
mapreduce_on_map_done(struct mapreduce *mr, const struct mapreduce_message *m)
{
	struct job *job = find_job(mr, m->job, TASK_MAP, m->map);

	if (job == NULL || job->excluded[m->from] || !commit(mr, job, TASK_MAP, m->map, m->from))
		return;
	if (job->completed[TASK_MAP] == job->counts[TASK_MAP])
		notify_reducers(mr, job);
	mapreduce_schedule(mr);
}

/* What would happen if all attempts appended to one file: a reader finds a key several times, and combines them. */
static void
append_output(struct mapreduce *mr, json_t *result, json_t *output)
{
	const char *key;
	json_t *value;

	json_object_foreach (output, key, value) {
		json_auto_t *values = json_pack("[O, O*]", value, json_object_get(result, key));

		json_object_set_new(result, key, mr->config.reduce(key, values));
	}
}

void
mapreduce_on_reduce_done(struct mapreduce *mr, const struct mapreduce_message *m)
{
	struct job *job = find_job(mr, m->job, TASK_REDUCE, m->reduce);

	if (job == NULL)
		return;
	if (commit(mr, job, TASK_REDUCE, m->reduce, m->from))
		json_object_update(job->result, m->output);
	else if (mr->config.no_atomic_commit)
		append_output(mr, job->result, m->output);
	if (job->completed[TASK_REDUCE] == job->counts[TASK_REDUCE]) {
		mr->config.on_result(job->client, job->result);
		end_job(mr, job);
	}
	mapreduce_schedule(mr);
}

/* ---- re-execution ------------------------------------------------------------------ */

/*
 * The worker's tasks in progress become idle, and so do its completed map tasks, since their output is out of reach.
 * The output of a completed reduce task is here already.
 */
static void
reset_tasks(struct mapreduce *mr, struct job *job, int worker)
{
	for (enum task_kind kind = 0; kind < TASK_KINDS; kind++) {
		for (int i = 0; i < job->counts[kind]; i++) {
			struct task *task = &job->tasks[kind][i];

			for (int a = 0; a < ATTEMPTS; a++)
				if (task->attempts[a].worker == worker)
					mapreduce_end_attempt(mr, kind, &task->attempts[a]);
			if (kind == TASK_MAP && task->location == worker) {
				task->location = NOBODY;
				job->completed[TASK_MAP]--;
			}
		}
	}
}

/*
 * The holder has lost its memory, or the two workers cannot talk, although both may answer pings. The job goes on
 * without one of them. That is never this node, so one worker is always left.
 */
void
mapreduce_on_fetch_failed(struct mapreduce *mr, const struct mapreduce_message *m)
{
	struct job *job = find_job(mr, m->job, TASK_MAP, m->map);
	int me = node_index(mr->node), loser = m->holder != me ? m->holder : m->from;

	if (job == NULL || job->tasks[TASK_MAP][m->map].location != m->holder || job->excluded[m->from] || loser == me)
		return;
	job->excluded[loser] = true;
	job->maps_here = true;
	reset_tasks(mr, job, loser);
	mapreduce_schedule(mr);
}

/* Any other message would not show that the worker hears this node. */
void
mapreduce_on_pong(struct mapreduce *mr, const struct mapreduce_message *m)
{
	mr->workers[m->from].asked_ms = -1;
	mr->workers[m->from].has_failed = false;
	mapreduce_schedule(mr);
}

/* ---- time --------------------------------------------------------------------------- */

static void
find_failures(struct mapreduce *mr)
{
	for (int i = 0; i < node_count(mr->node); i++) {
		struct worker *worker = &mr->workers[i];
		struct job *job;

		if (worker->has_failed || worker->asked_ms == -1 ||
		    node_now_ms(mr->node) - worker->asked_ms < FAILURE_MS)
			continue;
		worker->has_failed = true;
		TAILQ_FOREACH (job, &mr->jobs, entry)
			reset_tasks(mr, job, i);
	}
}

static void
ping_workers(struct mapreduce *mr)
{
	const struct mapreduce_message ping = {};

	mr->pinged_ms = node_now_ms(mr->node);
	for (int i = 0; i < node_count(mr->node); i++) {
		if (i == node_index(mr->node))
			continue;
		if (mr->workers[i].asked_ms == -1)
			mr->workers[i].asked_ms = mr->pinged_ms;
		mapreduce_send(mr, i, PING, &ping);
	}
}

static void
repeat_orders(struct mapreduce *mr, struct job *job, enum task_kind kind)
{
	for (int i = 0; i < job->counts[kind]; i++) {
		struct attempt *attempts = job->tasks[kind][i].attempts;

		for (int a = 0; a < ATTEMPTS; a++)
			if (attempts[a].worker != NOBODY && node_now_ms(mr->node) - attempts[a].sent_ms >= REPEAT_MS)
				mapreduce_order(mr, job, kind, i, &attempts[a]);
	}
}

static void
tick(struct node *n, void *arg)
{
	struct mapreduce *mr = arg;
	struct job *job, *next;

	find_failures(mr);
	TAILQ_FOREACH_SAFE (job, &mr->jobs, entry, next) {
		if (request_closed(job->client)) {
			request_error(job->client, ERROR_TIMEOUT, "the job took too long");
			end_job(mr, job);
			continue;
		}
		repeat_orders(mr, job, TASK_MAP);
		repeat_orders(mr, job, TASK_REDUCE);
	}
	if (mr->job_count > 0 && node_now_ms(n) - mr->pinged_ms >= REPEAT_MS)
		ping_workers(mr);
	mapreduce_schedule(mr);
}

/* ---- the beginning of a job ----------------------------------------------------------- */

static bool
are_splits(const json_t *splits)
{
	size_t bytes = 0;

	if (!json_is_array(splits) || json_array_size(splits) > MAPREDUCE_SPLITS_MAX)
		return false;
	for (size_t i = 0; i < json_array_size(splits); i++) {
		const json_t *split = json_array_get(splits, i);

		if (!json_is_string(split) || strlen(json_string_value(split)) != json_string_length(split))
			return false;
		bytes += json_string_length(split);
	}
	return bytes <= MAPREDUCE_BYTES_MAX;
}

static void
add_idle_tasks(struct job *job, enum task_kind kind, int count)
{
	const struct task idle = {.attempts = {{.worker = NOBODY}, {.worker = NOBODY}}, .location = NOBODY};

	job->counts[kind] = count;
	job->tasks[kind] = memory_alloc((size_t)count * sizeof(idle));
	for (int i = 0; i < count; i++)
		job->tasks[kind][i] = idle;
}

static void
begin_job(struct mapreduce *mr, struct request *client, json_t *splits, int ms)
{
	struct node *n = mr->node;
	struct job *job = memory_alloc(sizeof(*job));

	*job = (struct job){
	    .id = (int64_t)node_random(n, (uint64_t)1 << 52),
	    .client = client,
	    .splits = json_incref(splits),
	    .ms = ms,
	    .involved = memory_zero((size_t)node_count(n) * sizeof(*job->involved)),
	    .excluded = memory_zero((size_t)node_count(n) * sizeof(*job->excluded)),
	    .result = json_object(),
	};
	add_idle_tasks(job, TASK_MAP, (int)json_array_size(splits));
	add_idle_tasks(job, TASK_REDUCE, mr->config.reducers);
	TAILQ_INSERT_TAIL(&mr->jobs, job, entry);
	if (mr->job_count++ == 0)
		mr->ticker = node_every(n, TICK_MS, tick, mr, NULL);
	mapreduce_schedule(mr);
}

void
mapreduce_run(struct mapreduce *mr, const struct message *m, json_t *splits, int64_t ms)
{
	struct node *n = mr->node;

	if (ms < 0 || ms > MAPREDUCE_TASK_MS_MAX)
		node_error(n, m, ERROR_MALFORMED_REQUEST, "ms must be from 0 to %d", MAPREDUCE_TASK_MS_MAX);
	else if (!are_splits(splits))
		node_error(n, m, ERROR_MALFORMED_REQUEST,
		    "splits must be an array of up to %d strings without NUL, with up to %d bytes in all",
		    MAPREDUCE_SPLITS_MAX, MAPREDUCE_BYTES_MAX);
	else if (mr->job_count >= (int)node_limit(n, "jobs", MAPREDUCE_JOBS_MAX, 2))
		node_error(n, m, ERROR_TEMPORARILY_UNAVAILABLE, "this node runs %d jobs already", mr->job_count);
	else
		begin_job(mr, node_defer(n, m), splits, (int)ms);
}
