/*
 * A worker runs tasks one at a time, and keeps the output of map tasks for those who fetch it (3.1). It repeats nothing
 * by itself: each repeated order makes it ask again, or say again that it is done.
 */
#include <stdlib.h>
#include <string.h>

#include "fnv.h"
#include "mapreduce_internal.h"
#include "memory.h"

constexpr int STRAGGLER_FACTOR = 10;

struct mapreduce_output {
	json_t *regions; /* an array with {key: [value, ...]} for each reduce task */
};

/* ---- what a task computes ------------------------------------------------------- */

/* Returns the array of a key's values, which it adds if there is none yet. */
static json_t *
values_of(json_t *pairs, const char *key)
{
	if (json_object_get(pairs, key) == NULL)
		json_object_set_new(pairs, key, json_array());
	return json_object_get(pairs, key);
}

/* All workers use the same hash, so all values of a key meet at one reduce task. */
void
mapreduce_emit(struct mapreduce_output *output, const char *key, json_t *value)
{
	size_t region = fnv_mix(fnv_text(FNV_BASIS, key)) % json_array_size(output->regions);

	json_array_append_new(values_of(json_array_get(output->regions, region), key), value);
}

static json_t *
run_map(const struct mapreduce *mr, const struct work *work)
{
	struct mapreduce_output output = {.regions = json_array()};

	for (int i = 0; i < work->reducers; i++)
		json_array_append_new(output.regions, json_object());
	mr->config.map(work->split, &output);
	return output.regions;
}

static json_t *
run_reduce(const struct mapreduce *mr, const struct work *work)
{
	json_auto_t *grouped = json_object();
	json_t *output = json_object(), *values;
	const char *key;

	for (int i = 0; i < work->input_count; i++)
		json_object_foreach (work->inputs[i].pairs, key, values)
			json_array_extend(values_of(grouped, key), values);
	json_object_foreach (grouped, key, values)
		json_object_set_new(output, key, mr->config.reduce(key, values));
	return output;
}

/* ---- the processor ---------------------------------------------------------------- */

static void
report_done(struct mapreduce *mr, const struct work *work)
{
	const struct mapreduce_message done = {
	    .job = work->job, .map = work->number, .reduce = work->number, .output = work->output};

	mapreduce_send(mr, work->coordinator, work->kind == TASK_MAP ? MAP_DONE : REDUCE_DONE, &done);
}

static void run_next(struct mapreduce *);

/* The output appears all at once, so nobody ever sees a part of it. */
static void
finish(struct node *, void *arg)
{
	struct mapreduce *mr = arg;
	struct work *work = mr->running;

	work->output = work->kind == TASK_MAP ? run_map(mr, work) : run_reduce(mr, work);
	work->state = DONE;
	mr->running = NULL;
	report_done(mr, work);
	run_next(mr);
}

static void
run_next(struct mapreduce *mr)
{
	struct work *work;

	if (mr->running != NULL)
		return;
	TAILQ_FOREACH (work, &mr->work, entry) {
		if (work->state != READY)
			continue;
		work->state = RUNNING;
		mr->running = work;
		mr->finisher = node_after(
		    mr->node, (int64_t)work->ms * (mr->config.is_straggler ? STRAGGLER_FACTOR : 1), finish, mr, NULL);
		return;
	}
}

/* ---- keeping and forgetting tasks --------------------------------------------------- */

void
mapreduce_free_work(struct mapreduce *mr, struct work *work)
{
	TAILQ_REMOVE(&mr->work, work, entry);
	assert(TAILQ_FIRST(&mr->work) != work);
	mr->work_count--;
	for (int i = 0; i < work->input_count; i++)
		json_decref(work->inputs[i].pairs);
	free(work->inputs);
	free(work->split);
	json_decref(work->output);
	free(work);
}

static void
drop_work(struct mapreduce *mr, struct work *work)
{
	if (work == mr->running) {
		node_cancel(mr->node, mr->finisher);
		mr->running = NULL;
	}
	mapreduce_free_work(mr, work);
}

void
mapreduce_on_forget(struct mapreduce *mr, const struct mapreduce_message *m)
{
	struct work *work, *next;

	TAILQ_FOREACH_SAFE (work, &mr->work, entry, next)
		if (work->coordinator == m->from && work->job == m->job)
			drop_work(mr, work);
	run_next(mr);
}

/* A coordinator may have died, or its "forget" been lost. */
static void
drop_old_work(struct mapreduce *mr)
{
	struct work *work, *next;

	TAILQ_FOREACH_SAFE (work, &mr->work, entry, next) {
		if (node_now_ms(mr->node) - work->began_ms < KEEP_MS)
			break;
		drop_work(mr, work);
	}
	run_next(mr);
}

static struct work *
find_work(struct mapreduce *mr, int coordinator, int64_t job, enum task_kind kind, int number)
{
	struct work *work;

	TAILQ_FOREACH (work, &mr->work, entry)
		if (work->job == job && work->number == number && work->kind == kind &&
		    work->coordinator == coordinator)
			return work;
	return NULL;
}

