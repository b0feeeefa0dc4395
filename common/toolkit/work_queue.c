/* A batch is an array of its own, because new requests may join the queue while it is performed. */
#include "work_queue.h"

#include <stdlib.h>

#include "array.h"
#include "memory.h"
#include "task.h"

/* ---- works ------------------------------------------------------------------ */

struct work *
work_new(struct node *n, const struct message *m, json_t *(*answer)(struct node *, struct work *))
{
	struct work *work = memory_alloc(sizeof(*work));

	*work = (struct work){.request = node_defer(n, m), .body = json_incref(m->body), .answer = answer, .parts = 1};
	request_deadline(work->request, NODE_DEADLINE_MS, ERROR_TEMPORARILY_UNAVAILABLE);
	return work;
}

static void
free_work(struct work *work)
{
	json_decref(work->body);
	json_decref(work->result);
	free(work);
}

/* A work is done in one queue. After the last one it is answered and freed. */
static void
leave(struct node *n, struct work *work)
{
	assert(work->parts > 0);
	work->parts--;
	if (work->parts > 0)
		return;
	if (request_closed(work->request))
		request_error(work->request, ERROR_TIMEOUT, "too late");
	else
		request_reply(work->request, work->answer(n, work));
	free_work(work);
}

/* The same without an answer, when the node ends. */
static void
abandon(struct work *work)
{
	work->parts--;
	if (work->parts == 0)
		free_work(work);
}

void
work_ready(struct node *n, struct work *work)
{
	leave(n, work);
}

/* ---- batches ----------------------------------------------------------------- */

static void
append(struct batch *batch, struct work *work)
{
	ARRAY_GROW(batch->works, batch->count, batch->capacity);
	batch->works[batch->count++] = work;
}

void
batch_try(struct batch *batch)
{
	for (size_t i = 0; i < batch->count; i++)
		request_deadline(batch->works[i]->request, NODE_DEADLINE_MS, ERROR_TIMEOUT);
}

void
batch_done_one(struct node *n, struct batch *batch, size_t i)
{
	leave(n, batch->works[i]);
	batch->works[i] = NULL;
}

int
batch_done(struct node *n, struct batch *batch)
{
	for (size_t i = 0; i < batch->count; i++)
		batch_done_one(n, batch, i);
	return TASK_OK;
}

/* ---- queues ------------------------------------------------------------------ */

void
work_queue_init(struct work_queue *queue, perform_fn *perform, void *arg)
{
	*queue = (struct work_queue){.perform = perform, .arg = arg};
}

void
work_queue_free(struct work_queue *queue)
{
	if (queue == NULL)
		return;
	for (size_t i = 0; i < queue->waiting.count; i++)
		abandon(queue->waiting.works[i]);
	free(queue->waiting.works);
}

/* Takes the next batch from the queue, and drops requests whose deadline has passed. */
static struct batch
take(struct node *n, struct work_queue *queue)
{
	struct batch batch = {};
	struct batch all = queue->waiting;
	size_t most = node_limit(n, "work batch", WORK_BATCH_MAX, 2);

	queue->waiting = (struct batch){};
	for (size_t i = 0; i < all.count; i++) {
		struct work *work = all.works[i];

		if (request_closed(work->request))
			leave(n, work);
		else if (batch.count < most)
			append(&batch, work);
		else
			append(&queue->waiting, work);
	}
	free(all.works);
	return batch;
}

/* Puts what is not done back to the front of the queue. */
static void
put_back(struct work_queue *queue, struct batch *batch)
{
	struct batch later = queue->waiting;

	queue->waiting = (struct batch){};
	for (size_t i = 0; i < batch->count; i++)
		if (batch->works[i] != NULL)
			append(&queue->waiting, batch->works[i]);
	for (size_t i = 0; i < later.count; i++)
		append(&queue->waiting, later.works[i]);
	free(batch->works);
	free(later.works);
}

static void
work_task(struct node *n, void *arg)
{
	struct work_queue *queue = arg;
	int outcome = TASK_OK;

	while (outcome != TASK_CANCELLED && queue->waiting.count > 0) {
		struct batch batch = take(n, queue);

		if (batch.count > 0)
			outcome = queue->perform(n, queue->arg, &batch);
		put_back(queue, &batch);
	}
	queue->busy = false;
}

void
work_join(struct node *n, struct work_queue *queue, struct work *work)
{
	work->parts++;
	append(&queue->waiting, work);
	if (queue->busy)
		return;
	queue->busy = true;
	/* If there are too many tasks, the requests wait until the next one joins the queue. */
	if (!node_task(n, work_task, queue))
		queue->busy = false;
}

void
work_queue_add(struct node *n, struct work_queue *queue, struct work *work)
{
	work_join(n, queue, work);
	work_ready(n, work);
}
