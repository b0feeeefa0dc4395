/* The runtime answers those who have waited for too long; here they are only taken out of the queue. */
#include "lock_queue.h"

#include <stdlib.h>
#include <sys/param.h>

#include "memory.h"

void
lock_queue_init(struct lock_queue *queue)
{
	TAILQ_INIT(queue);
}

struct request *
lock_queue_take(struct lock_queue *queue, struct lock_client *client)
{
	struct request *request = client->request;

	TAILQ_REMOVE(queue, client, entry);
	free(client);
	return request;
}

void
lock_queue_free(struct lock_queue *queue)
{
	struct lock_client *client, *following;

	if (queue == NULL)
		return;
	TAILQ_FOREACH_SAFE (client, queue, entry, following)
		free(client);
	TAILQ_INIT(queue);
}

bool
lock_queue_add(struct node *n, struct lock_queue *queue, const struct message *m)
{
	struct lock_client *client;
	json_int_t ttl;
	int64_t patience_ms;

	if (!node_unpack(n, m, "{s:I}", "ttl", &ttl))
		return false;
	if (ttl <= 0 || ttl > LOCK_TTL_MAX_MS) {
		node_error(n, m, ERROR_MALFORMED_REQUEST, "ttl is not a number of milliseconds from 1 to 2^40");
		return false;
	}
	patience_ms = MIN(ttl, LOCK_PATIENCE_MS);
	client = memory_alloc(sizeof(*client));
	*client = (struct lock_client){
	    .request = node_defer(n, m),
	    .ttl_ms = ttl,
	    .read_ms = node_now_ms(n),
	    .until_ms = node_now_ms(n) + patience_ms,
	};
	request_deadline(client->request, patience_ms, ERROR_TEMPORARILY_UNAVAILABLE);
	TAILQ_INSERT_TAIL(queue, client, entry);
	return true;
}

struct lock_client *
lock_queue_next(struct lock_queue *queue)
{
	struct lock_client *client, *following, *next = NULL;

	TAILQ_FOREACH_SAFE (client, queue, entry, following) {
		if (request_closed(client->request))
			request_error(lock_queue_take(queue, client), ERROR_TEMPORARILY_UNAVAILABLE, "too late");
		else if (next == NULL || client->until_ms > next->until_ms)
			next = client;
	}
	return next;
}

int
lock_queue_length(const struct lock_queue *queue)
{
	const struct lock_client *client;
	int length = 0;

	TAILQ_FOREACH (client, queue, entry)
		length++;
	return length;
}