/* Returns the attempt that an order is about, and adds it without inputs if it is new. NULL: there is no room. */
static struct work *
take_order(struct mapreduce *mr, const struct mapreduce_message *m, enum task_kind kind, int number)
{
	struct work *work;

	drop_old_work(mr);
	work = find_work(mr, m->from, m->job, kind, number);
	if (work != NULL || mr->work_count >= (int)node_limit(mr->node, "work", WORK_MAX, 128))
		return work;
	work = memory_alloc(sizeof(*work));
	*work = (struct work){.coordinator = m->from,
	    .job = m->job,
	    .kind = kind,
	    .number = number,
	    .ms = m->ms,
	    .began_ms = node_now_ms(mr->node),
	    .state = NEW};
	TAILQ_INSERT_TAIL(&mr->work, work, entry);
	mr->work_count++;
	return work;
}

void
mapreduce_on_ping(struct mapreduce *mr, const struct mapreduce_message *m)
{
	mapreduce_send(mr, m->from, PONG, m);
}

/* ---- map tasks ------------------------------------------------------------------------ */

void
mapreduce_on_run_map(struct mapreduce *mr, const struct mapreduce_message *m)
{
	struct work *work = take_order(mr, m, TASK_MAP, m->map);

	if (work == NULL)
		return;
	if (work->state == NEW) {
		work->split = memory_copy(m->split, strlen(m->split));
		work->reducers = m->reducers;
		work->state = READY;
		run_next(mr);
	} else if (work->state == DONE) {
		report_done(mr, work);
	}
}

void
mapreduce_on_fetch(struct mapreduce *mr, const struct mapreduce_message *m)
{
	const struct work *work = find_work(mr, m->coordinator, m->job, TASK_MAP, m->map);
	struct mapreduce_message region = *m;

	region.pairs = work != NULL && work->state == DONE ? json_array_get(work->output, (size_t)m->reduce) : NULL;
	mapreduce_send(mr, m->from, REGION, &region);
}

/* ---- reduce tasks ----------------------------------------------------------------------- */

static void
report_failed_fetch(struct mapreduce *mr, const struct work *work, int map)
{
	const struct mapreduce_message failed = {.job = work->job, .map = map, .holder = work->inputs[map].holder};

	mapreduce_send(mr, work->coordinator, FETCH_FAILED, &failed);
}

static void
fetch(struct mapreduce *mr, struct work *work, int map, int holder)
{
	const struct mapreduce_message request = {
	    .coordinator = work->coordinator, .job = work->job, .map = map, .reduce = work->number};
	struct input *input = &work->inputs[map];

	if (holder != input->holder)
		*input = (struct input){.holder = holder, .asked_ms = node_now_ms(mr->node)};
	if (holder == NOBODY)
		return;
	if (node_now_ms(mr->node) - input->asked_ms >= FAILURE_MS)
		report_failed_fetch(mr, work, map);
	mapreduce_send(mr, holder, FETCH, &request);
}

static void
run_if_fetched(struct mapreduce *mr, struct work *work)
{
	for (int i = 0; i < work->input_count; i++)
		if (work->inputs[i].pairs == NULL)
			return;
	work->state = READY;
	run_next(mr);
}

static void
begin_fetching(struct work *work, int maps)
{
	work->input_count = maps;
	work->inputs = memory_alloc((size_t)maps * sizeof(*work->inputs));
	for (int i = 0; i < maps; i++)
		work->inputs[i] = (struct input){.holder = NOBODY};
	work->state = FETCHING;
}

void
mapreduce_on_run_reduce(struct mapreduce *mr, const struct mapreduce_message *m)
{
	struct work *work = take_order(mr, m, TASK_REDUCE, m->reduce);

	if (work == NULL)
		return;
	if (work->state == NEW)
		begin_fetching(work, (int)json_array_size(m->locations));
	if (work->state == DONE)
		report_done(mr, work);
	if (work->state != FETCHING)
		return;
	for (int i = 0; i < work->input_count; i++) {
		const char *holder = json_string_value(json_array_get(m->locations, (size_t)i));

		if (work->inputs[i].pairs == NULL)
			fetch(mr, work, i, holder != NULL ? node_find(mr->node, holder) : NOBODY);
	}
	run_if_fetched(mr, work);
}

/* A reduce task reads each map task once. It may be any attempt, since all have the same output. */
void
mapreduce_on_region(struct mapreduce *mr, const struct mapreduce_message *m)
{
	struct work *work = find_work(mr, m->coordinator, m->job, TASK_REDUCE, m->reduce);

	if (work == NULL || m->map >= work->input_count || work->inputs[m->map].pairs != NULL)
		return;
	if (m->pairs != NULL) {
		work->inputs[m->map].pairs = json_incref(m->pairs);
		run_if_fetched(mr, work);
	} else if (m->from == work->inputs[m->map].holder) {
		report_failed_fetch(mr, work, m->map);
	}
}
