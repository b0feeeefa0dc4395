/*
 * Work queues let many requests share one slow conversation, for instance with
 * one of Maelstrom's services. While a task performs a batch of requests, new ones
 * wait in the queue. They become the next batch. So the busier a node is, the
 * fewer messages an operation costs.
 *
 *	static int
 *	perform(struct node *n, void *arg, struct batch *batch)
 *	{
 *		int outcome = ...; // one conversation for all of batch->works
 *
 *		return outcome == TASK_OK ? batch_done(n, batch) : outcome;
 *	}
 *
 *	work_queue_init(&state->queue, perform, NULL);              in start()
 *	work_queue_add(n, &state->queue, work_new(n, m, answer));   in a handler
 *	work_queue_free(&state->queue);                             in stop()
 *
 * If a client's deadline passes first, the client gets error 11 if its request
 * has not been tried, and error 0 if the request may have taken effect.
 */
#ifndef WORK_QUEUE_H
#define WORK_QUEUE_H

#include "node.h"

#define WORK_BATCH_MAX 256 /* requests in a batch */

/* A request that waits in one or more queues. It is answered when it is done in all of them. */
struct work {
	struct request *request;
	json_t *body;                                    /* of the request; owned */
	json_t *result;                                  /* for what your node finds out; owned, NULL at first */
	json_t *(*answer)(struct node *, struct work *); /* returns the body of the reply */
	int parts;                                       /* how many queues it waits in, plus 1 until work_ready() */
};

struct batch {
	struct work **works; /* the oldest first; NULL for those that are done */
	size_t count, capacity;
};

/*
 * Performs a batch of at least one request, inside a task (task.h). Requests that
 * it does not mark as done are tried again in the next batch. Returns
 * TASK_CANCELLED if the node is ending, and any other value otherwise.
 */
typedef int perform_fn(struct node *, void *arg, struct batch *);

/* Part of a node's state. */
struct work_queue {
	perform_fn *perform;
	void *arg;
	struct batch waiting;
	bool busy; /* a task is performing a batch */
};

/* `arg` is passed to each call of perform_fn. */
void work_queue_init(struct work_queue *, perform_fn *, void *arg);
/* Frees the requests that are still waiting, and leaves them unanswered. Does nothing with NULL. */
void work_queue_free(struct work_queue *);

/*
 * Defers a request (node_defer()) and wraps it in a struct work. Give it to
 * work_queue_add() if it must wait in one queue. For any number of queues, call
 * work_join() for each of them, and then work_ready() once. Either way, it is
 * freed when it is done.
 */
struct work *work_new(struct node *, const struct message *, json_t *(*answer)(struct node *, struct work *));
void work_queue_add(struct node *, struct work_queue *, struct work *);
void work_join(struct node *, struct work_queue *, struct work *);
void work_ready(struct node *, struct work *);

/* ---- for perform_fn ------------------------------------------------------------ */

/*
 * Declares that from now on these requests may take effect. If they ask for a
 * change, call it before the first wait. Otherwise a client whose deadline passes in
 * between is told that its request will never take effect, and then it does.
 */
void batch_try(struct batch *);
/* Marks request i as done in this queue. */
void batch_done_one(struct node *, struct batch *, size_t i);
/* Marks all requests as done, and returns TASK_OK. */
int batch_done(struct node *, struct batch *);

#endif
