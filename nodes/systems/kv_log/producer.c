/* A producer has one append under way at a time, and collects the records for the next one meanwhile. */
#include <string.h>

#include "kv_log.h"

/* Returns the outcome of the append. */
static int
send_batch(struct node *n, struct kv_log_producer *producer)
{
	json_auto_t *batch = json_copy(producer->records);
	struct request *requests[KV_LOG_BATCH];
	int outcome;

	memcpy(requests, producer->requests, sizeof(requests));
	json_array_clear(producer->records);
	outcome = kv_log_append(n, producer->log, batch, NULL, NULL);
	for (size_t i = 0; i < json_array_size(batch); i++) {
		if (outcome == KV_OK)
			request_reply_type(requests[i], "produce_ok");
		else
			request_error(requests[i], ERROR_TIMEOUT, "lin-kv has not confirmed the append");
	}
	return outcome;
}

static void
run_producer(struct node *n, void *arg)
{
	struct kv_log_producer *producer = arg;
	int outcome;

	do
		outcome =
		    json_array_size(producer->records) > 0 ? send_batch(n, producer) : task_wait(n, &producer->idle);
	while (outcome != TASK_CANCELLED);
}

void
kv_log_producer_start(struct node *n, struct kv_log_producer *producer, struct kv_log log)
{
	producer->log = log;
	producer->records = node_keep(n, json_array());
	node_task(n, run_producer, producer);
}

void
kv_log_produce(struct node *n, struct kv_log_producer *producer, const struct message *m, json_t *record)
{
	const size_t waiting = json_array_size(producer->records);

	if (waiting == KV_LOG_BATCH) {
		node_error(n, m, ERROR_TEMPORARILY_UNAVAILABLE, "too many records wait for this partition");
		return;
	}
	producer->requests[waiting] = node_defer(n, m);
	json_array_append(producer->records, record);
	task_wake(producer->idle);
}
